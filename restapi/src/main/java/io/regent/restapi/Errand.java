package io.regent.restapi;

/** What the console has {@code regentctl} do on the host of its member. */
public enum Errand {
    /** Looks for what may go wrong. */
    DOCTOR,
    /** Looks at all clusters in the store. */
    CLUSTERS
}
