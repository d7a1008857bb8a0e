package io.regent.settings;

import io.regent.postgres.Credentials;
import io.regent.postgres.LoginRole;
import io.regent.postgres.os.Privileges;
import io.regent.settings.values.ListenAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * All that the CLI is told by its file and its environment. Everything may be missing; a command asks for what it
 * needs, and secrets that stand elsewhere are read no earlier.
 *
 * @param namespace {@code /service} unless given
 * @param citusGroup to which the member of this configuration belongs, when it is one of a Citus cluster
 * @param memberUrl where the member answers whose configuration this is
 * @param file what was read; absent when there is nothing but the environment
 * @param source file and environment as they are written, with all that concerns others than the CLI
 */
public record CtlConfiguration(
        Optional<String> scope,
        String namespace,
        Optional<Integer> citusGroup,
        Optional<DcsSection> dcs,
        Optional<String> memberUrl,
        Optional<Path> file,
        RawConfiguration source) {

    private static final String FILE_VARIABLE = "PATRONICTL_CONFIG_FILE";
    private static final String CTL = "ctl";
    private static final String RESTAPI = "restapi";
    private static final String POSTGRESQL = "postgresql";
    private static final String AUTHENTICATION = "authentication";

    /**
     * Reads the file that is named, else the one of {@code PATRONICTL_CONFIG_FILE}, else {@code regent/regentctl.yaml}
     * or {@code patroni/patronictl.yaml} in the user's folder of configurations, else {@code ~/.patroni/patronictl.yaml}, when it
     * exists; and the environment above it. From here on, root works as the user who can change that file.
     *
     * @param named the argument of {@code -c}
     * @param environment the variables of the process
     * @throws InvalidSettings when a named file is missing, or any file cannot be used
     */
    public static Checked<CtlConfiguration> load(Optional<Path> named, Map<String, String> environment) {
        Optional<Path> file = named.or(
                        () -> variable(environment, FILE_VARIABLE).map(Path::of))
                .or(() -> defaults(environment).filter(Files::exists).findFirst());
        file.ifPresent(Privileges::actAsWriterOf);
        RawConfiguration rawConfiguration = file.isPresent()
                ? RawConfiguration.load(file, Maps.withoutKey(environment, RawConfiguration.WHOLE))
                : RawConfiguration.ofEnvironment(environment);
        Problems problems =
                rawConfiguration.problems(warning -> !warning.setting().startsWith("bootstrap"));
        var root = new Section(
                "",
                RevealedConfiguration.of(
                                rawConfiguration,
                                path -> Stream.of(CTL, RESTAPI, POSTGRESQL)
                                        .noneMatch(section -> path.startsWith(section + ".")),
                                problems)
                        .document(),
                problems);
        Section citus = root.section("citus");
        access(root);
        credentials(root, LoginRole.SUPERUSER);
        var configuration = new CtlConfiguration(
                root.text("scope"),
                root.text("namespace").orElse(AgentSettings.DEFAULT_NAMESPACE),
                citus.has("group")
                        ? Optional.of(citus.exact().number("group", 0, 0, Integer.MAX_VALUE))
                        : Optional.empty(),
                DcsSection.optional(root),
                memberUrl(root.section(RESTAPI)),
                file,
                rawConfiguration);
        if (root.section(POSTGRESQL).has("data_dir")) {
            problems.forgetWarnings(CtlConfiguration::isLoggedByAgent);
        }
        return problems.orThrow(configuration);
    }

    /** The agent warns of its file when it starts or reloads. It reads neither the section {@code ctl} nor the caller's environment. */
    private static boolean isLoggedByAgent(Fault warning) {
        return !warning.setting().startsWith(CTL + ".") && !warning.setting().startsWith("PATRONI");
    }

    /**
     * How members are asked. Reads the secrets for that, which may take as long as a command.
     *
     * @throws InvalidSettings when one cannot be read
     */
    public CtlSettings access() {
        boolean hasOwn = new Section("", source.document(), new Problems())
                .section(CTL)
                .section(AUTHENTICATION)
                .has("username");
        return revealed(
                path -> path.startsWith(CTL + ".")
                        || (!hasOwn && path.startsWith(RESTAPI + "." + AUTHENTICATION + ".")),
                CtlConfiguration::access);
    }

    /**
     * As whom agents log in in one of their roles, by {@code postgresql.authentication}. Reads the secrets for that.
     *
     * @throws InvalidSettings when one cannot be read
     */
    public Optional<Credentials> credentials(LoginRole role) {
        return revealed(
                path -> path.startsWith("%s.%s.%s.".formatted(POSTGRESQL, AUTHENTICATION, role.word())),
                root -> credentials(root, role));
    }

    /** All that is written, with a word in place of each secret that stands elsewhere: those are not read. */
    public Map<String, Object> settings() {
        return RevealedConfiguration.of(source, path -> false, new Problems()).document();
    }

    /** With the secrets that matter here, and no others: their files may be closed to whoever only looks at a cluster. */
    private <T> T revealed(Predicate<String> wanted, Function<Section, T> reading) {
        Problems problems = new Problems(source.origins(), List.of());
        var configuration = RevealedConfiguration.of(source, wanted, problems);
        return problems.orThrow(reading.apply(new Section("", configuration.document(), problems)))
                .value();
    }

    private static CtlSettings access(Section root) {
        return CtlSettings.from(root.section(CTL), root.section(RESTAPI));
    }

    private static Optional<Credentials> credentials(Section root, LoginRole role) {
        Section authentication = root.section(POSTGRESQL).section(AUTHENTICATION);
        return authentication.has(role.word())
                ? Optional.of(AuthenticationSettings.credentials(authentication.section(role.word())))
                : Optional.empty();
    }

    /** A slip in the member's settings keeps nobody from looking at the cluster. */
    private static Optional<String> memberUrl(Section restapi) {
        String scheme = restapi.has("certfile") ? "https://" : "http://";
        return Stream.of("connect_address", "listen")
                .flatMap(key -> restapi.value(key).stream())
                .flatMap(address ->
                        ListenAddress.parseOne(address.toString().replace("*", "localhost"), OptionalInt.empty())
                                .stream())
                .findFirst()
                .map(address -> scheme + address + "/patroni");
    }

    private static Stream<Path> defaults(Map<String, String> environment) {
        Optional<Path> home = variable(environment, "HOME").map(Path::of);
        Optional<Path> configurations = variable(environment, "XDG_CONFIG_HOME")
                .map(Path::of)
                .or(() -> home.map(own -> own.resolve(".config")));
        return Stream.concat(
                configurations.stream()
                        .flatMap(folder -> Stream.of("regent/regentctl.yaml", "patroni/patronictl.yaml")
                                .map(folder::resolve)),
                home.stream().map(own -> own.resolve(".patroni/patronictl.yaml")));
    }

    private static Optional<String> variable(Map<String, String> environment, String name) {
        return Optional.ofNullable(environment.get(name)).filter(text -> !text.isBlank());
    }
}
