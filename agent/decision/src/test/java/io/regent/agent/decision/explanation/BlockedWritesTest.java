package io.regent.agent.decision.explanation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.regent.Altered;
import io.regent.agent.decision.Views;
import io.regent.agent.decision.Vitals;
import io.regent.agent.decision.outage.OutageEvidence;
import io.regent.agent.decision.sync.WaitingCommits;
import io.regent.agent.view.DiskSpace;
import io.regent.agent.view.LeaderFault;
import io.regent.agent.view.ServerHealth;
import io.regent.agent.view.UnconfirmedWal;
import io.regent.dcs.Condition;
import io.regent.dcs.ConditionType;
import io.regent.dcs.Member;
import io.regent.dcs.MemberState;
import io.regent.dcs.WritesBlocked;
import io.regent.postgres.ClientAccess;
import io.regent.postgres.ControlData;
import io.regent.postgres.PostgresState;
import io.regent.postgres.Role;
import io.regent.postgres.VolumeSpace;
import io.regent.postgres.wal.Lsn;
import io.regent.transport.json.JsonBinding;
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
        assertThat(cause(leader().with(health(5, 2, ROOM)))).contains(ConditionType.POSTMASTER_HUNG);
        assertThat(cause(leader().with(health(5, 2, 0)))).contains(ConditionType.DISK_FULL);
        assertThat(cause(leader().with(health(10, 2, ROOM)))).contains(ConditionType.DISK_HUNG);
    }

    @Test
    void a_server_that_only_refuses_the_agent_blocks_no_writes() {
        assertThat(cause(leader().unresponsive(Role.PRIMARY))).isEmpty();
    }

    @Test
    void the_lockout_after_a_restart_deserves_a_warning_only_when_the_standbys_are_late() {
        var server =
                (PostgresState.Running) leader().waitingFor("\"pg-1\"").view().postgres();
        Views restarted = leader().with(new PostgresState.Running(
                server.facts().with(Altered.with(server.facts().sync(), "lockedOut", true))));

        assertThat(cause(restarted)).contains(ConditionType.SYNC_STANDBY);
        assertThat(BlockedWrites.deserveWarning(restarted.view())).isFalse();

        var waiting = new UnconfirmedWal(
                server.facts().flushed(), Views.NOW - WaitingCommits.ACKNOWLEDGEMENT_LIMIT.toNanos());
        restarted.remembering(past -> past.waitingCommits = Optional.of(waiting));

        assertThat(BlockedWrites.deserveWarning(restarted.view())).isTrue();
    }

    @Test
    void a_crash_recovery_after_a_killed_backend_blocks_writes() {
        assertThat(BlockedWrites.faultOfLeader(leader().reinitializing().view()).map(WritesBlocked::message))
                .contains(
                        "Writes are blocked (primary_stopped): pg-2 holds the leader lease, but PostgreSQL is down (crash recovery)");
    }

    @Test
    void a_server_that_crashed_without_space_for_a_wal_segment_has_a_full_disk() {
        Views crashed = leader().stopped(ControlData.State.IN_PRODUCTION);

        assertThat(cause(crashed.with(health(0, 0, ROOM)), MemberState.CRASHED))
                .contains(ConditionType.PRIMARY_STOPPED);
        assertThat(cause(crashed.with(health(0, 0, 9 << 20)), MemberState.CRASHED))
                .contains(ConditionType.DISK_FULL);
        assertThat(cause(leader().with(health(0, 0, 9 << 20)))).isEmpty();
    }

    @Test
    void a_leader_in_recovery_is_not_promoted_or_has_lost_the_dcs() {
        assertThat(cause(leader().asStandby())).contains(ConditionType.NOT_PROMOTED);
        assertThat(cause(leader().asStandby().whileLeaseIsUnanswered())).contains(ConditionType.DCS_UNREACHABLE);
        assertThat(cause(leader().asStandby().inStandbyCluster())).isEmpty();
    }

    @Test
    void a_standby_repeats_the_leader_and_not_its_own_faults() {
        var full = new WritesBlocked(ConditionType.DISK_FULL, "the data volume of pg-1 is full");

        assertThat(cause(standby().with(health(60, 9, 0)))).isEmpty();
        assertThat(cause(standby()
                        .withMember("pg-1", Map.of("conditions", List.of(JsonBinding.toMap(full.asCondition()))))))
                .contains(ConditionType.DISK_FULL);
        assertThat(cause(standby().whileLeaseIsVacant())).contains(ConditionType.NO_LEADER);
    }

    @Test
    void a_leader_is_not_unreachable_while_its_wal_arrives() {
        Views cutOff = standby().with(health(0, 0, ROOM, Optional.of(new LeaderFault(PG_1, UNREACHABLE))));

        assertThat(cause(cutOff)).contains(ConditionType.PRIMARY_UNREACHABLE);
        assertThat(cause(cutOff.remembering(past -> past.lastLsn = Optional.of(new Lsn(1)))))
                .isEmpty();
    }

    @Test
    void a_standby_reports_what_the_leader_answered_until_the_leader_updates_its_member_key() {
        var demoted =
                new LeaderFault(PG_1, new WritesBlocked(ConditionType.DCS_UNREACHABLE, "pg-1 has demoted itself"));
        Views probed = standby().with(health(0, 0, ROOM, Optional.of(demoted)));

        assertThat(cause(probed)).contains(ConditionType.DCS_UNREACHABLE);
        assertThat(cause(probed.withMember("pg-1", Map.of("state", "running", "role", "primary", "timeline", 9))))
                .isEmpty();
    }

    @Test
    void a_read_only_default_blocks_writes_on_the_primary_only() {
        var readOnly = new ClientAccess(true, 1, 30, 3);

        assertThat(cause(allowing(leader(), readOnly))).contains(ConditionType.READ_ONLY);
        assertThat(cause(allowing(leader().asStandby(), readOnly))).contains(ConditionType.NOT_PROMOTED);
        assertThat(cause(allowing(standby(), readOnly))).isEmpty();
        assertThat(cause(allowing(leader().with(health(0, 0, 0)), readOnly))).contains(ConditionType.DISK_FULL);
    }

    @Test
    void exhausted_connections_are_a_problem_of_their_own() {
        Views exhausted = allowing(leader(), new ClientAccess(false, 27, 30, 3));

        assertThat(cause(exhausted)).isEmpty();
        assertThat(ClientLimits.connectionsProblem(exhausted.view()))
                .contains(
                        "PostgreSQL refuses new connections: all 27 slots for applications are in use (max_connections is 30, 3 reserved)");
        assertThat(ClientLimits.connectionsProblem(
                        allowing(leader(), new ClientAccess(false, 26, 30, 3)).view()))
                .isEmpty();
    }

    @Test
    void a_volume_without_inodes_is_full_whatever_its_free_bytes() {
        Views crashed = leader().stopped(ControlData.State.IN_PRODUCTION);

        assertThat(BlockedWrites.faultOfLeader(leader().with(freeInodes(0)).view()))
                .contains(new WritesBlocked(ConditionType.DISK_FULL, "the wal volume of pg-2 has run out of inodes"));
        assertThat(cause(leader().with(freeInodes(3)))).isEmpty();
        assertThat(cause(crashed.with(freeInodes(3)), MemberState.CRASHED)).contains(ConditionType.DISK_FULL);
    }

    @Test
    void a_standby_with_few_inodes_offers_no_space() {
        var full = new WritesBlocked(ConditionType.DISK_FULL, "the data volume of pg-1 is full");
        Views asked =
                standby().withMember("pg-1", Map.of("conditions", List.of(JsonBinding.toMap(full.asCondition()))));

        assertThat(OutageEvidence.conditions(asked.with(freeInodes(1000)).view()))
                .extracting(Condition::type, Condition::count)
                .containsExactly(tuple(ConditionType.HAS_SPACE, Optional.of(ROOM / 2)));
        assertThat(OutageEvidence.conditions(asked.with(freeInodes(999)).view()))
                .isEmpty();
    }

    /** The data volume has fewer free bytes, and no inode counts. */
    private static ServerHealth freeInodes(long free) {
        var volumes = List.of(
                new VolumeSpace(VolumeSpace.DATA, ROOM / 2, ROOM),
                new VolumeSpace(VolumeSpace.WAL, ROOM, ROOM).with(new VolumeSpace.Inodes(free, 5000)));
        return Vitals.with("space", Optional.of(new DiskSpace(volumes, Optional.empty(), Optional.empty())));
    }

    private static Views allowing(Views views, ClientAccess access) {
        var server = (PostgresState.Running) views.view().postgres();
        return views.with(new PostgresState.Running(server.facts().with(access)));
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
        return Altered.with(
                Altered.with(
                        Altered.with(
                                Vitals.with("diskUnresponsiveFor", Duration.ofSeconds(secondsWithoutWrite)),
                                "failedConnections",
                                failedConnections),
                        "space",
                        Optional.of(space)),
                "leaderFault",
                fault);
    }

    private static Optional<ConditionType> cause(Views views) {
        return cause(views, MemberState.RUNNING);
    }

    private static Optional<ConditionType> cause(Views views, MemberState state) {
        return BlockedWrites.of(views.view(), state).map(WritesBlocked::cause);
    }
}
