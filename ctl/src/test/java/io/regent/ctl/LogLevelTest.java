package io.regent.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.Spec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Warnings go to the error output, unless the environment asks for errors only. */
class LogLevelTest {

    private static final String WARNING =
            " - WARNING - Nothing was done: with --force, name the members to reinitialize\n";

    @Spec("CTL-011")
    @Test
    void a_warning_stays_out_of_the_output() {
        var outcome = Cli.withKeys("plain").run("reinit", "demo", "--force");

        assertThat(outcome.output()).isEqualTo(Cli.resource("golden/plain/list.txt"));
        assertThat(outcome.errors()).endsWith(WARNING);
    }

    @Spec("CTL-011")
    @ParameterizedTest
    @CsvSource({"ERROR, , , false", "ERROR, warning, , true", "DEBUG, INFO, CRITICAL, false", ", , bogus, true"})
    void the_last_variable_that_names_a_level_counts(String first, String second, String third, boolean told) {
        var cli = Cli.withKeys("plain");
        set(cli, "LOGLEVEL", first);
        set(cli, "PATRONI_LOGLEVEL", second);
        set(cli, "PATRONI_LOG_LEVEL", third);

        assertThat(cli.run("reinit", "demo", "--force").errors().endsWith(WARNING))
                .isEqualTo(told);
    }

    private static void set(Cli cli, String variable, String value) {
        if (value != null) {
            cli.variable(variable, value);
        }
    }
}
