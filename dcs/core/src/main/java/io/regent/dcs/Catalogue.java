package io.regent.dcs;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.regent.transport.json.OrEmpty;
import java.time.Instant;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * What a tool had when it was asked, and what that is good for.
 *
 * @param tool for people
 * @param error why it did not answer; the rest is what was known before
 * @param newest when the newest backup on the history of the present timeline was finished
 * @param newestName what the tool calls that one
 * @param tooOld whether that is longer ago than it may be
 * @param backTo the earliest moment from which the archive leads to the present; empty when none does, or nobody can tell
 * @param lack why a restore to the present would not find what it needs
 * @param olderGap what is missing in the archive before the newest backup
 * @param foreignTimeline the newest timeline in the archive, when that is newer than the cluster's
 */
@JsonInclude(JsonInclude.Include.NON_DEFAULT)
public record Catalogue(
        @OrEmpty String tool,
        Instant askedAt,
        Optional<String> error,
        Optional<Instant> newest,
        Optional<String> newestName,
        boolean tooOld,
        Optional<Instant> backTo,
        Optional<String> lack,
        Optional<String> olderGap,
        Optional<Long> foreignTimeline) {

    public Catalogue {
        tool = tool.isEmpty() ? "the tool" : tool;
    }

    /** Of a tool that has told nothing. */
    public static Catalogue empty(String tool, Instant at) {
        return new Catalogue(
                tool,
                at,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                false,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    /** The same after a question that was not answered. */
    public Catalogue unanswered(Instant at, String why) {
        return new Catalogue(
                tool, at, Optional.of(why), newest, newestName, tooOld, backTo, lack, olderGap, foreignTimeline);
    }

    /** The same when no backup may be from before this moment. */
    public Catalogue withLimit(Optional<Instant> oldestAllowed) {
        boolean isTooOld = oldestAllowed
                .flatMap(limit -> newest.map(finished -> finished.isBefore(limit)))
                .orElse(false);
        return new Catalogue(
                tool, askedAt, error, newest, newestName, isTooOld, backTo, lack, olderGap, foreignTimeline);
    }

    Catalogue withTimes(UnaryOperator<Instant> change) {
        return new Catalogue(
                tool,
                change.apply(askedAt),
                error,
                newest.map(change),
                newestName,
                tooOld,
                backTo.map(change),
                lack,
                olderGap,
                foreignTimeline);
    }
}
