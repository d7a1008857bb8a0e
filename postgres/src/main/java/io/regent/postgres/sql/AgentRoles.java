package io.regent.postgres.sql;

import io.regent.postgres.Authentication;
import io.regent.postgres.Credentials;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Creates the agent's roles in a new cluster. Passwords are hashed here, and statement logging is disabled for the session, so that no password reaches a
 * server log.
 */
public record AgentRoles(Authentication authentication) {

    private static final Pattern LINE_FEED = Pattern.compile("[\\r\\n]");

    static final List<String> REWIND_FUNCTIONS = List.of(
            "pg_ls_dir(text, boolean, boolean)",
            "pg_stat_file(text, boolean)",
            "pg_read_binary_file(text)",
            "pg_read_binary_file(text, bigint, bigint, boolean)");

    /** An error message if a password contains a line break; empty otherwise. The password files of {@code initdb} and libpq are line-based. */
    public Optional<String> refusal() {
        return Stream.of(
                        Map.entry("superuser", authentication.superuser()),
                        Map.entry("replication", authentication.replication()),
                        Map.entry("rewind", authentication.rewind().orElse(authentication.superuser())))
                .filter(role -> role.getValue()
                        .password()
                        .filter(LINE_FEED.asPredicate())
                        .isPresent())
                .findFirst()
                .map(role -> "postgresql.authentication.%s.password: contains a line break, and must be a single line"
                        .formatted(role.getKey()));
    }

    /** Creates or alters the superuser. */
    public void createOrAlterSuperuser(SqlSession sqlSession) throws SQLException {
        SecretStatements.run(
                sqlSession, statement -> createOrAlterRole(statement, authentication.superuser(), "SUPERUSER LOGIN"));
    }

    /** The statement that creates the superuser under this name, for a server that accepts no connections yet. */
    public String superuserCreation(String name, int majorVersion) {
        return "CREATE ROLE %s WITH SUPERUSER LOGIN%s"
                .formatted(identifier(name), passwordClause(authentication.superuser(), name, majorVersion));
    }

    /** Creates or alters the replication role and the rewind role, in one transaction. */
    public void createOrAlterReplicationAndRewindRoles(SqlSession sqlSession) throws SQLException {
        SecretStatements.run(sqlSession, statement -> {
            createOrAlterRole(statement, authentication.replication(), "REPLICATION LOGIN");
            if (authentication.rewind().isPresent()) {
                setUpRewindRole(statement, authentication.rewind().get());
            }
        });
    }

    /** Creates or alters the rewind role, which must be configured. */
    void createOrAlterRewindRole(SqlSession sqlSession) throws SQLException {
        SecretStatements.run(sqlSession, statement -> {
            setUpRewindRole(statement, authentication.rewind().orElseThrow());
        });
    }

    /** Grants CONNECT on the database to the replication and rewind roles if they lack it, as when it is revoked from PUBLIC. */
    void grantConnect(SqlSession sqlSession, String database) throws SQLException {
        List<String> roles = Stream.of(authentication.replication(), authentication.rewindRole())
                .flatMap(role -> role.username().stream())
                .toList();
        SecretStatements.run(sqlSession, statement -> {
            for (String role : roles) {
                if (hasRow(
                        statement,
                        "SELECT WHERE NOT pg_catalog.has_database_privilege(%s, %s, 'CONNECT')"
                                .formatted(literal(role), literal(database)))) {
                    statement.execute(
                            "GRANT CONNECT ON DATABASE %s TO %s".formatted(identifier(database), identifier(role)));
                }
            }
        });
    }

    /** Two lines for single-user mode that make this role a superuser. The first fails harmlessly if the role exists. */
    public static String superuserLines(String name) {
        return "CREATE ROLE %1$s\nALTER ROLE %1$s WITH SUPERUSER LOGIN\n".formatted(identifier(name));
    }

    /** The statements that add all roles to a server that has none of them, for PostgreSQL 10 and later. */
    public String creationScript() {
        var statements = new ArrayList<>(SecretStatements.DISABLE_LOGGING);
        statements.add(createRoleStatement(authentication.superuser(), "SUPERUSER LOGIN"));
        statements.add(createRoleStatement(authentication.replication(), "REPLICATION LOGIN"));
        statements.add(connectGrant(authentication.replication()));
        authentication.rewind().ifPresent(rewinder -> {
            statements.add(createRoleStatement(rewinder, "LOGIN"));
            statements.add(connectGrant(rewinder));
            statements.addAll(rewindGrants(rewinder.username().orElseThrow()));
        });
        return String.join(";\n", statements);
    }

    private static String createRoleStatement(Credentials role, String attributes) {
        return "CREATE ROLE %s WITH %s PASSWORD %s"
                .formatted(
                        identifier(role.username().orElseThrow()),
                        attributes,
                        literal(StoredPassword.scram(role.password().orElseThrow())
                                .text()));
    }

    /**
     * The statement that lets the role connect to the database {@code postgres}. {@code pg_rewind} and slot
     * synchronization need that privilege, which a hardened server has revoked from PUBLIC.
     */
    private static String connectGrant(Credentials role) {
        return "GRANT CONNECT ON DATABASE postgres TO "
                + identifier(role.username().orElseThrow());
    }

    private static List<String> rewindGrants(String role) {
        return REWIND_FUNCTIONS.stream()
                .map(function -> rewindGrant(function, role))
                .toList();
    }

    static String rewindGrant(String function, String role) {
        return "GRANT EXECUTE ON FUNCTION pg_catalog.%s TO %s".formatted(function, identifier(role));
    }

    private void setUpRewindRole(Statement statement, Credentials rewinder) throws SQLException {
        Optional<String> name = rewinder.username();
        if (name.isEmpty() || name.equals(authentication.superuser().username())) {
            return;
        }
        if (!name.equals(authentication.replication().username())) {
            createOrAlterRole(statement, rewinder, "LOGIN");
        }
        for (String grant : rewindGrants(name.get())) {
            statement.execute(grant);
        }
    }

    private static void createOrAlterRole(Statement statement, Credentials role, String attributes)
            throws SQLException {
        if (role.username().isEmpty()) {
            return;
        }
        String name = role.username().get();
        String password = passwordClause(
                role, name, statement.getConnection().getMetaData().getDatabaseMajorVersion());
        String verb = exists(statement, name) ? "ALTER" : "CREATE";
        statement.execute("%s ROLE %s WITH %s%s".formatted(verb, identifier(name), attributes, password));
    }

    private static String passwordClause(Credentials role, String name, int majorVersion) {
        boolean knowsScram = majorVersion >= StoredPassword.SCRAM_MIN_VERSION;
        return role.password()
                .filter(text -> !text.isEmpty())
                .map(text -> knowsScram ? StoredPassword.scram(text) : StoredPassword.md5(text, name))
                .map(stored -> " PASSWORD " + literal(stored.text()))
                .orElse("");
    }

    private static boolean exists(Statement statement, String name) throws SQLException {
        return hasRow(statement, "SELECT 1 FROM pg_catalog.pg_roles WHERE rolname = " + literal(name));
    }

    static boolean hasRow(Statement statement, String query) throws SQLException {
        try (var rows = statement.executeQuery(query)) {
            return rows.next();
        }
    }

    static String identifier(String name) {
        return "\"" + name.replace("\"", "\"\"") + "\"";
    }

    static String literal(String text) {
        return "'" + text.replace("'", "''") + "'";
    }
}
