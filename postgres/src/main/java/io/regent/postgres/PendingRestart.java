package io.regent.postgres;

/** A changed setting that acts only after a restart, values in the words of {@code SHOW}. */
public record PendingRestart(String parameter, String oldValue, String newValue) {

    /** The parameter that says which release runs. */
    public static final String RELEASE = "server_version";

    /** Whether another release of PostgreSQL is installed than the one that runs. */
    public boolean isUpdate() {
        return parameter.equals(RELEASE);
    }
}
