package io.regent.postgres.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GuardedWriteTest {

    @TempDir
    Path folder;

    @Test
    void a_data_directory_that_is_set_aside_just_before_the_write_stays_empty() throws IOException {
        Path data = Files.createDirectory(folder.resolve("data"));
        Path guard = Files.createFile(data.resolve("PG_VERSION"));
        Path file = data.resolve("note");

        assertThatThrownBy(() -> GuardedWrite.whileExists(guard, file, () -> {
                    Files.move(data, folder.resolve("kept"));
                    Files.createDirectory(data);
                    Files.writeString(file, "late");
                }))
                .isInstanceOf(NoSuchFileException.class);

        assertThat(data).isEmptyDirectory();
    }
}
