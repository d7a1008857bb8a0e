package io.regent.agent.conversion;

import io.regent.agent.backup.StanzaTakeover;
import io.regent.agent.backup.tool.BackupFailure;
import io.regent.agent.clock.MachineClock;
import io.regent.agent.configuration.Backends;
import io.regent.agent.configuration.LiveSettings;
import io.regent.agent.configuration.ServerConfiguration;
import io.regent.agent.setup.SoleVoter;
import io.regent.dcs.Cluster;
import io.regent.dcs.Deadline;
import io.regent.dcs.DynamicConfig;
import io.regent.dcs.move.DcsClients;
import io.regent.dcs.operation.ConversionRecord;
import io.regent.dcs.operation.ConversionStage;
import io.regent.dcs.operation.ConvertedHost;
import io.regent.operation.conversion.HostReport;
import io.regent.operation.conversion.StageResult;
import io.regent.pki.PkiDirectory;
import io.regent.pki.PkiState;
import io.regent.pki.RunningHosts;
import io.regent.postgres.LoginRole;
import io.regent.postgres.directory.FileMoves;
import io.regent.postgres.sql.ServerEncryption;
import io.regent.restapi.RestApiSettings;
import io.regent.settings.ConversionDirectory;
import io.regent.settings.yaml.Yaml;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Converts this host, by {@link Overrides} and a reload.
 *
 * @param reload reads the configuration again, and starts or stops the services that it names. It returns when they run
 */
