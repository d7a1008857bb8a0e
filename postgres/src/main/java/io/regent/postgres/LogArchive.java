package io.regent.postgres;

import java.util.Optional;
import java.util.function.Supplier;

/**
 * The archive to which the server hands its log segment by segment. Its methods run programs and may take long; they are called from
 * the background thread that owns the work.
 */
public interface LogArchive {

    /** Whether the server of these settings archives WAL: {@code archive_mode} is on, and its command does not discard. Not when that cannot be found out. */
    boolean isOn();

    /**
     * Hands over what a clean shutdown leaves out: what the archive has refused, and the segment with the shutdown checkpoint, which the
     * server would complete only after its next start as a primary. Does nothing for a segment that was handed over before, and
     * where only a library archives, because it cannot be asked to. Once that segment is offered to the archive, the server becomes a
     * primary only on a new timeline ({@link ControlData#lastSegmentClosed}).
     *
     * @param objection asked while {@code archive_command} runs; an answer ends the command, and is the reason of the failure
     */
    Outcome takeShutdownCheckpoint(Supplier<Optional<String>> objection);

    /** How many WAL files wait to be archived; none when that cannot be found out. */
    int backlog();
}
