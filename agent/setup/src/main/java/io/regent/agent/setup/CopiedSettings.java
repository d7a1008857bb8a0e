package io.regent.agent.setup;

import io.regent.dcs.DocumentPatch;
import io.regent.settings.AgentSettings;
import io.regent.transport.tls.InvalidTls;
import io.regent.transport.tls.PemFile;
import io.regent.transport.tls.TlsIdentity;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The settings of a converted member's file that a joining host needs too: how the agent logs in to its own server, and the owner's certificates on the REST
 * API. The members and the load balancers then trust only the owner's CA.
 *
 * @param values by their names with dots
 */
record CopiedSettings(Map<String, Object> values) {

    private static final String CERTIFICATE = "restapi.certfile";
    private static final String KEY = "restapi.keyfile";
    private static final List<String> API_FILES =
            List.of(CERTIFICATE, KEY, "restapi.cafile", "ctl.cacert", "ctl.certfile", "ctl.keyfile");
    private static final List<String> API_OPTIONS = List.of("restapi.ciphers", "ctl.insecure");
    private static final List<String> LOGIN = List.of("postgresql.use_unix_socket", "postgresql.use_unix_socket_repl");

    static CopiedSettings of(AgentSettings file) {
        boolean hasOwnCertificate = file.restapi().tls().stream()
                .anyMatch(api -> file.tls().stream()
                        .noneMatch(tls -> Path.of(api.certfile()).startsWith(tls.directory())));
        // An adoption admits its own roles over TCP too.
        boolean hasOwnRoles = !file.postgresql()
                .authentication()
                .replication()
                .username()
                .orElse("")
                .startsWith(InitialCluster.AGENT_USER);
        var values = new TreeMap<String, Object>();
        Stream.of(API_FILES, API_OPTIONS, LOGIN)
                .filter(names -> names.equals(LOGIN) ? hasOwnRoles : hasOwnCertificate)
                .flatMap(List::stream)
                .forEach(name -> ConfiguredAgent.valueIn(file.configuration().document(), path(name))
                        .ifPresent(value -> values.put(name, value)));
        return new CopiedSettings(values);
    }

    /** Fails unless this host has the owner's files, at the member's paths. */
    void requireFiles() {
        List<String> missing = API_FILES.stream()
                .flatMap(name -> file(name).stream())
                .filter(file -> !Files.isReadable(file))
                .map(Path::toString)
                .distinct()
                .toList();
        if (!missing.isEmpty()) {
            throw refusal("cannot read " + String.join(", ", missing));
        }
        try {
            file(CERTIFICATE)
                    .ifPresent(certificate -> TlsIdentity.read(
                            new PemFile(CERTIFICATE, certificate),
                            new PemFile(KEY, file(KEY).orElse(certificate)),
                            Optional.empty()));
        } catch (InvalidTls e) {
            throw refusal("cannot use its files: " + e.problem());
        }
    }

    private static SetupFailure refusal(String cause) {
        return new SetupFailure(
                ("the REST API of this cluster has certificates of your own CA, and the agent's user %s."
                                + " Issue a certificate for this host, and install it there with an unencrypted key. The token is unused")
                        .formatted(cause));
    }

    /** The content of regent.yml with these settings. */
    Map<String, Object> applyTo(Map<String, Object> file) {
        Map<String, Object> adjusted = file;
        for (String name : values.containsKey(CERTIFICATE) ? API_FILES : List.<String>of()) {
            adjusted = DocumentPatch.set(adjusted, path(name), values.get(name));
        }
        for (String name : Stream.concat(API_OPTIONS.stream(), LOGIN.stream()).toList()) {
            adjusted = DocumentPatch.set(adjusted, path(name), values.get(name));
        }
        return adjusted;
    }

    private Optional<Path> file(String name) {
        return Optional.ofNullable(values.get(name)).map(text -> Path.of(text.toString()));
    }

    private static List<String> path(String name) {
        return List.of(name.split("\\.", -1));
    }
}
