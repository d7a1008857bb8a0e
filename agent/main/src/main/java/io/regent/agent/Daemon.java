package io.regent.agent;

import io.regent.agent.audit.AuditRecorder;
import io.regent.agent.audit.AuditedDcs;
import io.regent.agent.certificates.ManagedCertificates;
import io.regent.agent.clock.Clocks;
import io.regent.agent.configuration.Backends;
import io.regent.agent.configuration.DynamicConfigFile;
import io.regent.agent.configuration.LiveSettings;
import io.regent.agent.configuration.ServerConfiguration;
import io.regent.agent.fence.CleanShutdownMarker;
import io.regent.agent.fence.ResidentMemory;
import io.regent.agent.fence.Supervision;
import io.regent.agent.fence.Supervisor;
import io.regent.agent.journal.DecisionJournal;
import io.regent.agent.journal.DecisionLog;
import io.regent.agent.loop.Agent;
import io.regent.agent.loop.Environment;
import io.regent.agent.loop.Reloader;
import io.regent.agent.member.MemberClients;
import io.regent.agent.observation.ClockProbe;
import io.regent.agent.observation.LargePacketWatch;
import io.regent.agent.observation.LocalDataDisk;
import io.regent.agent.program.LocalPrograms;
import io.regent.agent.routing.address.AddressCheck;
import io.regent.agent.routing.address.ReaderAddressOnDemand;
import io.regent.agent.routing.address.TrackedAddresses;
import io.regent.agent.service.Hangup;
import io.regent.agent.service.ServiceReport;
import io.regent.agent.service.Signals;
import io.regent.agent.service.StatusLine;
import io.regent.agent.service.SystemdReport;
import io.regent.agent.setup.JoinDocumentBuilder;
import io.regent.agent.setup.LinkedConfigWriter;
import io.regent.agent.startup.HostChecks;
import io.regent.agent.startup.ParallelStartupStep;
import io.regent.agent.startup.ServerDirectories;
import io.regent.agent.waiting.CycleSchedule;
import io.regent.dcs.Cluster;
import io.regent.dcs.ClusterKey;
import io.regent.dcs.DcsHost;
import io.regent.postgres.Postgres;
import io.regent.postgres.local.LocalPostgres;
import io.regent.restapi.Enrollments;
import io.regent.restapi.LiveStatusSource;
import io.regent.restapi.Operations;
import io.regent.restapi.StatusSnapshot;
import io.regent.restapi.server.RestApiServer;
import io.regent.settings.AgentSettings;
import io.regent.settings.Fault;
import io.regent.settings.InvalidSettings;
import io.regent.settings.TlsSettings;
import io.regent.settings.validation.CompressionCheck;
import io.regent.watchdog.linux.LinuxWatchdog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the agent as a process: connects it to the real host, and sets up the REST API and the signal handlers. */
final class Daemon {

    private static final Logger LOG = LoggerFactory.getLogger(Daemon.class);

    private final AgentSettings file;
    private final LiveSettings settings;
    private final Clocks clocks;
    private final MemberClients members;
    private final AuditRecorder audit;
    private final Hangup hangup;
    private final ServiceReport report;
    private final ConfiguredService embeddedDcs;
    private final Runnable afterFirstCycle;

    /** Loads the REST API's classes while the DCS is opened and read. */
    private final ParallelStartupStep<?> apiClasses =
            ParallelStartupStep.running("restapi classes", RestApiServer::warmUp);

    /**
     * Whether this agent is ready for {@code regent --replace}: it has stopped offering a short lease, and the leader
     * has had time to switch to the normal one. It is set at the end of an HA cycle, and thus after the lease renewal.
     * That command waits until the systemd status line shows it.
     */
    private volatile boolean readyToBeReplaced;

    /** Applies the configuration on the disk, with the services that it adds or removes. Set before the REST API opens. */
    private volatile Runnable reloadForConversion = () -> {};

    private Daemon(
            LiveSettings settings,
            Clocks clocks,
            Hangup hangup,
            ServiceReport report,
            ConfiguredService embeddedDcs,
            Runnable afterFirstCycle) {
        this.file = settings.file();
        this.settings = settings;
        this.clocks = clocks;
        this.members = new MemberClients(settings);
        this.audit = new AuditRecorder(
                file.name(),
                () -> Backends.follow(settings::file, Optional.empty()),
                clocks.monotonic(),
                clocks.wall());
        this.hangup = hangup;
        this.report = report;
        this.embeddedDcs = embeddedDcs;
        this.afterFirstCycle = afterFirstCycle;
    }

