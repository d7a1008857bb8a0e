package io.regent.postgres.sql.survey;

import java.util.Optional;

/**
 * A replication slot and what it costs.
 *
 * @param active whether somebody reads from it
 * @param retainedBytes how much of the log is kept for it
 * @param invalidation why it is invalidated, in the words of {@code invalidation_reason}
 */
public record SlotUse(String name, boolean active, long retainedBytes, Optional<String> invalidation) {}
