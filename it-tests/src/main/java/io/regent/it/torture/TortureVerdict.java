package io.regent.it.torture;

import java.util.List;

/**
 * What came of a run.
 *
 * @param told commits that clients were told of
 * @param lost of these, though they may not be
 * @param lostWithinLimit of these, as {@code maximum_lag_on_failover} allows where commits wait for nobody
 * @param doubleWriters pairs of servers that told clients of commits at the same time
 * @param toldBeside commits that the former of such a pair told of meanwhile
 * @param broken what else did not hold
 * @param outage in seconds, the longest time without a commit
 */
record TortureVerdict(
        Setup setup,
        int rounds,
        int told,
        int lost,
        int lostWithinLimit,
        int doubleWriters,
        long toldBeside,
        List<String> broken,
        double outage) {

    boolean good() {
        return lost == 0 && doubleWriters == 0 && broken.isEmpty();
    }

    @Override
    public String toString() {
        return "%s: %d rounds, %d commits told, %d lost%s, %d double writers%s, longest outage %.1f s%s"
                .formatted(
                        setup,
                        rounds,
                        told,
                        lost,
                        lostWithinLimit == 0 ? "" : " (and %d within the limit)".formatted(lostWithinLimit),
                        doubleWriters,
                        toldBeside == 0 ? "" : " (%d commits meanwhile)".formatted(toldBeside),
                        outage,
                        broken.isEmpty() ? "" : "; " + String.join("; ", broken));
    }
}
