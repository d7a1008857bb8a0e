package io.regent.postgres;

import java.time.OffsetDateTime;
import java.util.Optional;

/**
 * What a server makes of synchronous replication.
 *
 * @param names {@code synchronous_standby_names} as a session shows it
 * @param managed whether the agent set the names; if not they are the user's own
 * @param level what a standby must have done with a commit before it counts
 * @param queue the sessions that wait for it at this moment; empty when none does
 * @param pending whether the names are not empty, but there is no evidence yet that commits wait for them. Sessions show new names at once,
 *     but no commit waits until the checkpointer has read them, and a busy one does not for minutes
 */
public record SyncFacts(SyncNames names, boolean managed, CommitLevel level, Optional<Queue> queue, boolean pending) {

    /**
     * Clients whose commits wait.
     *
     * @param since when the first of them sent its commit
     */
    public record Queue(int sessions, OffsetDateTime since) {}

    /** The names are in effect, and no session waits. */
    public SyncFacts(SyncNames names, boolean managed, CommitLevel level) {
        this(names, managed, level, Optional.empty(), false);
    }
}
