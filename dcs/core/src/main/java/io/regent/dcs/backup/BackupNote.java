package io.regent.dcs.backup;

import io.regent.dcs.Member;
import io.regent.postgres.wal.Lsn;
import io.regent.postgres.wal.Timeline;
import io.regent.postgres.wal.WalPosition;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * What one member with a section {@code backup} says.
 *
 * @param offers whether it is a standby that is in time, and would take the role
 * @param claims whether it has the role, or is about to have it
 * @param progress of the backup that it takes, as that of a clone; empty when it takes none
 * @param failure of its last backup, until anybody has taken one
 * @param taken the last backup that any member has taken; each passes it on, because not every tool can tell
 * @param archive what the primary knows of its archiving
 * @param catalogue what the tool had when this member asked it, until another one has asked
 * @param restoreObstacle why {@code regentctl restore} refuses a cluster with this member
 */
public record BackupNote(
        boolean offers,
        boolean claims,
        Map<String, Object> progress,
        Optional<Failure> failure,
        Optional<Taken> taken,
        Optional<Archiving> archive,
        Optional<Catalogue> catalogue,
        Optional<String> restoreObstacle) {

    /** Its name in the member's record. */
    public static final String FIELD = "backup";

    /**
     * A backup that failed.
     *
     * @param words the tool's own
     */
    public record Failure(Instant at, String words) {}

    /**
     * A backup that ended well.
     *
     * @param position where the log was then
     */
    public record Taken(Instant at, WalPosition position) {}

    /**
     * How the log gets into the archive.
     *
     * @param before all whole segments before this position were handed over
     * @param stuckSince since when a segment waits that the archive does not take; empty while it takes them
     * @param words why it does not, in those of the command where they are known
     */
    public record Archiving(Lsn before, Optional<Instant> stuckSince, Optional<String> words) {}

    /** Empty for a member without the section. */
    public static Optional<BackupNote> of(Member member) {
        return new Fields(member.data())
                .below(FIELD)
                .map(note -> new BackupNote(
                        note.flag("offers"),
                        note.flag("claims"),
                        note.below("progress").map(Fields::values).orElse(Map.of()),
                        note.below("failure").flatMap(BackupNote::failure),
                        note.below("taken").flatMap(BackupNote::taken),
                        note.below("archive").flatMap(BackupNote::archiving),
                        note.below("catalogue").flatMap(Catalogue::of),
                        note.text("restore_obstacle")));
    }

    private static Optional<Failure> failure(Fields fields) {
        return fields.time("at").map(at -> new Failure(at, fields.text("words").orElse("")));
    }

    private static Optional<Taken> taken(Fields fields) {
        Optional<WalPosition> position = fields.number("timeline")
                .filter(number -> number > 0 && number <= Integer.MAX_VALUE)
                .flatMap(number -> fields.number("lsn")
                        .map(lsn -> new WalPosition(new Timeline(number.intValue()), new Lsn(lsn))));
        return fields.time("at").flatMap(at -> position.map(there -> new Taken(at, there)));
    }

    private static Optional<Archiving> archiving(Fields fields) {
        return fields.number("before")
                .map(lsn -> new Archiving(new Lsn(lsn), fields.time("stuck_since"), fields.text("words")));
    }

    /** Whether it takes a backup at this moment. */
    public boolean isRunning() {
        return !progress.isEmpty();
    }

    /** As it is written; what does not apply is absent. */
    public Map<String, Object> fields() {
        return new Fields()
                .with("offers", offers)
                .with("claims", claims)
                .with("progress", Optional.of(progress).filter(_ -> isRunning()))
                .with(
                        "failure",
                        failure.map(last -> new Fields()
                                .with("at", Optional.of(last.at()))
                                .with("words", Optional.of(last.words()))
                                .values()))
                .with(
                        "taken",
                        taken.map(last -> new Fields()
                                .with("at", Optional.of(last.at()))
                                .with(
                                        "timeline",
                                        Optional.of(last.position().timeline().number()))
                                .with("lsn", Optional.of(last.position().lsn().position()))
                                .values()))
                .with(
                        "archive",
                        archive.map(own -> new Fields()
                                .with("before", Optional.of(own.before().position()))
                                .with("stuck_since", own.stuckSince())
                                .with("words", own.words())
                                .values()))
                .with("catalogue", catalogue.map(Catalogue::fields))
                .with("restore_obstacle", restoreObstacle)
                .values();
    }
}
