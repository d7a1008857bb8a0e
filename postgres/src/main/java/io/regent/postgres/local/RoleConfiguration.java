package io.regent.postgres.local;

import io.regent.postgres.ControlData;
import io.regent.postgres.Outcome;
import io.regent.postgres.PostgresSettings;
import io.regent.postgres.Role;
import io.regent.postgres.ServerFacts;
import io.regent.postgres.ServerRole;
import io.regent.postgres.StartAs;
import io.regent.postgres.Upstream;
import io.regent.postgres.control.DataDirectory;
import io.regent.postgres.directory.SocketDirectories;
import io.regent.postgres.parameters.ControlledParameters;
import io.regent.postgres.server.LinuxServerProcess;
import io.regent.postgres.server.ParameterCheck;
import io.regent.postgres.server.Tools;
import io.regent.postgres.sql.LeaderProbe;
import io.regent.postgres.sql.Queries;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Works out what the settings mean for the server in its role, and keeps its configuration files so. */
final class RoleConfiguration {

    /** Whom the standby was last told to follow; nobody is an answer, too. */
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

    /** What the settings mean for the server in the role that its data directory gives it. */
    PreparedSettings prepared(PostgresSettings settings) throws PreparedSettings.Unusable, InterruptedException {
        return new DataDirectory(settings.dataDir()).isStandby()
                ? prepared(settings, standbyRole(settings, following.flatMap(Following::upstream)))
                : prepared(settings, ServerRole.PRIMARY);
    }

    private PreparedSettings prepared(PostgresSettings settings, ServerRole role)
            throws PreparedSettings.Unusable, InterruptedException {
        PostgresSettings mine = settings.as(role);
        PreparedSettings known = prepared.get(mine);
        if (known == null) {
            known = PreparedSettings.of(mine, process, check, standbys);
            prepared.put(mine, known);
        }
        return known;
    }

    /** Parameters of the settings that are left out, with the reasons. */
    List<String> refusedParameters() {
        return check.refused();
    }

    /** The settings or the data are others now. */
    void forget() {
        prepared.clear();
    }

    /** What is remembered is what was last asked for; a server that was adopted says itself whom it follows. */
    void adopt(ServerFacts facts) {
        if (following.isEmpty() && facts.role() == Role.STANDBY) {
            following = Optional.of(new Following(facts.upstream()));
        }
    }

    /**
     * From now on the standby follows the upstream. During a password rotation this logs in there. Writing the files must not: before a promotion
     * the upstream is lost, and the attempt would time out.
     */
    void follow(PostgresSettings settings, Optional<Upstream> upstream) {
        upstream.ifPresent(server -> new LeaderProbe(settings)
                .learnPasswords(server, List.of(settings.authentication().replication())));
        following = Optional.of(new Following(upstream));
    }

    /** From where the standby has its log, as far as it is known; empty for a primary. */
    Optional<Upstream> upstream(PostgresSettings settings) {
        return new DataDirectory(settings.dataDir()).isStandby()
                ? following.flatMap(Following::upstream)
                : Optional.empty();
    }

    /** Writes the files for a start, which fixes what the server is. */
    Start forStart(PostgresSettings settings, StartAs as)
            throws IOException, InterruptedException, PreparedSettings.Unusable {
        SocketDirectories.makeWithinData(settings);
        return switch (as) {
            case StartAs.Primary() -> {
                PreparedSettings now = prepared(settings, ServerRole.PRIMARY);
                now.files().writeForPrimary(now.controlled());
                now.files().signalPrimary();
                yield new Start(now, now.controlled());
            }
            case StartAs.Standby(Optional<Upstream> upstream) -> {
                PreparedSettings now = prepared(settings, standbyRole(settings, upstream));
                ControlledParameters raised = forStandby(now);
                standbys.wantForStandbyStart(settings);
                follow(settings, upstream);
                now.files().writeForStandby(raised, upstream);
                now.files().signalStandby();
                yield new Start(now, raised);
            }
        };
    }

    /** What to start and with which parameters. */
    record Start(PreparedSettings prepared, ControlledParameters controlled) {

        /** What this start makes of the settings; what is wrong with them was told when they were read. */
        List<String> warnings() {
            return controlled.warnings().stream()
                    .filter(warning -> !prepared.controlled().warnings().contains(warning))
                    .toList();
        }
    }

    /** Brings the files to the running server. Two at a time would leave what the slower one meant. */
    synchronized Outcome writeAndReload(PostgresSettings settings)
            throws IOException, SQLException, InterruptedException, PreparedSettings.Unusable {
        var data = new DataDirectory(settings.dataDir());
        PreparedSettings now = prepared(settings);
        if (data.content() != DataDirectory.Content.CLUSTER
                || now.marker().work().isPresent()) {
            return new Outcome.Done();
        }
        if (data.isStandby()) {
            Optional<Upstream> upstream = followed(settings);
            PreparedSettings standby = prepared(settings, standbyRole(settings, upstream));
            standby.files().writeForStandby(forStandby(standby), upstream);
        } else {
            now.files().writeForRunningPrimary(now.controlled());
        }
        return process.adopt(data).isPresent() ? now.control().reload() : new Outcome.Done();
    }

    private Optional<Upstream> followed(PostgresSettings settings) throws SQLException {
        Following known = following.orElse(null);
        if (known == null) {
            known = new Following(process.isAlive() ? Queries.upstream(settings) : Optional.empty());
        }
        return known.upstream();
    }

    /** No less than the data needs that a standby, or a server that recovers, starts from. */
    static ControlledParameters forStandby(PreparedSettings now) throws InterruptedException {
        return new Tools(now.settings())
                .control()
                .map(ControlData::settings)
                .map(now.controlled()::notBelow)
                .orElse(now.controlled());
    }

    /** Whoever follows the other cluster leads this one. */
    private static ServerRole standbyRole(PostgresSettings settings, Optional<Upstream> upstream) {
        return settings.remote().filter(remote -> remote.isFollowedBy(upstream)).isPresent()
                ? ServerRole.STANDBY_LEADER
                : ServerRole.REPLICA;
    }
}
