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
 * Whether clients of this primary wait for standbys that do not confirm their commits. A standby whose line is cut counts as one that
 * streams until {@code wal_sender_timeout}, a minute later, and seems to lag by nothing, because nothing is committed.
 */
public final class WaitingCommits {

    /** A standby in order confirms within milliseconds. */
    private static final Duration UNUSUAL = Duration.ofSeconds(3);

    private WaitingCommits() {}

    /** What is known after a turn that ended with this view; empty when commits wait for nobody. */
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

    /** The commits that have been waiting for longer than a standby in order takes. */
    static Optional<UnconfirmedLog> forLong(View view) {
        return after(view).filter(waiting -> view.now() - waiting.since() >= UNUSUAL.toNanos());
    }

    /**
     * Those who may be synchronous standbys, in their order, but the ones last that do not answer: commits wait for them, or they lack what the log
     * had a turn ago. So another takes the place of a standby whose line is cut, and keeps it until that one has caught up.
     */
    static List<StreamingStandby> withTheSilentLast(View view, List<StreamingStandby> standbys) {
        Optional<Lsn> awaited = forLong(view).map(UnconfirmedLog::end);
        return standbys.stream()
                .sorted(Comparator.comparing(streamingStandby -> (streamingStandby.isPromised()
                                ? awaited
                                : view.memory().log().lastPosition())
                        .filter(position -> streamingStandby.reached().compareTo(position) < 0)
                        .isPresent()))
                .toList();
    }

    /** Whether clients of this primary wait for standbys that do not answer: for the record of this member. */
    public static boolean areStuck(View view) {
        return view.lease() instanceof Lease.Mine && forLong(view).isPresent();
    }

    /** Whom they wait for, in words. */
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
