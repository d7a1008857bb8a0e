package io.regent.postgres;

/**
 * What a running server allows clients that are not superusers. It is only reported; no HA decision depends on it.
 *
 * @param readOnly whether {@code default_transaction_read_only} is on, and no database and no role of such a client turns it off
 * @param connections the slots of {@code max_connections} that are in use, by anybody
 * @param reservedConnections {@code superuser_reserved_connections} plus {@code reserved_connections}
 */
public record ClientAccess(boolean readOnly, int connections, int maxConnections, int reservedConnections) {

    /** With this many connections, only roles that may use a reserved slot can connect. */
    public int connectionLimit() {
        return maxConnections - reservedConnections;
    }

    /** Whether new connections fail. Open sessions still commit. */
    public boolean refusesConnections() {
        return connections >= connectionLimit();
    }
}
