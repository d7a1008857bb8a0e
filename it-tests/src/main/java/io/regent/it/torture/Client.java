package io.regent.it.torture;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;

/** Inserts numbered rows into whichever host accepts writes. What it was not told of is in doubt, and is never sent again. */
final class Client {

    /** In seconds: a server that stands still keeps its connections open. */
    private static final int PATIENCE = 6;

    private static final Duration BETWEEN_ATTEMPTS = Duration.ofMillis(100);
    private static final Duration BETWEEN_ROWS = Duration.ofMillis(20);
    /** In seconds; clients come and go. */
    private static final int CONNECTED_FOR = 5;

    private static final String INSERT = """
            INSERT INTO told (client, number, pad) VALUES (?, ?, repeat('x', 400))
            RETURNING host(inet_server_addr()),
                ('x' || left(pg_walfile_name(pg_current_wal_insert_lsn()), 8))::bit(32)::int,
                (pg_current_wal_insert_lsn() - '0/0')::bigint,
                current_setting('synchronous_standby_names')""";

    static final String TABLE = "CREATE TABLE told (client int, number int, pad text, PRIMARY KEY (client, number))";

    private final int name;
    private final List<Host> hosts;
    private final Ledger ledger;
    private final RunLog log;
    private final Random chance;
    private int number;
    private volatile boolean silent;
    private volatile boolean idle;
    private volatile boolean ended;

    Client(int name, List<Host> hosts, Ledger ledger, RunLog log) {
        this.name = name;
        this.hosts = new ArrayList<>(hosts);
        this.ledger = ledger;
        this.log = log;
        chance = new Random(name);
    }

    void start() {
        Thread.ofPlatform().name("client-" + name).daemon().start(() -> {
            while (!ended) {
                idle = silent;
                if (!silent) {
                    findPrimary();
                }
                LockSupport.parkNanos(BETWEEN_ATTEMPTS.toNanos());
            }
        });
    }

    /** Asks it to finish what it is at and to begin nothing; {@link #isIdle} says when that is done. */
    void silence() {
        silent = true;
    }

    void speak() {
        idle = false;
        silent = false;
    }

    boolean isIdle() {
        return idle;
    }

    void end() {
        ended = true;
        silent = true;
    }

    private void findPrimary() {
        Collections.shuffle(hosts, chance);
        for (Host host : hosts) {
            try (var connection = ServerConnections.connectForWrites(host, PATIENCE);
                    var insert = connection.prepareStatement(INSERT)) {
                write(connection, insert);
                return;
            } catch (SQLException outage) {
                // the next host, or the same one again
            }
        }
    }

    private void write(Connection connection, PreparedStatement insert) throws SQLException {
        double until = log.now() + 1 + chance.nextInt(CONNECTED_FOR);
        while (!silent && log.now() < until) {
            number++;
            insert.setInt(1, name);
            insert.setInt(2, number);
            double begun = log.now();
            try (var answer = insert.executeQuery()) {
                answer.next();
                var reign = new Reign(answer.getInt(2), answer.getString(1));
                // a warning says that the wait for a standby was broken off, and so promises nothing
                if (insert.getWarnings() == null) {
                    ledger.add(new Commit(
                            new Row(name, number),
                            reign,
                            begun,
                            log.now(),
                            answer.getLong(3),
                            Redundancy.awaited(answer.getString(4))));
                }
            }
            connection.clearWarnings();
            LockSupport.parkNanos(BETWEEN_ROWS.toNanos() * (1 + chance.nextInt(2)));
        }
    }
}
