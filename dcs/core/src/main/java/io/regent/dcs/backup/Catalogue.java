package io.regent.dcs.backup;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;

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
public record Catalogue(
        String tool,
        Instant askedAt,
        Optional<String> error,
        Optional<Instant> newest,
        Optional<String> newestName,
        boolean tooOld,
        Optional<Instant> backTo,
        Optional<String> lack,
        Optional<String> olderGap,
        Optional<Long> foreignTimeline) {

    static Optional<Catalogue> of(Fields fields) {
        return fields.time("asked_at")
                .map(at -> new Catalogue(
                        fields.text("tool").orElse("the tool"),
                        at,
                        fields.text("error"),
                        fields.time("newest"),
                        fields.text("newest_name"),
                        fields.flag("too_old"),
                        fields.time("back_to"),
                        fields.text("lack"),
                        fields.text("older_gap"),
                        fields.number("foreign_timeline")));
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

    Map<String, Object> fields() {
        return new Fields()
                .with("tool", Optional.of(tool))
                .with("asked_at", Optional.of(askedAt))
                .with("error", error)
                .with("newest", newest)
                .with("newest_name", newestName)
                .with("too_old", tooOld)
                .with("back_to", backTo)
                .with("lack", lack)
                .with("older_gap", olderGap)
                .with("foreign_timeline", foreignTimeline)
                .values();
    }
}
