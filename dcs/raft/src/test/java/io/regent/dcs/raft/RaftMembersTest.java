package io.regent.dcs.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.FreePorts;
import io.regent.dcs.ClusterPath;
import io.regent.dcs.HostPort;
import io.regent.dcs.ReadAnswer;
import io.regent.dcs.raft.link.MemberConnections;
import io.regent.dcs.raft.link.MemberListener;
import io.regent.dcs.raft.link.RaftReply;
import io.regent.dcs.raft.link.Security;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Why a read has failed, with two members that the test plays. Operators recover a DCS by force when they read that its quorum is lost. */
class RaftMembersTest {
    private final HostPort leader = new HostPort("127.0.0.1", FreePorts.next());
    private final HostPort follower = new HostPort("127.0.0.1", FreePorts.next());

    @Test
    void a_raft_leader_that_fails_is_named_and_the_quorum_is_not_doubted() throws IOException {
        assertThat(causeWhenTheFollowerKnows(Optional.of(leader)))
                .contains(leader.text())
                .doesNotContain("quorum");
    }

    @Test
    void a_member_that_knows_no_raft_leader_is_believed() throws IOException {
        assertThat(causeWhenTheFollowerKnows(Optional.empty())).contains("has no Raft leader");
    }

    private String causeWhenTheFollowerKnows(Optional<HostPort> known) throws IOException {
        Security open = Security.of(Optional.empty(), Optional.empty());
        RaftReply ofLeader = known.isPresent() ? new RaftReply.Failed("timed out") : new RaftReply.Elsewhere(known);
        var members = new RaftMembers(List.of(leader, follower), new MemberConnections(open));
        try (var _ = new MemberListener(leader, open, _ -> ofLeader);
                var _ = new MemberListener(follower, open, _ -> new RaftReply.Elsewhere(known));
                var store = new RaftStore(members, new ClusterPath("service", "demo"))) {
            store.deadline(Duration.ofSeconds(3));
            return ((ReadAnswer.Unreachable) store.read()).cause();
        }
    }
}
