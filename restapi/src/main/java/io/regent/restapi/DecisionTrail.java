package io.regent.restapi;

import io.regent.restapi.summary.DecisionEntry;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What the agent decided lately.
 *
 * @param entries newest last
 * @param spoken how often each rule spoke since the agent started
 * @param lastRule the one that ended the last cycle; empty before the first
 */
public record DecisionTrail(
        List<DecisionEntry> entries, SortedMap<SpokenRule, Long> spoken, Optional<SpokenRule> lastRule) {

    /**
     * A rule of the decision table.
     *
     * @param id of the row that it is for; several rules may share one
     * @param name its own
     */
    public record SpokenRule(String id, String name) implements Comparable<SpokenRule> {

        private static final Comparator<SpokenRule> ORDER =
                Comparator.comparing(SpokenRule::id).thenComparing(SpokenRule::name);

        @Override
        public int compareTo(SpokenRule other) {
            return ORDER.compare(this, other);
        }
    }

    /** Nothing was decided yet. */
    public static final DecisionTrail EMPTY = new DecisionTrail(List.of(), new TreeMap<>(), Optional.empty());

    public DecisionTrail {
        entries = List.copyOf(entries);
        spoken = Collections.unmodifiableSortedMap(new TreeMap<>(spoken));
    }
}
