package io.regent.dcs.operation;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.regent.dcs.MemberName;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a conversion has found out about a member before it changed anything.
 *
 * @param addresses the DNS names and IP addresses for its certificate
 * @param hadApiCertificate whether its REST API had TLS
 * @param getsApiCertificate false if the owner's certificate stays on the REST API
 * @param getsServerCertificate false if the owner's certificate stays on PostgreSQL
 * @param getsLogin false if its REST API has a login already
 * @param verifiesMembers whether its logins to PostgreSQL get {@code sslmode=verify-full}
 * @param newRoles the sections of {@code postgresql.authentication} that get a new role, once that step is chosen
 * @param hbaLines what its {@code pg_hba} lacks for those roles
 * @param key its public key, once it has one
 * @param raftAddress its address in the embedded DCS, once that step is chosen
 */
@JsonInclude(JsonInclude.Include.NON_DEFAULT)
public record ConvertedHost(
        MemberName name,
        List<String> addresses,
        boolean hadApiCertificate,
        boolean getsApiCertificate,
        boolean getsServerCertificate,
        boolean getsLogin,
        boolean verifiesMembers,
        List<String> newRoles,
        List<String> hbaLines,
        Optional<String> key,
        Optional<String> raftAddress,
        @JsonAnySetter @JsonAnyGetter Map<String, Object> unknown) {

    public ConvertedHost withKey(String publicKey) {
        return with(newRoles, hbaLines, Optional.of(publicKey), raftAddress);
    }

    public ConvertedHost withRaftAddress(String address) {
        return with(newRoles, hbaLines, key, Optional.of(address));
    }

    public ConvertedHost withNewRoles(List<String> roles, List<String> lines) {
        return with(roles, lines, key, raftAddress);
    }

    private ConvertedHost with(
            List<String> roles, List<String> lines, Optional<String> publicKey, Optional<String> address) {
        return new ConvertedHost(
                name,
                addresses,
                hadApiCertificate,
                getsApiCertificate,
                getsServerCertificate,
                getsLogin,
                verifiesMembers,
                roles,
                lines,
                publicKey,
                address,
                unknown);
    }
}
