package io.regent.agent.decision.outage;

import io.regent.agent.decision.sync.Synchronous;
import io.regent.agent.decision.sync.WaitingCommits;
import io.regent.agent.view.BackgroundWork.Running;
import io.regent.agent.view.DcsView;
import io.regent.agent.view.Lease;
import io.regent.agent.view.Outage;
import io.regent.agent.view.Outage.Episode;
import io.regent.agent.view.Task;
import io.regent.agent.view.View;
import io.regent.dcs.ConditionType;
import io.regent.dcs.Member;
import io.regent.postgres.PostgresState;
import io.regent.postgres.ServerFacts;
import io.regent.postgres.wal.Lsn;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Measures since when each {@link Outage} has lasted, and remembers those that must not send the lease round the cluster. */
public final class Episodes {

    /** The outages that too many clients, or one bad query, would cause on each new primary. A member that has had one lately publishes its condition. */
    static final Map<Outage, ConditionType> OF_LOAD = new EnumMap<>(Map.of(
            Outage.SESSIONS_FAIL, ConditionType.RECENT_SESSION_FAILURES,
            Outage.CRASHED_REPEATEDLY, ConditionType.RECENT_CRASH_LOOP));

    /** The load may need a while to break the next primary. */
    private static final Duration LOAD_MEMORY = Duration.ofHours(1);

    /** A few failed sessions may come from a moment of high load. */
    private static final Duration MIN_SESSION_FAILURE = Duration.ofSeconds(5);

    /** The disk probe writes every five seconds, so by then a write has been pending for one. */
    private static final Duration SLOW_DISK = Duration.ofSeconds(6);

    /** A blocked port without any confirmed WAL for so long is no sign of a bad load, and has a limit of its own. */
    private static final Duration NO_PROGRESS = Duration.ofSeconds(1);

    private Episodes() {}

    /** The episodes to remember for the next HA cycle. */
    public static List<Episode> after(View view) {
        return Stream.of(Outage.values())
                .flatMap(outage -> recent(view, outage))
                .toList();
    }

    /** The ongoing episode, and the earlier ones that still count. */
    public static Stream<Episode> recent(View view, Outage outage) {
        Optional<Episode> current = current(view, outage);
        Stream<Episode> ended = remembered(view, outage)
                .filter(episode -> !current.equals(Optional.of(episode)))
                .filter(episode -> switch (outage) {
                    case CRASH_RECOVERY, DEMOTED_REPEATEDLY ->
                        view.isWithin(
                                episode.since(),
                                view.settings().fencing().crashes().window());
                    case SESSIONS_FAIL, CRASHED_REPEATEDLY ->
                        current.isEmpty()
                                && (view.isWithin(episode.since(), LOAD_MEMORY) || hasMovedToLeader(view, outage));
                    default -> false;
                })
                .map(episode -> new Episode(outage, episode.since(), false, episode.confirmed()));
        return Stream.concat(ended, current.stream());
    }

    /** Whether the outage goes on, and has lasted that long. */
    public static boolean hasLasted(View view, Outage outage, Duration time) {
        return current(view, outage)
                .filter(episode -> !view.isWithin(episode.since(), time))
                .isPresent();
    }

    /** If the former primary forgot its outage while its successor still has it, the lease would move on once an hour. */
    private static boolean hasMovedToLeader(View view, Outage outage) {
        return view.cluster()
                .leaderMember()
                .filter(leader -> !leader.name().equals(view.me()) && saysItHad(leader, outage))
                .isPresent();
    }

    /** Whether the member publishes that it has had this outage of the load lately. */
    static boolean saysItHad(Member member, Outage outage) {
        return OF_LOAD.containsKey(outage) && member.has(OF_LOAD.get(outage));
    }

    private static Optional<Episode> current(View view, Outage outage) {
        if (!occurs(view, outage)) {
            return Optional.empty();
        }
        Lsn confirmed = WaitingCommits.flushedByStandbys(view);
        boolean isNew = outage == Outage.DEMOTED_REPEATEDLY && view.dcs() instanceof DcsView.Seen;
        boolean endsWithProgress = outage == Outage.UNCONFIRMED || outage == Outage.UNREACHABLE;
        return remembered(view, outage)
                .filter(episode ->
                        episode.ongoing() && !isNew && !(endsWithProgress && confirmed.isAfter(episode.confirmed())))
                .findFirst()
                .or(() -> Optional.of(new Episode(outage, view.now(), true, confirmed)));
    }

    private static Stream<Episode> remembered(View view, Outage outage) {
        return view.memory().leadership().outages().stream().filter(episode -> episode.outage() == outage);
    }

