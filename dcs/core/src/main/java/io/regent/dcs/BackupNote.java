package io.regent.dcs;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.regent.postgres.wal.Lsn;
import io.regent.postgres.wal.Timeline;
import io.regent.transport.json.OrEmpty;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * What a member with a section {@code backup} publishes in its member key. Its times are whole seconds.
 *
 * @param offers whether it is a standby with little replication lag that would take the base backups
 * @param claims whether it takes the base backups, or is about to
 * @param progress of the base backup that it is taking
 * @param failure of its last base backup, until any member has completed one
 * @param taken the last base backup of any member; each passes it on, because not every tool reports it
 * @param archive the leader's WAL archiving
 * @param catalogue what the tool listed when this member asked it, until another member has asked
 * @param restoreObstacle why {@code regentctl restore} refuses a cluster with this member
 * @param restoreTests present where {@code backup.restore_test} is scheduled
 */
@JsonInclude(JsonInclude.Include.NON_DEFAULT)
public record BackupNote(
        boolean offers,
        boolean claims,
        Optional<Progress> progress,
        Optional<Failure> failure,
        Optional<Taken> taken,
        Optional<Archiving> archive,
        Optional<Catalogue> catalogue,
        Optional<String> restoreObstacle,
        Optional<RestoreTests> restoreTests) {

    /**
     * A failed base backup.
     *
     * @param words the tool's error message
     */
    public record Failure(Instant at, @OrEmpty String words) {}

    /** A completed base backup, with the server's timeline and LSN at its start. */
    public record Taken(Instant at, Timeline timeline, Lsn lsn) {}

    /**
     * The state of WAL archiving.
     *
     * @param before all complete WAL segments before this LSN are archived
     * @param stuckSince since when archiving fails
     * @param words why it fails; the command's error message where that is known
     */
    public record Archiving(Lsn before, Optional<Instant> stuckSince, Optional<String> words) {}

    public BackupNote {
        failure = failure.map(last -> new Failure(seconds(last.at()), last.words()));
        taken = taken.map(last -> new Taken(seconds(last.at()), last.timeline(), last.lsn()));
        archive =
                archive.map(own -> new Archiving(own.before(), own.stuckSince().map(BackupNote::seconds), own.words()));
        catalogue = catalogue.map(listed -> listed.withTimes(BackupNote::seconds));
    }

    /** Whether it is taking a base backup. */
    public boolean isRunning() {
        return progress.isPresent();
    }

    private static Instant seconds(Instant time) {
        return time.truncatedTo(ChronoUnit.SECONDS);
    }
}
