package io.regent.agent.simulation.fault;

import io.regent.dcs.MemberName;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One thing that happens at a time.
 *
 * @param at since the beginning
 * @param lasting how long; of no meaning for what happens at once
 * @param target the node; empty for whoever leads then
 * @param other the other end of a line, or the candidate
 */
public record SimulatedFault(Duration at, Duration lasting, Kind kind, Optional<MemberName> target, MemberName other) {

    private static final String LEADER = "the leader";
    private static final Pattern TEXT = Pattern.compile("(\\w+) (.+) \\((.+)\\) after (\\S+) for (\\S+)");

    /** Reads what {@link #toString} has written. */
    public static SimulatedFault parse(String text) {
        Matcher parts = TEXT.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException("not a fault as a failing test prints it: " + text);
        }
        return new SimulatedFault(
                Duration.parse(parts.group(4)),
                Duration.parse(parts.group(5)),
                Kind.valueOf(parts.group(1)),
                Optional.of(parts.group(2)).filter(name -> !name.equals(LEADER)).map(MemberName::new),
                new MemberName(parts.group(3)));
    }

    /** The line of a story in which it begins. */
    String begins() {
        return "FAULT %s (%s) for %.1f s".formatted(kind, other, lasting.toMillis() / 1e3);
    }

    /** The line of a story in which it ends. */
    String ends() {
        return kind + " is over";
    }

    @Override
    public String toString() {
        return "%s %s (%s) after %s for %s"
                .formatted(kind, target.map(MemberName::value).orElse(LEADER), other, at, lasting);
    }
}