public record LocalConversionHost(LiveSettings settings, Runnable reload, MachineClock clock, InstantSource time)
        implements ConversionHost {

    private static final Duration SERVER_RELOAD_TIMEOUT = Duration.ofSeconds(45);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    @Override
    public HostReport examine(Cluster cluster) throws IOException, InterruptedException {
        return new HostSurvey(settings).report(cluster, new StanzaTakeover(settings, clock).survey());
    }

    @Override
    public DcsClients openDcsClients() {
        return Backends.clients(settings::file);
    }

    private MemberFiles files() {
        return new MemberFiles(settings);
    }

    @Override
    public StageResult perform(ConversionStage stage, ConversionRecord state, Cluster cluster)
            throws IOException, InterruptedException {
        if (stage == ConversionStage.REPOSITORY || stage == ConversionStage.BACKUPS) {
            return takeOverBackups(stage, state, cluster);
        }
        if (stage == ConversionStage.ROLES) {
            return changeRoles(state);
        }
        var overrides = new Overrides(state, settings.file());
        if (stage == ConversionStage.KEYS) {
            return state.has(stage) ? createKey() : deleteKey();
        }
        if (stage == ConversionStage.TRUST && state.has(stage)) {
            enroll(state, cluster, overrides);
        }
        if (stage == ConversionStage.VOTERS && state.has(stage) && state.hosts().size() == 1) {
            SoleVoter.permitFirstStart(overrides.raftDirectory());
        }
        Map<String, Object> document = overrides.document();
        if (stage == ConversionStage.FINISH && document.isEmpty()) {
            return StageResult.DONE;
        }
        if (stage == ConversionStage.FINISH) {
            document = overrides.finished(files().ownDocument());
        }
        apply(Optional.of(document).filter(given -> !given.isEmpty()).map(Yaml::write));
        if (stage == ConversionStage.SERVE
                && state.has(stage)
                && state.host(settings.file().name()).orElseThrow().verifiesMembers()) {
            awaitServerCertificate();
        }
        if (stage == ConversionStage.VOTERS && !state.has(stage)) {
            FileMoves.delete(overrides.raftDirectory());
        }
        return StageResult.noting(
                stage == ConversionStage.FINISH
                        ? files().finish()
                                .map(command -> "Run as root on %s: %s"
                                        .formatted(settings.file().name(), command))
                        : Optional.empty());
    }

    private StageResult changeRoles(ConversionRecord state) throws IOException {
        List<LoginRole> roles = NewRoles.of(state.host(settings.file().name()).orElseThrow());
        if (state.has(ConversionStage.ROLES)) {
            new NewRoles(settings).create(roles);
        } else {
            new NewRoles(settings).drop(roles);
        }
        return StageResult.DONE;
    }

    /** An abort must not depend on the repository, so a failure there is only noted. */
    private StageResult takeOverBackups(ConversionStage stage, ConversionRecord state, Cluster cluster)
            throws IOException, InterruptedException {
        var takeover = new StanzaTakeover(settings, clock);
        DynamicConfig planned = state.applied(ConversionStage.BACKUPS, DynamicConfig.EMPTY);
        try {
            if (stage == ConversionStage.REPOSITORY && state.has(stage)) {
                if (state.confirmed().isEmpty()) {
                    takeover.mark(planned);
                }
                takeover.attach(planned);
                if (cluster.isLedBy(settings.file().name())) {
                    takeover.archiveHistory(planned);
                }
                return StageResult.DONE;
            }
            takeover.unmark(planned);
            if (state.has(stage)) {
                takeover.awaitArchiving(planned);
            }
            return StageResult.DONE;
        } catch (BackupFailure e) {
            if (state.has(stage)) {
                throw new IOException(e.getMessage(), e);
            }
            return StageResult.noting(Optional.ofNullable(e.getMessage()));
        }
    }

    /** With another certificate, the next stage would lock the agents out of this server. */
    private void awaitServerCertificate() throws IOException {
        var wanted = Optional.of(
                new PkiDirectory(files().directory().tls()).certificate().toString());
        Deadline limit = Deadline.after(clock.nanos(), SERVER_RELOAD_TIMEOUT);
        while (!ServerEncryption.of(ServerConfiguration.of(settings))
                .certificate()
                .equals(wanted)) {
            if (limit.passedAt(clock.nanos())) {
                throw new IOException(
                        "PostgreSQL does not use its new certificate. If ALTER SYSTEM has set ssl or ssl_cert_file, reset that. Otherwise see the server log");
            }
            clock.park(POLL_INTERVAL);
        }
    }

    private StageResult createKey() throws IOException {
        Path tls = files().directory().tls();
        files().createDirectory(tls);
        return new StageResult(Optional.of(RunningHosts.createKey(new PkiDirectory(tls))), Optional.empty());
    }

    /** Deletes only what the conversion has created. */
    private StageResult deleteKey() throws IOException {
        ConversionDirectory directory = files().directory();
        FileMoves.delete(directory.tls());
        Files.deleteIfExists(directory.secrets().resolve(Overrides.ADMIN_FILE));
        Files.deleteIfExists(directory.secrets().resolve(Overrides.READER));
        return StageResult.DONE;
    }

    private void enroll(ConversionRecord state, Cluster cluster, Overrides overrides) throws IOException {
        var pki = new PkiDirectory(files().directory().tls());
        RunningHosts.enroll(pki, PkiState.in(cluster).orElseThrow(() -> new IOException("the DCS has no CA")), time);
        ConvertedHost host = state.host(settings.file().name()).orElseThrow();
        if (host.getsLogin()) {
            for (String name : List.of(Overrides.ADMIN_FILE, Overrides.READER)) {
                files().write(
                                files().directory().secrets().resolve(name),
                                RunningHosts.sharedPassword(pki, name) + "\n");
            }
        }
        if (host.hadApiCertificate() && host.getsApiCertificate() && !Files.exists(overrides.bothAuthorities())) {
            var both = new StringBuilder(Files.readString(pki.caBundle()));
            for (String file : Stream.of(
                            settings.file().ctl().cacert(),
                            settings.file().restapi().tls().flatMap(RestApiSettings.Tls::cafile))
                    .flatMap(Optional::stream)
                    .toList()) {
                both.append('\n').append(Files.readString(Path.of(file)));
            }
            files().write(overrides.bothAuthorities(), both.toString());
        }
    }

    /** Puts the former overrides back if the new ones do not work, because the agent could not start with them either. */
    private void apply(Optional<String> overrides) throws IOException {
        Optional<String> before = files().overrides();
        files().setOverrides(overrides);
        try {
            reload.run();
            if (!settings.isCurrent()) {
                throw new IOException("the agent has not accepted its configuration file. See its log");
            }
        } catch (IOException | RuntimeException e) {
            files().setOverrides(before);
            reload.run();
            throw e;
        }
    }
}
