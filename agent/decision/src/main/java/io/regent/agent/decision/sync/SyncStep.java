package io.regent.agent.decision.sync;

import io.regent.dcs.SyncState;
import io.regent.postgres.SyncNames;

/** The next step in a change of synchronous replication. It is safe to stop permanently after any step. */
public sealed interface SyncStep {

    /** Sets {@code synchronous_standby_names}. */
    record SetNames(SyncNames names) implements SyncStep {}

    /** Writes the sync key. */
    record WriteSyncKey(SyncState syncState) implements SyncStep {}

    /** Waits for the new synchronous standbys to catch up. */
    record AwaitStandbys() implements SyncStep {}

    /** The target state is reached. */
    record Settled() implements SyncStep {}
}
