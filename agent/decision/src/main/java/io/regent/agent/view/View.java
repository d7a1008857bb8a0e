package io.regent.agent.view;

import io.regent.dcs.Cluster;
import io.regent.dcs.FailoverRequest;
import io.regent.dcs.Initialization;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.dcs.Versioned;
import io.regent.postgres.ControlData;
import io.regent.postgres.Divergence;
import io.regent.postgres.LoginFailure;
import io.regent.postgres.PostgresState;
import io.regent.postgres.ReplayProgress;
import io.regent.postgres.Role;
import io.regent.postgres.ServerFacts;
import io.regent.postgres.wal.Lsn;
import io.regent.postgres.wal.SystemIdentifier;
import io.regent.postgres.wal.Timeline;
import io.regent.watchdog.WatchdogState;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * All inputs of a decision. The view is immutable, and holds no clock and no connection, so a decision can be replayed from it.
 *
 * @param now the time of the observation, in nanoseconds of the monotonic clock
 * @param wallClock for scheduled requests and for reports; no lease or timeout is measured with it
 * @param watchdog the state of the hardware watchdog
 * @param notice the failsafe check that this member has accepted, if any
 * @param health the results of the health probes of the server, its disks and the leader
 * @param request an operator's pending request to restart or reinitialize this member
 * @param stopping whether the agent is shutting down
 */
