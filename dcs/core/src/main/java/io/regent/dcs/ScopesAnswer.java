package io.regent.dcs;

import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;

/** How the search for the clusters of a namespace ended. */
public sealed interface ScopesAnswer {

    /** The names under which something is recorded; not all of it need be a cluster. */
    record Seen(SortedSet<String> scopes) implements ScopesAnswer {

        public Seen {
            scopes = Collections.unmodifiableSortedSet(new TreeSet<>(scopes));
        }
    }

    /** The store did not answer, or does not tell. */
    record Unknown(String cause) implements ScopesAnswer {}

    /**
     * For stores whose keys are paths. The namespace is read as if it were a cluster, whose keys then begin with the names.
     *
     * @param own any cluster of the namespace
     */
    static ScopesAnswer byPrefix(ClusterPath own, Function<ClusterPath, ReadAnswer> reading) {
        int last = own.namespace().lastIndexOf('/');
        if (last < 0) {
            return new Unknown("namespace: cannot list clusters under '/'; use a namespace such as /service");
        }
        var above = new ClusterPath(
                own.namespace().substring(0, last), own.namespace().substring(last + 1));
        return switch (reading.apply(above)) {
            case ReadAnswer.Seen(Cluster all) -> new Seen(firstSegments(all));
            case ReadAnswer.Unreachable(String cause) -> new Unknown(cause);
        };
    }

    private static SortedSet<String> firstSegments(Cluster all) {
        var names = new TreeSet<String>();
        all.others().keySet().forEach(key -> names.add(key.path().split("/", 2)[0]));
        // the keys of a cluster of this name are taken for the records of members
        if (!all.members().isEmpty()) {
            names.add("members");
        }
        names.removeIf(String::isBlank);
        return names;
    }
}
