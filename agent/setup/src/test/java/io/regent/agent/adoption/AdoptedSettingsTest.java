package io.regent.agent.adoption;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.TestCertificates;
import io.regent.postgres.sql.ServerDescription;
import io.regent.settings.ClusterSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What an adoption does to WAL archiving and to the certificate. The certificate {@code ed25519} is self-signed, and {@code server} is from a CA. */
class AdoptedSettingsTest {

    private static final String SNAKEOIL = "ssl-cert-snakeoil.pem";

    private final Map<String, String> running = new HashMap<>(Map.of("archive_mode", "off"));
    private final Map<String, String> configured = new HashMap<>();
    private final Map<String, String> sourceFiles = new HashMap<>();
    private final List<String> onCommandLine = new ArrayList<>();

    @TempDir
    Path data;

    @ParameterizedTest
    @ValueSource(strings = {"", "/bin/false", "cd ."})
    void archive_mode_is_turned_on_with_a_command_that_retains_no_wal(String command) {
        configured.putAll(Map.of("archive_mode", "false", "archive_command", command));

        assertThat(parameters()).containsEntry("archive_mode", "on").containsEntry("archive_command", "/bin/true");
        assertThat(notes().pendingRestart("main")).anyMatch(line -> line.startsWith("archive_mode: becomes on"));
        assertThat(notes().changedParameters("main")).contains("archive_mode", "archive_command");
    }

    @ParameterizedTest
    @CsvSource({"on, on", "always, always", "off, on", "on, off"})
    void archiving_that_the_owner_has_set_up_stays(String now, String afterRestart) {
        running.put("archive_mode", now);
        configured.putAll(Map.of("archive_mode", afterRestart, "archive_command", "/bin/false"));

        assertThat(parameters())
                .containsEntry("archive_mode", afterRestart)
                .containsEntry("archive_command", "/bin/false");
        assertThat(notes().notes()).noneMatch(note -> note.contains("archive_mode"));
    }

    @ParameterizedTest
    @CsvSource({"archive_command, cp %p /old/%f", "archive_library, basic_archive"})
    void unused_archiving_is_neither_started_nor_replaced(String name, String value) {
        configured.put(name, value);

        assertThat(parameters()).containsEntry(name, value).doesNotContainKey("archive_mode");
        assertThat(notes().notes()).anyMatch(note -> note.contains("your unused " + name));
        assertThat(notes().changedParameters("main")).doesNotContain("archive_mode", "archive_command");
    }

    @ParameterizedTest
    @CsvSource({"127.0.0.2, true", "*, false"})
    void a_server_that_other_hosts_cannot_reach_needs_a_restart_before_a_join_and_rules_for_its_clients(
            String addresses, boolean isLocal) {
        running.put("listen_addresses", addresses);

        assertThat(notes().needsRestartBeforeJoin()).isEqualTo(isLocal);
        assertThat(notes().notes().stream().anyMatch(note -> note.contains("may admit no client from the network")))
                .isEqualTo(isLocal);
    }

    @Test
    void archive_mode_stays_off_if_alter_system_would_override_the_command() {
        configured.put("archive_command", "");
        sourceFiles.put("archive_command", data.resolve("postgresql.auto.conf").toString());

        assertThat(parameters()).doesNotContainKey("archive_mode");
        assertThat(notes().notes())
                .anyMatch(note -> note.contains("stays off, because ALTER SYSTEM has set archive_command"));
    }

    @ParameterizedTest
    @CsvSource({
        "ssl-cert-snakeoil.pem, ed25519.pem, false",
        "ssl-cert-snakeoil.pem, server.pem, true",
        "own.pem, ed25519.pem, true"
    })
    void only_debians_self_signed_certificate_is_replaced(String file, String content, boolean stays) {
        present(TestCertificates.over(data.resolve(file), content).toString());

        assertThat(settings().keepsCertificate()).isEqualTo(stays);
        assertThat(settings().localSection().toString().contains(file)).isEqualTo(stays);
        assertThat(notes().changedParameters("main").contains("ssl_cert_file")).isNotEqualTo(stays);
        assertThat(notes().notes().toString().contains("replaces Debian's snakeoil"))
                .isNotEqualTo(stays);
    }

    @ParameterizedTest
    @CsvSource({"server.crt, ssl-cert-snakeoil.pem, false", "ssl-cert-snakeoil.pem, own.pem, true"})
    void the_target_of_a_link_decides(String link, String target, boolean stays) throws IOException {
        Files.createSymbolicLink(data.resolve(link), TestCertificates.over(data.resolve(target), "ed25519.pem"));
        present(link);

        assertThat(settings().keepsCertificate()).isEqualTo(stays);
    }

    @Test
    void a_certificate_on_the_command_line_stays_because_no_reload_replaces_it() {
        present(TestCertificates.over(data.resolve(SNAKEOIL), "ed25519.pem").toString());
        onCommandLine.add("ssl_cert_file");

        assertThat(settings().keepsCertificate()).isTrue();
    }

    private void present(String certificate) {
        Map<String, String> tls = Map.of("ssl", "on", "ssl_cert_file", certificate, "ssl_key_file", "own.key");
        running.putAll(tls);
        configured.putAll(tls);
    }

    private Map<String, String> parameters() {
        var texts = new HashMap<String, String>();
        ClusterSettings.lenient(settings().dynamicConfig(Map.of(), List.of()))
                .server()
                .parameters()
                .forEach((name, value) -> texts.put(name, String.valueOf(value)));
        return texts;
    }

    private AdoptionNotes notes() {
        return new AdoptionNotes(server(), settings());
    }

    private AdoptedSettings settings() {
        return new AdoptedSettings(server(), InetAddress.getLoopbackAddress());
    }

    private ServerInventory server() {
        Path file = data.resolve("postgresql.conf");
        running.putAll(Map.of("data_directory", data.toString(), "config_file", file.toString()));
        var noRules = new AuthenticationRules(List.of());
        return new ServerInventory(
                new ServerDescription(
                        15,
                        configured,
                        Optional.of(data),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.of(file),
                        List.of()),
                running,
                sourceFiles,
                Map.of(),
                List.of(),
                onCommandLine,
                List.of(),
                List.of(),
                noRules,
                noRules,
                List.of(),
                false);
    }
}
