package io.regent.dcs;

import io.regent.postgres.wal.ByteCount;
import io.regent.postgres.wal.Lsn;
import io.regent.postgres.wal.Timeline;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What keeps a member from taking over. Whoever asks whether a member may lead asks here: the table, a request for a switchover,
 * {@code regentctl} and its doctor. Most only want to know whether there is any; people are told which, with its numbers.
 */
public sealed interface TakeoverObstacle {

    /**
     * Its tags forbid it.
     *
     * @param tag the one that does, with its value where that matters
     * @param instead what an operator writes among the tags to let it lead
     */
    record Tagged(String tag, String instead) implements TakeoverObstacle {}

    /** It must not lead without its watchdog. */
    record WatchdogFailed() implements TakeoverObstacle {}

    /** Its server does not run. */
    record NotRunning(String state) implements TakeoverObstacle {}

    /** Its server runs and does not get on by itself. */
    record Stuck(String reason) implements TakeoverObstacle {}

    /** It accepts writes already. */
    record Accepting() implements TakeoverObstacle {}

    /** Its positions say nothing about the timeline that is wanted. */
    record OlderTimeline(Timeline its, Timeline wanted) implements TakeoverObstacle {}

    /**
     * It would lose more than is allowed.
     *
     * @param bytes how far it is behind
     * @param limit {@code maximum_lag_on_failover}
     */
    record Lagging(long bytes, long limit) implements TakeoverObstacle {}

    /**
     * A promotion would have to replay so much WAL before the server accepts writes. It counts against a switchover only.
     *
     * @param bytes received and not replayed
     */
    record ReplayLag(long bytes) implements TakeoverObstacle {

        /** Replayed within a fraction of a second, and more than a standby under load usually has left. */
        public static final long LIMIT = 16L << 20;
    }

    /** The last record that the leader wrote is not there yet. */
    record LacksEnd(Lsn holds, Lsn end) implements TakeoverObstacle {}

    /** What a member that was asked says of itself: with this it must not lead, whatever it has of the log. */
    static Optional<TakeoverObstacle> inAnswer(Tags tags, boolean watchdogFailed) {
        return tags.obstacle()
                .<TakeoverObstacle>map(tagged -> tagged)
                .or(() -> watchdogFailed ? Optional.of(new WatchdogFailed()) : Optional.empty());
    }

    /**
     * What the record of a member in the store says, for those who cannot ask it.
     *
     * @param end of the leader's log
     * @param limit {@code maximum_lag_on_failover}
     */
    static Stream<TakeoverObstacle> inRecord(Member member, Lsn end, long limit) {
        Optional<Lsn> position = member.receiveLsn().or(member::walPosition);
        return Stream.of(
                        member.tags().obstacle(),
                        member.isRunning()
                                ? Optional.<TakeoverObstacle>empty()
                                : Optional.of(new NotRunning(member.state().orElse("in an unknown state"))),
                        member.stuck().map(Stuck::new),
                        position.flatMap(reached -> lag(reached, end, limit)))
                .flatMap(Optional::stream);
    }

    /** The position is further behind the reference than a failover may lose. */
    static Optional<TakeoverObstacle> lag(Lsn position, Lsn reference, long limit) {
        long bytes = position.bytesBehind(reference);
        return bytes > limit ? Optional.of(new Lagging(bytes, limit)) : Optional.empty();
    }

    /** Too much of the received WAL is not replayed for a switchover. */
    static Optional<TakeoverObstacle> replayLag(Lsn received, Lsn replayed) {
        long bytes = replayed.bytesBehind(received);
        return bytes > ReplayLag.LIMIT ? Optional.of(new ReplayLag(bytes)) : Optional.empty();
    }

    /** The log does not reach to the end. */
    static Optional<TakeoverObstacle> missingEnd(Lsn holds, Lsn end) {
        return holds.compareTo(end) >= 0 ? Optional.empty() : Optional.of(new LacksEnd(holds, end));
    }

    /** The obstacle in the words of an operator, to stand behind the member's name and a colon. */
    default String words() {
        return switch (this) {
            case Tagged(String tag, String _) -> "it is tagged as " + tag;
            case WatchdogFailed _ -> "its required watchdog is not usable";
            case NotRunning(String state) -> "its server is " + state;
            case Stuck(String reason) -> "it is stuck: " + reason;
            case Accepting _ -> "it is already a primary";
            case OlderTimeline(Timeline its, Timeline wanted) -> "on timeline %s, older than %s".formatted(its, wanted);
            case Lagging(long bytes, long limit) -> ByteCount.behind(bytes, limit);
            case ReplayLag(long bytes) ->
                "its replay lag is %s, and a switchover allows %s; check for a long query, a paused replay or recovery_min_apply_delay there"
                        .formatted(ByteCount.words(bytes), ByteCount.words(ReplayLag.LIMIT));
            case LacksEnd(Lsn holds, Lsn end) ->
                "has not received the last %s of WAL (at %s, needs %s)"
                        .formatted(ByteCount.words(holds.bytesBehind(end)), holds, end);
        };
    }
}
