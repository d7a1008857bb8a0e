package io.regent.it.torture;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Every commit that a client was told of, and what follows from them alone. */
final class Ledger {

    /** When the first commit of a reign was told, and when the last was asked for. */
    private record Span(double firstTold, double lastBegun) {

        Span with(Commit commit) {
            return new Span(Math.min(firstTold, commit.told()), Math.max(lastBegun, commit.begun()));
        }
    }

    /** Two servers that told clients of commits at the same time. */
    record DoubleWriter(Reign former, Reign latter) {}

    private final Map<Row, Commit> commits = new HashMap<>();
    private final Map<Reign, Span> reigns = new TreeMap<>();
    private final Set<DoubleWriter> doubleWriters = new LinkedHashSet<>();
    private double lastTold;
    private double outage;

    synchronized void add(Commit commit) {
        commits.put(commit.row(), commit);
        reigns.merge(commit.reign(), new Span(commit.told(), commit.begun()), (span, _) -> span.with(commit));
        outage = Math.max(outage, commit.told() - lastTold);
        lastTold = Math.max(lastTold, commit.told());
    }

    synchronized int count() {
        return commits.size();
    }

    /** When a client was last told of a commit. */
    synchronized double lastTold() {
        return lastTold;
    }

    /** Counts the outage anew, from the given time on. */
    synchronized void forgetOutage(double now) {
        lastTold = now;
        outage = 0;
    }

    /** The longest time between two commits, in seconds. */
    synchronized double outage() {
        return outage;
    }

    /** Who has accepted writes on the newest timeline. */
    synchronized Optional<Reign> newestReign() {
        return reigns.keySet().stream().max(Comparator.naturalOrder());
    }

    /** When a server first told of a commit on a later timeline; never, if none has. */
    synchronized double succeeded(Reign reign) {
        return reigns.entrySet().stream()
                .filter(later -> later.getKey().timeline() > reign.timeline())
                .mapToDouble(later -> later.getValue().firstTold())
                .min()
                .orElse(Double.POSITIVE_INFINITY);
    }

    /** {@code Map.copyOf} would take quadratic time: it probes linearly, and the hash codes of the clients' rows are dense and collide. */
    synchronized Map<Row, Commit> commits() {
        return new HashMap<>(commits);
    }

    /** The commits that were asked for after the given second of the run. */
    synchronized List<Commit> since(double time) {
        return commits.values().stream().filter(commit -> commit.begun() > time).toList();
    }

    /**
     * Timelines only grow: who commits on one after another server has committed on a later one, or on the same, was a second primary.
     *
     * @return those that were not found before
     */
    synchronized List<DoubleWriter> newDoubleWriters() {
        var found = new ArrayList<DoubleWriter>();
        reigns.forEach((former, formerSpan) -> reigns.forEach((latter, latterSpan) -> {
            boolean overtaken =
                    former.timeline() < latter.timeline() && formerSpan.lastBegun() > latterSpan.firstTold();
            boolean sharesTimeline = former.timeline() == latter.timeline() && former.compareTo(latter) < 0;
            var pair = new DoubleWriter(former, latter);
            if ((overtaken || sharesTimeline) && doubleWriters.add(pair)) {
                found.add(pair);
            }
        }));
        return found;
    }

    synchronized int doubleWriters() {
        return doubleWriters.size();
    }

    /** How many commits the former of such a pair told of after the latter had begun to. */
    synchronized long toldBeside(DoubleWriter pair) {
        return commits.values().stream()
                .filter(commit -> isBeside(commit, pair))
                .count();
    }

    /** How many commits were told of beside another server. */
    synchronized long toldBesideAnother() {
        return commits.values().stream()
                .filter(commit -> doubleWriters.stream().anyMatch(pair -> isBeside(commit, pair)))
                .count();
    }

    private boolean isBeside(Commit commit, DoubleWriter pair) {
        var latter = Objects.requireNonNull(reigns.get(pair.latter()));
        return commit.reign().equals(pair.former()) && commit.begun() > latter.firstTold();
    }
}
