package io.regent.operation.conversion;

import io.regent.dcs.MemberName;
import io.regent.postgres.LoginRole;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Which roles a conversion gives the agents, and what prevents that. */
record RolesChange(Map<MemberName, HostReport> reports, boolean isStandbyCluster) {

    boolean isNeeded() {
        return reports.values().stream()
                .anyMatch(report -> !report.roles().missing().isEmpty());
    }

    List<String> obstacles() {
        if (isStandbyCluster) {
            return List.of("A standby cluster has the roles of its source. Run this step after its promotion");
        }
        if (reports.values().stream()
                        .map(report -> report.roles().missing())
                        .distinct()
                        .count()
                > 1) {
            return List.of("The members differ in postgresql.authentication. Give all the same roles");
        }
        return reports.entrySet().stream()
                .flatMap(report ->
                        report.getValue().roles().obstacles().stream().map(text -> report.getKey() + ": " + text))
                .toList();
    }

    List<String> description() {
        var lines = new ArrayList<String>();
        newRole(LoginRole.SUPERUSER)
                .map(
                        "The agents log in as the new superuser %s, with a generated password. The present superuser is not changed"
                                ::formatted)
                .ifPresent(lines::add);
        newRole(LoginRole.REWIND)
                .map("pg_rewind logs in as the new role %s, with a generated password"::formatted)
                .ifPresent(lines::add);
        List<String> hba = reports.values().stream()
                .flatMap(report -> report.roles().hbaLines().stream())
                .distinct()
                .toList();
        if (!hba.isEmpty()) {
            lines.add("These lines go first in pg_hba:");
            hba.forEach(line -> lines.add("  " + line));
        }
        return lines;
    }

    private Optional<String> newRole(LoginRole role) {
        return Optional.ofNullable(
                reports.values().iterator().next().roles().missing().get(role.word()));
    }
}
