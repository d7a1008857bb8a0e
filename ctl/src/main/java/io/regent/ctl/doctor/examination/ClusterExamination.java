package io.regent.ctl.doctor.examination;

import io.regent.ctl.doctor.observation.ClusterTarget;
import io.regent.ctl.doctor.observation.DcsSettingsView;
import io.regent.ctl.doctor.observation.ObservationResult;
import io.regent.ctl.doctor.observation.ObservationResult.NotObserved;
import io.regent.ctl.doctor.observation.ObservationResult.ObservationFailed;
import io.regent.ctl.doctor.observation.ObservationResult.ObservedValue;
import io.regent.ctl.doctor.observation.Observations;
import io.regent.ctl.doctor.observation.SettingsDocument;
import io.regent.ctl.output.NamedCluster;
import io.regent.ctl.session.CommandContext;
import io.regent.ctl.session.CommandContext.ClusterReadResult;
import io.regent.ctl.session.CtlConfig;
import io.regent.ctl.session.DcsCluster;
import io.regent.ctl.session.EmbeddedDcs;
import io.regent.ctl.session.MemberApis;
import io.regent.ctl.session.MemberApis.RequestTimeouts;
import io.regent.ctl.session.ParallelRequests;
import io.regent.ctl.session.Refusal;
import io.regent.ctl.session.UnloggedTablesCheck;
import io.regent.dcs.Cluster;
import io.regent.dcs.ClusterPath;
import io.regent.dcs.DcsDescription.AddressKind;
import io.regent.dcs.HostPort;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.postgres.Credentials;
import io.regent.postgres.LoginRole;
import io.regent.postgres.Upstream;
import io.regent.postgres.sql.survey.DiagnosticsResult;
import io.regent.postgres.sql.survey.ParameterFiles;
import io.regent.postgres.sql.survey.ServerDiagnostics;
import io.regent.restapi.client.MemberStatus;
import io.regent.restapi.client.RestAnswer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Collects the observations that the checks of {@code doctor} evaluate. */
public final class ClusterExamination {

    /** The timeout for querying a server over SQL. The shorter one below applies during a DCS outage. */
    private static final Duration SQL_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration OUTAGE_SQL_TIMEOUT = Duration.ofSeconds(1);

    private final CommandContext commandContext;
    private final SettingsDocument file;
    private final ClusterTarget clusterTarget;

    /**
     * Prepares the examination of the named cluster, or else of the configured one.
     *
     * @throws Refusal if there is neither
     */
    public ClusterExamination(CommandContext commandContext, Optional<String> named) {
        CtlConfig config = commandContext.config();
        String scope = named.orElseGet(config::requiredScope);
        this.commandContext = commandContext;
        this.file = new SettingsDocument(config.source().settings());
        this.clusterTarget = new ClusterTarget(
                new ClusterPath(config.namespace(), scope),
                config.source().options().program(),
                config.source().file().map(Path::toString).orElse(ClusterTarget.ENVIRONMENT),
                config.source().origins());
    }

    /** Observes only the configuration and this host, without any network connection. */
    public Observations examineOffline(Instant now) {
        return observations(now, new NotObserved<>(), Optional.empty(), new TreeMap<>(), new TreeMap<>(), Map.of());
    }

    /** Observes the configuration, this host, the DCS, the members and their PostgreSQL servers. */
    public Observations examineOnline(Instant now) {
        DcsCluster allGroups = commandContext.cluster(clusterTarget.path().scope());
        ClusterReadResult readResult;
        try (DcsCluster dcsCluster =
                commandContext.config().group().map(allGroups::group).orElse(allGroups)) {
            readResult = commandContext.observe(dcsCluster);
        } catch (Refusal e) {
            String unreachableCause = String.valueOf(e.getMessage());
            return observations(
                    now,
                    new ObservationFailed<>(unreachableCause),
                    Optional.of(unreachableCause),
                    new TreeMap<>(),
                    new TreeMap<>(),
                    Map.of());
        }
        Cluster cluster = singleCluster(readResult.cluster());
        boolean isOutage = readResult.unreachableCause().isPresent();
        MemberApis client = commandContext.memberApis(isOutage ? RequestTimeouts.SHORT : RequestTimeouts.DEFAULT);
        var servers = new ServerExamination(superuser(), isOutage ? OUTAGE_SQL_TIMEOUT : SQL_TIMEOUT);
        SortedMap<MemberName, ObservationResult<ServerDiagnostics>> surveys =
                ParallelRequests.toEach(cluster.members(), servers::survey);
        List<Member> reachable = cluster.members().stream()
                .filter(member -> surveys.get(member.name()) instanceof ObservedValue<ServerDiagnostics>)
                .toList();
        return observations(
                now,
                new ObservedValue<>(
                        cluster.leaderMember().filter(reachable::contains).isPresent() && !isOutage
                                ? UnloggedTablesCheck.refresh(cluster, commandContext.config())
                                : cluster),
                readResult.unreachableCause(),
                ParallelRequests.toEach(cluster.members(), member -> status(client, member)),
                surveys,
                ParallelRequests.toEach(reachable, servers::parameterFiles));
    }

