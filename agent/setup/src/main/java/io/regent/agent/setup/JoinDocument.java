package io.regent.agent.setup;

import io.regent.postgres.sql.StandbyRequirements;
import io.regent.settings.DcsSection;
import io.regent.settings.Maps;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What a member sends to a joining host, as JSON.
 *
 * @param requirements only in a preview for a standby, and only while the member's PostgreSQL answers
 * @param notCopied settings of that member which the operator has to add, because they refer to its host or hold other secrets
 */
record JoinDocument(ClusterProfile cluster, Optional<StandbyRequirements> requirements, List<String> notCopied) {

    Map<String, Object> write() {
        Map<String, Object> json = MemberFile.ordered(
                "scope",
                cluster.scope(),
                "namespace",
                cluster.namespace(),
                "dcs",
                cluster.dcs().name(),
                "dcs_settings",
                cluster.dcs().settings(),
                "users",
                cluster.users(),
                "api_roles",
                cluster.api().roles(),
                "anonymous_read",
                cluster.api().anonymousRead(),
                "verify_client",
                cluster.api().verifyClient(),
                "sslmode",
                cluster.sslmode(),
                "secrets",
                cluster.secrets(),
                "not_copied",
                notCopied);
        requirements.ifPresent(needs -> json.putAll(Map.of(
                "major_version",
                needs.majorVersion(),
                "port",
                needs.port(),
                "locales",
                needs.locales(),
                "tablespaces",
                needs.tablespaces())));
        return json;
    }

    static JoinDocument read(Map<String, Object> json) {
        var cluster = new ClusterProfile(
                field(json, "scope", String.class),
                field(json, "namespace", String.class),
                new DcsSection(
                        field(json, "dcs", String.class), Maps.withTextKeys(field(json, "dcs_settings", Map.class))),
                texts(field(json, "users", Map.class)),
                new ApiAccess(
                        texts(field(json, "api_roles", Map.class)),
                        field(json, "anonymous_read", Boolean.class),
                        field(json, "verify_client", Boolean.class)),
                field(json, "sslmode", String.class),
                texts(field(json, "secrets", Map.class)));
        Optional<StandbyRequirements> requirements = json.get("major_version") instanceof Number major
                ? Optional.of(new StandbyRequirements(
                        major.intValue(),
                        field(json, "port", Number.class).intValue(),
                        list(json, "locales"),
                        list(json, "tablespaces")))
                : Optional.empty();
        return new JoinDocument(cluster, requirements, list(json, "not_copied"));
    }

    private static <T> T field(Map<String, Object> json, String name, Class<T> type) {
        return Optional.ofNullable(json.get(name))
                .filter(type::isInstance)
                .map(type::cast)
                .orElseThrow(() -> new SetupFailure(
                        "the member's response lacks '%s'. Install the same version of Regent on both hosts"
                                .formatted(name)));
    }

    private static List<String> list(Map<String, Object> json, String name) {
        List<?> values = field(json, name, List.class);
        return values.stream().map(String::valueOf).toList();
    }

    private static Map<String, String> texts(Map<?, ?> map) {
        var texts = new TreeMap<String, String>();
        map.forEach((key, value) -> texts.put(String.valueOf(key), String.valueOf(value)));
        return texts;
    }
}
