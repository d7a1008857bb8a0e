package io.regent.agent.cycle;

import io.regent.dcs.Deadline;

/**
 * The second line of fencing: kills all PostgreSQL processes at a deadline, even if the HA loop hangs. Thread-safe and
 * non-blocking.
 */
public interface Fence {

    /** Sets or moves the deadline after which PostgreSQL must not accept writes. */
    void arm(Deadline until);

    /** Cancels the deadline, because PostgreSQL cannot accept writes or the cluster is paused. */
    void disarm();
}
