package io.regent.agent.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.postgres.server.Program;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The steps of {@code regent --replace} before the kill, with shell functions in place of systemd. */
class ReplaceScriptTest {

    @TempDir
    Path units;

    @ParameterizedTest
    @CsvSource({"'leader, ready to be replaced', 4, 4", "leader, 1, 10", "witness on 127.0.0.1:2223, 1, 1"})
    void the_kill_waits_for_the_agents_confirmation(String status, int from, String waited)
            throws InterruptedException {
        String output = run("""
                seconds=0
                systemctl() { :; }
                sleep() { seconds=$((seconds + $1)); }
                shown() { [ $seconds -lt %d ] || echo '%s'; }
                await_normal_lease
                echo $seconds
                """.formatted(from, status));

        assertThat(output).isEqualTo(waited);
    }

    @Test
    void the_restart_delay_is_skipped_until_the_command_ends_even_in_a_failure() throws InterruptedException {
        assertThat(reloads("no")).isEqualTo("daemon-reload RestartSec=100ms\ndaemon-reload");
        assertThat(units.resolve("regent.service.d")).isEmptyDirectory();
    }

    @Test
    void an_edited_unit_is_not_reloaded() throws InterruptedException {
        assertThat(reloads("yes")).isEmpty();
        assertThat(units).isEmptyDirectory();
    }

    @ParameterizedTest
    @CsvSource({"cap_net_admin, ''", "'', needs CAP_NET_ADMIN"})
    void a_missing_capability_is_reported_only_if_the_unit_lacks_it_too(String granted, String printed)
            throws InterruptedException {
        String output = run("""
                shown() { echo '%s'; }
                xargs() { echo needs CAP_NET_ADMIN; }
                accepts_configuration $$ 2>&1
                """.formatted(granted));

        assertThat(output).isEqualTo(printed);
    }

    private String reloads(String needsReload) throws InterruptedException {
        return run("""
                systemctl() { echo "$1" $(grep -rh RestartSec '%1$s'); }
                shown() { if [ "$1" = Id ]; then echo regent.service; else echo %2$s; fi; }
                skip_restart_delay '%1$s'
                exit 1
                """.formatted(units, needsReload));
    }

    private static String run(String script) throws InterruptedException {
        return Program.of(List.of("sh", "-c", ". src/main/dist/lib/installation.sh\n" + script))
                .run()
                .output()
                .strip();
    }
}
