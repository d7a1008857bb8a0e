package io.regent.it.life;

import io.regent.it.harness.Child;
import io.regent.it.harness.PostgresBinaries;
import io.regent.it.harness.Shell;
import io.regent.it.harness.Sql;
import io.regent.it.harness.WaitFor;
import io.regent.it.harness.Workspace;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** A server beside the cluster that subscribes to the application's table, as docs/logical-replication.md has it. */
final class Subscriber {

    /** The subscription has the name of its slot. */
    static final String SLOT = "orders";

    private final Lab lab;

    Subscriber(Lab lab) {
        this.lab = lab;
    }

    void start(Cluster cluster) throws SQLException {
        Workspace workspace = lab.workspace();
        Path programs = PostgresBinaries.folder();
        String data = "-D" + workspace.path("subscriber");
        Shell.runUnprivileged(
                        List.of(programs.resolve("initdb").toString(), "-N", "-Upostgres", "-EUTF8", data),
                        Map.of("LC_ALL", "C.UTF-8"))
                .orFail();
        Child server = workspace.closing(Child.start(
                List.of(
                        programs.resolve("postgres").toString(),
                        data,
                        "--unix_socket_directories=",
                        "--dynamic_shared_memory_type=mmap",
                        "--fsync=off",
                        "--wal_receiver_timeout=15s",
                        "--wal_retrieve_retry_interval=1s"),
                Map.of("LC_ALL", "C.UTF-8", "HOME", workspace.path(".").toString()),
                workspace.path("."),
                workspace.log("subscriber")));
        // A killed server would leave its shared memory behind, and children that block the next life's port.
        workspace.closing(() -> {
            Shell.runUnprivileged(
                    List.of(programs.resolve("pg_ctl").toString(), data, "-mimmediate", "stop"), Map.of());
            server.awaitExit(WaitFor.PATIENCE);
        });
        WaitFor.until(
                "the subscriber to start",
                WaitFor.PATIENCE,
                () -> !query("SELECT 1").isEmpty());
        execute("CREATE TABLE written (n bigint PRIMARY KEY, at timestamptz)");
        cluster.primary().typeSql(Application.DATABASE, "CREATE PUBLICATION orders FOR TABLE written");
        subscribe(cluster);
    }

    void follow(Cluster cluster) throws SQLException {
        execute("ALTER SUBSCRIPTION %s CONNECTION '%s'".formatted(SLOT, conninfo(cluster)));
    }

    void disable() throws SQLException {
        execute("ALTER SUBSCRIPTION %s DISABLE".formatted(SLOT));
        WaitFor.until(
                "the subscription to stop",
                WaitFor.PATIENCE,
                () -> query("SELECT pid FROM pg_stat_subscription WHERE pid IS NOT NULL")
                        .isEmpty());
    }

    void enable() throws SQLException {
        execute("ALTER SUBSCRIPTION %s ENABLE".formatted(SLOT));
    }

    /** Starts over, after a task that loses logical slots. */
    void resynchronize(Cluster cluster) throws SQLException {
        disable();
        execute("ALTER SUBSCRIPTION %s SET (slot_name = NONE)".formatted(SLOT));
        execute("DROP SUBSCRIPTION " + SLOT);
        execute("TRUNCATE written");
        cluster.primary()
                .typeSql(
                        Application.DATABASE,
                        "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name = '%s'"
                                .formatted(SLOT));
        subscribe(cluster);
    }

    Connection connect() throws SQLException {
        return DriverManager.getConnection("jdbc:postgresql://127.0.0.1/postgres?user=postgres");
    }

    private void subscribe(Cluster cluster) throws SQLException {
        execute("CREATE SUBSCRIPTION %s CONNECTION '%s' PUBLICATION orders".formatted(SLOT, conninfo(cluster)));
        WaitFor.until(
                "the subscriber's initial copy",
                WaitFor.PATIENCE,
                () -> query("SELECT srsubstate FROM pg_subscription_rel").equals(List.of("r")));
    }

    private static String conninfo(Cluster cluster) {
        return "host=%s target_session_attrs=read-write connect_timeout=5 dbname=%s user=%s password=%s"
                .formatted(
                        cluster.hosts().stream().map(Host::address).collect(Collectors.joining(",")),
                        Application.DATABASE,
                        Application.USER,
                        Application.PASSWORD);
    }

    private void execute(String sql) throws SQLException {
        lab.transcript().command("subscriber=# " + sql);
        try (var connection = connect()) {
            Sql.execute(connection, sql);
        }
    }

    private List<String> query(String sql) throws SQLException {
        try (var connection = connect()) {
            return Sql.query(connection, sql);
        }
    }
}
