package io.regent.dcs;

/** How a write ended. */
public sealed interface WriteAnswer {

    /** Written; the key now has this revision. */
    record Done(long revision) implements WriteAnswer {}

    /** The store answered: the precondition does not hold, nothing was written. */
    record Conflict() implements WriteAnswer {}

    /**
     * The store answered: it takes no such write, whatever the precondition, and nothing was written. Leases may be renewed all the same.
     *
     * @param cause what the store said, and what an operator does about it
     */
    record Rejected(String cause) implements WriteAnswer {}

    /** The store did not answer in time; the write may or may not have happened. */
    record Unreachable(String cause) implements WriteAnswer {}

    /**
     * What to say when the precondition did not hold.
     *
     * @param afterDoubt whether the same request was sent before without an answer: that one may have spoiled the precondition, so that nobody
     *     can tell whether we wrote
     */
    static WriteAnswer refused(boolean afterDoubt) {
        return afterDoubt
                ? new Unreachable("the request was retried, and the outcome of the first attempt is unknown")
                : new Conflict();
    }
}
