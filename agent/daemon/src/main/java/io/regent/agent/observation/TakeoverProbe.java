package io.regent.agent.observation;

import io.regent.agent.clock.MachineClock;
import io.regent.agent.view.Readiness;
import io.regent.agent.view.Settings;
import io.regent.agent.waiting.TimeLimitedCall;
import io.regent.dcs.ConditionType;
import io.regent.dcs.Dcs;
import io.regent.dcs.Deadline;
import io.regent.dcs.HostPort;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.dcs.MemberState;
import io.regent.postgres.ConnectionResult;
import io.regent.postgres.Postgres;
import io.regent.postgres.ServerFacts;
import io.regent.restapi.StatusSource;
import io.regent.restapi.client.MemberApi;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Gathers what a leader cannot find out itself: whether other hosts reach its PostgreSQL and, during an outage, whether this member could take over or
 * follow another one. While the leader is healthy, a standby only connects to it, and only with Regent's defaults.
 */
public final class TakeoverProbe extends MemberProbe {

    private static final Duration MAX_INTERVAL = Duration.ofSeconds(10);

    /** Short, so that a port that is open again is no longer reported. */
    private static final Duration INTERVAL_WHILE_BLOCKED = Duration.ofSeconds(1);

    private static final Duration PEER_TIMEOUT = Duration.ofSeconds(2);

    /** A proof that is older than the interval and this is void, because the next check hangs. */
    private static final Duration CHECK_TIME = Duration.ofSeconds(5);

    /** Earlier versions log each connection that sends nothing. */
    private static final int QUIET_CONNECTIONS_VERSION = 120_000;

    private record Proof(Readiness readiness, Deadline validUntil) {}

    private final Supplier<Settings> settings;
    private final Supplier<MemberApi> members;
    private final Postgres postgres;
    private final Dcs dcs;
    private final DataDisk disk;
    private final Runnable wakeLoop;
    private final RemoteSessionProbe sessions;
    private volatile Optional<MemberName> blockedPort = Optional.empty();
    private volatile Optional<Proof> proof = Optional.empty();
    private boolean wasAsked;

    /** @param wakeLoop called when a result changes */
    public TakeoverProbe(
            MachineClock clock,
            StatusSource status,
            Supplier<Settings> settings,
            Supplier<MemberApi> members,
            Postgres postgres,
            Dcs dcs,
            DataDisk disk,
            Runnable wakeLoop) {
        super(
                clock,
                "takeover probe",
                () -> Collections.min(List.of(settings.get().ttl().dividedBy(2), MAX_INTERVAL)),
                status);
        this.settings = settings;
        this.members = members;
        this.postgres = postgres;
        this.dcs = dcs;
        this.disk = disk;
        this.wakeLoop = wakeLoop;
        this.sessions = new RemoteSessionProbe(clock, status, settings, postgres, wakeLoop);
    }

    /** Starts a check at once if an outage has just been reported. Call after the HA cycle has published its status. */
    public void afterCycle() {
        sessions.startIfNeeded();
        boolean asked = leader().filter(this::hasOutage).isPresent();
        if (asked != wasAsked) {
            probeNow();
        }
        wasAsked = asked;
    }

    Optional<MemberName> blockedPort() {
        return blockedPort;
    }

    Optional<MemberName> refusingLeader() {
        return sessions.refusingLeader();
    }

    Optional<Readiness> readiness() {
        return proof.filter(latest -> !latest.validUntil().passedAt(clock.nanos()))
                .map(Proof::readiness);
    }

    @Override
    public void close() {
        super.close();
        sessions.close();
    }

    @Override
    Duration interval() {
        return blockedPort.isPresent() ? INTERVAL_WHILE_BLOCKED : super.interval();
    }

    @Override
    void check() {
        Optional<MemberName> portBefore = blockedPort;
        Optional<Readiness> readinessBefore = readiness();
        Optional<Member> leader = leader();
        blockedPort =
                leader.filter(this::needsPortCheck).filter(this::hasClosedPort).map(Member::name);
        proof = leader.filter(primary -> (hasOutage(primary) || blockedPort.isPresent()) && works())
                .map(primary -> new Proof(
                        readinessAfter(primary),
                        Deadline.after(clock.nanos(), super.interval().plus(CHECK_TIME))));
        if (!blockedPort.equals(portBefore) || !readiness().equals(readinessBefore)) {
            wakeLoop.run();
        }
    }

    /** In failsafe mode the leader's member key may have expired, and then nothing says which agent it runs. */
    private Optional<Member> leader() {
        return leaderOfWrites().filter(leader -> leader.publishesConditions() || isInFailsafeMode());
    }

