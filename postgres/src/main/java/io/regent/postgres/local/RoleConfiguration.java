package io.regent.postgres.local;

import io.regent.postgres.ControlData;
import io.regent.postgres.Lockout;
import io.regent.postgres.Outcome;
import io.regent.postgres.PostgresSettings;
import io.regent.postgres.Role;
import io.regent.postgres.ServerFacts;
import io.regent.postgres.ServerRole;
import io.regent.postgres.StartAs;
import io.regent.postgres.SyncNames;
import io.regent.postgres.Upstream;
import io.regent.postgres.control.DataDirectory;
import io.regent.postgres.directory.ApplyWorkerHold;
import io.regent.postgres.directory.ConfigurationFiles;
import io.regent.postgres.directory.LockoutFiles;
import io.regent.postgres.directory.SlotGateFiles;
import io.regent.postgres.directory.SocketDirectories;
import io.regent.postgres.parameters.ControlledParameters;
import io.regent.postgres.server.LinuxServerProcess;
import io.regent.postgres.server.ParameterCheck;
import io.regent.postgres.server.PostgresTools;
import io.regent.postgres.sql.LeaderProbe;
import io.regent.postgres.sql.Queries;
import java.io.IOException;
import java.sql.SQLException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Derives the effective settings for the server's role, and writes them to its configuration files. */
final class RoleConfiguration {

    private static final Logger LOG = LoggerFactory.getLogger(RoleConfiguration.class);

    /** The upstream that the standby was last configured to follow. An empty upstream means "none", as opposed to "unknown". */
    private record Following(Optional<Upstream> upstream) {}

    private final LinuxServerProcess process;
    private final SyncStandbys standbys;
    private final ParameterCheck check = new ParameterCheck();
    private final Map<PostgresSettings, PreparedSettings> prepared = new ConcurrentHashMap<>();
    private volatile Optional<Following> following = Optional.empty();

    RoleConfiguration(LinuxServerProcess process, SyncStandbys standbys) {
        this.process = process;
        this.standbys = standbys;
    }

    /** The prepared settings for the role that the data directory's signal files indicate. */
    PreparedSettings prepared(PostgresSettings settings) throws PreparedSettings.Unusable, InterruptedException {
        return new DataDirectory(settings.dataDir()).isStandby()
                ? prepared(settings, standbyRole(settings, following.flatMap(Following::upstream)))
                : prepared(settings, ServerRole.PRIMARY);
    }

    private PreparedSettings prepared(PostgresSettings settings, ServerRole role)
            throws PreparedSettings.Unusable, InterruptedException {
        PostgresSettings roleSettings = withSafeIndexUse(settings.forRole(role));
        PreparedSettings cached = prepared.get(roleSettings);
        if (cached == null) {
            cached = PreparedSettings.of(roleSettings, process, check, standbys);
            prepared.put(roleSettings, cached);
        }
        return cached;
    }

    /** No single index can be marked as invalid on a standby, or before a start. So an outdated one keeps clients from all indexes. */
    private static PostgresSettings withSafeIndexUse(PostgresSettings settings) {
        var collations = new IndexCollations(new DataDirectory(settings.dataDir()));
        if (!collations.avoidsIndexes()) {
            return settings;
        }
        var all = new LinkedHashMap<>(settings.parameters());
        List.of("enable_indexscan", "enable_indexonlyscan", "enable_bitmapscan").forEach(name -> all.put(name, "off"));
        if (collations.refusesWrites()) {
            all.put("default_transaction_read_only", "on");
        }
        return settings.withParameters(all);
    }

    /** The configured parameters that the server rejects, with the reasons. */
    List<String> refusedParameters() {
        return check.refused();
    }

    /** Clears the cache of prepared settings. Call it when the settings or the data directory have changed. */
    void clearCache() {
        prepared.clear();
    }

    /** Takes the upstream from a standby that was already running when the agent started. An upstream that the agent has set is not overwritten. */
    void adopt(ServerFacts facts) {
        if (following.isEmpty() && facts.role() == Role.STANDBY) {
            following = Optional.of(new Following(facts.upstream()));
        }
    }

