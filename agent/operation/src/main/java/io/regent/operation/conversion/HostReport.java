package io.regent.operation.conversion;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a member tells the plan of a conversion about its host.
 *
 * @param dcs the name of its DCS section
 * @param addresses the DNS names and IP addresses for its certificate
 * @param freeRaftAddresses where the embedded DCS could listen, the best first
 * @param usesDebianScripts whether its file names a script of Debian's package of Patroni
 * @param repository empty unless the operator's own {@code archive_command} pushes to a stanza of pgBackRest
 */
public record HostReport(
        String dcs,
        int majorVersion,
        List<String> addresses,
        List<String> freeRaftAddresses,
        Security security,
        Roles roles,
        boolean usesDebianScripts,
        Optional<Repository> repository,
        Obstacles obstacles) {

    /**
     * What the member has already.
     *
     * @param serverCertificate whether PostgreSQL has a certificate other than the distribution's self-signed one
     * @param keptSslMode the {@code sslmode} of replication, if the operator has chosen one or {@code pg_hba} has rules for sessions without TLS
     */
    public record Security(
            boolean managedCertificates,
            boolean apiCertificate,
            boolean apiLogin,
            boolean serverCertificate,
            Optional<String> keptSslMode) {}

    /**
     * The roles that the agents lack.
     *
     * @param missing the name of each new role, by its section of {@code postgresql.authentication}
     * @param hbaLines what {@code pg_hba} lacks for them
     * @param obstacles why the conversion cannot add them
     */
    public record Roles(Map<String, String> missing, List<String> hbaLines, List<String> obstacles) {

        public static final Roles COMPLETE = new Roles(Map.of(), List.of(), List.of());
    }

    /**
     * The operator's backup repository.
     *
     * @param settings the value of {@code regent.backup} that continues it, as JSON; empty if Regent cannot
     * @param notes what the operator must know, or else why Regent cannot continue it
     */
    public record Repository(Optional<String> settings, List<String> notes) {}

    /**
     * What the operator has to change first.
     *
     * @param files before any step that changes the member's configuration
     * @param apiCertificate before the certificate of its REST API is replaced
     * @param dcs before the DCS is moved
     */
    public record Obstacles(List<String> files, List<String> apiCertificate, List<String> dcs) {}
}
