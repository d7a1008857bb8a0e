package io.regent.it.torture;

import java.util.ArrayList;
import java.util.List;

/** The transactions of one thread of an application. Times are in seconds of the run. */
final class ThreadHistory {

    /**
     * What an event did to some threads.
     *
     * @param seconds the longest outage of a thread
     * @param isOver whether all threads work again
     */
    record Outage(double seconds, long failures, boolean isOver) {

        Outage with(Outage other) {
            return new Outage(Math.max(seconds, other.seconds), failures + other.failures, isOver && other.isOver);
        }

        @Override
        public String toString() {
            return (isOver ? "%.1f s, %d failed" : "over %.0f s, %d failed").formatted(seconds, failures);
        }
    }

    private final List<Double> commits = new ArrayList<>();
    private final List<Double> failures = new ArrayList<>();

    synchronized void add(double time, boolean committed) {
        (committed ? commits : failures).add(time);
    }

    synchronized long commitsAfter(double time) {
        return commits.stream().filter(commit -> commit > time).count();
    }

    /**
     * The longest time between two commits, from the last one before the event on. Commits between two failures do not end an outage.
     *
     * @param settled a thread works again only if it has committed after this time
     */
    synchronized Outage outage(double event, double settled, double now) {
        List<Double> failed = failures.stream().filter(time -> time > event).toList();
        double longest = 0;
        double previous = event;
        for (double commit : commits) {
            if (failed.isEmpty() || commit < failed.getFirst() || commit > failed.getLast()) {
                longest = commit > event ? Math.max(longest, commit - previous) : 0;
                previous = commit;
            }
        }
        boolean isOver = previous > settled && (failed.isEmpty() || previous > failed.getLast());
        return new Outage(isOver ? longest : Math.max(longest, now - previous), failed.size(), isOver);
    }
}
