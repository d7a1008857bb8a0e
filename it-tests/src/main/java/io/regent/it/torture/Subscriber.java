package io.regent.it.torture;

import io.regent.it.harness.Shell;
import io.regent.it.harness.WaitFor;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** A subscription with default options, in a server of its own on a host that no fault hits. Its connection string names all members. */
record Subscriber(Host gateway, List<Host> members) implements SlotConsumer {

    static final String PUBLICATION = "CREATE PUBLICATION told FOR TABLE told";

    /** The subscription has the name of its slot. */
    private static final String SLOT = "told_copy";

    private static final String SCHEMA = """
            DROP TABLE IF EXISTS told, slow;
            %s;
            CREATE TABLE slow ();
            CREATE OR REPLACE FUNCTION delay() RETURNS trigger LANGUAGE plpgsql
                AS 'BEGIN PERFORM pg_sleep(0.03) FROM public.slow; RETURN NEW; END';
            CREATE TRIGGER delay BEFORE INSERT ON told FOR EACH ROW EXECUTE FUNCTION delay();
            ALTER TABLE told ENABLE REPLICA TRIGGER delay""".formatted(Client.TABLE);

    /** Creates the data directory, and returns the command of the server. By default it would wait a minute for a primary that has lost power. */
    static List<String> server(Host gateway, Path programs) {
        String data = gateway.dataDirectory().toString();
        Shell.runUnprivileged(
                        List.of(programs.resolve("initdb").toString(), "-N", "-Upostgres", "-EUTF8", data),
                        Map.of("LC_ALL", "C.UTF-8"))
                .orFail();
        return List.of(
                programs.resolve("postgres").toString(),
                "-D" + data,
                "--listen_addresses=*",
                "--unix_socket_directories=",
                "--hba_file=" + gateway.write("pg_hba.conf", "host all all %s trust\n".formatted(Network.ALL)),
                "--shared_buffers=32MB",
                "--max_wal_size=64MB",
                "--log_checkpoints=off",
                "--wal_receiver_timeout=15s",
                "--wal_retrieve_retry_interval=1s");
    }

    @Override
    public String slot() {
        return SLOT;
    }

    @Override
    public void subscribe() throws SQLException {
        execute(SCHEMA);
        execute("""
                CREATE SUBSCRIPTION %s
                CONNECTION 'host=%s dbname=postgres user=postgres password=%s target_session_attrs=read-write'
                PUBLICATION told""".formatted(
                SLOT, members.stream().map(Host::address).collect(Collectors.joining(",")), MemberFile.PASSWORD));
        WaitFor.until(
                "the table synchronization of " + SLOT,
                WaitFor.PATIENCE,
                () -> query("SELECT srsubstate FROM pg_subscription_rel").equals(List.of("r")));
    }

    @Override
    public void forget() throws SQLException {
        if (!query("SELECT subname FROM pg_subscription").isEmpty()) {
            pace(Pace.STOPPED);
            execute("ALTER SUBSCRIPTION %s SET (slot_name = NONE)".formatted(SLOT));
            execute("DROP SUBSCRIPTION " + SLOT);
        }
    }

    @Override
    public void pace(Pace pace) throws SQLException {
        execute(pace == Pace.SLOW ? "INSERT INTO slow DEFAULT VALUES" : "DELETE FROM slow");
        execute("ALTER SUBSCRIPTION %s %s".formatted(SLOT, pace == Pace.STOPPED ? "DISABLE" : "ENABLE"));
    }

    @Override
    public Set<Row> rows() throws SQLException {
        return Comparison.rows(gateway);
    }

    @Override
    public int newest(int client) throws SQLException {
        return Integer.parseInt(query("SELECT coalesce(max(number), 0) FROM told WHERE client = " + client)
                .getFirst());
    }

    @Override
    public String summary() throws SQLException {
        return "%s has %s rows"
                .formatted(SLOT, query("SELECT count(*) FROM told").getFirst());
    }

    /** The server ends with its host. */
    @Override
    public void close() {}

    private void execute(String sql) throws SQLException {
        ServerConnections.execute(gateway, sql);
    }

    private List<String> query(String sql) throws SQLException {
        return ServerConnections.query(gateway, sql);
    }
}
