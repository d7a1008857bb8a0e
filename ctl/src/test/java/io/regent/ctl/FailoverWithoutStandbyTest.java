package io.regent.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.ctl.Cli.Outcome;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The primary pg-1 is down, and the operator promotes pg-2. */
class FailoverWithoutStandbyTest {

    @ParameterizedTest
    @CsvSource({
        "regent, stopped, 100, no other running member",
        "regent, running, 200, pg-2 lacks WAL of pg-3",
        "regent, running, 100, ''",
        "patroni, stopped, 100, ''"
    })
    void the_question_follows_the_warnings_of_lost_commits_and_of_blocked_writes(
            String defaults, String state, long lsn, String cause) throws IOException {
        try (var members = new StubMembers()) {
            Cli cli = members.cluster();
            cli.patch("config", """
                    "synchronous_mode":"quorum","synchronous_mode_strict":true,"regent":{"defaults":"%s"}""".formatted(defaults));
            cli.patch("members/pg-1", "\"state\":\"stopped\"");
            cli.patch("members/pg-2", "\"xlog_location\":100");
            cli.put("members/pg-3", """
                    {"role":"replica","state":"%s","xlog_location":%d}""".formatted(state, lsn));

            Outcome declined = cli.answering("n").run("failover", "demo", "--candidate", "pg-2");

            assertThat(declined.output()).contains("Are you sure").doesNotContain("Writes will stop");
            assertThat(declined.errors()).contains(cause);
            assertThat(declined.errors().contains("Writes will stop")).isEqualTo(!cause.isEmpty());
            assertThat(declined.errors().contains("Commits that pg-2 has not received will be lost"))
                    .isEqualTo(defaults.equals("regent"));
            assertThat(declined.errors().contains("There is more WAL on pg-1, pg-3"))
                    .isEqualTo(lsn > 100);
        }
    }
}
