package io.regent.agent.operation;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.postgres.Outcome;
import io.regent.postgres.ScramVerifier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NextPasswordFileTest {

    private static final ScramVerifier NEW = ScramVerifier.of("new");

    private final NextPasswordFile files;

    NextPasswordFileTest(@TempDir Path folder) throws IOException {
        files = new NextPasswordFile(Files.writeString(folder.resolve("agent"), "old\n"), folder.resolve("agent.next"));
    }

    @Test
    void both_steps_can_be_repeated() throws IOException {
        assertThat(files.store("new")).isEqualTo(new Outcome.Done());
        assertThat(files.store("new")).isEqualTo(new Outcome.Done());
        assertThat(Files.getPosixFilePermissions(files.next())).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(files.current()).hasContent("old");

        assertThat(files.finish(NEW, () -> true)).isEqualTo(new Outcome.Done());
        assertThat(files.finish(NEW, () -> true)).isEqualTo(new Outcome.Done());
        assertThat(files.current()).hasContent("new");
        assertThat(files.next()).doesNotExist();
    }

    @Test
    void the_password_of_another_rotation_is_neither_replaced_nor_adopted() {
        files.store("other");

        assertThat(files.store("new")).isInstanceOf(Outcome.Failed.class);
        assertThat(files.finish(NEW, () -> true)).isInstanceOf(Outcome.Failed.class);
        assertThat(files.next()).hasContent("other");
    }

    @Test
    void the_old_password_stays_until_the_server_has_the_new_one() {
        files.store("new");

        assertThat(files.finish(NEW, () -> false)).isInstanceOf(Outcome.Failed.class);
        assertThat(files.current()).hasContent("old");
    }
}
