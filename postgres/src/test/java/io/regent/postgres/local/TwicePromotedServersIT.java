package io.regent.postgres.local;

import static io.regent.postgres.local.BrieflyPromotedServerIT.awaitReplay;
import static io.regent.postgres.local.BrieflyPromotedServerIT.bootstrapWithChecksums;
import static io.regent.postgres.local.BrieflyPromotedServerIT.cloneAndStream;
import static io.regent.postgres.local.BrieflyPromotedServerIT.run;
import static io.regent.postgres.local.FailedCopiesIT.done;
import static io.regent.postgres.local.FailedCopiesIT.to;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.postgres.Postgres;
import io.regent.postgres.PostgresSettings;
import io.regent.postgres.StartAs;
import io.regent.postgres.StopMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** Two promotions within one WAL segment. The second renames the middle timeline's file, from which a WAL sender would read the first timeline. */
final class TwicePromotedServersIT extends ServerSteps {

    private static final Duration LIMIT = Duration.ofSeconds(90);

    private final Path folder;
    private final Path programs;

    TwicePromotedServersIT(Path folder, Path programs) {
        this.folder = folder;
        this.programs = programs;
    }

    @Step(10)
    void a_standby_that_has_the_segment_on_the_last_timeline_needs_no_removed_wal() throws Exception {
        PostgresSettings first = LocalServerSettings.of(folder, "a", programs);
        PostgresSettings second = LocalServerSettings.of(folder, "b", programs);
        PostgresSettings last = LocalServerSettings.of(folder, "c", programs);
        Postgres a = LocalPostgres.of(first);
        Postgres b = LocalPostgres.of(second);
        Postgres c = LocalPostgres.of(last);
        try {
            Files.createDirectory(folder.resolve("archive"));
            Files.createFile(folder.resolve("archive_is_open"));
            bootstrapWithChecksums(a);
            cloneAndStream(b, first);
            cloneAndStream(c, first);
            done(a.stop(StopMode.FAST, LIMIT, _ -> {}));
            done(b.promote(LIMIT));
            done(c.follow(Optional.of(to(second))));
            run(second, "CREATE TABLE public.replicated ()");
            awaitReplay(c, b);
            done(c.promote(LIMIT));
            done(a.start(new StartAs.Standby(Optional.of(to(last)))));
            awaitReplay(a, c);

            assertThat(last.dataDir().resolve("pg_wal")).isDirectoryContaining("glob:**/00000002*.partial");
            assertThat(a.standbyRepair().needsRemovedWal()).isFalse();
        } finally {
            kill(a, b, c);
        }
    }
}
