package io.regent.postgres;

import java.time.OffsetDateTime;
import java.util.Optional;

/**
 * What a server makes of synchronous replication.
 *
 * @param names whom commits wait for at present, as the server says it
 * @param managed whether the agent set the names; if not they are the user's own
 * @param level what a standby must have done with a commit before it counts
 * @param queue the sessions that wait for it at this moment; empty when none does
 */
public record SyncFacts(SyncNames names, boolean managed, CommitLevel level, Optional<Queue> queue) {

    /**
     * Clients whose commits wait.
     *
     * @param since when the first of them sent its commit
     */
    public record Queue(int sessions, OffsetDateTime since) {}

    /** Nobody waits. */
    public SyncFacts(SyncNames names, boolean managed, CommitLevel level) {
        this(names, managed, level, Optional.empty());
    }
}