    /**
     * Records the standby's new upstream. During a password rotation, this logs in there to find the current password. That is not done when the files are
     * written, because the upstream is down before a promotion, and the login would time out.
     */
    void follow(PostgresSettings settings, Optional<Upstream> upstream) {
        upstream.ifPresent(server -> new LeaderProbe(settings)
                .learnPasswords(server, List.of(settings.authentication().replication())));
        following = Optional.of(new Following(upstream));
    }

    /** The standby's upstream, if it is known; empty for a primary. */
    Optional<Upstream> upstream(PostgresSettings settings) {
        return new DataDirectory(settings.dataDir()).isStandby()
                ? following.flatMap(Following::upstream)
                : Optional.empty();
    }

    /** Writes the configuration and signal files for a start in the given role. */
    Start forStart(PostgresSettings settings, StartAs as)
            throws IOException, InterruptedException, PreparedSettings.Unusable {
        SocketDirectories.createInDataDirectory(settings);
        new SlotGateFiles(new DataDirectory(settings.dataDir())).markFree();
        new IndexCollations(new DataDirectory(settings.dataDir())).beforeStart(new CollationLibraries(settings));
        if (!(as instanceof StartAs.Standby(var upstream) && upstream.isPresent())) {
            lockOutBeforeStart(settings);
        }
        // An earlier hold has the library path of its time.
        new ApplyWorkerHold(new DataDirectory(settings.dataDir())).end();
        Start start = writeForStart(settings, as);
        var _ = holdApplyWorkers(settings);
        return start;
    }

    private Start writeForStart(PostgresSettings settings, StartAs as)
            throws IOException, InterruptedException, PreparedSettings.Unusable {
        return switch (as) {
            case StartAs.Primary() -> {
                PreparedSettings preparedSettings = prepared(settings, ServerRole.PRIMARY);
                preparedSettings.files().writeForPrimary(preparedSettings.controlled());
                preparedSettings.files().signalPrimary();
                yield new Start(preparedSettings, preparedSettings.controlled());
            }
            case StartAs.Standby(Optional<Upstream> upstream) -> {
                PreparedSettings preparedSettings = prepared(settings, standbyRole(settings, upstream));
                ControlledParameters raised = forStandby(preparedSettings);
                standbys.resetForStandbyStart(settings);
                follow(settings, upstream);
                preparedSettings.files().writeForStandby(raised, upstream);
                preparedSettings.files().signalStandby();
                yield new Start(preparedSettings, raised);
            }
        };
    }

    /** Adds an {@link ApplyWorkerHold} to a lockout that has none, and returns whether it did. A failure keeps only a subscriber down. */
    synchronized boolean holdApplyWorkers(PostgresSettings settings)
            throws IOException, InterruptedException, PreparedSettings.Unusable {
        var data = new DataDirectory(settings.dataDir());
        var hold = new ApplyWorkerHold(data);
        if (new LockoutFiles(data).state() != Lockout.IN_FORCE || hold.exists()) {
            return false;
        }
        try {
            hold.begin(new PostgresTools(settings)
                    .configuredValue(ApplyWorkerHold.PARAMETER)
                    .orElseThrow(() -> new IOException("postgres -C %s failed".formatted(ApplyWorkerHold.PARAMETER))));
            prepared(settings).files().writeApplyWorkerHold();
        } catch (IOException e) {
            if (hold.isNeeded()) {
                throw new IOException(
                        "cannot hold back apply workers, which would confirm rows that no standby has: "
                                + e.getMessage(),
                        e);
            }
            LOG.warn("Cannot hold back apply workers: {}. The last checkpoint shows no subscription", e.getMessage());
        }
        return hold.exists();
    }

    /** Ends the hold, if there is one. The next reload restores the library path. */
    synchronized void releaseApplyWorkers(PostgresSettings settings)
            throws IOException, InterruptedException, PreparedSettings.Unusable {
        var hold = new ApplyWorkerHold(new DataDirectory(settings.dataDir()));
        if (hold.exists()) {
            hold.end();
            prepared(settings).files().writeApplyWorkerHold();
        }
    }

