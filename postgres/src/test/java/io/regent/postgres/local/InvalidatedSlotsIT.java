package io.regent.postgres.local;

import static io.regent.postgres.local.Watching.await;
import static io.regent.postgres.local.Watching.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.postgres.BootstrapPlan;
import io.regent.postgres.ClonePlan;
import io.regent.postgres.Outcome;
import io.regent.postgres.Postgres;
import io.regent.postgres.PostgresSettings;
import io.regent.postgres.PostgresVersions;
import io.regent.postgres.ProgramOption;
import io.regent.postgres.Programs;
import io.regent.postgres.ReplicationSlot;
import io.regent.postgres.ReplicationSlot.Trait;
import io.regent.postgres.Role;
import io.regent.postgres.StartAs;
import io.regent.postgres.Upstream;
import io.regent.postgres.WalSender;
import io.regent.postgres.sql.Sessions;
import io.regent.postgres.sql.SqlSession;
import io.regent.postgres.sql.survey.SlotUse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** What the agent and the doctor read of slots that fall behind until PostgreSQL invalidates them. */
final class InvalidatedSlotsIT extends ServerSteps {

    private static final int HAS_WAL_STATUS = 130000;
    private static final int SENDER_BLOCKS = 140000;
    private static final int DECODES_ON_STANDBY = 160000;
    private static final int HAS_REASON = 170000;
    private static final String CREATE = "SELECT pg_create_logical_replication_slot('cdc', 'test_decoding')";

    private final PostgresSettings settingsOfA;
    private final PostgresSettings settingsOfB;
    private final Postgres a;
    private final Postgres b;
    private int version;

    InvalidatedSlotsIT(Path folder, Path programs) throws IOException {
        Map<String, Object> parameters = Map.of("wal_level", "logical", "max_wal_size", "32MB", "min_wal_size", "32MB");
        this.settingsOfA = with(LocalServerSettings.of(folder, "a", programs), parameters);
        var complete = new Programs(
                Optional.of(programs),
                Map.of(
                        "pg_basebackup",
                        newestPrograms().resolve("pg_basebackup").toString()));
        this.settingsOfB = with(LocalServerSettings.of(folder, "b", complete, folder.resolve("b")), parameters);
        this.a = LocalPostgres.of(settingsOfA);
        this.b = LocalPostgres.of(settingsOfB);
    }

    /** Also each version in which the columns of a slot change. */
    @Override
    List<Integer> versions() {
        return Stream.concat(
                        Stream.of(9, 13, 16, 17)
                                .filter(PostgresVersions.servers().keySet()::contains),
                        oldestAndNewest(PostgresVersions.present()).stream())
                .distinct()
                .sorted()
                .toList();
    }

    @Override
    void end() {
        kill(a, b);
    }

    @Step(value = 10, prepares = true)
    void a_slot_ages() {
        done(a.bootstrap(new BootstrapPlan(
                new BootstrapPlan.Initdb(List.of(
                        new ProgramOption("auth-local", Optional.of("trust")),
                        new ProgramOption("auth-host", Optional.of("md5")))),
                List.of(),
                Optional.empty())));
        version = await(a, facts -> facts.role() == Role.PRIMARY).version();
        run(settingsOfA, CREATE);
        for (int i = 0; i < 5; i++) {
            run(settingsOfA, "SELECT txid_current()");
        }

        ReplicationSlot slot = slot(a);
        assertThat(slot.xminAge().orElseThrow()).isBetween(5L, 1000L);
        assertThat(slot.invalidation()).isEmpty();
        assertThat(slot.traits()).contains(Trait.HOLDS_XMIN).isSubsetOf(Trait.HOLDS_XMIN, Trait.RECENTLY_ACTIVE);
    }

    @Step(20)
    void its_wal_is_removed() {
        if (version < HAS_WAL_STATUS) {
            return;
        }
        until(() -> {
            switchWal();
            return slot(a).has(Trait.BEYOND_MAX_WAL_SIZE);
        });
        assertThat(slot(a).invalidation()).isEmpty();

        done(a.reload(with(settingsOfA, Map.of("max_slot_wal_keep_size", "16MB"))));
        until(() -> {
            switchWal();
            run(settingsOfA, "CHECKPOINT");
            return slot(a).has(Trait.LOST);
        });
        assertReason(a, settingsOfA, "wal_removed");
        done(a.reload(settingsOfA));
    }

