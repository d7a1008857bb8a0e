package io.regent.postgres.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.postgres.CommitSettings;
import io.regent.postgres.Inventory;
import io.regent.postgres.UnloggedTables;
import io.regent.postgres.control.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A data directory whose two indexes were built with glibc 2.36. */
class IndexCollationsTest {

    private Path directory;
    private IndexCollations collations;

    @BeforeEach
    void buildIndexes(@TempDir Path temporary) throws Exception {
        directory = temporary;
        collations = new IndexCollations(new DataDirectory(directory));
        write("1", "entries");
        write("2", "entries");
        check("2.36", Map.of(), "1", "2");
    }

    @Test
    void only_other_libraries_keep_a_start_from_the_indexes() throws Exception {
        collations.beforeStart(() -> "2.36");
        assertThat(collations.avoidsIndexes()).isFalse();

        collations.beforeStart(() -> "2.41");
        assertThat(collations.avoidsIndexes()).isTrue();
    }

    @Test
    void a_primary_avoids_the_indexes_until_the_last_one_is_rebuilt_even_with_its_old_libraries() throws Exception {
        assertThat(check("2.41", Map.of(), "1", "2")).containsExactly("libc");
        collations.beforeStart(() -> "2.36");
        assertThat(collations.avoidsIndexes()).isTrue();

        write("1", "");
        write("3", "entries");
        assertThat(check("2.41", Map.of(), "3", "2")).containsExactly("libc");

        write("2", "");
        write("4", "entries");
        assertThat(check("2.41", Map.of(), "3", "4")).isEmpty();
        collations.beforeStart(() -> "2.41");
        assertThat(collations.avoidsIndexes()).isFalse();
    }

    @Test
    void a_standby_goes_by_its_primary_and_remembers_that_after_a_promotion() throws Exception {
        assertThat(check("2.41", Map.of("libc", "2.41"), "1", "2")).isEmpty();
        assertThat(check("2.41", Map.of("libc", "2.36"), "1", "2")).containsExactly("libc");
        assertThat(check("2.41", Map.of(), "1", "2")).containsExactly("libc");
        assertThat(collations.avoidsIndexes()).isTrue();
    }

    @Test
    void without_a_dependent_index_the_check_ends_the_caution() throws Exception {
        collations.beforeStart(() -> "2.41");

        assertThat(check("2.41", Map.of())).isEmpty();
        assertThat(collations.avoidsIndexes()).isFalse();
    }

    @Test
    void the_libraries_of_a_major_upgrade_do_not_make_the_new_primary_read_only(@TempDir Path upgraded)
            throws Exception {
        var afterwards = new IndexCollations(new DataDirectory(upgraded));
        collations.renewIn(afterwards.data(), () -> "2.36", () -> "2.36, ICU 76");

        afterwards.beforeStart(() -> "2.36, ICU 76");
        assertThat(afterwards.refusesWrites()).isFalse();

        afterwards.beforeStart(() -> "2.41, ICU 76");
        assertThat(afterwards.refusesWrites()).isTrue();
    }

    @Test
    void a_major_upgrade_gets_no_new_record_for_indexes_that_may_be_outdated(@TempDir Path upgraded) throws Exception {
        collations.renewIn(new DataDirectory(upgraded), () -> "2.41", () -> "2.41");
        assertThat(upgraded).isEmptyDirectory();

        check("2.41", Map.of(), "1", "2");
        collations.renewIn(new DataDirectory(upgraded), () -> "2.36", () -> "2.36");
        assertThat(upgraded).isEmptyDirectory();
    }

    private Set<String> check(String glibc, Map<String, String> primary, String... indexes) throws Exception {
        var inventory = new Inventory(
                Map.of("libc", new Inventory.Collation(glibc, Optional.empty(), Set.of(indexes))),
                List.of(),
                List.of(),
                UnloggedTables.NONE,
                CommitSettings.NONE);
        return collations.check(inventory, primary, () -> glibc);
    }

    private void write(String file, String content) throws IOException {
        Files.writeString(directory.resolve(file), content);
    }
}
