package io.regent.agent.decision.sync;

import io.regent.agent.decision.members.MemberSelection;
import io.regent.agent.view.UnconfirmedWal;
import io.regent.agent.view.View;
import io.regent.dcs.FailoverRequest;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.dcs.MemberRole;
import io.regent.dcs.Status;
import io.regent.postgres.PostgresState;
import io.regent.postgres.Role;
import io.regent.postgres.ServerFacts;
import io.regent.postgres.SyncFacts;
import io.regent.postgres.SyncNames;
import io.regent.postgres.WalSender;
import io.regent.postgres.wal.Lsn;
import java.time.Duration;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Detects commits that wait for a synchronous standby. After a network failure PostgreSQL shows the standby as
 * streaming until {@code wal_sender_timeout} (a minute by default), and with almost no lag, because nothing commits.
 */
public final class WaitingCommits {

    /**
     * How long WAL may stay unacknowledged before commits count as blocked. A healthy standby acknowledges within
     * milliseconds.
     */
    public static final Duration ACKNOWLEDGEMENT_LIMIT = Duration.ofSeconds(3);

    private WaitingCommits() {}

    /** The unacknowledged WAL to remember for the next HA cycle; empty if there is none. */
    public static Optional<UnconfirmedWal> after(View view) {
        return view.factsAs(Role.PRIMARY)
                .filter(facts -> requiredAcknowledgements(facts) > 0 || waitsForCheckpointer(facts))
                .flatMap(facts -> view.memory()
                        .replication()
                        .waitingCommits()
                        .filter(previous -> !isConfirmed(facts, previous.end()))
                        .or(() -> isConfirmed(facts, facts.flushed())
                                ? Optional.empty()
                                : Optional.of(new UnconfirmedWal(facts.flushed(), view.now()))));
    }

    /** The WAL that has been unacknowledged for at least {@link #ACKNOWLEDGEMENT_LIMIT}. */
    static Optional<UnconfirmedWal> overdue(View view) {
        return after(view).filter(waiting -> !view.isWithin(waiting.since(), ACKNOWLEDGEMENT_LIMIT));
    }

    /**
     * Moves unresponsive candidates to the end: synchronous standbys that block commits, and others that lack the WAL
     * of the previous HA cycle. A disconnected standby is thus replaced, and is not preferred again until it has caught
     * up.
     */
    static List<StreamingStandby> withUnresponsiveLast(View view, List<StreamingStandby> standbys) {
        Optional<Lsn> awaited = expectedLsn(view);
        return standbys.stream()
                .sorted(Comparator.comparing(streamingStandby -> (streamingStandby.isInSyncKey()
                                ? awaited
                                : view.memory().replication().lastLsn())
                        .filter(lsn -> streamingStandby.lsn().compareTo(lsn) < 0)
                        .isPresent()))
                .toList();
    }

    /**
     * The LSN that a responsive synchronous standby has reached: the one that commits have long waited for, or else the previous HA cycle's LSN if
     * other standbys have acknowledged it. Without the second case, a lost standby would count as responsive again as soon as its replacement lets
     * commits through.
     */
    private static Optional<Lsn> expectedLsn(View view) {
        return overdue(view)
                .map(UnconfirmedWal::end)
                .or(() -> view.factsAs(Role.PRIMARY)
                        .flatMap(
                                facts -> view.memory().replication().lastLsn().filter(lsn -> isConfirmed(facts, lsn))));
    }

    /** Whether nothing suggests that this connected standby is lost. */
    static boolean hasAcknowledgedRecently(View view, ServerFacts facts, MemberName standby) {
        return expectedLsn(view)
                .map(lsn -> facts.senders().stream()
                        .anyMatch(
                                sender -> sender.servesMember(standby.value()) && hasAcknowledged(facts, sender, lsn)))
                .orElse(true);
    }

