package io.regent.ctl.command;

import io.regent.ctl.doctor.observation.SettingsDocument;
import io.regent.ctl.output.ClientConfiguration;
import io.regent.ctl.session.CommandContext;
import io.regent.ctl.session.Refusal;
import io.regent.ctl.session.Terminal;
import io.regent.ctl.usage.ParsedArguments;
import io.regent.ctl.usage.Syntax;
import io.regent.dcs.HostPort;
import io.regent.dcs.Member;
import io.regent.pki.PkiDirectory;
import io.regent.restapi.client.ClientTls;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** {@code dsn}: prints a member's host and port in libpq's syntax, or a client configuration that covers all members. */
public final class DsnCommand implements Command {

    private static final String PGBOUNCER = "--pgbouncer";

    @Override
    public String name() {
        return "dsn";
    }

    @Override
    public String summary() {
        return "Print host and port of a member (default: the leader)";
    }

    @Override
    public void declareSyntax(Syntax syntax) {
        CommonArguments.optionalCluster(syntax);
        CommonArguments.group(syntax);
        CommonArguments.role(syntax, "Give a dsn of any member with this role");
        syntax.text("Generate a dsn for this member", "-m", "--member");
        syntax.choice(
                "Print a connection string with all members, or an HAProxy configuration",
                List.of("libpq", "jdbc", "haproxy"),
                "--format");
        syntax.flag("With --format: connect through the members' PgBouncers", PGBOUNCER);
    }

    @Override
    public void run(ParsedArguments arguments, CommandContext commandContext) {
        Optional<String> member = arguments.text("--member");
        Optional<RoleFilter> role = arguments.text("--role").map(RoleFilter::of);
        if (member.isPresent() && role.isPresent()) {
            throw new Refusal("--role and --member are mutually exclusive options");
        }
        Optional<String> format = arguments.text("--format");
        if (arguments.has(PGBOUNCER) && (role.isPresent() || format.isEmpty())) {
            throw new Refusal(PGBOUNCER + " needs --format, and no --role: the poolers lead to the primary");
        }
        if (format.isPresent()) {
            commandContext.terminal().printLine(clientConfiguration(format.get(), arguments, commandContext));
            printLimits(format.get(), arguments.has(PGBOUNCER), commandContext.terminal());
            return;
        }
        RoleFilter filter = role.orElse(member.isPresent() ? RoleFilter.ANY : RoleFilter.LEADER);
        try (var cluster = ClusterOpener.open(arguments, commandContext)) {
            SelectedMembers selection = SelectedMembers.of(cluster, filter);
            Member found = selection
                    .findMember(member)
                    .orElseThrow(() -> new Refusal(
                            "Can not find a suitable member",
                            member.map(selection::exclusionReason).orElseGet(selection::noMemberReason)));
            HostPort address = found.address()
                    .orElseThrow(() ->
                            new Refusal(found.name() + " has not published its PostgreSQL address (conn_url) yet"));
            commandContext.terminal().printLine("host=" + address.host() + " port=" + address.port());
        }
    }

    /** Uses standard error, so that a script gets only the string. A libpq that lacks an option says so itself. */
    private static void printLimits(String format, boolean throughPoolers, Terminal terminal) {
        if (format.equals("jdbc")) {
            terminal.printError(ClientConfiguration.JDBC_LIMITS);
        } else if (format.equals("libpq") && terminal.audience() == Terminal.Audience.PERSON) {
            terminal.printError(ClientConfiguration.LIBPQ_LIMITS);
        }
        if (throughPoolers && !format.equals("haproxy")) {
            terminal.printError(ClientConfiguration.POOLER_LIMITS);
        }
    }

    private static String clientConfiguration(String format, ParsedArguments arguments, CommandContext context) {
        if (arguments.text("--member").isPresent()) {
            throw new Refusal("--format and --member are mutually exclusive options");
        }
        Optional<String> role = arguments.text("--role");
        if (role.isPresent() && format.equals("haproxy")) {
            throw new Refusal("--role is not allowed with --format haproxy, which has a port for each role");
        }
        var wanted = switch (role.orElse("primary")) {
            case "primary", "leader" -> ClientConfiguration.TargetRole.PRIMARY;
            case "replica", "standby" -> ClientConfiguration.TargetRole.STANDBY;
            case "any" -> ClientConfiguration.TargetRole.ANY;
            case String other ->
                throw new Refusal(
                        "--role: %s is not allowed with --format, it must be primary, replica or any".formatted(other));
        };
        List<Member> members = members(arguments, context);
        if (arguments.has(PGBOUNCER)
                && members.stream().map(ClientConfiguration::pooler).allMatch(Optional::isEmpty)) {
            throw new Refusal("No member has a PgBouncer. Run: regentctl pgbouncer setup");
        }
        var clients = new ClientConfiguration(members, arguments.has(PGBOUNCER));
        var file = new SettingsDocument(context.config().source().settings());
        Map<String, String> tls = tls(file);
        // A pooler has the managed certificate, even if an adopted server has kept its own.
        file.text("tls.directory").filter(_ -> arguments.has(PGBOUNCER)).ifPresent(directory -> {
            tls.put("sslmode", "verify-full");
            tls.put(
                    "sslrootcert",
                    new PkiDirectory(Path.of(directory)).caBundle().toString());
        });
        return switch (format) {
            case "libpq" -> clients.libpq(wanted, tls);
            case "jdbc" -> clients.jdbc(wanted, tls);
            default ->
                clients.haproxy(
                        restApiCa(context.config().access().get().tls()),
                        file.text("restapi.verify_client").equals(Optional.of("required")));
        };
    }

    private static List<Member> members(ParsedArguments arguments, CommandContext context) {
        try (var cluster = ClusterOpener.open(arguments, context)) {
            SelectedMembers selection = SelectedMembers.of(cluster, RoleFilter.ANY);
            if (selection.leaders().size() > 1) {
                throw new Refusal("The cluster has several Citus groups. Choose one with --group");
            }
            List<Member> members = selection.members().stream()
                    .filter(member -> member.address().isPresent())
                    .sorted(Comparator.comparing(Member::name))
                    .toList();
            if (members.isEmpty()) {
                throw new Refusal("Can not find a suitable member", selection.noMemberReason());
            }
            return members;
        }
    }

    /** The TLS options for clients, copied from the replication connection, so that clients verify the servers as the standbys do. */
    private static Map<String, String> tls(SettingsDocument file) {
        var options = new LinkedHashMap<String, String>();
        for (String name : List.of("sslmode", "sslrootcert")) {
            file.text("postgresql.authentication.replication." + name).ifPresent(value -> options.put(name, value));
        }
        return options;
    }

    private static Optional<String> restApiCa(ClientTls tls) {
        return tls.insecure()
                ? Optional.empty()
                : Optional.of(tls.authorities()
                        .map(file -> file.toAbsolutePath().toString())
                        .orElse("@system-ca"));
    }
}
