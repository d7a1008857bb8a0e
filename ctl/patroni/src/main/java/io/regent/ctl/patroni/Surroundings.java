package io.regent.ctl.patroni;

import java.io.PrintStream;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * What a command finds around it.
 *
 * @param environment of the process
 * @param output for what was asked for
 * @param log for what happens
 * @param pause lets time pass
 */
record Surroundings(Map<String, String> environment, PrintStream output, EventLog log, Consumer<Duration> pause) {

    Surroundings {
        environment = Map.copyOf(environment);
    }

    /** A variable that is set and not blank. */
    Optional<String> variable(String name) {
        return Optional.ofNullable(environment.get(name)).filter(text -> !text.isBlank());
    }

    /** The same with another log. */
    Surroundings loggingTo(EventLog other) {
        return new Surroundings(environment, output, other, pause);
    }
}
