package io.regent.settings;

import io.regent.dcs.ClusterPath;
import io.regent.dcs.DynamicConfig;
import io.regent.dcs.MemberName;
import io.regent.dcs.Tags;
import io.regent.restapi.RestApiSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * All that the agent is told by its file and its environment. The dynamic document is laid under it by
 * {@link ClusterSettings} and {@link MemberSections}.
 *
 * @param site the failure domain that this host is in
 * @param path where the cluster is; of a Citus cluster all groups, see {@link #storePath}
 * @param citus the group of a Citus cluster that this member belongs to
 * @param pgbouncer the poolers in front of the primary
 * @param backup the tool that has the backups, and when they are taken
 * @param unsupported what the file asks for and this version cannot do
 * @param configuration what all this was read from
 */
public record AgentSettings(
        MemberName name,
        Optional<String> site,
        ClusterPath path,
        DcsSection dcs,
        RestApiSettings restapi,
        PostgresqlSettings postgresql,
        BootstrapSettings bootstrap,
        Tags tags,
        CtlSettings ctl,
        LogSettings log,
        WatchdogSettings watchdog,
        VipSettings vip,
        HostSettings regent,
        Optional<CitusSettings> citus,
        Optional<PgbouncerSettings> pgbouncer,
        Optional<BackupSettings> backup,
        Optional<TlsSettings> tls,
        List<UnsupportedSetting> unsupported,
        RevealedConfiguration configuration) {

    /**
     * The section {@code regent} of the file: what only this product has, and what concerns this host. Read at the start of the agent;
     * Patroni passes the section over.
     *
     * @param supervisor whether a process of its own ends the server when the agent does not renew the lease in time
     * @param runtimeDirectory where agent and supervisor meet; absent for a directory of the agent's user in shared memory
     */
    public record HostSettings(boolean supervisor, Optional<Path> runtimeDirectory) {

        private static HostSettings from(Section section) {
            var settings = new HostSettings(section.flag("supervisor", true), section.file("runtime_dir"));
            section.reportUnknown();
            return settings;
        }
    }

    static final String DEFAULT_NAMESPACE = "/service";

    private static final String SYNCHRONOUS_MODE = "synchronous_mode";

    static final List<String> DYNAMIC_ONLY = List.of(
            "ttl", "loop_wait", "retry_timeout", "maximum_lag_on_failover", "max_timelines_history", "check_timeline");

    /**
     * Reads file and environment, and makes sense of them.
     *
     * @param source a file or a directory, see {@link RawConfiguration#load}
     * @param environment the variables of the process
     * @throws InvalidSettings when there is no usable configuration; with all its faults
     */
    public static Checked<AgentSettings> load(Optional<Path> source, Map<String, String> environment) {
        RawConfiguration rawConfiguration = RawConfiguration.load(source, environment);
        Problems problems = rawConfiguration.problems();
        return from(RevealedConfiguration.of(rawConfiguration, problems), problems);
    }

    /**
     * Reads file and environment again. A secret that cannot be read any more where it was stays as it is, with a warning.
     *
     * @throws InvalidSettings as {@link #load}
     */
    public Checked<AgentSettings> loadAgain(Optional<Path> source, Map<String, String> environment) {
        RawConfiguration rawConfiguration = RawConfiguration.load(source, environment);
        Problems problems = rawConfiguration.problems();
        return from(configuration.followedBy(rawConfiguration, path -> true, problems), problems);
    }

    /**
     * The same settings with what is now in the files that hold secrets; empty when nothing has changed there. Of the file with the
     * settings nothing is read: somebody may be writing it.
     */
    public Optional<Checked<AgentSettings>> withSecretsReadAgain() {
        var ofSecrets = new Problems(configuration.written().origins(), List.of());
        RevealedConfiguration fresh = configuration.withFilesReadAgain(ofSecrets);
        if (fresh.equals(configuration)) {
            return Optional.empty();
        }
        AgentSettings settings = from(fresh, configuration.written().problems()).value();
        return Optional.of(new Checked<>(settings, ofSecrets.sentences()));
    }

    /**
     * Whether a secret may become another while these settings stay as they are written: it stands in a file of its own, or the server that this
     * one streams from is about to want the next password.
     */
    public boolean secretsMayChange() {
        return configuration.namesFiles() || awaitsReplicationPassword();
    }

    /** Whether the role that standbys stream with has a next password. */
    public boolean awaitsReplicationPassword() {
        return postgresql.authentication().replication().nextPassword().isPresent();
    }

    private static Checked<AgentSettings> from(RevealedConfiguration configuration, Problems problems) {
        configuration.tellOpenFiles(problems);
        return problems.orThrow(from(new Section("", configuration.document(), problems), configuration));
    }

    /** For a document that comes from no file. */
    static AgentSettings from(Section root) {
        return from(root, RevealedConfiguration.NONE);
    }

    /** Makes sense of a whole configuration; with faults some values are not what was written. */
    static AgentSettings from(Section root, RevealedConfiguration readFrom) {
        Section postgresql = root.section("postgresql");
        var settings = new AgentSettings(
                new MemberName(name(root, postgresql)),
                root.text("site"),
                new ClusterPath(
                        root.text("namespace").orElse(DEFAULT_NAMESPACE),
                        root.requiredText("scope", "the name of the cluster")),
                DcsSection.required(root),
                RestApiSection.from(root.section("restapi")),
                PostgresqlSettings.from(postgresql),
                BootstrapSettings.from(root),
                TagSettings.from(root),
                CtlSettings.from(root.section("ctl"), root.section("restapi")),
                LogSettings.from(root.section("log")),
                WatchdogSettings.from(root.section("watchdog")),
                ifComplete(VipSettings.from(root.section("vip")), "vip", root).orElse(VipSettings.NONE),
                HostSettings.from(root.section("regent")),
                CitusSettings.from(root),
                PgbouncerSettings.from(root),
                BackupSettings.from(root).flatMap(backup -> ifComplete(backup, "backup", root)),
                TlsSettings.from(root),
                Unsupported.inFile(root),
                readFrom);
        checkServer(postgresql);
        settings.vip.check(root, settings);
        ClusterSettings.firstDocument(root).faults().forEach(root.problems()::fault);
        for (String key : DYNAMIC_ONLY) {
            if (root.has(key)) {
                root.problems()
                        .warn(
                                key,
                                "has no effect here. It belongs in the dynamic configuration: regentctl edit-config");
            }
        }
        root.reportUnknown();
        return settings;
    }

    /** The dynamic configuration may have the rest of the section. {@link MemberSections} reports what is missing in both. */
    private static <T> Optional<T> ifComplete(T section, String name, Section root) {
        return root.problems().excuseMissing(name) ? Optional.empty() : Optional.of(section);
    }

    /** Some who write files for Patroni give the name to the server. */
    private static String name(Section root, Section postgresql) {
        Optional<String> ofServer = postgresql.text("name").filter(_ -> !root.has("name"));
        return ofServer.orElseGet(() -> root.requiredText("name", "the name of this member, unique in its cluster"));
    }

    /** Where the keys of this member's cluster are: a group of Citus is recorded as a cluster of its own. */
    public ClusterPath storePath() {
        return citus.map(own -> path.group(own.group())).orElse(path);
    }

    /** The dynamic document that a new cluster begins with. One of Citus begins with a quorum unless the file says else. */
    public DynamicConfig firstDocument() {
        DynamicConfig written = bootstrap.dcs();
        return citus.isEmpty() || written.document().containsKey(SYNCHRONOUS_MODE)
                ? written
                : new DynamicConfig(Maps.with(written.document(), List.of(SYNCHRONOUS_MODE), "quorum"));
    }

    /** All settings as they were given, to be compared with those of another reading. */
    public WrittenSettings written() {
        return new WrittenSettings(configuration.document());
    }

    /** Whether a changed setting of the file waits for the next start of the agent. */
    public static boolean isReadAtStart(String path) {
        String section = path.replaceFirst("\\..*", "");
        return DcsSection.isReadAtStart(path)
                || section.equals("bootstrap")
                || section.equals("regent")
                || path.equals("tls.directory");
    }

    private static void checkServer(Section postgresql) {
        ServerSettings.from(postgresql);
        postgresql.know(PostgresqlSettings.LOCAL_ONLY);
        postgresql.reportUnknown();
        if (postgresql.has("use_slots")) {
            postgresql
                    .problems()
                    .warn(
                            postgresql.at("use_slots"),
                            "has no effect here. It belongs in the dynamic configuration: regentctl edit-config");
        }
        Section parameters = postgresql.section("parameters");
        for (String name : parameters.keys()) {
            if (ServerSettings.DYNAMIC_ONLY_PARAMETERS.contains(name.toLowerCase(Locale.ROOT))) {
                parameters
                        .problems()
                        .warn(
                                parameters.at(name),
                                "has no effect here. It belongs in the dynamic configuration: regentctl edit-config");
            }
        }
    }

    AgentSettings withSections(
            VipSettings addresses,
            Optional<PgbouncerSettings> poolers,
            Optional<BackupSettings> backups,
            Optional<TlsSettings> certificates) {
        return new AgentSettings(
                name,
                site,
                path,
                dcs,
                restapi,
                postgresql,
                bootstrap,
                tags,
                ctl,
                log,
                watchdog,
                addresses,
                regent,
                citus,
                poolers,
                backups,
                certificates,
                unsupported,
                configuration);
    }

    public AgentSettings {
        unsupported = List.copyOf(unsupported);
    }
}
