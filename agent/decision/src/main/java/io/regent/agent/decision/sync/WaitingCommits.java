package io.regent.agent.decision.sync;

import io.regent.agent.view.Lease;
import io.regent.agent.view.UnconfirmedLog;
import io.regent.agent.view.View;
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

    /** A healthy standby acknowledges within milliseconds. */
    private static final Duration UNUSUAL = Duration.ofSeconds(3);

    private WaitingCommits() {}

    /** The unacknowledged WAL to remember for the next HA cycle; empty if there is none. */
    public static Optional<UnconfirmedLog> after(View view) {
        return primary(view)
                .filter(facts -> needed(facts) > 0)
                .flatMap(facts -> view.memory()
                        .log()
                        .waitingCommits()
                        .filter(known -> !isConfirmed(facts, known.end()))
                        .or(() -> isConfirmed(facts, facts.flushed())
                                ? Optional.empty()
                                : Optional.of(new UnconfirmedLog(facts.flushed(), view.now()))));
    }

    /** The WAL that has been unacknowledged for at least {@link #UNUSUAL}. */
    static Optional<UnconfirmedLog> forLong(View view) {
        return after(view).filter(waiting -> view.now() - waiting.since() >= UNUSUAL.toNanos());
    }

    /**
     * Moves unresponsive candidates to the end: synchronous standbys that block commits, and others that lack the WAL
     * of the previous HA cycle. A disconnected standby is thus replaced, and is not preferred again until it has caught
     * up.
     */
    static List<StreamingStandby> withUnresponsiveLast(View view, List<StreamingStandby> standbys) {
        Optional<Lsn> awaited = forLong(view).map(UnconfirmedLog::end);
        return standbys.stream()
                .sorted(Comparator.comparing(streamingStandby -> (streamingStandby.isInSyncKey()
                                ? awaited
                                : view.memory().log().lastPosition())
                        .filter(position -> streamingStandby.reached().compareTo(position) < 0)
                        .isPresent()))
                .toList();
    }

    /** Whether commits on this leader are blocked by a synchronous standby; published in the member key. */
    public static boolean areStuck(View view) {
        return view.lease() instanceof Lease.Mine && forLong(view).isPresent();
    }

    /** Describes the standbys that commits wait for. */
    public static Optional<String> words(View view) {
        return primary(view).flatMap(facts -> forLong(view).map(waiting -> words(facts, waiting)));
    }

    private static String words(ServerFacts facts, UnconfirmedLog waiting) {
        List<String> names = facts.sync().names() instanceof SyncNames.Listed listed ? listed.names() : List.of();
        String awaited = names.stream()
                .filter(name -> facts.senders().stream()
                        .noneMatch(sender ->
                                sender.applicationName().equalsIgnoreCase(name) && has(facts, sender, waiting.end())))
                .map(name -> facts.senders().stream()
                        .filter(sender -> sender.applicationName().equalsIgnoreCase(name))
                        .findFirst()
                        .flatMap(sender -> sender.reached(facts.sync().level()))
                        .map(reached -> "%s has acknowledged no WAL after %s".formatted(name, reached))
                        .orElseGet(() -> name.equals(SyncTarget.PLACEHOLDER)
                                ? "no synchronous standby is available"
                                : name + " does not stream"))
                .collect(Collectors.joining(", "));
        return awaited + facts.sync().queue().map(WaitingCommits::words).orElse("");
    }

    private static String words(SyncFacts.Queue queue) {
        return "; %d %s since %s"
                .formatted(
                        queue.sessions(),
                        queue.sessions() == 1 ? "session waits" : "sessions wait",
                        DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(
                                queue.since().truncatedTo(ChronoUnit.SECONDS)));
    }

    private static boolean has(ServerFacts facts, WalSender sender, Lsn position) {
        return sender.reached(facts.sync().level())
                .filter(reached -> reached.compareTo(position) >= 0)
                .isPresent();
    }

    private static boolean isConfirmed(ServerFacts facts, Lsn position) {
        return StreamingStandby.confirmed(facts, position).size() >= needed(facts);
    }

    private static int needed(ServerFacts facts) {
        return facts.sync().names() instanceof SyncNames.Listed listed ? listed.number() : 0;
    }

    private static Optional<ServerFacts> primary(View view) {
        return view.postgres() instanceof PostgresState.Running(ServerFacts facts) && facts.role() == Role.PRIMARY
                ? Optional.of(facts)
                : Optional.empty();
    }
}
