package io.regent.agent.decision.sync;

import io.regent.agent.view.Outage;
import io.regent.agent.view.PeerAnswer;
import io.regent.agent.view.Peers;
import io.regent.agent.view.View;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.dcs.MemberRole;
import io.regent.dcs.MemberState;
import io.regent.postgres.PostgresState;
import io.regent.postgres.Role;
import io.regent.postgres.ServerFacts;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Finds the standbys that are alive and only have to reconnect, as all have to after a promotion, a restart or a crash of the primary. For a bounded
 * time, the primary does not weaken synchronous replication for their absence.
 */
public final class ReconnectingStandbys {

    /**
     * How long a standby gets to reconnect: twice the usual {@code wal_retrieve_retry_interval}, after which any
     * standby has tried to connect.
     */
    public static final Duration RECONNECT_TIMEOUT = Duration.ofSeconds(10);

    private ReconnectingStandbys() {}

    /** Since when each disconnected standby has not been streaming from this primary. The times are reset by each start and promotion. */
    public static SortedMap<MemberName, Long> missingSince(View view) {
        SortedMap<MemberName, Long> before = view.memory().sync().missingSince();
        if (view.postgres() instanceof PostgresState.Unresponsive) {
            return before;
        }
        var missing = new TreeMap<MemberName, Long>();
        if (Synchronous.isOn(view)
                && view.postgres() instanceof PostgresState.Running(ServerFacts facts)
                && facts.role() == Role.PRIMARY) {
            Stream.concat(
                            view.cluster().members().stream().map(Member::name),
                            Synchronous.syncState(view).stream().flatMap(stored -> stored.standbys().stream()))
                    .filter(name -> !name.equals(view.me()) && !(isRunning(view, name) && streams(facts, name)))
                    .forEach(name -> missing.put(name, before.getOrDefault(name, view.now())));
        }
        return missing;
    }

    /** The missing standbys that are still waited for. */
    static SortedSet<MemberName> of(View view, ServerFacts facts) {
        var awaited = new TreeSet<MemberName>();
        if (isUnconfirmedFor(view, timeoutWhenRunning(view))) {
            return awaited;
        }
        missingSince(view).forEach((name, since) -> {
            if (view.now() - since < reconnectTimeout(view, facts, name).toNanos() && !isFoundUnreachable(view, name)) {
                awaited.add(name);
            }
        });
        return awaited;
    }

    /** Whether a primary that may continue alone should wait no longer, because the synchronous standbys have confirmed nothing for the whole timeout. */
    static boolean haveHadTheirTime(View view) {
        return isUnconfirmedFor(
                view,
                Collections.max(
                        List.of(RECONNECT_TIMEOUT, view.settings().loopWait().multipliedBy(3))));
    }

    /** WAL senders cannot read from a disk that hangs. The standbys are not at fault then, and only they can take over. */
    private static boolean isUnconfirmedFor(View view, Duration limit) {
        return mayDropStalled(view)
                && view.health().diskUnresponsiveFor().compareTo(RECONNECT_TIMEOUT) < 0
                && WaitingCommits.awaitWalTransfer(view)
                && view.memory().leadership().outages().stream()
                        .filter(episode -> episode.outage() == Outage.UNCONFIRMED
                                && !WaitingCommits.flushedByStandbys(view).isAfter(episode.confirmed()))
                        .anyMatch(episode -> !view.isWithin(episode.since(), limit));
    }

    /** Whether a standby that is connected but makes no progress is treated like a disconnected one. */
    static boolean mayDropStalled(View view) {
        return view.settings().boundsOutages() && !Synchronous.settings(view).strict();
    }

    /** How long the primary has waited for the most recently disconnected of these standbys. */
    static Duration waited(View view, SortedSet<MemberName> standbys) {
        SortedMap<MemberName, Long> missing = missingSince(view);
        return Duration.ofNanos(standbys.stream()
                .mapToLong(name -> view.now() - missing.getOrDefault(name, view.now()))
                .min()
                .orElse(0));
    }

    /**
     * How long the primary waits for a disconnected standby. A running standby gets two extra HA cycles: one to follow a new leader or to renew its
     * member key after a DCS outage, and one to report that it cannot connect to this primary, which then demotes itself.
     */
    private static Duration reconnectTimeout(View view, ServerFacts facts, MemberName name) {
        Duration whenRunning = timeoutWhenRunning(view);
        Optional<Member> member = view.cluster().member(name);
        if (member.isEmpty()) {
            // Streaming alone does not show that the standby is alive: PostgreSQL lists a lost host as streaming until
            // wal_sender_timeout.
            return streams(facts, name) && WaitingCommits.hasAcknowledgedRecently(view, facts, name)
                    ? whenRunning
                    : Duration.ZERO;
        }
        if (!isSyncCandidate(view, member.orElseThrow())) {
            return Duration.ZERO;
        }
        if (isRunning(view, name)) {
            return whenRunning;
        }
        return isRestarting(member.orElseThrow()) ? RECONNECT_TIMEOUT : Duration.ZERO;
    }

    /** The primary may notice a lost connection one HA cycle late. With a short lease, that cycle counts, or writes could stop for longer than 15 s. */
    private static Duration timeoutWhenRunning(View view) {
        int cycles = continuesAloneSoon(view) ? 1 : 2;
        return RECONNECT_TIMEOUT.plus(view.settings().loopWait().multipliedBy(cycles));
    }

    /** Whether this is a default cluster of two data members. Its wait for the standby is short, and ends early only when the member key has expired. */
    static boolean continuesAloneSoon(View view) {
        return mayDropStalled(view)
                && view.settings().sync().strictFromThirdMember()
                && view.settings().timing().isShort();
    }

    private static boolean isSyncCandidate(View view, Member member) {
        return StreamingStandby.mayBeSynchronousOnceRunning(
                        member, view.me(), view.cluster().members())
                && SyncSites.allows(view, member.name())
                && !member.replacesData();
    }

    /** Whether the member is on its way through a normal stop and start, as the former primary is after a switchover. After a failover it has work to do. */
    static boolean isRestarting(Member member) {
        // Crash recovery in single-user mode shows as a start of a member that is still demoted.
        boolean isDown = member.isIn(MemberState.STOPPED)
                || (member.isIn(MemberState.STARTING) && member.role().equals(Optional.of(MemberRole.DEMOTED)));
        return member.problem().isEmpty()
                && (isDown
                        ? member.data().progress().isEmpty()
                        : member.isIn(MemberState.STOPPING, MemberState.STARTING, MemberState.RESTARTING));
    }

    /**
     * The primary's own links may be what has failed, and once it continues alone nobody can take over. So with a short lease, only the expiry of the member
     * key shows that a standby is lost.
     */
    private static boolean isFoundUnreachable(View view, MemberName name) {
        return !continuesAloneSoon(view)
                && view.cluster().member(name).isPresent()
                && view.peers() instanceof Peers.Asked peers
                && Optional.ofNullable(peers.answers().get(name))
                        .filter(PeerAnswer::isAlive)
                        .isEmpty();
    }

    private static boolean isRunning(View view, MemberName name) {
        return view.cluster().member(name).filter(Member::isRunning).isPresent();
    }

    /** Whether the member streams directly from this server. */
    public static boolean streams(ServerFacts facts, MemberName name) {
        return facts.senders().stream().anyMatch(sender -> sender.isStreaming() && sender.servesMember(name.value()));
    }
}
