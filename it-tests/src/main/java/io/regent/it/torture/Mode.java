package io.regent.it.torture;

/** What a commit waits for, and so what may be lost. */
enum Mode {
    SYNC(true),
    QUORUM("quorum"),
    ASYNC(false);

    @SuppressWarnings("ImmutableEnumChecker") // a boolean or a text
    private final Object setting;

    Mode(Object setting) {
        this.setting = setting;
    }

    /** The value of {@code synchronous_mode}. */
    Object setting() {
        return setting;
    }

    /** Whether commits that a client was told of may be lost with their server, as far as {@code maximum_lag_on_failover} says. */
    boolean mayLose() {
        return this == ASYNC;
    }

    @Override
    public String toString() {
        return name().toLowerCase(java.util.Locale.ROOT);
    }
}