    /**
     * Runs the agent until it receives a stop signal or cannot continue.
     *
     * @param hangup the SIGHUP handler, which was installed before the configuration file was read
     * @return the exit code
     * @throws InvalidSettings if this host does not fit the settings; no data has been changed
     * @throws CannotStart if the agent cannot start for another reason; no data has been changed
     */
    static int run(
            Optional<Path> source,
            Map<String, String> variables,
            AgentSettings file,
            Hangup hangup,
            Runnable afterFirstCycle) {
        SaltedPasswordCache.install();
        var clocks = Clocks.system();
        var dynamicFile = new DynamicConfigFile(file.postgresql().dataDir());
        var settings = LiveSettings.atStart(source, variables, file, dynamicFile.load());
        // This runs before the host checks, which read the certificate files that it repairs.
        settings.file()
                .tls()
                .ifPresent(tls -> ManagedCertificates.renewAtStart(tls, settings, clocks.wall()::hostTime));
        settings.readSelectedVersion();
        Optional<String> searchPath = Optional.ofNullable(variables.get("PATH"));
        List<Fault> faults = HostChecks.faults(file, searchPath);
        if (faults.isEmpty()) {
            faults = ServerDirectories.create(ServerConfiguration.of(settings));
        }
        if (!faults.isEmpty()) {
            throw new InvalidSettings(faults);
        }
        CompressionCheck.fault(settings.cluster(), file.postgresql(), searchPath)
                .ifPresent(fault -> LOG.warn("{}", fault));
        AddressCheck.faults(settings.file().vip()).forEach(fault -> LOG.error("{}", fault));
        AddressCheck.missingCapability(settings.file().vip()).ifPresent(fault -> LOG.error("{}", fault));
        // The embedded DCS member is closed after the agent, so it votes until the leader lease has been released.
        try (ServiceReport report = SystemdReport.begin(variables, clocks.monotonic());
                var embeddedDcs = new ConfiguredService(
                        () -> settings.file().dcs().name(),
                        () -> Backends.startEmbeddedMember(
                                settings.file().dcs(),
                                new DcsHost(Optional.of(file.name().value()), file.site()))::close);
                var journal = new DecisionJournal(DecisionJournal.file(file, variables), clocks.wall())) {
            return new Daemon(settings, clocks, hangup, report, embeddedDcs, afterFirstCycle).run(dynamicFile, journal);
        }
    }

    private int run(DynamicConfigFile dynamicFile, DecisionJournal journal) {
        audit.start();
        try (audit) {
            Postgres postgres = LocalPostgres.of(ServerConfiguration.of(settings));
            var features =
                    Features.ofThisHost(settings, postgres, members::current, clocks, () -> reloadForConversion.run());
            return run(environment(dynamicFile, postgres, features), journal, features.virtualIps());
        }
    }

    /** Installs the signal handlers before the agent runs, so that SIGTERM also works during startup. */
    private int run(Environment environment, DecisionJournal journal, TrackedAddresses addresses) {
        try (var agent = new Agent(settings, environment)) {
            Signals.on("TERM", () -> stop(agent));
            Signals.on("INT", () -> stop(agent));
            // regent --replace sends SIGURG, which a process ignores until it has a handler.
            Signals.on("URG", agent::prepareForReplacement);
            var log = new DecisionLog();
            return agent.run(
                    CycleSchedule.withRandomPhase(),
                    (view, decision) -> {
                        log.append(view, decision);
                        journal.append(view, decision);
                    },
                    (status, operations, reloader) -> api(journal, status, operations, reloader, addresses),
                    hangup::trigger);
        }
    }

    private void stop(Agent agent) {
        report.reportStopping();
        agent.stop();
    }

    private Agent.ApiEndpoint.Open api(
            DecisionJournal journal,
            LiveStatusSource status,
            Operations operations,
            Reloader reloader,
            TrackedAddresses addresses) {
        apiClasses.await();
        var api = RestApiServer.create(
                file.restapi(), status, journal, operations, audit, clocks.monotonic(), clocks.wall());
        var firstCycle = new CompletableFuture<Boolean>();

        members.startCertificateReloads();
        var certificates = new ConfiguredService(
                () -> settings.file().tls().isPresent(), () -> startCertificates(api, status, reloader));
        reloadForConversion = () -> {
            reloader.reload(api);
            members.refresh();
            certificates.update();
            embeddedDcs.update();
        };
        new HealthRelay(file, clocks.monotonic()).open(() -> listen(api), firstCycle);
        hangup.on(() -> report.reportReload(() -> {
            reloader.reload(api);
            members.refresh();
        }));
        reloader.watchSecrets(api, members::refresh);
        report.describe(() -> condition(status.snapshot()));
        var readers = ReaderAddressOnDemand.of(settings, status, addresses, members::current, clocks.monotonic());
        var clockProbe = new ClockProbe(clocks, status, members::current);
        var memory = new ResidentMemory();
        var garbage = GarbageLimit.ofThisProcess();
        return new Agent.ApiEndpoint.Open() {
            @Override
            public void afterCycle() {
                readyToBeReplaced = settings.leaseChoice()
                        .isReadyToBeReplaced(clocks.monotonic().nanos());
                if (firstCycle.complete(true)) {
                    afterFirstCycle.run();
                    clockProbe.start();
                }
                report.reportReady();
                boolean shortLease = settings.cluster().shortLease().isPresent();
                memory.setLocked(shortLease);
                if (shortLease && settings.cluster().failsafe()) {
                    members.warmUpFailsafeCheck();
                }
                journal.afterCycle(status.snapshot().dcs());
                readers.checkHealth();
                garbage.enforce(recentCluster(status), clocks.monotonic().nanos());
            }

            @Override
            public void close() {
                clockProbe.close();
                readers.close();
                api.close();
                certificates.close();
            }
        };
    }