    /** Whether commits on this leader are blocked by a synchronous standby, also in failsafe mode; published in the member key. */
    public static boolean areStuck(View view) {
        return view.isConfirmedLeader() && overdue(view).isPresent();
    }

    /** Whether commits wait because too few synchronous standbys have flushed the WAL, and not for its replay or for the checkpointer. */
    public static boolean awaitWalTransfer(View view) {
        return view.factsAs(Role.PRIMARY)
                .filter(facts ->
                        requiredAcknowledgements(facts) > 0 && facts.flushed().isAfter(flushedByStandbys(view)))
                .isPresent();
    }

    /** The highest LSN that as many synchronous standbys have flushed as a commit needs; {@link Lsn#NONE} if too few are connected. */
    public static Lsn flushedByStandbys(View view) {
        return view.factsAs(Role.PRIMARY)
                .flatMap(facts -> facts.senders().stream()
                        .filter(sender -> CommitGuarantee.of(facts.sync().names())
                                .names()
                                .contains(SyncNames.lowerCase(sender.applicationName())))
                        .flatMap(sender -> sender.flushed().stream())
                        .sorted(Comparator.reverseOrder())
                        .skip(Math.max(0, requiredAcknowledgements(facts) - 1))
                        .findFirst())
                .orElse(Lsn.NONE);
    }

    /** Whether fewer synchronous standbys stream from this primary than a commit needs, as just after a promotion. */
    public static boolean lackStandbys(View view) {
        return view.factsAs(Role.PRIMARY)
                .filter(facts -> facts.sync().names() instanceof SyncNames.Listed listed
                        && StreamingStandby.confirmed(facts, Lsn.NONE).size() < listed.number())
                .isPresent();
    }

    /**
     * The LSN up to which this primary has acknowledged commits in synchronous mode; empty if commits wait for no standby. While too few standbys
     * acknowledge WAL, it stays at the last published value.
     */
    public static Optional<Lsn> acknowledged(View view, ServerFacts facts) {
        if (!Synchronous.isOn(view)
                || requiredAcknowledgements(facts) == 0
                || facts.sync().pending()) {
            return Optional.empty();
        }
        Status published = view.cluster().status();
        return facts.senders().stream()
                .flatMap(sender -> sender.confirmedLsn(facts.sync().level()).stream())
                .filter(lsn -> isConfirmed(facts, lsn))
                .max(Comparator.naturalOrder())
                .or(published::acknowledged)
                .or(() -> Optional.of(published.optime()));
    }

    /**
     * Whether a commit that ends at this LSN would be acknowledged now: enough synchronous standbys have confirmed it, or commits wait for none. A standby
     * acknowledges no commit.
     */
    public static boolean wouldAcknowledge(ServerFacts facts, Lsn lsn) {
        int required = switch (facts.sync().names()) {
            case SyncNames.Nobody _ -> 0;
            case SyncNames.Listed listed -> listed.number();
            case SyncNames.Everybody everybody -> everybody.number();
            case SyncNames.Unreadable _ -> 1;
        };
        long confirming = facts.senders().stream()
                .filter(sender -> StreamingStandby.isSynchronous(sender) && hasAcknowledged(facts, sender, lsn))
                .count();
        return facts.role() == Role.PRIMARY && confirming >= required;
    }

    /** Whether the local server locks its clients out until a standby has the commits whose waits were ended. */
    public static boolean areClientsLockedOut(View view) {
        return view.postgres() instanceof PostgresState.Running(ServerFacts facts)
                && facts.sync().lockedOut();
    }

    /** Whether this server streams on the timeline of the running primary, which therefore has every commit that this server has written. */
    public static boolean hasNoCommitsOfItsOwn(View view) {
        return view.postgres() instanceof PostgresState.Running(ServerFacts facts)
                && facts.replay().filter(replay -> replay.streaming()).isPresent()
                && MemberSelection.leader(view)
                        .flatMap(view.cluster()::member)
                        .filter(leader -> leader.role().equals(Optional.of(MemberRole.PRIMARY)))
                        .flatMap(Member::timeline)
                        .equals(Optional.of(facts.timeline()));
    }

