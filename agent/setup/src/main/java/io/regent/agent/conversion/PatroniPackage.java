package io.regent.agent.conversion;

import io.regent.dcs.DynamicConfig;
import io.regent.postgres.os.ShellWords;
import io.regent.settings.ClusterSettings;
import io.regent.settings.EffectiveSettings;
import io.regent.settings.Maps;
import io.regent.settings.ReplicaMethod;
import io.regent.settings.ServerSettings.ReplicaCreation;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** What a member would lose with Debian's package of Patroni: the scripts that its file names, and the template of its service. */
final class PatroniPackage {

    private static final String CLONE_SCRIPT = "/usr/share/patroni/pg_clonecluster_patroni";
    private static final String BOOTSTRAP_SCRIPT = "/usr/share/patroni/pg_createcluster_patroni";
    private static final String TEMPLATE = "patroni@.service";

    private PatroniPackage() {}

    /** The settings that put {@code pg_basebackup} and {@code initdb} in the place of the scripts, by their paths. An empty value removes a setting. */
    static Map<List<String>, Optional<Object>> withoutScripts(Map<String, Object> file) {
        var settings = new LinkedHashMap<List<String>, Optional<Object>>();
        if (file.get("postgresql") instanceof Map<?, ?> section
                && ClusterSettings.effective(DynamicConfig.EMPTY, Maps.withTextKeys(section))
                        instanceof EffectiveSettings.InForce(var cluster, var _)) {
            ReplicaCreation creation = cluster.server().replicaCreation();
            List<String> scripted = creation.methods().stream()
                    .filter(name -> creation.program(name).command().getFirst().equals(CLONE_SCRIPT))
                    .toList();
            if (!scripted.isEmpty()) {
                settings.put(
                        List.of("postgresql", "create_replica_methods"),
                        Optional.of(creation.methods().stream()
                                .map(name -> scripted.contains(name) ? ReplicaMethod.BASEBACKUP : name)
                                .distinct()
                                .toList()));
                Stream.concat(Stream.of("create_replica_method"), scripted.stream())
                        .forEach(name -> settings.put(List.of("postgresql", name), Optional.empty()));
            }
        }
        if (file.get("bootstrap") instanceof Map<?, ?> section
                && section.get("method") instanceof String name
                && section.get(name) instanceof Map<?, ?> method
                && BOOTSTRAP_SCRIPT.equals(method.get("command"))) {
            Stream.of("method", name).forEach(key -> settings.put(List.of("bootstrap", key), Optional.empty()));
        }
        return settings;
    }

    /** The command that gives the service a unit file of its own, if it has the package's. The unit of Regent's compatibility package stays in use. */
    static Optional<String> unitCommand(Path root, String service) throws IOException {
        Path template = root.resolve("lib/systemd/system").resolve(TEMPLATE);
        Path own = root.resolve("etc/systemd/system").resolve(service + ".service");
        return service.startsWith("patroni@")
                        && Files.exists(template)
                        && !Files.exists(own)
                        && !Files.exists(own.resolveSibling(TEMPLATE))
                        && !Files.readString(template, StandardCharsets.ISO_8859_1)
                                .contains("Description=Regent")
                ? Optional.of(ShellWords.line(List.of("cp", template.toString(), own.toString())))
                : Optional.empty();
    }
}
