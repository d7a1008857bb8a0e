package io.regent.dcs.adapter;

import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * An answer over HTTP.
 *
 * @param headers by name in lower case
 * @param afterDoubt whether the same request was sent before without an answer, so that it may have been done twice, or may have spoiled
 *     its own precondition
 * @param afterTrouble whether another server was asked before, to no avail
 */
public record HttpReply(
        int status, Map<String, String> headers, String body, boolean afterDoubt, boolean afterTrouble) {

    private static final int FIRST_REFUSAL = 400;
    private static final int TOO_SLOW = 408;
    private static final int FIRST_FAULT = 500;

    /** Whether the server says that it has not done what was asked. */
    boolean isRefusal() {
        return status >= FIRST_REFUSAL && status < FIRST_FAULT && status != TOO_SLOW;
    }

    /** What the answer means when it is none of those that were expected. */
    public StoreUnavailable unexpected(String cause) {
        return RequestRefused.of(cause, afterDoubt || !isRefusal());
    }

    public Optional<String> header(String name) {
        return Optional.ofNullable(headers.get(name.toLowerCase(Locale.ROOT)));
    }

    /** A header that holds a whole number; empty when it is missing or holds something else. */
    public OptionalLong number(String header) {
        try {
            return header(header).stream().mapToLong(Long::parseLong).findFirst();
        } catch (NumberFormatException e) {
            return OptionalLong.empty();
        }
    }
}
