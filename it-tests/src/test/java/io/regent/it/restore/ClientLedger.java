package io.regent.it.restore;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeSet;

/** A client that writes, and remembers what it was promised at each recovery target. It never reads that from the database. */
final class ClientLedger {

    /** The rows, tables and databases, as {@link Point#content} has them. */
    static final String CONTENT = """
            SELECT coalesce(string_agg(name, ' ' ORDER BY name COLLATE "C"), '') FROM (
                SELECT name FROM ledger
                UNION ALL SELECT relname FROM pg_class WHERE relname ~ '^table[0-9]+$'
                UNION ALL SELECT datname FROM pg_database WHERE datname ~ '^db[0-9]+$' AND datconnlimit = -1) things""";

    /** A recovery target, and what a restore to it must contain. */
    record Point(String target, List<String> things) {

        String content() {
            return String.join(" ", things);
        }

        List<String> databases() {
            return things.stream().filter(name -> name.startsWith("db")).toList();
        }
    }

    private final RestoredCluster cluster;
    private final Random random;
    private final List<Point> points = new ArrayList<>();
    private final TreeSet<String> things = new TreeSet<>();
    private int serial;

    ClientLedger(RestoredCluster cluster, Random random) throws SQLException {
        this.cluster = cluster;
        this.random = random;
        cluster.commit("CREATE TABLE ledger (name text)");
    }

    void insert() throws SQLException {
        String row = "row" + ++serial;
        commit("INSERT INTO ledger VALUES ('%s')".formatted(row), () -> things.add(row));
    }

    void createOrDropTable() throws SQLException {
        Optional<String> table = first("table");
        String name = table.orElse("table" + ++serial);
        if (table.isPresent()) {
            commit("DROP TABLE " + name, () -> things.remove(name));
        } else {
            commit("CREATE TABLE %s AS SELECT generate_series(1, 20000)".formatted(name), () -> things.add(name));
        }
    }

    void createOrDropDatabase() throws SQLException {
        Optional<String> database = first("db");
        String name = database.orElse("db" + ++serial);
        note(cluster.ask("SELECT clock_timestamp()::text"));
        if (database.isPresent()) {
            cluster.execute("DROP DATABASE %s WITH (FORCE)".formatted(name));
            things.remove(name);
        } else {
            cluster.execute("CREATE DATABASE " + name);
            things.add(name);
        }
    }

    private void commit(String statement, Runnable effect) throws SQLException {
        List<String> before = List.copyOf(things);
        String xid = cluster.commit(statement);
        effect.run();
        switch (random.nextInt(5)) {
            case 0 -> points.add(new Point("before:" + xid, before));
            case 1 -> note("xid:" + xid);
            case 2 -> note(cluster.ask("SELECT clock_timestamp()::text"));
            case 3 -> note(cluster.ask("SELECT pg_current_wal_flush_lsn() - 1"));
            default ->
                note(cluster.ask("SELECT 'name:point%1$d', pg_create_restore_point('point%1$d')".formatted(++serial)));
        }
    }

    private Optional<String> first(String kind) {
        return things.stream().filter(name -> name.startsWith(kind)).findFirst();
    }

    private void note(String target) {
        points.add(new Point(target, List.copyOf(things)));
    }

    Point latest() {
        return new Point("latest", List.copyOf(things));
    }

    /** Any target so far. A commit follows it, which flushes it and ends a target in time. */
    Point choose() throws SQLException {
        int known = points.size();
        insert();
        return known == 0 || random.nextInt(5) == 0 ? latest() : points.get(random.nextInt(known));
    }

    /** The cluster has gone back to the point. Targets with the same content are dropped too, because they may name a record after the stop. */
    void goBackTo(Point point) {
        if (points.contains(point)) {
            points.removeIf(earlier -> earlier.things().equals(point.things()) && !earlier.equals(point));
            points.subList(points.indexOf(point), points.size()).clear();
        }
        things.clear();
        things.addAll(point.things());
    }

    void forgetTargets() {
        points.clear();
    }
}
