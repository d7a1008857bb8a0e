package io.regent.dcs;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Optional;

/**
 * Why a replication slot of a member needs an operator. The amounts are rounded, because every change costs a write to the DCS.
 *
 * @param walBytes the WAL that it retains
 * @param freeBytes on the WAL volume; present only if the slot retains much in relation to that
 * @param xminAge in transactions, of its {@code xmin} or {@code catalog_xmin}; present only if that is too old
 * @param invalidated PostgreSQL's {@code invalidation_reason}
 */
@JsonInclude(JsonInclude.Include.NON_DEFAULT)
public record SlotConcern(
        Cause cause, long walBytes, Optional<Long> freeBytes, Optional<Long> xminAge, Optional<String> invalidated) {

    /** Each has another remedy. */
    public enum Cause {
        INVALIDATED,
        /** The slot is inactive. */
        CONSUMER_STOPPED,
        /** Its consumer is connected and confirms nothing. */
        CONSUMER_STALLED,
        /** Its consumer confirms, but is far behind or waits for the end of a transaction. */
        CONSUMER_LAGS,
        /** It is the inactive slot of a member. */
        MEMBER_STOPPED,
        /** A standby streams from it, and reports an old {@code xmin} by {@code hot_standby_feedback}. */
        STANDBY_FEEDBACK,
        /** It is a standby's copy that does not advance. */
        COPY_STALLED,
        /** It is a standby's copy that follows the leader's slot, on a volume with less room than the leader's. */
        COPY_FOLLOWS
    }
}
