package io.regent.settings;

import static io.regent.settings.GivenSettings.loaded;
import static io.regent.settings.GivenSettings.settings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.Spec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CommandOptionsTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[data-checksums, {encoding: UTF8}, {pgdata: /x}, {username: me}, {pwfile: /y}, pwprompt]",
                "{data-checksums: true, encoding: UTF8, pgdata: /x, username: me, pwfile: /y, pwprompt: true}"
            })
    @Spec("CFG-056")
    void options_of_initdb_are_a_list_or_a_map_without_those_of_the_agent(String initdb) {
        Checked<AgentSettings> settings = loaded("bootstrap: {initdb: " + initdb + "}");

        assertThat(settings.value().bootstrap().initdbOptions()).containsExactly("--data-checksums", "--encoding=UTF8");
        assertThat(settings.warnings())
                .containsExactly(
                        "bootstrap.initdb: pgdata is ignored, because the agent sets this option",
                        "bootstrap.initdb: username is ignored, because the agent sets this option",
                        "bootstrap.initdb: pwfile is ignored, because the agent sets this option",
                        "bootstrap.initdb: pwprompt is ignored, because the agent sets this option");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "\"'C.UTF-8'\"     | C.UTF-8",
                "'\"two words\"'   | two words",
                "two words         | two words",
                "\"'a' 'b'\"       | 'a' 'b'",
                "\"it's\"          | it's"
            })
    void quotes_around_a_value_are_those_of_a_shell(String yaml, String value) {
        assertThat(settings("bootstrap: {initdb: [{locale: %s}]}".formatted(yaml))
                        .bootstrap()
                        .initdbOptions())
                .containsExactly("--locale=" + value);
    }

    @Test
    void a_new_cluster_is_on_disk_before_it_is_used() {
        assertThat(loaded("bootstrap: {initdb: [no-sync]}").warnings())
                .containsExactly("bootstrap.initdb: no-sync is ignored, because the agent sets this option");
    }

    @Test
    @Spec("CFG-096")
    void a_backup_may_be_compressed_by_the_server_only() {
        String change = "[{compress: server-gzip}, {format: tar}, gzip, {pgdata: /x}, {host: a}, {checkpoint: fast}]";

        assertThat(GivenSettings.inForce("", "postgresql: {basebackup: " + change + "}")
                        .server()
                        .replicaCreation()
                        .basebackupOptions())
                .containsExactly("--compress=server-gzip", "--checkpoint=fast");
    }

    @Test
    @Spec("CFG-102")
    void options_of_pg_rewind_leave_its_task_alone() {
        String change = "[debug, target-pgdata: /x, source-pgdata: /x, source-server: a, write-recovery-conf, dry-run,"
                + " restore-target-wal, config-file: /x, no-ensure-shutdown, version, help]";

        assertThat(GivenSettings.inForce("", "postgresql: {rewind: " + change + "}")
                        .server()
                        .rewind()
                        .options())
                .containsExactly("--debug");
    }

    @ParameterizedTest
    @ValueSource(strings = {"word", "[[a]]", "[{a: b, c: d}]", "{a: [b]}", "[5]"})
    void anything_else_is_a_fault(String initdb) {
        assertThatThrownBy(() -> settings("bootstrap: {initdb: " + initdb + "}"))
                .hasMessageContaining("bootstrap.initdb");
    }
}