    /** Whether this former primary has named a successor that has all of its WAL, and whose confirmation is enough for a commit. */
    public static boolean areOnNamedSuccessor(View view) {
        return view.failoverRequest()
                .filter(request -> request.finalLsn().isPresent())
                .flatMap(FailoverRequest::candidate)
                .flatMap(successor -> Synchronous.syncKey(view).filter(key -> key.isStandby(successor)))
                .filter(key -> key.isLeader(view.me()) && key.standbys().size() - key.quorum() == 1)
                .isPresent();
    }

    /** The member's problem if commits wait or clients are locked out. */
    public static Optional<String> problem(View view) {
        if (!areClientsLockedOut(view)) {
            return describe(view).map(description -> "commits wait: " + description);
        }
        return Optional.of("commits wait: " + describe(view).orElse("a standby has yet to confirm them")
                + "; clients are locked out until a standby has all commits (regent.commit_wait_timeout)");
    }

    /** Describes the standbys that commits wait for. */
    public static Optional<String> describe(View view) {
        return view.factsAs(Role.PRIMARY).flatMap(facts -> overdue(view).map(waiting -> describe(facts, waiting)));
    }

    private static String describe(ServerFacts facts, UnconfirmedWal waiting) {
        List<String> names = facts.sync().names() instanceof SyncNames.Listed listed ? listed.names() : List.of();
        String awaited = names.stream()
                .filter(name -> facts.senders().stream()
                        .noneMatch(sender -> sender.applicationName().equalsIgnoreCase(name)
                                && hasAcknowledged(facts, sender, waiting.end())))
                .map(name -> facts.senders().stream()
                        .filter(sender -> sender.applicationName().equalsIgnoreCase(name))
                        .findFirst()
                        .flatMap(sender -> sender.confirmedLsn(facts.sync().level()))
                        .map(reached -> "%s has acknowledged no WAL after %s".formatted(name, reached))
                        .orElseGet(() -> name.equals(SyncTarget.PLACEHOLDER)
                                ? "no synchronous standby is available"
                                : name + " does not stream"))
                .collect(Collectors.joining(", "));
        String cause = waitsForCheckpointer(facts)
                ? "the checkpointer is busy, and has not applied the empty synchronous_standby_names"
                : awaited;
        return cause + facts.sync().queue().map(WaitingCommits::describe).orElse("");
    }

    private static String describe(SyncFacts.Queue queue) {
        return "; %d %s since %s"
                .formatted(
                        queue.sessions(),
                        queue.sessions() == 1 ? "session waits" : "sessions wait",
                        DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(
                                queue.since().truncatedTo(ChronoUnit.SECONDS)));
    }

    private static boolean hasAcknowledged(ServerFacts facts, WalSender sender, Lsn lsn) {
        return sender.confirmedLsn(facts.sync().level())
                .filter(reached -> reached.compareTo(lsn) >= 0)
                .isPresent();
    }

    private static boolean isConfirmed(ServerFacts facts, Lsn lsn) {
        return !waitsForCheckpointer(facts)
                && StreamingStandby.confirmed(facts, lsn).size() >= requiredAcknowledgements(facts);
    }

    /** Whether sessions still wait although {@code synchronous_standby_names} is empty. Only the checkpointer releases them, and it may be busy. */
    private static boolean waitsForCheckpointer(ServerFacts facts) {
        return facts.sync().names() instanceof SyncNames.Nobody
                && facts.sync().queue().isPresent();
    }

    private static int requiredAcknowledgements(ServerFacts facts) {
        boolean waits = !facts.sync().pending() || facts.sync().queue().isPresent();
        return waits && facts.sync().names() instanceof SyncNames.Listed listed ? listed.number() : 0;
    }
}
