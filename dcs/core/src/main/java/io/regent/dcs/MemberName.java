package io.regent.dcs;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Optional;

/**
 * The name of a member, unique within its cluster.
 *
 * @param value not blank
 */
public record MemberName(@JsonValue String value) implements Comparable<MemberName> {

    public MemberName {
        if (value.isBlank()) {
            throw new IllegalArgumentException("a member name must not be empty");
        }
    }

    /** Empty for a blank text. */
    public static Optional<MemberName> of(String text) {
        return text.isBlank() ? Optional.empty() : Optional.of(new MemberName(text));
    }

    @Override
    public int compareTo(MemberName other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }
}
