package io.regent.postgres.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.postgres.control.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InheritedWalTest {

    @TempDir
    Path data;

    @Test
    void only_unmarked_segments_of_earlier_timelines_up_to_the_fork_are_marked() throws IOException {
        assertThat(statusAfterMarking(
                        "0000000100000000000000FE",
                        "archive_status/0000000100000000000000FE.ready",
                        "0000000100000000000000FF",
                        "0000000200000000000000FF",
                        "000000020000000100000000",
                        "000000020000000100000001",
                        "0000000A0000000100000000",
                        "0000000A0000000100000001"))
                .containsExactlyInAnyOrder(
                        "0000000100000000000000FE.ready",
                        "0000000100000000000000FF.done",
                        "0000000200000000000000FF.done",
                        "000000020000000100000000.done");
    }

    @Test
    void the_current_timeline_is_left_to_postgresql() throws IOException {
        assertThat(statusAfterMarking("000000010000000000000003", "000000010000000000000004"))
                .isEmpty();
    }

    private String[] statusAfterMarking(String... files) throws IOException {
        Files.writeString(data.resolve("PG_VERSION"), "17\n");
        Path status = Files.createDirectories(data.resolve("pg_wal/archive_status"));
        for (String file : files) {
            Files.createFile(data.resolve("pg_wal").resolve(file));
        }
        new InheritedWal(new DataDirectory(data)).markArchived();
        try (var marks = Files.list(status)) {
            return marks.map(mark -> mark.getFileName().toString()).toArray(String[]::new);
        }
    }
}