public record View(
        long now,
        OffsetDateTime wallClock,
        MemberName me,
        Settings settings,
        DcsView dcs,
        Lease lease,
        PostgresState postgres,
        BackgroundWork work,
        WatchdogState watchdog,
        Answers answers,
        Optional<FailsafeNotice> notice,
        ServerHealth health,
        Optional<OperatorRequest> request,
        boolean stopping,
        Memory memory) {

    private static final Duration MIN_LSN_AGE = Duration.ofSeconds(1);

    /** For how long this agent has seen the leader lease vacant; zero while there is a leader, and in the first HA cycle without one. */
    public Duration leaderless() {
        return Duration.ofNanos(now - memory.leadership().leaderlessSince().orElse(now));
    }

    /** Whether the lease has been vacant for {@code ttl}, and for at least 20 seconds. Every member has had its chance to acquire it by then. */
    public boolean isLeaderlessForTtl() {
        return leaderless().compareTo(settings.atLeastNormalLease().ttl()) >= 0;
    }

    /** Whether that reading of the monotonic clock is less than {@code time} ago. */
    public boolean isWithin(long at, Duration time) {
        return now - at < time.toNanos();
    }

    /** Whether the event has happened, less than {@code time} ago. */
    public boolean isWithin(Optional<Long> at, Duration time) {
        return at.isPresent() && isWithin(at.get(), time);
    }

    /** Whether the state has begun, at least {@code time} ago. */
    public boolean hasLasted(Optional<Long> since, Duration time) {
        return since.isPresent() && !isWithin(since.get(), time);
    }

    /** The cluster according to the last successful DCS read, which may be from an earlier HA cycle. */
    public Cluster cluster() {
        return dcs.cluster();
    }

    /** Whether this HA cycle has failed to reach the DCS. */
    public boolean lacksDcs() {
        return dcs instanceof DcsView.Unreachable || lease instanceof Lease.Unknown;
    }

    /** The cluster according to the last DCS read of an earlier HA cycle that showed a leader. */
    public Optional<Cluster> lastWithLeader() {
        return memory.leadership().lastWithLeader();
    }

    /** The leader in {@link #lastWithLeader}. */
    public Optional<MemberName> lastLeader() {
        return lastWithLeader().flatMap(Cluster::leader);
    }

    /** The members that have a member key, except this one. */
    public Stream<Member> otherMembers() {
        return cluster().members().stream().filter(member -> !member.name().equals(me));
    }

    /** The {@link #otherMembers}, except the leader. */
    public Stream<Member> otherStandbys() {
        return otherMembers().filter(member -> !cluster().isLedBy(member.name()));
    }

    public boolean paused() {
        return settings.paused();
    }

    /** Whether this is a standby cluster, in which no member may accept writes. */
    public boolean isStandbyCluster() {
        return settings.standbyCluster().isPresent();
    }

    /** Whether a write hold is in effect: no member may accept writes although this is not a standby cluster, as during a restore. */
    public boolean hasWriteHold() {
        return settings.writeHold();
    }

    /** Whether the leader should run as a primary. In a standby cluster and during a write hold it stays in recovery. */
    public boolean wantsPrimary() {
        return !isStandbyCluster() && !hasWriteHold();
    }

    /** Whether this member is the leader of a standby cluster. The lease need not be confirmed in this HA cycle. */
    public boolean isStandbyLeader() {
        return isReadOnlyLeader() && isStandbyCluster();
    }

    /** Whether this member is the leader of a standby cluster or during a write hold. The lease need not be confirmed in this HA cycle. */
    public boolean isReadOnlyLeader() {
        boolean leads = switch (lease) {
            case Lease.Held _, Lease.Claimed _ -> true;
            case Lease.Unknown _ -> cluster().isLedBy(me);
            case Lease.Vacant _, Lease.Lost _, Lease.HeldByOther _ -> false;
        };
        return leads && !wantsPrimary();
    }

    /**
     * Whether the server is or may be running as a primary. A server that is unresponsive, or whose data directory is unusable, counts as a primary
     * if it last was one or was being promoted, and has not been demoted since.
     */
    public boolean isPrimary() {
        return switch (postgres) {
            case PostgresState.Running(ServerFacts facts) -> facts.role() == Role.PRIMARY;
            case PostgresState.Unresponsive unresponsive ->
                unresponsive.lastKnown() == Role.PRIMARY || (wasPrimary() && !hasSucceeded(Task.DEMOTE));
            case PostgresState.NoData _, PostgresState.UnreadableData _, PostgresState.Unfinished _ ->
                memory.server().mayRunAsPrimary() && !hasSucceeded(Task.DEMOTE);
            case PostgresState.Stopped _, PostgresState.Starting _ -> false;
        };
    }

    /** What the server has answered in this HA cycle; empty unless it runs and can be queried. */
    public Optional<ServerFacts> facts() {
        return postgres instanceof PostgresState.Running(ServerFacts facts) ? Optional.of(facts) : Optional.empty();
    }

    /** The {@link #facts()}, if the server runs in that role. */
    public Optional<ServerFacts> factsAs(Role role) {
        return facts().filter(facts -> facts.role() == role);
    }

    /** The progress of a standby that can be queried. */
    public Optional<ReplayProgress> replay() {
        return facts().flatMap(ServerFacts::replay);
    }

    public boolean isStreaming() {
        return facts().filter(ServerFacts::isStreaming).isPresent();
    }

    /** Why the running server refuses the agent's login; empty if the login works, or if the server does not respond at all. */
    public Optional<LoginFailure> loginFailure() {
        return postgres instanceof PostgresState.Unresponsive server ? server.loginFailure() : Optional.empty();
    }

    /** Whether that background task is running. */
    public boolean isRunning(Task task) {
        return work instanceof BackgroundWork.Running running && running.task() == task;
    }

    /** Whether any background task is running. */
    public boolean isBusy() {
        return work instanceof BackgroundWork.Running;
    }

    /** Whether one of these tasks has succeeded since the last HA cycle. */
    public boolean hasSucceeded(Task... tasks) {
        return work instanceof BackgroundWork.Succeeded(Task task)
                && List.of(tasks).contains(task);
    }

    /** Whether one of these tasks has failed since the last HA cycle, and may be retried. */
    public boolean hasFailed(Task... tasks) {
        return work instanceof BackgroundWork.Failed(Task task, String _)
                && List.of(tasks).contains(task);
    }

    /** Whether the server is still starting, and will accept writes as soon as it accepts connections. */
    public boolean startsAsPrimary() {
        return postgres instanceof PostgresState.Starting(var _, Role role) && role == Role.PRIMARY;
    }

    /** Whether the data directory is missing, unreadable or left unfinished by a task. A server may still be running on it. */
    public boolean isWithoutData() {
        return system().isEmpty();
    }

    /** Whether the server was last seen, started or promoted as a primary. */
    public boolean wasPrimary() {
        return memory.server().lastRole().filter(Role.PRIMARY::equals).isPresent();
    }

    /** The system identifier of the data directory; empty if the directory is unusable. */
    public Optional<SystemIdentifier> system() {
        return facts().map(ServerFacts::system).or(() -> control().map(ControlData::system));
    }

    /** The timeline of the local server, from the control file if it cannot be queried; empty if the data directory is unusable. */
    public Optional<Timeline> timeline() {
        return facts().map(ServerFacts::timeline).or(() -> control().map(ControlData::timeline));
    }

    /** The control file of a server that cannot be queried; empty if it can, or if the data directory is unusable. */
    public Optional<ControlData> control() {
        return switch (postgres) {
            case PostgresState.Unresponsive unresponsive -> Optional.of(unresponsive.control());
            case PostgresState.Stopped(ControlData control, boolean _) -> Optional.of(control);
            case PostgresState.Starting(ControlData control, var _) -> Optional.of(control);
            case PostgresState.Running _,
                    PostgresState.NoData _,
                    PostgresState.UnreadableData _,
                    PostgresState.Unfinished _ -> Optional.empty();
        };
    }

    /** The timeline in the leader's member key. */
    public Optional<Timeline> leaderTimeline() {
        return cluster().leaderMember().flatMap(Member::timeline);
    }

    /** The timeline on which the history key ends. */
    public Timeline publishedTimeline() {
        return cluster().history().current().orElse(Timeline.FIRST);
    }

    /** Whether the data directory has the system identifier that is recorded in the DCS. */
    public boolean isOfThisCluster() {
        return cluster().initialization() instanceof Initialization.Done(SystemIdentifier recorded)
                && system().filter(recorded::equals).isPresent();
    }

    /** Whether the leader has changed since the last DCS read that showed one, and the new leader is not this member. */
    public boolean leaderChanged() {
        Optional<MemberName> current = cluster().leader().filter(leader -> !leader.equals(me));
        return current.isPresent() && lastLeader().isPresent() && !current.equals(lastLeader());
    }

    /** Whether the local LSN in the memory was read less than a second ago. That is too recent to judge from it whether WAL still arrives. */
    public boolean isLastLsnTooRecent() {
        return isWithin(memory.replication().lastLsnAt(), MIN_LSN_AGE);
    }

    /** Whether the local LSN is beyond the one in the memory. */
    public boolean hasLsnAdvanced() {
        return facts().flatMap(facts ->
                        memory.replication().lastLsn().filter(facts.position().lsn()::isAfter))
                .isPresent();
    }

    /**
     * When a promotion of this member failed, or it gave up the lease because clients could not commit, if that was less than {@code ttl} ago. This
     * includes a failed promotion that is first reported in this HA cycle. With a short lease, 20 seconds are used instead of {@code ttl}.
     */
    public Optional<Long> promotionFailedAt() {
        return hasFailed(Task.PROMOTE)
                ? Optional.of(now)
                : memory.leadership()
                        .promotionFailedAt()
                        .filter(at -> isWithin(at, settings.atLeastNormalLease().ttl()));
    }

    /** Why pg_rewind cannot rewind this data directory, as far as earlier HA cycles have found. */
    public Optional<String> rewindFailure() {
        return memory.replication().rewind().failed();
    }

    /** The start LSN of the shutdown checkpoint, if the server is stopped and was shut down cleanly as a primary. */
    public Optional<Lsn> shutdownCheckpointLsn() {
        return postgres instanceof PostgresState.Stopped(ControlData control, boolean _)
                        && control.state() == ControlData.State.SHUT_DOWN
                ? Optional.of(control.checkpoint())
                : Optional.empty();
    }

    /** The switchover or failover request in the failover key; empty if there is none, or if its scheduled time is invalid. */
    public Optional<FailoverRequest> failoverRequest() {
        return cluster()
                .failover()
                .map(Versioned::value)
                .filter(request -> request.unreadableTime().isEmpty());
    }

    /** The switchover or failover request, if it is due. A scheduled request is due from its scheduled time on, unless the cluster is paused. */
    public Optional<FailoverRequest> dueFailoverRequest() {
        return failoverRequest()
                .filter(request -> request.scheduledAt()
                        .map(at -> !paused() && !at.isAfter(wallClock))
                        .orElse(true));
    }

    /** The text of the failover request's scheduled time, if it is not a valid timestamp. */
    public Optional<String> invalidScheduledTime() {
        return cluster().failover().map(Versioned::value).flatMap(FailoverRequest::unreadableTime);
    }

    /** The other members' responses, if they were queried in this HA cycle. */
    public Peers peers() {
        return answers.peers();
    }

    /** The result of comparing the timeline histories; empty if they were not compared in this HA cycle. */
    public Optional<Divergence> divergence() {
        return answers.divergence();
    }

    /** Whether this HA cycle has found that the local WAL is a part of the leader's history. */
    public boolean historiesAgree() {
        return divergence().orElse(null) instanceof Divergence.Follows;
    }

    /** The failsafe check that this member has accepted, while it is in effect. */
    public Optional<FailsafeNotice> activeNotice() {
        return notice.filter(accepted -> accepted.isActiveAt(now));
    }

    /** The result of this HA cycle's attempt to create the initialize key. */
    public InitializeClaim initializeClaim() {
        return answers.claim();
    }

    /** Whether this member's leadership was confirmed in this HA cycle, by the DCS or by a successful failsafe check. */
    public boolean isConfirmedLeader() {
        return lease instanceof Lease.Held
                || (lease instanceof Lease.Unknown && answers.votes() instanceof FailsafeVotes.Accepted);
    }

    /** Returns a copy with a new state of the lease. */
    public View with(Lease result) {
        return copyWith(dcs, result, answers);
    }

    /** Whether this member got its lease by winning a leader race. False if the DCS merely names it as the leader, as after a restore of the DCS. */
    public boolean hasWonLease() {
        return answers.raceWon() || memory.leadership().leaseWon();
    }

    /** Returns a copy with the result of an attempt to acquire the vacant lease. */
    public View afterRace(Lease answer) {
        return copyWith(
                dcs,
                answer,
                answers.withRace(answer instanceof Lease.Held, failoverRequest().flatMap(FailoverRequest::finalLsn)));
    }

    /** Returns a copy with a newer state of the cluster, as after a write to the DCS. */
    public View with(Cluster result) {
        return copyWith(new DcsView.Seen(result), lease, answers);
    }

    /** Returns a copy in which the DCS is unreachable and the lease is unconfirmed. */
    public View withUnreachableDcs(String cause) {
        return copyWith(new DcsView.Unreachable(cause, cluster()), new Lease.Unknown(cause), answers);
    }

    /** Returns a copy with the result of the test write to the DCS. */
    public View with(WriteCheck result) {
        return copyWith(dcs, lease, answers.with(result));
    }

    /** Returns a copy in which the DCS has rejected a write. The DCS is reachable, so the cluster and the lease that it reported remain valid. */
    public View withRejectedWrite(String cause) {
        return copyWith(dcs, lease, answers.withRejectedWrite(cause));
    }

    /** Returns a copy with the peers' responses. In failsafe mode, peers that are missing from the failsafe topology get the {@code nofailover} tag. */
    public View with(Peers result) {
        return copyWith(
                dcs,
                lease,
                answers.with(
                        settings.failsafe()
                                ? result.restrictedToTopology(cluster().failsafe())
                                : result));
    }

    /** Returns a copy with the result of comparing the timeline histories. */
    public View with(Divergence result) {
        return copyWith(dcs, lease, answers.with(result));
    }

    /** Returns a copy with the end of the stopped server's WAL. */
    public View with(WalEnd result) {
        return copyWith(dcs, lease, answers.with(result));
    }

    /** Returns a copy with the result of checking the local files before a reinitialization. */
    public View with(DataPreview result) {
        return copyWith(dcs, lease, answers.with(result));
    }

    /** Returns a copy that records whether a probed server runs as a primary. */
    public View afterProbe(boolean foundPrimary) {
        return copyWith(dcs, lease, answers.withFoundPrimary(foundPrimary));
    }

    /** Returns a copy with the result of the attempt to create the initialize key. */
    public View with(InitializeClaim result) {
        return copyWith(dcs, lease, answers.with(result));
    }

    /** Returns a copy with the changes made to synchronous replication. */
    public View with(SyncProgress result) {
        return copyWith(dcs, lease, answers.with(result));
    }

    /** Returns a copy with a newer state of the local server. */
    public View with(PostgresState observed) {
        return copyWith(dcs, lease, observed, work, watchdog, answers, notice);
    }

    /** Returns a copy with a background task that has started since the observation. */
    public View with(BackgroundWork startedTask) {
        return copyWith(dcs, lease, postgres, startedTask, watchdog, answers, notice);
    }

    /** Returns a copy with the result of the failsafe check. */
    public View with(FailsafeVotes result) {
        return copyWith(dcs, lease, answers.with(result));
    }

    /** Returns a copy with another result of the DCS read. */
    View with(DcsView observed) {
        return copyWith(observed, lease, answers);
    }

    /** Returns a copy with a failsafe check that this member has accepted. */
    public View with(FailsafeNotice accepted) {
        return copyWith(dcs, lease, postgres, work, watchdog, answers, Optional.of(accepted));
    }

    /** Returns a copy with the result of activating the watchdog. */
    public View with(WatchdogState result) {
        return copyWith(dcs, lease, postgres, work, result, answers, notice);
    }

    /** Returns a copy with a new DCS state, lease and question results. */
    private View copyWith(DcsView dcsView, Lease newLease, Answers newAnswers) {
        return copyWith(dcsView, newLease, postgres, work, watchdog, newAnswers, notice);
    }

    /** Returns a copy with the components that can change within an HA cycle. */
    private View copyWith(
            DcsView dcs,
            Lease lease,
            PostgresState postgres,
            BackgroundWork work,
            WatchdogState watchdog,
            Answers answers,
            Optional<FailsafeNotice> notice) {
        return new View(
                now, wallClock, me, settings, dcs, lease, postgres, work, watchdog, answers, notice, health, request,
                stopping, memory);
    }
}