    private void listen(RestApiServer api) {
        api.listen();
        if (file.tls().isPresent()) {
            members.warmUpOwnApi();
        }
    }

    /** The last DCS reading; empty unless it is so recent that most of a lease's ttl is left. */
    private Optional<Cluster> recentCluster(LiveStatusSource status) {
        // A DCS reading counts as current for the normal ttl, even under a short lease. Asking whether it is still
        // current after this margin accepts only a reading younger than a quarter of the ttl of the lease in use.
        long margin = settings.cluster()
                .timing()
                .ttl()
                .minus(settings.lease().ttl().dividedBy(4))
                .toNanos();
        return status.snapshot().dcs().currentClusterAt(clocks.monotonic().nanos() + margin);
    }

    /** Starts the managed certificates, if the member has any, and returns what stops them. */
    private Runnable startCertificates(RestApiServer api, LiveStatusSource status, Reloader reloader) {
        if (settings.file().tls().isEmpty()) {
            api.enableEnrollment(Enrollments.NONE);
            return () -> {};
        }
        TlsSettings tls = settings.file().tls().orElseThrow();
        var certificates = ManagedCertificates.ofMember(
                tls,
                settings,
                () -> status.snapshot().dcs().lastRead(),
                () -> {
                    api.reloadCertificates();
                    members.refresh();
                    return reloader.reloadServer();
                },
                clocks.wall());
        var linked = new LinkedConfigWriter(new AuditedDcs(certificates.dcs(), audit), settings::file);
        certificates.reconcileLink(
                file.name(), () -> status.snapshot().dcs().lastRead(), linked, settings.linkInquiry());
        api.enableEnrollment(certificates.enrollments(
                file.dcsPath(),
                new JoinDocumentBuilder(settings::file, settings::dynamic, () -> ServerConfiguration.of(settings)),
                linked,
                () -> status.snapshot().dcs().lastRead()));
        return certificates::close;
    }

    /** The state for systemd. If the HA loop has stopped cycling, the agent counts as not working. */
    private ServiceReport.Condition condition(StatusSnapshot statusSnapshot) {
        long now = clocks.monotonic().nanos();
        return new ServiceReport.Condition(
                StatusLine.of(statusSnapshot, now) + (readyToBeReplaced ? ", ready to be replaced" : ""),
                statusSnapshot.heartbeat().isAliveAt(now));
    }

    private Environment environment(DynamicConfigFile dynamicFile, Postgres postgres, Features features) {
        return new Environment(
                clocks,
                new AuditedDcs(Backends.follow(settings::file, Optional.of(file.name())), audit),
                postgres,
                new LocalDataDisk(() -> settings.file().postgresql().dataDir()),
                dynamicFile,
                members::current,
                members::isAlive,
                new LargePacketWatch(file.name(), clocks.monotonic(), members::losesLargePackets)::update,
                new LocalPrograms(),
                () -> supervisor(postgres),
                LinuxWatchdog.ofThisMachine(),
                new CleanShutdownMarker(
                        file.path().of(ClusterKey.member(file.name())),
                        file.postgresql().dataDir(),
                        file.regent().runtimeDirectory()),
                features);
    }

    /** Starts the supervisor. If it is disabled or unavailable, the agent logs a warning and runs without it. */
    private Supervision supervisor(Postgres postgres) {
        if (!file.regent().supervisor()) {
            LOG.warn(
                    "regent.supervisor is off: if this agent dies, the supervisor does not stop the primary, which risks split brain");
            return Supervision.NONE;
        }
        try {
            Supervisor supervisor = Supervisor.of(
                    clocks.monotonic(),
                    postgres::process,
                    () -> settings.lease().grace(),
                    file.postgresql().dataDir(),
                    file.postgresql().binNames().getOrDefault("postgres", "postgres"),
                    file.regent().runtimeDirectory(),
                    () -> settings.file().vip().leader());
            supervisor.start();
            return supervisor;
        } catch (IOException e) {
            LOG.warn(Supervisor.unavailable(e));
            return Supervision.NONE;
        }
    }
}
