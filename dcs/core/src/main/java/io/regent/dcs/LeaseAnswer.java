package io.regent.dcs;

import java.time.Duration;

/** The result of a request for the leader lease. A refusal and a timeout are distinct results. */
public sealed interface LeaseAnswer {

    /**
     * The lease is held for {@code ttl}, which the caller counts from <em>before</em> the request was sent.
     *
     * @param ttl as granted by the DCS; it may differ from the requested one
     */
    record Granted(Duration ttl) implements LeaseAnswer {}

    /** The DCS answered that the caller does not hold the lease. */
    record Refused() implements LeaseAnswer {}

    /** The DCS is unreachable or timed out. The caller may or may not hold the lease. */
    record Unanswered(String cause) implements LeaseAnswer {}
}