    private static boolean occurs(View view, Outage outage) {
        return switch (outage) {
            // the probes have their own times
            case DISK_HANGS, NO_RESPONSE, DISK_FULL -> false;
            case CRASHED_REPEATEDLY -> view.cluster().isLedBy(view.me()) && CrashRestarts.exceedBudget(view);
            case DEMOTED_REPEATEDLY ->
                view.lacksDcs() && !view.isConfirmedLeader() && view.cluster().isLedBy(view.me());
            case NOT_PRIMARY -> isLeaseUnused(view);
            case CRASH_RECOVERY -> isInCrashRecovery(view);
            case SESSIONS_FAIL ->
                view.isPrimary() && (sessionsKeepFailing(view) || refusesOtherHosts(view)) && !hasSlowDisk(view);
            case UNREACHABLE -> view.isPrimary() && isPortBlockedForAll(view);
            case UNCONFIRMED -> Synchronous.isOn(view) && WaitingCommits.awaitWalTransfer(view);
            case ISOLATED -> hasNoStandby(view);
        };
    }

    /** A pause, a bootstrap, a shutdown and a restart are meant to stop writes, so the time begins again after them. */
    private static boolean isLeaseUnused(View view) {
        boolean intended = view.paused()
                || !view.wantsPrimary()
                || view.memory().server().bootstrapping()
                || view.memory().server().releasingLease()
                || view.isRunning(Task.DEMOTE)
                || view.isRunning(Task.RESTART);
        boolean leads = view.lease() instanceof Lease.Held
                || (view.lease() instanceof Lease.Claimed
                        && remembered(view, Outage.NOT_PRIMARY).findAny().isPresent());
        return leads && !intended && !mayAcceptWrites(view);
    }

    /** An unresponsive primary counts, unless it is still being promoted. */
    static boolean mayAcceptWrites(View view) {
        return view.isPrimary()
                && (view.postgres() instanceof PostgresState.Running
                        || (view.postgres() instanceof PostgresState.Unresponsive && !view.isRunning(Task.PROMOTE)));
    }

    /** An operator's restart and a start after a clean shutdown do not count. */
    private static boolean isInCrashRecovery(View view) {
        if (!view.cluster().isLedBy(view.me()) || !view.wantsPrimary()) {
            return false;
        }
        if (view.work() instanceof Running running && running.task() != Task.START_PRIMARY) {
            return running.task() == Task.RECOVER;
        }
        return view.postgres() instanceof PostgresState.Starting starting
                ? view.startsAsPrimary() && starting.control().isUncleanPrimary()
                : view.postgres() instanceof PostgresState.Unresponsive server
                        && server.reinitializing()
                        && view.isPrimary();
    }

    /** A slow disk delays sessions and standbys too. It has a limit of its own, and is no sign of a bad load. */
    static boolean hasSlowDisk(View view) {
        return view.health().diskUnresponsiveFor().compareTo(SLOW_DISK) >= 0;
    }

    static boolean sessionsKeepFailing(View view) {
        Duration limit = Collections.max(List.of(view.settings().ttl(), MIN_SESSION_FAILURE));
        return view.health()
                .failedSessions()
                .filter(series -> series.lasting().compareTo(limit) >= 0)
                .isPresent();
    }

    /** A server that is too busy to accept its own agent's connections is overloaded, not cut off. But a firewall can drop those too. */
    private static boolean isPortBlockedForAll(View view) {
        return allStandbysReport(view, ConditionType.PORT_BLOCKED)
                && (view.health().failedConnections() == 0 || view.health().postmasterSlept());
    }

    /** Open sessions may still commit, so only the server's spare capacity tells this from overload. */
    private static boolean refusesOtherHosts(View view) {
        return allStandbysReport(view, ConditionType.SESSIONS_REFUSED)
                && Synchronous.isOn(view)
                && view.health().hasSpareCapacity()
                && !hasLasted(view, Outage.UNREACHABLE, NO_PROGRESS);
    }

    private static boolean allStandbysReport(View view, ConditionType type) {
        List<Member> standbys = view.otherMembers().filter(Member::isRunning).toList();
        return !standbys.isEmpty() && standbys.stream().allMatch(member -> member.has(type, view.me()));
    }

    private static boolean hasNoStandby(View view) {
        return view.isPrimary()
                && view.postgres() instanceof PostgresState.Running(ServerFacts facts)
                && facts.senders().stream()
                        .noneMatch(sender -> view.cluster().members().stream()
                                .anyMatch(member ->
                                        sender.servesMember(member.name().value())));
    }
}
