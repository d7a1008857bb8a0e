package io.regent.postgres.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.postgres.PostgresSettings;
import io.regent.postgres.sql.OperatorSession;
import io.regent.postgres.sql.OperatorSession.Expected;
import io.regent.postgres.sql.OperatorSession.Result;
import io.regent.postgres.sql.OperatorSession.Target;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A person's statements reach a server only when it is what the person wants, whatever is recorded of it. */
final class OperatorSessions {

    private OperatorSessions() {}

    static void askForTheRoleOf(PostgresSettings primary, PostgresSettings standby) {
        var answer = new Result.Rows(List.of("who", "with"), List.of(List.of("postgres", "Patroni ctl")));
        assertThat(ask(primary, Expected.PRIMARY)).isEqualTo(answer);
        assertThat(ask(primary, Expected.STANDBY)).isEqualTo(new Result.OtherRole());
        assertThat(ask(standby, Expected.STANDBY)).isEqualTo(answer);
        assertThat(ask(standby, Expected.PRIMARY)).isEqualTo(new Result.OtherRole());
        assertThat(ask(primary, Expected.ANY, Map.of("PGUSER", "root")))
                .isInstanceOfSatisfying(
                        Result.Failed.class,
                        failed -> assertThat(failed.toString()).contains("give -U"));
    }

    private static Result ask(PostgresSettings server, Expected expected) {
        return ask(server, expected, Map.of("PGUSER", "postgres", "PGPASSWORD", LocalServerSettings.CANARY));
    }

    private static Result ask(PostgresSettings server, Expected expected, Map<String, String> environment) {
        var target = new Target(
                "127.0.0.1", server.listen().port(), expected, Optional.empty(), Optional.empty(), Optional.empty());
        try (var session = new OperatorSession(target, environment)) {
            return session.run("SELECT current_user AS who, current_setting('application_name') AS with");
        }
    }
}
