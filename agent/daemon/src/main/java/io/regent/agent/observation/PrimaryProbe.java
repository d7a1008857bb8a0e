package io.regent.agent.observation;

import io.regent.agent.clock.MachineClock;
import io.regent.agent.view.LeaderFault;
import io.regent.agent.waiting.TimeLimitedCall;
import io.regent.dcs.ConditionType;
import io.regent.dcs.Member;
import io.regent.dcs.MemberRole;
import io.regent.dcs.MemberState;
import io.regent.dcs.WritesBlocked;
import io.regent.postgres.RemoteState;
import io.regent.postgres.Upstream;
import io.regent.restapi.StatusSource;
import io.regent.restapi.client.MemberApi;
import io.regent.restapi.client.MemberStatus;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Finds the outages of the primary that its member key does not show: its host is lost or frozen, its agent hangs, or
 * it cannot write to the DCS. The result is only reported.
 *
 * <p>Once per HA cycle it reads {@code GET /health} of the leader, which is answered from memory. It connects to the
 * leader's PostgreSQL only when that shows no running primary. A Patroni leader is probed only in failsafe mode,
 * because it queries PostgreSQL for each request.
 */
public final class PrimaryProbe extends MemberProbe {

    private static final Duration POSTGRES_TIMEOUT = Duration.ofSeconds(3);

    /** Keeps a short lease from multiplying the requests to a healthy leader. */
    private static final Duration MIN_PROBE_INTERVAL = Duration.ofSeconds(5);

    /**
     * The probe interval during an outage. It is short, so that the outage is no longer reported soon after it has
     * ended.
     */
    private static final Duration PROBE_INTERVAL_DURING_FAULT = Duration.ofSeconds(1);

    /**
     * How many HA cycles a new fault starts early. One is not enough: the first cycle may still see WAL that arrived
     * before the fault, and so dismiss the probe's result.
     */
    private static final int WAKEUPS_PER_FAULT = 2;

    private final Supplier<MemberApi> members;
    private final Function<Upstream, RemoteState> servers;
    private final Runnable wakeLoop;
    private volatile Optional<LeaderFault> fault = Optional.empty();
    private int wakeups;
    private final PublishedProgress progress = new PublishedProgress();
    private Duration loopWait = Duration.ZERO;

    /**
     * @param servers connects to another member's PostgreSQL; may block
     * @param wakeLoop called when a fault begins or ends
     */
    public PrimaryProbe(
            MachineClock clock,
            StatusSource status,
            Supplier<MemberApi> members,
            Function<Upstream, RemoteState> servers,
            Runnable wakeLoop) {
        super(
                clock,
                "leader probe",
                () -> Collections.max(List.of(status.snapshot().settings().loopWait(), MIN_PROBE_INTERVAL)),
                status);
        this.members = members;
        this.servers = servers;
        this.wakeLoop = wakeLoop;
    }

    /** Called in each HA cycle, so that a shorter {@code loop_wait} also ends the current probe interval. */
    void watch() {
        Duration before = loopWait;
        loopWait = status.snapshot().settings().loopWait();
        if (loopWait.compareTo(before) < 0) {
            probeNow();
        }
        progress.onCycle(
                clock.nanos(),
                fault.filter(LeaderFault::isUnreachable).map(LeaderFault::name),
                status.snapshot().dcs().lastRead(),
                Collections.max(List.of(loopWait, MIN_PROBE_INTERVAL)));
    }

    /** The result of the latest check. */
    Optional<LeaderFault> fault() {
        return fault.map(found -> new LeaderFault(found.leader(), found.blocked(), progress.earlierLsn()));
    }

    @Override
    Duration interval() {
        return fault.isPresent() ? PROBE_INTERVAL_DURING_FAULT : super.interval();
    }

    @Override
    void check() {
        Optional<LeaderFault> before = fault;
        fault = leader().flatMap(leader -> blockedWrites(leader, fetchHealth(members.get(), leader))
                        .map(blocked -> new LeaderFault(leader, blocked)))
                .filter(LeaderFault::isMissingFromMemberKey);
        if (!cause(fault).equals(cause(before))) {
            wakeups = fault.isPresent() ? WAKEUPS_PER_FAULT : 1;
        }
        if (wakeups > 0) {
            wakeups--;
            // After a failover the loop has already dropped what was found about the former leader.
            if (leader().map(Member::name).equals(fault.or(() -> before).map(LeaderFault::name))) {
                wakeLoop.run();
            }
        }
    }

    private static Optional<ConditionType> cause(Optional<LeaderFault> fault) {
        return fault.map(snapshot -> snapshot.blocked().cause());
    }

    private Optional<Member> leader() {
        // In failsafe mode the leader's member key may have expired, and then nothing says which agent it runs.
        return leaderOfWrites().filter(leader -> (leader.isRegent() || isInFailsafeMode()) && !isMe(leader));
    }

    private Optional<WritesBlocked> blockedWrites(Member leader, Optional<MemberStatus> answer) {
        // An agent that has lost the lease reports on the cluster, not on itself.
        Optional<WritesBlocked> reported = answer.flatMap(MemberStatus::writesBlocked)
                .filter(blocked -> blocked.cause() != ConditionType.NO_LEADER
                        && blocked.cause() != ConditionType.PRIMARY_UNREACHABLE)
                // Until its HA cycle ends, a new leader still reports on its predecessor.
                .filter(blocked -> blocked.cause() != ConditionType.PRIMARY_STOPPED
                        || answer.filter(PrimaryProbe::reportsStandby).isEmpty());
        if (reported.isPresent() || answer.filter(PrimaryProbe::reportsPrimary).isPresent()) {
            return reported;
        }
        return switch (probeServer(leader)) {
            case UP -> Optional.empty();
            case IN_RECOVERY -> Optional.of(WritesBlocked.notPromoted(leader.name()));
            // Without the agent's answer, a firewall that rejects connections looks the same as a stopped server.
            case DOWN ->
                Optional.of(
                        answer.isPresent()
                                ? WritesBlocked.stopped(leader.name(), MemberState.STOPPED.text())
                                : unreachable(leader));
            case UNREACHABLE -> answer.isPresent() ? Optional.empty() : Optional.of(unreachable(leader));
        };
    }

    private WritesBlocked unreachable(Member leader) {
        return WritesBlocked.unreachable(
                leader.name(), List.of(status.snapshot().node().name()));
    }

    private static boolean reportsPrimary(MemberStatus reported) {
        return reported.isRunning() && reported.role().flatMap(MemberRole::of).equals(Optional.of(MemberRole.PRIMARY));
    }

    private static boolean reportsStandby(MemberStatus reported) {
        return reported.isRunning() && !reportsPrimary(reported);
    }

    private RemoteState probeServer(Member member) {
        return address(member)
                .map(server -> TimeLimitedCall.start(clock, () -> servers.apply(server))
                        .resultWithin(POSTGRES_TIMEOUT, RemoteState.UNREACHABLE))
                .orElse(RemoteState.UNREACHABLE);
    }
}
