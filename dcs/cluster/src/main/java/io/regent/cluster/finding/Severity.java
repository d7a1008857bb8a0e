package io.regent.cluster.finding;

import java.util.Locale;

/** How bad a finding is, the worst first. */
public enum Severity {
    /** Clients are affected, or data or the next failover are in danger now. */
    CRITICAL,
    /** Something will go wrong after the next fault. */
    WARNING,
    /** Good to know. */
    NOTICE;

    /** The word in lower case. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
