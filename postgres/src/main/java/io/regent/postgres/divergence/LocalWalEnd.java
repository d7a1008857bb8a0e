package io.regent.postgres.divergence;

import io.regent.postgres.wal.WalPosition;

/** Where the local WAL ends, and how certain that is. */
public sealed interface LocalWalEnd {

    /** The highest position that is known. */
    WalPosition position();

    /** The exact end: the replay LSN of a running standby, or the end of the shutdown checkpoint record. */
    record Exact(WalPosition position) implements LocalWalEnd {}

    /**
     * The minimum recovery point of a stopped standby. The local WAL segments may not be valid up to it: a rewind or a base backup copies
     * them while the leader is still writing, and the standby fetches them again.
     */
    record Recovering(WalPosition position) implements LocalWalEnd {}

    /** A lower bound: the last checkpoint of a crashed server. The real end is known only after crash recovery. */
    record AtLeast(WalPosition position) implements LocalWalEnd {}
}
