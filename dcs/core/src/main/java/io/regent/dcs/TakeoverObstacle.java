package io.regent.dcs;

import io.regent.postgres.wal.ByteCount;
import io.regent.postgres.wal.Lsn;
import io.regent.postgres.wal.Timeline;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A reason why a member cannot be promoted. The HA cycle, the check of a switchover request, {@code regentctl} and its
 * doctor all use this one definition.
 */
public sealed interface TakeoverObstacle {

    /**
     * A tag forbids promotion.
     *
     * @param tag that tag, with its value where that matters
     * @param instead the tag setting that would allow promotion
     */
    record Tagged(String tag, String instead) implements TakeoverObstacle {}

    /** The watchdog is required and not usable. */
    record WatchdogFailed() implements TakeoverObstacle {}

    /** PostgreSQL is not running. */
    record NotRunning(String state) implements TakeoverObstacle {}

    /** PostgreSQL is running, but replication makes no progress. */
    record Stuck(String reason) implements TakeoverObstacle {}

    /** The member is already a primary. */
    record Accepting() implements TakeoverObstacle {}

    /** The member is on an older timeline, so its LSN cannot be compared. */
    record OlderTimeline(Timeline its, Timeline wanted) implements TakeoverObstacle {}

    /**
     * The replication lag is too large.
     *
     * @param bytes the lag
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

    /** The member has not received the leader's last WAL record. */
    record LacksEnd(Lsn holds, Lsn end) implements TakeoverObstacle {}

    /** The obstacle in a member's REST API response that applies regardless of its LSN. */
    static Optional<TakeoverObstacle> inAnswer(Tags tags, boolean watchdogFailed) {
        return tags.obstacle()
                .<TakeoverObstacle>map(tagged -> tagged)
                .or(() -> watchdogFailed ? Optional.of(new WatchdogFailed()) : Optional.empty());
    }

    /**
     * The obstacles that a member key shows, for callers that cannot query the member.
     *
     * @param end the leader's LSN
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

    /** Present if the LSN is more than {@code limit} bytes behind the reference. */
    static Optional<TakeoverObstacle> lag(Lsn position, Lsn reference, long limit) {
        long bytes = position.bytesBehind(reference);
        return bytes > limit ? Optional.of(new Lagging(bytes, limit)) : Optional.empty();
    }

    /** Too much of the received WAL is not replayed for a switchover. */
    static Optional<TakeoverObstacle> replayLag(Lsn received, Lsn replayed) {
        long bytes = replayed.bytesBehind(received);
        return bytes > ReplayLag.LIMIT ? Optional.of(new ReplayLag(bytes)) : Optional.empty();
    }

    /** Present if the member's WAL stops short of {@code end}. */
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
