package io.regent.agent.view;

import io.regent.dcs.Deadline;
import io.regent.dcs.MemberName;
import io.regent.postgres.wal.Lsn;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/** The result of the failsafe check, which lets a primary run without the DCS. */
public sealed interface FailsafeVotes {

    /** No check was made in this HA cycle. */
    record NotAsked() implements FailsafeVotes {}

    /**
     * All other members, if any, accepted in time. None of them acquires the leader lease before {@code until}.
     *
     * @param positions the LSNs that members reported
     */
    record Accepted(Deadline until, SortedMap<MemberName, Lsn> positions) implements FailsafeVotes {

        public Accepted {
            positions = Collections.unmodifiableSortedMap(new TreeMap<>(positions));
        }

        public Accepted(Deadline until) {
            this(until, Collections.emptySortedMap());
        }
    }

    /**
     * At least one member did not accept in time.
     *
     * @param reasons by member; empty if time ran out
     */
    record Refused(SortedMap<MemberName, String> reasons) implements FailsafeVotes {

        public Refused {
            reasons = Collections.unmodifiableSortedMap(new TreeMap<>(reasons));
        }
    }

    /** The check failed, but the DCS has renewed the lease since. */
    record Superseded() implements FailsafeVotes {}
}