    /** The WAL sender gets one signal from the checkpointer, and then blocks while it sends its last message to the full socket. In PostgreSQL 13 it exits, so the checkpoint must end without help. */
    @Step(25)
    void a_frozen_standby_does_not_block_the_checkpointer_that_invalidates_its_slot() throws Exception {
        if (version < HAS_WAL_STATUS) {
            return;
        }
        run(settingsOfA, "SELECT pg_create_physical_replication_slot('frozen', true)");
        Path received = Files.createDirectory(settingsOfA.dataDir().resolveSibling("received"));
        Process receiver = new ProcessBuilder(
                        newestPrograms().resolve("pg_receivewal").toString(),
                        "--dbname=host=127.0.0.1 user=replicator port=%d passfile=%s"
                                .formatted(settingsOfA.listen().port(), passwordFile(received)),
                        "--slot=frozen",
                        "--directory=" + received)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try {
            await(a, facts -> facts.senders().stream().anyMatch(WalSender::isStreaming));
            Processes.signal("STOP", List.of(Long.toString(receiver.pid())));
            run(
                    settingsOfA,
                    "SELECT pg_logical_emit_message(false, 'filling', repeat('x', 1000000)) FROM generate_series(1, 70)");
            await(
                    a,
                    facts -> facts.slots().stream()
                            .anyMatch(slot -> slot.has(Trait.ACTIVE) && slot.has(Trait.BEYOND_MAX_WAL_SIZE)));
            assertThat(a.repairs().terminateSendersBlockingCheckpoint())
                    .as("while the slot may stay")
                    .isEmpty();

            done(a.reload(with(settingsOfA, Map.of("max_slot_wal_keep_size", "16MB"))));
            var checkpoints = CompletableFuture.runAsync(() -> until(() -> {
                switchWal();
                run(settingsOfA, "CHECKPOINT");
                return "lost".equals(statusOf("frozen"));
            }));

            if (version >= SENDER_BLOCKS) {
                until(() -> a.repairs().terminateSendersBlockingCheckpoint().equals(List.of("frozen")));
            }
            checkpoints.join();
        } finally {
            receiver.destroyForcibly();
        }
        run(settingsOfA, "SELECT pg_drop_replication_slot('frozen')");
        done(a.reload(settingsOfA));
    }

    private String statusOf(String slot) {
        try {
            return PresentServers.text(
                    settingsOfA, "SELECT wal_status FROM pg_replication_slots WHERE slot_name = '%s'".formatted(slot));
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The standby sends no feedback. It creates a slot only once the primary has logged its running transactions. */
    @Step(30)
    void rows_are_removed_under_a_standby() {
        if (version < DECODES_ON_STANDBY) {
            return;
        }
        run(settingsOfA, "SELECT pg_create_physical_replication_slot('b', true)");
        var primary = new Upstream("a", "127.0.0.1", settingsOfA.listen().port(), Optional.of("b"));
        var fast = new ClonePlan.Basebackup(List.of(new ProgramOption("checkpoint", Optional.of("fast"))));
        done(b.cloneFrom(Optional.of(primary), new ClonePlan(List.of(fast), false)));
        done(b.start(new StartAs.Standby(Optional.of(primary))));
        await(b, facts -> facts.replicationState().equals(Optional.of("streaming")));
        var creation = CompletableFuture.runAsync(() -> run(settingsOfB, CREATE));
        until(() -> {
            run(settingsOfA, "SELECT pg_log_standby_snapshot(), txid_current()");
            return creation.isDone();
        });
        creation.join();
        assertThat(slot(b).invalidation()).isEmpty();

        until(() -> {
            run(settingsOfA, "CREATE TABLE public.brief (n int)");
            run(settingsOfA, "DROP TABLE public.brief");
            run(settingsOfA, "VACUUM pg_class");
            return slot(b).has(Trait.LOST);
        });
        assertReason(b, settingsOfB, version >= HAS_REASON ? "rows_removed" : "conflicting");
    }

    private static void assertReason(Postgres server, PostgresSettings settings, String reason) {
        assertThat(slot(server).invalidation()).contains(reason);
        assertThat(SurveyedServers.survey(settings).slots())
                .filteredOn(slot -> slot.name().equals("cdc"))
                .extracting(SlotUse::invalidation)
                .containsExactly(Optional.of(reason));
    }

    private void switchWal() {
        run(settingsOfA, "SELECT pg_logical_emit_message(true, 'test', '')");
        run(settingsOfA, "SELECT pg_switch_wal()");
    }

    private static ReplicationSlot slot(Postgres server) {
        return await(server, facts -> !facts.slots().isEmpty()).slots().stream()
                .filter(slot -> slot.name().equals("cdc"))
                .findFirst()
                .orElseThrow();
    }

    private static void run(PostgresSettings settings, String sql) {
        try (SqlSession session = Sessions.local(settings, Optional.empty());
                Statement statement = session.createStatement()) {
            statement.execute(sql);
        } catch (SQLException e) {
            throw new AssertionError(sql, e);
        }
    }

    private static PostgresSettings with(PostgresSettings settings, Map<String, Object> more) {
        Map<String, Object> all = new HashMap<>(settings.parameters());
        all.putAll(more);
        return settings.withParameters(all);
    }

    private static void done(Outcome outcome) {
        assertThat(outcome).isEqualTo(new Outcome.Done());
    }
}
