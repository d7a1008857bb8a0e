package io.regent.ctl.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InstalledVersionTest {

    @Test
    void the_newest_server_package_is_chosen_if_it_is_newer_than_the_cluster(@TempDir Path root) throws IOException {
        install(root.resolve("usr/lib/postgresql/15/bin"), "pg_upgrade");
        install(root.resolve("usr/pgsql-17/bin"), "pg_upgrade");
        install(root.resolve("usr/lib/postgresql/18/bin"), "psql");

        assertThat(InstalledVersion.newest(root, OptionalInt.of(15))).isEqualTo(17);
        assertThatThrownBy(() -> InstalledVersion.newest(root, OptionalInt.of(17)))
                .hasMessageContaining("no package of a newer PostgreSQL is installed on this host");
    }

    private static void install(Path directory, String program) throws IOException {
        Files.createFile(Files.createDirectories(directory).resolve(program));
    }
}
