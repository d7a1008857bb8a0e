package io.regent.restapi.status;

import static io.regent.restapi.TestNode.ME;
import static io.regent.restapi.TestNode.NOW;
import static io.regent.restapi.TestNode.OTHER;
import static io.regent.restapi.TestNode.member;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.dcs.Cluster;
import io.regent.dcs.ClusterKey;
import io.regent.dcs.FailoverRequest;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.dcs.MemberState;
import io.regent.dcs.Versioned;
import io.regent.dcs.WritesBlocked;
import io.regent.postgres.WorkProgress;
import io.regent.postgres.WorkProgress.Work;
import io.regent.restapi.Safeguards;
import io.regent.restapi.Safeguards.Watchdog;
import io.regent.restapi.TestNode;
import io.regent.restapi.client.MemberStatus;
import io.regent.restapi.history.ClusterHistory;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ConsoleDocumentTest {

    private static final Map<String, Object> LEVEL =
            Map.of("receive_lsn", TestNode.LEADER_AT.position(), "replay_lsn", TestNode.LEADER_AT.position());
    private static final Map<String, Object> PRIMARY = Map.of("role", "primary");

    private final ClusterHistory history = new ClusterHistory();
    private MemberReports reports = MemberReports.NONE;

    @Test
    void a_healthy_cluster_has_no_findings_and_shows_each_upstream() {
        var cascading = member("pg-3", Map.of("tags", Map.of("replicatefrom", "pg-2"), "replay_lsn", 0x5000000L));
        var document = of(
                TestNode.leader().withCluster(cluster(ME, member("pg-1", PRIMARY), member("pg-2", LEVEL), cascading)));

        assertThat(document)
                .containsEntry("scope", "demo")
                .containsEntry("member", "pg-1")
                .containsEntry("leader", "pg-1")
                .containsEntry("current", true)
                .containsEntry("troubles", List.of());
        assertThat(members(document))
                .extracting(member -> member.get("name") + " follows " + member.get("follows"))
                .containsExactly("pg-1 follows null", "pg-2 follows pg-1", "pg-3 follows pg-2");
    }

    @Test
    void only_standbys_that_can_be_promoted_count_for_the_tolerated_losses() {
        var eligible = member("pg-2", Map.of("replication_state", "streaming"));
        var excluded = member("pg-3", Map.of("replication_state", "streaming", "tags", Map.of("nofailover", true)));

        assertThat(of(TestNode.leader().withCluster(cluster(ME, member("pg-1", PRIMARY), eligible, excluded))))
                .containsEntry("tolerated_losses", 1);
    }

    @Test
    void without_a_leader_each_member_that_may_not_be_promoted_says_why() {
        var troubles = troubles(TestNode.replica()
                .withCluster(cluster(
                        Optional.empty(),
                        Map.of(),
                        member("pg-1", LEVEL),
                        member("pg-2", Map.of("tags", Map.of("nofailover", true))),
                        member("pg-3", Map.of("receive_lsn", 0x1000000L)))));

        assertThat(troubles)
                .containsExactly(
                        "critical: Writes are blocked (no_leader): no member holds the leader lease. A standby is promoted as soon as one is eligible."
                                + " [pg-2: it is tagged as nofailover, pg-3: 64 MB behind, limit 1 MB]");
    }

    @Test
    void a_leader_that_does_not_accept_writes_yet_or_any_more_is_named() {
        assertThat(troubles(TestNode.replica()
                        .withCluster(
                                cluster(OTHER, member("pg-1", LEVEL), member("pg-2", Map.of("role", "promoted"))))))
                .containsExactly(
                        "critical: Writes are blocked (not_promoted): pg-2 holds the leader lease, but is not promoted yet.");
        assertThat(troubles(TestNode.replica()
                        .withCluster(
                                cluster(OTHER, member("pg-1", LEVEL), member("pg-2", Map.of("state", "crashed"))))))
                .containsExactly(
                        "critical: Writes are blocked (primary_stopped): pg-2 holds the leader lease, but PostgreSQL is down (crashed).");
        assertThat(troubles(
                        TestNode.replica().withCluster(cluster(OTHER, member("pg-1", LEVEL), member("pg-3", LEVEL)))))
                .containsExactly(
                        "critical: Writes are blocked (primary_unreachable): pg-2 holds the leader lease, but its member key has expired.");
    }

    @Test
    void an_unreachable_primary_is_not_shown_as_running_with_or_without_the_dcs() {
        var blocked = WritesBlocked.unreachable(OTHER, List.of(ME));
        var node = TestNode.replica()
                .blocked(blocked)
                .withCluster(cluster(OTHER, member("pg-1", LEVEL), member("pg-2", PRIMARY), member("pg-3", LEVEL)));
        String trouble =
                "critical: Writes are blocked (primary_unreachable): the primary pg-2 is unreachable from pg-1.";

        assertThat(troubles(node)).containsExactly(trouble);
        assertThat(troubles(node.withoutView()))
                .contains(
                        trouble
                                + " This is only the view from this host: if it is cut off, another member may be accepting writes.");
        assertThat(of(node)).containsEntry("writes_blocked", blocked.fields());
        assertThat(members(of(node)))
                .extracting(member -> String.valueOf(member.get("state")))
                .containsExactly("streaming", "unreachable", "unknown");
    }

    @Test
    void a_primary_that_has_lost_the_lease_is_a_former_leader_until_it_is_a_standby() {
        reports = new MemberReports(Map.of(), Map.of(OTHER, "timed out"));
        var node = TestNode.leader()
                .withCluster(cluster(
                        ME,
                        member("pg-1", PRIMARY),
                        member("pg-2", PRIMARY),
                        member("pg-3", Map.of("role", "demoted", "state", "stopped")),
                        member("pg-4", LEVEL)));

        for (TestNode observer : List.of(node, node.withoutView())) {
            assertThat(members(of(observer)))
                    .filteredOn(member -> member.containsKey("former_leader"))
                    .noneMatch(member -> member.containsKey("follows"))
                    .extracting(member -> String.valueOf(member.get("name")))
                    .containsExactly("pg-2", "pg-3");
        }
    }

    @Test
    void the_worst_comes_first_as_worded_by_the_members() {
        var troubles = troubles(TestNode.leader()
                .blocked(WritesBlocked.awaitingStandby(ME))
                .withCluster(cluster(
                        Optional.of(ME),
                        Map.of("pause", true),
                        member("pg-1", Map.of("role", "primary")),
                        member(
                                "pg-2",
                                Map.of(
                                        "stuck",
                                        "its log is gone",
                                        "conditions",
                                        List.of(
                                                Map.of("type", "stuck", "detail", "its log is gone"),
                                                Map.of("type", "problem", "detail", "pg_hba.conf line 3")))))));

        assertThat(troubles)
                .containsExactly(
                        "critical: Writes are blocked (sync_standby): commits on pg-1 wait for a synchronous standby.",
                        "critical: No standby is eligible for promotion if pg-1 fails. [pg-2: it is stuck: its log is gone]",
                        "warning: pg-2 is stuck: its log is gone",
                        "warning: pg-2: pg_hba.conf line 3",
                        "warning: The cluster is paused (maintenance mode): automatic failover is disabled.");
    }

    @Test
    void an_unreachable_dcs_is_worse_without_the_failsafe_mode() {
        var known = TestNode.leader().withCluster(cluster(ME, member("pg-1", PRIMARY), member("pg-2", LEVEL)));

        assertThat(troubles(known.withoutView()))
                .singleElement()
                .asString()
                .startsWith("critical: The DCS is unreachable");
        assertThat(troubles(known.guardedBy(new Safeguards(Watchdog.OK, TestNode.FAILSAFE, Map.of()))))
                .singleElement()
                .asString()
                .startsWith("warning: The DCS is unreachable")
                .contains("Failsafe mode");
        assertThat(of(known)).containsEntry("current", false).containsEntry("failsafe", true);
    }

    @Test
    void the_node_that_answers_reports_what_it_knows_now_also_before_it_has_seen_the_dcs() {
        var clone = new WorkProgress(Work.CLONE, Optional.of("pg-2"), "copying", Optional.empty());
        var document =
                of(new TestNode().down(MemberState.CREATING_REPLICA).isAt(clone).neverSawTheDcs());

        assertThat(members(document))
                .singleElement()
                .satisfies(me -> assertThat(me)
                        .containsEntry("name", "pg-1")
                        .containsEntry("state", "creating replica")
                        .containsEntry("progress", clone.fields()));
    }

    @Test
    void work_beside_a_server_that_runs_is_shown_like_a_clone() {
        Map<String, Object> restore = Map.of("work", "restore", "phase", "replaying the log");
        Map<String, Object> backup = Map.of("work", "backup", "bytes", 7);

        var document = of(TestNode.leader()
                .withCluster(cluster(
                        ME,
                        member("pg-1", Map.of("restore", restore)),
                        member("pg-2", Map.of("backup", Map.of("progress", backup))))));

        assertThat(requireNonNull(document.get("members")).toString())
                .contains("phase=replaying the log", "work=backup");
        assertThat(document.get("running_backup")).asString().contains("on pg-2 will be cancelled");
    }

    @Test
    void a_member_that_has_vanished_is_reported_with_the_time_and_a_standby_how_long_it_has_been_behind() {
        Instant start = Instant.parse("2026-03-01T12:00:00Z");
        var behind = member("pg-3", Map.of("replay_lsn", 0x4000000L));
        history.add(cluster(ME, member("pg-1", PRIMARY), member("pg-2", LEVEL), behind), start);
        var document = of(TestNode.leader()
                .withCluster(cluster(ME, member("pg-1", PRIMARY), behind))
                .heard(start.plusSeconds(100)));

        assertThat(requireNonNull(document.get("troubles")).toString())
                .contains(
                        "text=pg-2 is missing from the DCS: its agent or host is down or unreachable., since=2026-03-01T12:00:00Z");
        assertThat(members(document).getLast()).containsEntry("seconds_behind", 90L);
    }

    @Test
    void a_removed_member_is_not_missing() {
        history.add(cluster(ME, member("pg-1", PRIMARY), member("pg-2", LEVEL), member("pg-3", LEVEL)), Instant.EPOCH);
        Cluster left = cluster(ME, member("pg-1", PRIMARY), member("pg-2", LEVEL));
        var withRemoval = new Cluster(
                left.initialization(),
                left.config(),
                left.leader(),
                left.members(),
                left.status(),
                left.failover(),
                left.sync(),
                left.history(),
                left.failsafe(),
                Map.of(ClusterKey.REMOVED, new Versioned<>("{\"members\":[\"pg-3\"]}", 1)),
                left.revision());

        assertThat(of(TestNode.leader().withCluster(withRemoval)))
                .containsEntry("troubles", List.of())
                .containsEntry("missing", List.of());
    }

    @Test
    void plans_and_the_other_site_are_reported() {
        var request = new FailoverRequest(
                Optional.of(ME), Optional.of(OTHER), Optional.of(java.time.OffsetDateTime.parse("2999-01-01T00:00Z")));
        var config = Map.<String, Object>of("standby_cluster", Map.of("host", "far-1,far-2", "port", 5432));
        var document = of(TestNode.replica()
                .withCluster(TestNode.cluster(
                        config, Optional.of(ME), Optional.of(request), Optional.empty(), member("pg-1", LEVEL))));

        assertThat(document)
                .containsEntry("other_site", "far-1:5432, far-2:5432")
                .containsEntry(
                        "scheduled_switchover",
                        Map.of("at", "2999-01-01T00:00:00+00:00", "from", "pg-1", "to", "pg-2"));
    }

    @Test
    void an_unreachable_voter_is_named_with_the_command_for_it() {
        assertThat(of(TestNode.leader().withUnreachableVoters()).get("troubles"))
                .asString()
                .doesNotContain("Voter");
        assertThat(of(TestNode.leader().withUnreachableVoters("c:2222")).get("troubles"))
                .asString()
                .contains(
                        "severity=warning, text=Voter c:2222 of the embedded DCS is unreachable",
                        "survives no further loss",
                        "command=regentctl raft status");
        assertThat(of(TestNode.leader().withUnreachableVoters("b:2222", "c:2222"))
                        .get("troubles"))
                .asString()
                .contains(
                        "severity=critical, text=Voter b:2222", "the quorum is lost", "command=regentctl raft recover");
    }

    @Test
    void without_the_dcs_a_primary_promoted_since_the_last_read_is_the_leader() {
        reports = new MemberReports(
                Map.of(new MemberName("pg-3"), MemberStatus.read(Map.of("state", "running", "role", "primary"))),
                Map.of(OTHER, "timed out"));
        var document = of(TestNode.replica()
                .withoutView()
                .blocked(WritesBlocked.unreachable(OTHER, List.of(ME)))
                .withCluster(cluster(OTHER, member("pg-1", LEVEL), member("pg-2", PRIMARY), member("pg-3", LEVEL))));

        assertThat(document).containsEntry("leader", "pg-3").doesNotContainKeys("writes_blocked", "split_brain");
        assertThat(members(document)).noneMatch(member -> member.containsKey("replay_lag"));
    }

    @Test
    void two_members_that_report_the_primary_role_are_a_split_brain() {
        reports = new MemberReports(
                Map.of(OTHER, MemberStatus.read(Map.of("state", "running", "role", "primary"))), Map.of());

        assertThat(of(TestNode.leader().withoutView()))
                .containsEntry("split_brain", List.of("pg-1", "pg-2"))
                .doesNotContainKey("leader");
    }

    @Test
    void a_member_whose_ha_loop_hangs_does_not_vouch_for_itself() {
        var document = of(TestNode.leader().withoutView().withStaleLoop());

        assertThat(document).doesNotContainKey("leader");
        assertThat(members(document).getFirst()).containsEntry("state", "unknown");
    }

    private Map<String, @Nullable Object> of(TestNode node) {
        return ConsoleDocument.of(node.snapshot(), reports, history, NOW);
    }

    @SuppressWarnings("unchecked")
    private static List<Map<String, Object>> members(Map<String, @Nullable Object> document) {
        return (List<Map<String, Object>>) requireNonNull(document.get("members"));
    }

    @SuppressWarnings("unchecked")
    private List<String> troubles(TestNode node) {
        var lines = new ArrayList<String>();
        ((List<Map<String, Object>>) requireNonNull(of(node).get("troubles")))
                .forEach(trouble -> lines.add("%s: %s%s"
                        .formatted(
                                trouble.get("severity"),
                                trouble.get("text"),
                                trouble.containsKey("details") ? " " + trouble.get("details") : "")));
        return lines;
    }

    private static Cluster cluster(MemberName leader, Member... members) {
        return cluster(Optional.of(leader), Map.of(), members);
    }

    private static Cluster cluster(Optional<MemberName> leader, Map<String, Object> config, Member... members) {
        return TestNode.cluster(config, leader, Optional.empty(), Optional.empty(), members);
    }

    @Test
    void an_unmet_survival_goal_is_a_finding() {
        var cluster = TestNode.cluster(
                Map.of("survive", "site"),
                Optional.of(ME),
                Optional.empty(),
                Optional.empty(),
                TestNode.member("pg-1", Map.of("site", "a")));
        assertThat(of(TestNode.leader().withCluster(cluster)).get("troubles"))
                .asString()
                .contains("may not survive the loss of a site", "No member outside site a");
    }
}
