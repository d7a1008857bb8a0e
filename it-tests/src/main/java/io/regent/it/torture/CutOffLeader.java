package io.regent.it.torture;

import io.regent.it.harness.Product;
import io.regent.it.harness.WaitFor;
import java.time.Duration;
import java.util.List;

/**
 * What a leader owes its clients while it reaches the store and none of its standbys, for whom their commits wait: it says so, and makes room for a
 * member that reaches more of the others (docs/synchronous-replication.md).
 */
final class CutOffLeader {

    /** Both members and the command line have these words. */
    private static final String WORDS = "has acknowledged no WAL after";

    private static final Duration TO_SAY = Duration.ofSeconds(20);
    /** In seconds; a shorter cut may be over before. */
    private static final int TO_MAKE_ROOM = 45;

    private final Scene scene;
    private final StateWatch watch;
    private final Host leader;

    CutOffLeader(Scene scene, StateWatch watch) {
        this.scene = scene;
        this.watch = watch;
        leader = scene.leader();
    }

    /** Whether nothing else goes wrong in a round, so that the rest can be expected. */
    static boolean isAllOf(List<PlannedFault> round, Setup setup) {
        return setup.product() == Product.REGENT
                && setup.mode() != Mode.ASYNC
                && round.size() == 1
                && round.getFirst().fault() == TortureFault.CUT_SERVERS
                && round.getFirst().target() == Target.LEADER
                && round.getFirst().delay() == 0
                && round.getFirst().lasting() >= TO_MAKE_ROOM;
    }

    /** Returns what is missing, when it is there or too late. */
    List<String> missing() {
        try {
            WaitFor.until(
                    leader + " to say that commits wait",
                    TO_SAY,
                    () -> watch.latest(leader).contains(WORDS));
            WaitFor.until(
                    "the command line to say so, too",
                    TO_SAY,
                    () -> scene.operator().list().contains(WORDS));
            WaitFor.until(
                    "another server to tell of commits",
                    Duration.ofSeconds(TO_MAKE_ROOM),
                    () -> !scene.leader().equals(leader));
            return List.of();
        } catch (AssertionError e) {
            return List.of(String.valueOf(e.getMessage()));
        }
    }
}
