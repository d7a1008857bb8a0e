package io.regent.postgres.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.postgres.BootstrapPlan;
import io.regent.postgres.Outcome;
import io.regent.postgres.PostgresSettings;
import io.regent.postgres.PostgresState;
import io.regent.postgres.StopMode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A small disk, and what does not go well on it. Started by {@code LocalPostgresServerIT}, which mounts that disk. */
final class FullDisk {

    private FullDisk() {}

    /** Arguments: an empty folder that the process owns, the directory of PostgreSQL's programs, and where the small disk is. */
    public static void main(String[] arguments) throws Exception {
        Path programs = Path.of(arguments[1]);
        anAttemptOnAMountPointLeavesItEmpty(Path.of(arguments[2]), programs);
        PostgresSettings source = LocalServerSettings.of(Path.of(arguments[0]), "a", programs);
        try (var primary = LocalPostgres.of(source);
                var copy = LocalPostgres.of(LocalServerSettings.of(Path.of(arguments[2]), "b", programs))) {
            FailedCopies.bootstrap(primary);

            assertThat(copy.cloneFrom(Optional.of(FailedCopies.to(source)), FailedCopies.basebackup("1000M")))
                    .isInstanceOfSatisfying(
                            Outcome.Failed.class,
                            failed -> assertThat(failed.reason()).contains("No space left on device"));

            assertThat(copy.observe()).isInstanceOf(PostgresState.NoData.class);
            assertThat(primary.observe()).isInstanceOf(PostgresState.Running.class);
            FailedCopies.done(primary.stop(StopMode.IMMEDIATE, Duration.ofSeconds(30), checkpoint -> {}));
            System.out.println("ALL IS WELL");
        }
    }

    /** It cannot be renamed, and must not be in the way of the next attempt. */
    private static void anAttemptOnAMountPointLeavesItEmpty(Path disk, Path programs) throws IOException {
        var half = new BootstrapPlan.Custom(
                "half",
                List.of("sh", "-c", "touch %s/half; echo no tape >&2; exit 1".formatted(disk)),
                false,
                Map.of());
        PostgresSettings settings = LocalServerSettings.of(
                disk.resolveSibling(""), disk.getFileName().toString(), programs);
        try (var server = LocalPostgres.of(settings)) {
            assertThat(server.bootstrap(new BootstrapPlan(half, List.of(), Optional.empty())))
                    .isEqualTo(new Outcome.Failed("bootstrap.half (sh): exit code 1: no tape"));
            assertThat(disk).isEmptyDirectory();
        }
    }
}
