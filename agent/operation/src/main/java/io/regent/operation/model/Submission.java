package io.regent.operation.model;

import java.time.Duration;
import java.time.ZoneId;
import java.util.Optional;

/**
 * An order as it is given to the engine.
 *
 * @param id unique; sending the last order again does nothing
 * @param by who gives it
 * @param after the order that was the last when the operator decided; after any other one this one is refused
 * @param timeout how long a step may make no progress
 * @param zone in which messages give times
 */
public record Submission(Order order, String id, String by, Optional<String> after, Duration timeout, ZoneId zone) {

    public static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(5);
}
