package io.regent.ctl.session;

import io.regent.postgres.Credentials;
import io.regent.postgres.LoginRole;
import io.regent.restapi.client.ClientAccess;
import io.regent.restapi.client.ClientTls;
import io.regent.settings.Checked;
import io.regent.settings.CtlConfiguration;
import io.regent.settings.CtlSettings;
import io.regent.settings.DcsSection;
import io.regent.settings.InvalidSettings;
import io.regent.settings.SettingOrigin;
import io.regent.settings.SystemConfiguration;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a command knows of the clusters before it asks anybody.
 *
 * @param scope the cluster that is meant when none is named
 * @param namespace where clusters are recorded in the store
 * @param group the one of Citus that is meant when none is named
 * @param dcs which store; a command that needs none does without
 * @param access how members are asked; known when somebody asks, because a secret may come from a slow command
 * @param roles as whom agents log in at the servers, when the configuration is one of a member; known in the same way
 * @param memberUrl where that member answers
 * @param source all that is written, for those who check it
 */
public record CtlConfig(
        Optional<String> scope,
        String namespace,
        Optional<Integer> group,
        Optional<DcsSection> dcs,
        Supplier<ClientAccess> access,
        Map<LoginRole, Supplier<Optional<Credentials>>> roles,
        Optional<String> memberUrl,
        Source source) {

    /**
     * Where the configuration comes from.
     *
     * @param options of this call
     * @param file a file or a directory; absent when there is nothing but the environment
     * @param document of the file, with the environment above it; holds passwords
     * @param settings the same with a word in place of each secret that stands elsewhere
     * @param origins where each setting was read, by its path
     */
    public record Source(
            GlobalOptions options,
            Optional<Path> file,
            Map<String, Object> document,
            Map<String, Object> settings,
            Map<String, SettingOrigin> origins) {

        /** Values can be passwords. */
        @Override
        public String toString() {
            return "Source[" + file + "]";
        }
    }

    /**
     * Reads file and environment, and lays the options above.
     *
     * @throws Refusal when a named file is missing, or something cannot be used
     */
    public static CtlConfig load(GlobalOptions options, Map<String, String> environment, Terminal terminal) {
        options.configFile()
                .or(() -> Optional.ofNullable(environment.get("PATRONICTL_CONFIG_FILE"))
                        .filter(file -> !file.isBlank())
                        .map(Path::of))
                .filter(file -> !Files.isReadable(file))
                .ifPresent(file -> {
                    throw new Refusal("Provided config file " + file
                            + " not existing or no read rights. Check the -c/--config-file parameter");
                });
        try {
            Checked<CtlConfiguration> read = CtlConfiguration.load(options.configFile(), environment);
            // Last, so that a call which names its DCS in any other way never gets this host's scope and credentials.
            if (read.value().file().isEmpty()
                    && read.value().dcs().isEmpty()
                    && options.dcsUrl().isEmpty()) {
                read = CtlConfiguration.load(
                        SystemConfiguration.in(SystemConfiguration.DIRECTORY).filter(Files::isReadable), environment);
            }
            if (!read.warnings().isEmpty() && terminal.audience() != Terminal.Audience.PATRONI_SCRIPT) {
                read.warnings().forEach(terminal::warn);
            }
            return of(read.value(), options);
        } catch (InvalidSettings e) {
            throw new Refusal(e);
        }
    }

    /**
     * As whom agents log in in that role; empty when the configuration says nothing about it.
     *
     * @throws Refusal when a secret cannot be read
     */
    public Optional<Credentials> credentials(LoginRole role) {
        return Objects.requireNonNull(roles.get(role)).get();
    }

    /**
     * The cluster that is meant when none is named.
     *
     * @throws Refusal without one
     */
    public String requiredScope() {
        return scope.orElseThrow(() -> new Refusal(source.file()
                .map("No cluster name: pass it as an argument, or set scope in %s"::formatted)
                .orElse("No cluster name: pass it as an argument, or use -c FILE")));
    }

    /** Where members report their status, with {@code HOST} in place of an address. */
    String anyMemberUrl() {
        boolean hasTls = Stream.of("ctl", "restapi")
                .anyMatch(name -> source.settings().get(name) instanceof Map<?, ?> section
                        && Stream.of("cacert", "cafile", "certfile").anyMatch(section::containsKey));
        return memberUrl
                .map(url -> url.replaceFirst("//.*:", "//HOST:"))
                .orElse((hasTls ? "https" : "http") + "://HOST:8008/patroni");
    }

    private static CtlConfig of(CtlConfiguration configuration, GlobalOptions options) {
        Optional<DcsUrl> url = options.dcsUrl().map(DcsUrl::of);
        return new CtlConfig(
                configuration.scope(),
                url.flatMap(DcsUrl::namespace).orElse(configuration.namespace()),
                configuration.citusGroup(),
                url.map(given -> new DcsSection(given.section(), given.settings()))
                        .or(configuration::dcs),
                new Once<>(() -> access(configuration.access(), options.insecure())),
                Arrays.stream(LoginRole.values())
                        .collect(Collectors.toMap(
                                Function.identity(), role -> new Once<>(() -> configuration.credentials(role)))),
                configuration.memberUrl(),
                new Source(
                        options,
                        configuration.file(),
                        configuration.source().document(),
                        configuration.settings(),
                        configuration.source().origins()));
    }

    /** What is read only when it is needed, and only once. */
    private static final class Once<T> implements Supplier<T> {

        private final Supplier<T> reading;
        private @Nullable T known;

        Once(Supplier<T> reading) {
            this.reading = reading;
        }

        @Override
        public synchronized T get() {
            if (known == null) {
                try {
                    known = reading.get();
                } catch (InvalidSettings e) {
                    throw new Refusal(e);
                }
            }
            return known;
        }
    }

    private static ClientAccess access(CtlSettings settings, boolean insecure) {
        return new ClientAccess(
                settings.authentication(),
                new ClientTls(
                        insecure || settings.insecure(),
                        settings.cacert().map(Path::of),
                        settings.certfile().map(Path::of),
                        settings.keyfile().map(Path::of),
                        settings.keyfilePassword()));
    }
}
