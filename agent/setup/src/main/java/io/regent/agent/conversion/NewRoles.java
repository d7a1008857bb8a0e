package io.regent.agent.conversion;

import io.regent.agent.adoption.Adoption;
import io.regent.agent.configuration.LiveSettings;
import io.regent.agent.configuration.ServerConfiguration;
import io.regent.agent.setup.MemberAdmission;
import io.regent.dcs.Cluster;
import io.regent.dcs.HostPort;
import io.regent.dcs.operation.ConvertedHost;
import io.regent.operation.conversion.HostReport;
import io.regent.pki.PkiDirectory;
import io.regent.pki.RunningHosts;
import io.regent.postgres.Authentication;
import io.regent.postgres.Credentials;
import io.regent.postgres.LoginRole;
import io.regent.postgres.PostgresSettings;
import io.regent.postgres.ServerRole;
import io.regent.postgres.Upstream;
import io.regent.postgres.files.AuthFileReader;
import io.regent.postgres.sql.AddedRoles;
import io.regent.postgres.sql.AgentObjects;
import io.regent.postgres.sql.ServerEncryption;
import io.regent.settings.ConversionDirectory;
import io.regent.settings.HbaReview;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Gives the agents the roles of an adopted server where they lack them: a superuser that can log in from another host, and a role for {@code pg_rewind}. An
 * existing role never gets a new password, because the operator may use one that the file does not have.
 */
record NewRoles(LiveSettings settings) {

    private static final int SCRAM_MIN_VERSION = 10;
    private static final int REWIND_ROLE_MIN_VERSION = 11;

    static List<LoginRole> of(ConvertedHost host) {
        return host.newRoles().stream()
                .flatMap(word -> LoginRole.of(word).stream())
                .toList();
    }

    static Path passwordFile(ConversionDirectory directory, LoginRole role) {
        return directory.secrets().resolve(role.word());
    }

    static Path nextPasswordFile(ConversionDirectory directory, LoginRole role) {
        return directory.secrets().resolve(role.word() + ".next");
    }

    /** A new role verifies the server as the role that it replaces does. */
    static Map<String, String> options(Authentication present, LoginRole role) {
        var options = new TreeMap<>(present.of(role).orElse(present.superuser()).options());
        options.keySet().retainAll(List.of("sslmode", "sslrootcert", "sslcrl", "sslcrldir"));
        return options;
    }

    static List<LoginRole> missing(Authentication present, int majorVersion) {
        var roles = new ArrayList<LoginRole>();
        Credentials superuser = present.superuser();
        if (!superuser.hasSecret()) {
            roles.add(LoginRole.SUPERUSER);
        }
        if (majorVersion >= REWIND_ROLE_MIN_VERSION
                && present.rewindRole().username().equals(superuser.username())) {
            roles.add(LoginRole.REWIND);
        }
        return roles;
    }

    /** Changes nothing. */
    HostReport.Roles survey(ServerEncryption server, Cluster cluster) throws IOException {
        var users = new TreeMap<String, String>();
        missing(settings.file().postgresql().authentication(), server.majorVersion())
                .forEach(role -> users.put(role.word(), Adoption.defaultUser(role)));
        if (users.isEmpty()) {
            return HostReport.Roles.COMPLETE;
        }
        if (server.majorVersion() < SCRAM_MIN_VERSION) {
            return new HostReport.Roles(users, List.of(), List.of("The new roles need PostgreSQL 10 or later"));
        }
        var obstacles = new ArrayList<String>();
        objects()
                .droppableRoles(List.copyOf(users.values()))
                .forEach(name -> obstacles.add(
                        "The role %s exists already. Rename it, or name it in postgresql.authentication, with its password"
                                .formatted(name)));
        List<String> lines = MemberAdmission.linesForNewRoles(
                new AuthFileReader(server.majorVersion()).lines(server.hbaFile()), users, cluster);
        if (!lines.isEmpty() && !takesHbaFromDcs()) {
            obstacles.add(
                    "Its pg_hba is not that of the dynamic configuration. Put these lines first, and reload:\n    "
                            + String.join("\n    ", lines));
        }
        return new HostReport.Roles(users, lines, obstacles);
    }

    private boolean takesHbaFromDcs() {
        var server = settings.cluster().server();
        return !settings.file().postgresql().overrides().containsKey("pg_hba")
                && !server.parameters().containsKey("hba_file")
                && server.pgHba()
                        .filter(lines -> !lines.isEmpty())
                        .filter(lines -> Stream.of(ServerRole.values())
                                .allMatch(
                                        role -> HbaReview.entries(server, role).equals(lines)))
                        .isPresent();
    }

    /** Writes the passwords, and creates the roles on a primary. Fails until they can log in to this server, so that no failover loses them afterwards. */
    void create(List<LoginRole> roles) throws IOException {
        PostgresSettings present = ServerConfiguration.of(settings);
        Authentication logins = present.authentication();
        var wanted = new Authentication(
                roles.contains(LoginRole.SUPERUSER) ? generate(LoginRole.SUPERUSER) : logins.superuser(),
                logins.replication(),
                roles.contains(LoginRole.REWIND) ? Optional.of(generate(LoginRole.REWIND)) : logins.rewind());
        var added = new AddedRoles(present, wanted);
        if (!objects().isInRecovery()) {
            added.create();
        }
        HostPort address = settings.file().postgresql().connectAddress();
        added.requireLogins(
                roles.contains(LoginRole.REWIND) && !isDelayedStandby()
                        ? Optional.of(
                                new Upstream(present.memberName(), address.host(), address.port(), Optional.empty()))
                        : Optional.empty());
    }

    private Credentials generate(LoginRole role) throws IOException {
        var files = new MemberFiles(settings);
        var pki = new PkiDirectory(settings.file().tls().orElseThrow().directory());
        String password = RunningHosts.sharedPassword(pki, "postgresql." + role.word());
        files.write(passwordFile(files.directory(), role), password + "\n");
        return new Credentials(
                Optional.of(Adoption.defaultUser(role)),
                Optional.of(password),
                options(settings.file().postgresql().authentication(), role));
    }

    /** Drops the roles on a primary, and deletes the passwords. Fails on a standby until the roles are gone there too. */
    void drop(List<LoginRole> roles) throws IOException {
        AgentObjects objects = objects();
        List<String> existing =
                objects.droppableRoles(roles.stream().map(Adoption::defaultUser).toList());
        if (!existing.isEmpty() && !isDelayedStandby()) {
            if (objects.isInRecovery()) {
                throw new ConversionHost.Pending("its PostgreSQL still has the role " + existing.getFirst());
            }
            objects.disown(existing);
            objects.dropRoles(existing);
        }
        ConversionDirectory directory = new MemberFiles(settings).directory();
        for (LoginRole role : roles) {
            Files.deleteIfExists(passwordFile(directory, role));
            Files.deleteIfExists(nextPasswordFile(directory, role));
        }
    }

    private boolean isDelayedStandby() throws IOException {
        return ServerConfiguration.of(settings)
                        .forRole(ServerRole.REPLICA)
                        .parameters()
                        .containsKey("recovery_min_apply_delay")
                && objects().isInRecovery();
    }

    private AgentObjects objects() {
        return new AgentObjects(ServerConfiguration.of(settings));
    }
}