    /** The leader checks itself only as a future standby of the members that cannot connect to it. */
    private boolean hasOutage(Member leader) {
        return refusesSessions(leader)
                || (isMe(leader)
                        ? others(leader).anyMatch(member -> member.findsPortBlocked(leader.name()))
                        : leader.writesBlocked().isPresent()
                                || leader.isIn(MemberState.STARTING)
                                || leader.data().progress().isPresent());
    }

    private boolean refusesSessions(Member leader) {
        return isMe(leader)
                ? others(leader).anyMatch(member -> member.has(ConditionType.SESSIONS_REFUSED, leader.name()))
                : refusingLeader().equals(Optional.of(leader.name()));
    }

    /** A former primary stays stopped until it can connect to the leader, so a port that was found blocked is checked until it is open. */
    private boolean needsPortCheck(Member leader) {
        Optional<ServerFacts> local = status.snapshot().server().facts();
        boolean always = settings.get().boundsOutages()
                && local.filter(facts -> facts.version() >= QUIET_CONNECTIONS_VERSION)
                        .isPresent();
        boolean disconnected = local.flatMap(ServerFacts::replay)
                .filter(replay -> !replay.streaming())
                .isPresent();
        boolean isPrimary = isInFailsafeMode() || leader.isRunningPrimary();
        return !isMe(leader)
                && isPrimary
                && (always || disconnected || leader.commitsWait() || blockedPort.isPresent());
    }

    /** A promotion would wait for a process that a signal has stopped. */
    private boolean works() {
        if (!status.snapshot().server().isRunning() || postgres.process().hasStoppedChild()) {
            return false;
        }
        disk.write();
        return postgres.tryConnection() instanceof ConnectionResult.Answered;
    }

    private Readiness readinessAfter(Member leader) {
        List<Member> standbys = others(leader).filter(Member::isRunning).toList();
        var checks = new TreeMap<MemberName, TimeLimitedCall<Boolean>>();
        for (Member standby : standbys) {
            checks.put(standby.name(), TimeLimitedCall.start(clock, () -> servesThisHost(standby, leader)));
        }
        Deadline end = Deadline.after(clock.nanos(), PEER_TIMEOUT);
        List<MemberName> closedPorts = standbys.stream()
                .filter(_ -> isMe(leader) && standbys.size() == 1 && refusesSessions(leader))
                .filter(this::hasClosedPort)
                .map(Member::name)
                .toList();
        List<MemberName> canFollow = checks.entrySet().stream()
                .filter(check -> check.getValue().resultWithin(end.leftAt(clock.nanos()), false))
                .map(Map.Entry::getKey)
                .toList();
        return new Readiness(leader.name(), canFollow, closedPorts, isReachedByWitness(leader));
    }

    private boolean hasClosedPort(Member member) {
        return address(member).filter(server -> !postgres.isListening(server)).isPresent();
    }

    /** If a witness connects to a port that is blocked for this host, only their link has failed, and the leader can continue alone. */
    private boolean isReachedByWitness(Member leader) {
        boolean isCutOff = blockedPort.isPresent() || refusesSessions(leader);
        if (isMe(leader) || !isCutOff || isInFailsafeMode() || others(leader).anyMatch(Member::isRunning)) {
            return false;
        }
        MemberName me = status.snapshot().node().name();
        var servers = new HashMap<MemberName, HostPort>();
        Stream.concat(
                        Stream.of(leader),
                        status.snapshot().dcs().lastRead().flatMap(cluster -> cluster.member(me)).stream())
                .forEach(member -> member.address().ifPresent(address -> servers.put(member.name(), address)));
        List<Set<MemberName>> results = dcs.connectFromWitnesses(servers);
        return !results.isEmpty()
                && results.stream()
                        .allMatch(reached -> reached.contains(me)
                                && blockedPort.filter(reached::contains).isEmpty());
    }

    /** The leader race also needs the answer of a standby's agent. A standby that refuses the same sessions as the leader would be no better. */
    private boolean servesThisHost(Member standby, Member leader) {
        return (isMe(leader) || fetchHealth(members.get(), standby).isPresent())
                && address(standby)
                        .filter(postgres::canStreamFrom)
                        .filter(server -> !refusesSessions(leader)
                                || postgres.sessionFailure(server).isEmpty())
                        .isPresent();
    }

    private Stream<Member> others(Member leader) {
        return otherMembers().filter(member -> !member.name().equals(leader.name()));
    }
}