    private Observations observations(
            Instant now,
            ObservationResult<Cluster> cluster,
            Optional<String> unreachableCause,
            SortedMap<MemberName, ObservationResult<MemberStatus>> members,
            SortedMap<MemberName, ObservationResult<ServerDiagnostics>> servers,
            Map<MemberName, ParameterFiles> parameterFiles) {
        boolean isDcsReachable = cluster.observed().isPresent() && unreachableCause.isEmpty();
        return new Observations(
                now,
                clusterTarget,
                file,
                dcsSettings(),
                cluster,
                unreachableCause,
                isDcsReachable && isDcsReadableAnonymously(),
                cluster instanceof NotObserved<Cluster>
                        ? Optional.empty()
                        : isDcsReachable
                                ? EmbeddedDcs.tryStatus(commandContext.config(), SQL_TIMEOUT)
                                : commandContext.quickVoterStatus(),
                members,
                servers,
                parameterFiles,
                new HostExamination(
                                Path.of("/"),
                                new SettingsDocument(
                                        commandContext.config().source().document()),
                                commandContext.config().source().file())
                        .observe());
    }

    /** The one cluster to examine. For Citus that is the group in the configuration file, because each group has its own leader and settings. */
    private static Cluster singleCluster(NamedCluster found) {
        if (found instanceof NamedCluster.AllGroups) {
            throw new Refusal(
                    "%s is a Citus cluster: doctor checks one group at a time. Pass the configuration file of one of its members with -c"
                            .formatted(found.name()));
        }
        return found.parts().getFirst().cluster();
    }

    private Optional<DcsSettingsView> dcsSettings() {
        return commandContext
                .config()
                .dcs()
                .map(section -> new DcsSettingsView(section.name(), new SettingsDocument(section.settings())));
    }

    /**
     * Whether the DCS can be read without credentials. For the embedded DCS and Kubernetes, the configuration shows the
     * answer: the embedded DCS requires credentials only if its members are configured with some, and Kubernetes always
     * authenticates its clients. Any other DCS is tested with an anonymous read.
     */
    private boolean isDcsReadableAnonymously() {
        Optional<DcsSettingsView> dcsWithKnownAuth = dcsSettings()
                .filter(dcsSettings ->
                        dcsSettings.isEmbedded() || dcsSettings.description().addressKind() == AddressKind.PLATFORM);
        if (dcsWithKnownAuth.isPresent()) {
            return !dcsWithKnownAuth.get().hasCredentials();
        }
        try (DcsCluster dcsCluster =
                commandContext.clusterWithoutCredentials(clusterTarget.path().scope())) {
            return !dcsCluster.read().members().isEmpty();
        } catch (Refusal e) {
            return false;
        }
    }

    /** The superuser's credentials. If this user cannot read the password, {@code doctor} warns and runs the checks that need no SQL. */
    private Optional<Credentials> superuser() {
        try {
            return commandContext.config().credentials(LoginRole.SUPERUSER);
        } catch (Refusal e) {
            commandContext.terminal().warn("PostgreSQL is not checked: " + e.getMessage());
            return Optional.empty();
        }
    }

    private static ObservationResult<MemberStatus> status(MemberApis client, Member member) {
        return switch (client.status(member)) {
            case RestAnswer.Replied reply ->
                MemberStatus.in(reply)
                        .<ObservationResult<MemberStatus>>map(ObservedValue::new)
                        .orElseGet(() -> new ObservationFailed<>("status code=" + reply.status()));
            case RestAnswer.Unreachable(String cause) -> new ObservationFailed<>(cause);
            case RestAnswer.Unanswered(String cause) -> new ObservationFailed<>(cause);
        };
    }

    /** Queries the members' PostgreSQL servers, if the configuration has the superuser's credentials. */
    private record ServerExamination(Optional<Credentials> superuser, Duration timeout) {

        private static final String DATABASE = "postgres";

        ObservationResult<ServerDiagnostics> survey(Member member) {
            if (superuser.isEmpty()) {
                return new NotObserved<>();
            }
            if (member.address().isEmpty()) {
                return new ObservationFailed<>("it has published no conn_url");
            }
            return switch (ServerDiagnostics.query(server(member), DATABASE, superuser.get(), timeout)) {
                case DiagnosticsResult.Collected(ServerDiagnostics survey) -> new ObservedValue<>(survey);
                case DiagnosticsResult.NotCollected(String cause, boolean isLoginRejected) ->
                    isLoginRejected && !superuser.get().hasSecret()
                            ? new NotObserved<>()
                            : new ObservationFailed<>(cause);
            };
        }

        ParameterFiles parameterFiles(Member reachableMember) {
            return ParameterFiles.read(server(reachableMember), DATABASE, superuser.orElseThrow(), timeout);
        }

        private static Upstream server(Member member) {
            HostPort address = member.address().orElseThrow();
            return new Upstream(member.name().value(), address.host(), address.port(), Optional.empty());
        }
    }
}
