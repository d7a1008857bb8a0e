package io.regent.postgres.control;

import io.regent.postgres.error.ErrorText;
import io.regent.postgres.PostgresState.HalfDone.Work;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Says on disk that a rewind or a clone is under way, so that a half-done data directory is never started.
 *
 * <p>The file is beside the data directory, because {@code pg_rewind} deletes what the source does not have and
 * {@code pg_basebackup} wants an empty directory. Where the parent directory cannot be written it is beside the
 * password file, whose directory must be writable anyway.
 *
 * @param places where it may be, the preferred place first
 */
public record HalfDoneMarker(List<Path> places) {

    public HalfDoneMarker {
        places = List.copyOf(places);
    }

    /** The marker of a data directory. */
    public static HalfDoneMarker of(Path dataDir, Path passwordFile) {
        String name = dataDir.getFileName() + ".regent-half-done";
        Path fallback = passwordFile
                .toAbsolutePath()
                .resolveSibling("." + Integer.toHexString(dataDir.toString().hashCode()) + "-" + name);
        return new HalfDoneMarker(List.of(dataDir.resolveSibling(name), fallback));
    }

    /** The work that was begun and not finished; a marker that cannot be read counts as a clone's. */
    public Optional<Work> work() {
        for (Path place : places) {
            if (Files.exists(place)) {
                return Optional.of(read(place));
            }
        }
        return Optional.empty();
    }

    /**
     * Writes the marker; on return it is on disk. When that fails, everything is as it was: half a marker would say that data are half done
     * which nobody has touched.
     *
     * @throws IOException when none of the places can be written
     */
    public void set(Work work) throws IOException {
        if (work().filter(work::equals).isPresent()) {
            return;
        }
        var failures = new ArrayList<String>();
        for (Path place : places) {
            try {
                write(place, work);
                return;
            } catch (IOException e) {
                failures.add(ErrorText.of(e));
            }
        }
        throw new IOException("the data directory was not changed, because the agent cannot write the marker file for an unfinished clone or rewind: "
                + String.join("; ", failures));
    }

    private static void write(Path place, Work work) throws IOException {
        Path draft = place.resolveSibling(place.getFileName() + ".new");
        try {
            try (var channel = FileChannel.open(
                    draft, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING)) {
                ByteBuffer text = ByteBuffer.wrap((work.name() + "\n").getBytes(StandardCharsets.US_ASCII));
                while (text.hasRemaining()) {
                    channel.write(text);
                }
                channel.force(true);
            }
            Files.move(draft, place, StandardCopyOption.ATOMIC_MOVE);
            sync(place.resolveSibling("."));
        } finally {
            Files.deleteIfExists(draft);
        }
    }

    /**
     * Removes the marker; on return it is gone for good.
     *
     * @throws IOException when it is still there
     */
    public void clear() throws IOException {
        for (Path place : places) {
            if (Files.deleteIfExists(place)) {
                sync(place.resolveSibling("."));
            }
        }
    }

    private static Work read(Path place) {
        try {
            return Files.readString(place).strip().equals(Work.REWIND.name()) ? Work.REWIND : Work.CLONE;
        } catch (IOException e) {
            return Work.CLONE;
        }
    }

    private static void sync(Path directory) throws IOException {
        try (var channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }
}
