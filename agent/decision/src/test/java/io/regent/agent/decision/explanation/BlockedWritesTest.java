package io.regent.agent.decision.explanation;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.agent.decision.Views;
import io.regent.agent.view.DiskSpace;
import io.regent.agent.view.LeaderFault;
import io.regent.agent.view.ServerHealth;
import io.regent.dcs.Member;
import io.regent.dcs.MemberState;
import io.regent.dcs.WritesBlocked;
import io.regent.dcs.WritesBlocked.Cause;
import io.regent.postgres.ControlData;
import io.regent.postgres.Role;
import io.regent.postgres.VolumeSpace;
import io.regent.postgres.wal.Lsn;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class BlockedWritesTest {

    private static final long ROOM = 1L << 34;
    private static final Member PG_1 = standby().view().cluster().leaderMember().orElseThrow();
    private static final WritesBlocked UNREACHABLE = WritesBlocked.unreachable(PG_1.name(), List.of());

    @Test
    void the_leader_names_the_fault_that_the_others_follow_from() {
        assertThat(cause(leader().with(health(5, 1, ROOM)))).isEmpty();
        assertThat(cause(leader().with(health(5, 2, ROOM)))).contains(Cause.POSTMASTER_HUNG);
        assertThat(cause(leader().with(health(5, 2, 0)))).contains(Cause.DISK_FULL);
        assertThat(cause(leader().with(health(10, 2, ROOM)))).contains(Cause.DISK_HUNG);
    }

    @Test
    void a_server_that_only_refuses_the_agent_blocks_no_writes() {
        assertThat(cause(leader().unresponsive(Role.PRIMARY))).isEmpty();
    }

    @Test
    void a_server_that_crashed_without_room_for_a_wal_segment_has_a_full_disk() {
        Views crashed = leader().stopped(ControlData.State.IN_PRODUCTION);

        assertThat(cause(crashed.with(health(0, 0, ROOM)), MemberState.CRASHED)).contains(Cause.PRIMARY_STOPPED);
        assertThat(cause(crashed.with(health(0, 0, 9 << 20)), MemberState.CRASHED))
                .contains(Cause.DISK_FULL);
        assertThat(cause(leader().with(health(0, 0, 9 << 20)))).isEmpty();
    }

    @Test
    void a_leader_in_recovery_is_not_promoted_or_has_lost_the_dcs() {
        assertThat(cause(leader().asStandby())).contains(Cause.NOT_PROMOTED);
        assertThat(cause(leader().asStandby().whileLeaseIsUnanswered())).contains(Cause.DCS_UNREACHABLE);
        assertThat(cause(leader().asStandby().inStandbyCluster())).isEmpty();
    }

    @Test
    void a_standby_repeats_the_leader_and_not_its_own_faults() {
        var full = new WritesBlocked(Cause.DISK_FULL, "the data volume of pg-1 is full");

        assertThat(cause(standby().with(health(60, 9, 0)))).isEmpty();
        assertThat(cause(standby().withMember("pg-1", Map.of(WritesBlocked.FIELD, full.fields()))))
                .contains(Cause.DISK_FULL);
        assertThat(cause(standby().whileLeaseIsVacant())).contains(Cause.NO_LEADER);
    }

    @Test
    void a_leader_is_not_unreachable_while_its_wal_arrives() {
        Views cutOff = standby().with(health(0, 0, ROOM, Optional.of(new LeaderFault(PG_1, UNREACHABLE))));

        assertThat(cause(cutOff)).contains(Cause.PRIMARY_UNREACHABLE);
        assertThat(cause(cutOff.remembering(past -> past.lastPosition = Optional.of(new Lsn(1)))))
                .isEmpty();
    }

    @Test
    void a_standby_reports_what_the_leader_answered_until_the_leader_updates_its_member_key() {
        var demoted = new LeaderFault(PG_1, new WritesBlocked(Cause.DCS_UNREACHABLE, "pg-1 has demoted itself"));
        Views probed = standby().with(health(0, 0, ROOM, Optional.of(demoted)));

        assertThat(cause(probed)).contains(Cause.DCS_UNREACHABLE);
        assertThat(cause(probed.withMember("pg-1", Map.of("state", "running", "role", "primary", "timeline", 9))))
                .isEmpty();
    }

    private static Views leader() {
        return Views.seenBy("pg-2").asPrimary().whileLeaseIsMine();
    }

    private static Views standby() {
        return Views.seenBy("pg-2")
                .asStandby()
                .whileLeaseIsHeldBy("pg-1")
                .withMember("pg-1", Map.of("state", "running", "role", "primary"));
    }

    private static ServerHealth health(int secondsWithoutWrite, int failedConnections, long free) {
        return health(secondsWithoutWrite, failedConnections, free, Optional.empty());
    }

    private static ServerHealth health(
            int secondsWithoutWrite, int failedConnections, long free, Optional<LeaderFault> fault) {
        var space = new DiskSpace(
                List.of(new VolumeSpace(VolumeSpace.WAL, free, ROOM)), Optional.empty(), Optional.empty());
        return new ServerHealth(
                Duration.ofSeconds(secondsWithoutWrite),
                failedConnections,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                false,
                Optional.empty(),
                Optional.of(space),
                fault);
    }

    private static Optional<Cause> cause(Views views) {
        return cause(views, MemberState.RUNNING);
    }

    private static Optional<Cause> cause(Views views, MemberState state) {
        return BlockedWrites.of(views.view(), state).map(WritesBlocked::cause);
    }
}
