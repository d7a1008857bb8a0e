package io.regent.postgres.wal;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The database system identifier, which initdb assigns. All physical copies of a cluster share it.
 *
 * @param digits at least ten decimal digits
 */
public record SystemIdentifier(String digits) {

    private static final Pattern VALID = Pattern.compile("[0-9]{10,}");

    public SystemIdentifier {
        if (!VALID.matcher(digits).matches()) {
            throw new IllegalArgumentException("'" + digits + "' is not a system identifier of 10 or more digits");
        }
    }

    /** The identifier; empty if the text is not a valid one. */
    public static Optional<SystemIdentifier> of(String text) {
        return VALID.matcher(text).matches() ? Optional.of(new SystemIdentifier(text)) : Optional.empty();
    }

    @Override
    public String toString() {
        return digits;
    }
}
