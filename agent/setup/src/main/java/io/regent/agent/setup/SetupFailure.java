package io.regent.agent.setup;

/** Why a host cannot be set up, in words for the operator. */
final class SetupFailure extends RuntimeException {

    private static final long serialVersionUID = 1L;

    SetupFailure(String message) {
        super(message);
    }

    static SetupFailure invalid(String option, Object value, String allowed) {
        return new SetupFailure("%s: '%s' is not allowed, it must be %s".formatted(option, value, allowed));
    }
}
