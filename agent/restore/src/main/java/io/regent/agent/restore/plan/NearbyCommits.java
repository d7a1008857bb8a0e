package io.regent.agent.restore.plan;

import io.regent.agent.restore.plan.WaldumpRecord.Commit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The commits around a recovery target, by which the operator judges whether it is the right one.
 *
 * @param last the last commit that is restored; empty if there is none since the backup began
 * @param next the first few commits that are not restored
 * @param restoredRemovals the last few restored commits that have removed files, as {@code DROP TABLE} does
 * @param excludedRemovals the first few such commits that are not restored, as far as the WAL was read
 * @param removedObjects what these commits have removed, in words, by transaction ID
 */
public record NearbyCommits(
        Optional<Commit> last,
        List<Commit> next,
        List<Commit> restoredRemovals,
        List<Commit> excludedRemovals,
        Map<Long, String> removedObjects) {

    /** What is said of a commit that removes files whose relations are unknown. */
    public static final String UNNAMED_REMOVAL = "drops, truncates or rewrites a table or index";

    public NearbyCommits {
        next = List.copyOf(next);
        restoredRemovals = List.copyOf(restoredRemovals);
        excludedRemovals = List.copyOf(excludedRemovals);
        removedObjects = Map.copyOf(removedObjects);
    }

    /** Those of all these commits that remove data. */
    public Stream<Commit> removals() {
        return Stream.of(restoredRemovals, excludedRemovals).flatMap(List::stream);
    }

    /** What a commit removes, in words; empty if it removes nothing. */
    public Optional<String> removal(Commit commit) {
        return Optional.ofNullable(removedObjects.get(commit.xid()))
                .or(() -> Optional.of(commit.dropsDatabase() ? "drops a database" : UNNAMED_REMOVAL)
                        .filter(_ -> commit.removesData()));
    }
}