    /** Puts a stored lockout in force, unless the server commits alone. A file that the agent cannot write must not keep the server down. */
    private void lockOutBeforeStart(PostgresSettings settings)
            throws IOException, InterruptedException, PreparedSettings.Unusable {
        var lockout = new LockoutFiles(new DataDirectory(settings.dataDir()));
        ConfigurationFiles files = prepared(settings).files();
        boolean commitsAlone = settings.synchronousMode()
                && standbys.wanted().orElseGet(SyncNames.Nobody::new) instanceof SyncNames.Nobody;
        if (commitsAlone || lockout.state() != Lockout.AT_NEXT_START) {
            return;
        }
        lockout.beforeStart();
        try {
            files.writeHba(lockout.rulesInForce());
        } catch (IOException e) {
            lockout.suspend();
            LOG.error(
                    "Cannot lock clients out: {}. After this start they can see commits that no standby has. Let the agent write pg_hba.conf",
                    e.getMessage());
        }
    }

    /** The prepared settings and the command-line parameters for one start. */
    record Start(PreparedSettings prepared, ControlledParameters controlled) {

        /** The warnings that are specific to this start. The others were logged when the settings were read. */
        List<String> warnings() {
            return controlled.warnings().stream()
                    .filter(warning -> !prepared.controlled().warnings().contains(warning))
                    .toList();
        }
    }

    /** Writes the configuration files, and reloads the server if it is running. Synchronized, so that a slower call cannot overwrite a newer configuration. */
    synchronized Outcome writeAndReload(PostgresSettings settings)
            throws IOException, SQLException, InterruptedException, PreparedSettings.Unusable {
        var data = new DataDirectory(settings.dataDir());
        PreparedSettings preparedSettings = prepared(settings);
        if (data.content() != DataDirectory.Content.CLUSTER
                || preparedSettings.marker().work().isPresent()) {
            return new Outcome.Done();
        }
        if (data.isStandby()) {
            Optional<Upstream> upstream = followedUpstream(settings);
            PreparedSettings standby = prepared(settings, standbyRole(settings, upstream));
            standby.files().writeForStandby(forStandby(standby), upstream);
        } else {
            preparedSettings.files().writeForRunningPrimary(preparedSettings.controlled());
        }
        return process.adopt(data).isPresent() ? preparedSettings.control().reload() : new Outcome.Done();
    }

    /** Stores the rules of a lockout as being in force, and writes them into {@code pg_hba.conf}. */
    synchronized void writeLockout(PostgresSettings settings, Collection<String> rules)
            throws IOException, InterruptedException, PreparedSettings.Unusable {
        new LockoutFiles(new DataDirectory(settings.dataDir())).writeInForce(rules);
        prepared(settings).files().writeHba(rules);
    }

    /** Takes the rules of a lockout out of the server. The state changes last, so that the next agent repeats this if the agent dies in between. */
    synchronized void suspendLockout(PostgresSettings settings)
            throws IOException, InterruptedException, PreparedSettings.Unusable {
        prepared(settings).files().writeHba(List.of());
        releaseApplyWorkers(settings);
        process.reloadAll();
        new LockoutFiles(new DataDirectory(settings.dataDir())).suspend();
    }

    private Optional<Upstream> followedUpstream(PostgresSettings settings) throws SQLException {
        Following previous = following.orElse(null);
        if (previous == null) {
            previous = new Following(process.isAlive() ? Queries.upstream(settings) : Optional.empty());
        }
        return previous.upstream();
    }

    /** The controlled parameters, raised to the values in the control file where necessary. Recovery does not work with lower values. */
    static ControlledParameters forStandby(PreparedSettings preparedSettings) throws InterruptedException {
        return new PostgresTools(preparedSettings.settings())
                .readControlData()
                .map(ControlData::settings)
                .map(preparedSettings.controlled()::raiseToControlFile)
                .orElse(preparedSettings.controlled());
    }

    /**
     * The role of a standby with this upstream. A standby that replicates from the remote cluster is the standby
     * leader.
     */
    private static ServerRole standbyRole(PostgresSettings settings, Optional<Upstream> upstream) {
        return settings.remote().filter(remote -> remote.isFollowedBy(upstream)).isPresent()
                ? ServerRole.STANDBY_LEADER
                : ServerRole.REPLICA;
    }
}
