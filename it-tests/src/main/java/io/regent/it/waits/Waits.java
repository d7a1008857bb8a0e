package io.regent.it.waits;

import io.regent.it.harness.Distribution;
import io.regent.it.harness.PendingCommit;
import io.regent.it.harness.SettingsOfCluster;
import io.regent.it.harness.Workspace;
import io.regent.it.pooler.PooledCluster;
import java.io.IOException;
import java.sql.SQLException;
import java.util.Locale;

/** Entry point of {@code ./test waits}: each situation without {@code commit_wait_timeout} and with it. */
public final class Waits {

    private static final int NONE = 0;
    private static final int SHORT = 3;
    private static final int LONG = 3_600;

    private enum Situation {
        NO_STANDBY("the standby is gone; counted from the commit", SHORT),
        SLOW_STOP("the leader is told to stop, and before_stop runs; counted from the order", LONG),
        POOLED_STOP("the same with a PgBouncer, and without before_stop; nobody cancels", LONG);

        private final String words;
        private final int timeout;

        Situation(String words, int timeout) {
            this.words = words;
            this.timeout = timeout;
        }
    }

    private final Workspace workspace;
    private final PooledCluster cluster;

    private Waits(Workspace workspace) {
        this.workspace = workspace;
        this.cluster = PooledCluster.start(workspace, SettingsOfCluster.QUICK);
    }

    public static void main(String[] arguments) throws IOException, SQLException {
        if (arguments.length > 0) {
            System.err.printf("./test waits: %s is not an option; there are none%n", arguments[0]);
            System.exit(2);
        }
        boolean held = true;
        try (var workspace = new Workspace(Distribution.top().resolve("target/waits"))) {
            var waits = new Waits(workspace);
            for (Situation situation : Situation.values()) {
                System.out.println(situation.words);
                held &= waits.holds(situation, NONE);
                held &= waits.holds(situation, situation.timeout);
            }
        }
        System.exit(held ? 0 : 1);
    }

    /** Only a client that can cancel is told of success, and the commit is lost in every case. */
    private boolean holds(Situation situation, int timeout) throws IOException, SQLException {
        var leader = StrandedLeader.of(workspace, cluster.members());
        leader.timeout(timeout);
        String table = situation.name().toLowerCase(Locale.ROOT) + "_" + timeout;
        int port = situation == Situation.POOLED_STOP
                ? cluster.poolerOf(leader.node()).port()
                : leader.node().postgresPort();
        long began = System.nanoTime();
        var commit = PendingCommit.send(workspace, port, table).awaitWaiting(leader.node());
        if (situation != Situation.NO_STANDBY) {
            began = System.nanoTime();
            stop(leader, situation);
        }
        boolean cancels = timeout == NONE && situation != Situation.POOLED_STOP;
        boolean success = (cancels ? commit.cancel() : commit).isToldOfSuccess();
        double seconds = (System.nanoTime() - began) / 1e9;
        if (situation == Situation.NO_STANDBY) {
            leader.stop();
        }
        boolean kept = commit.isOn(leader.replace());
        System.out.printf(
                Locale.ROOT,
                "  commit_wait_timeout %4d: %s; the next leader %s the commit%n",
                timeout,
                success
                        ? "the client cancels, and is told of success"
                        : String.format(Locale.ROOT, "the client loses its connection after %.1f s", seconds),
                kept ? "has" : "lacks");
        cluster.members().startAgents();
        cluster.awaitWritable();
        return success == cancels && !kept;
    }

    private static void stop(StrandedLeader leader, Situation situation) throws IOException {
        if (situation == Situation.SLOW_STOP) {
            leader.stopSlowly();
        } else {
            leader.stop();
        }
    }
}
