package io.regent.ctl.command;

import io.regent.ctl.session.CommandContext;
import io.regent.ctl.session.EmbeddedDcs;
import io.regent.ctl.session.MemberApis;
import io.regent.ctl.usage.ParsedArguments;
import io.regent.ctl.usage.Syntax;
import io.regent.dcs.Cluster;
import io.regent.dcs.Member;
import io.regent.dcs.RegentVersion;
import io.regent.dcs.raft.RaftStatus;
import io.regent.restapi.client.MemberStatus;
import io.regent.restapi.client.RestAnswer;
import java.time.Duration;
import java.util.List;

/** {@code version}: prints the versions of this tool and of a cluster's members and witnesses. */
public final class VersionCommand implements Command {

    private static final Duration DCS_TIMEOUT = Duration.ofSeconds(5);

    @Override
    public String name() {
        return "version";
    }

    @Override
    public String summary() {
        return "Show the versions of regentctl and of the members";
    }

    @Override
    public void declareSyntax(Syntax syntax) {
        CommonArguments.optionalCluster(syntax);
        CommonArguments.members(syntax);
        CommonArguments.group(syntax);
    }

    @Override
    public void run(ParsedArguments arguments, CommandContext commandContext) {
        // Scripts that call patronictl rely on getting a Patroni version.
        boolean isPatronictl = ProgramName.PROGRAM.equals("patronictl");
        String version = isPatronictl ? RegentVersion.COMPATIBLE : RegentVersion.current();
        commandContext.terminal().printData(ProgramName.PROGRAM + " version " + version + "\n");
        if (CommonArguments.cluster(arguments).isPresent()) {
            commandContext.terminal().printLine("");
            MemberApis memberApis = commandContext.memberApis();
            List<String> names = CommonArguments.members(arguments);
            try (var dcsCluster = ClusterOpener.open(arguments, commandContext)) {
                List<Member> members = dcsCluster.readAll().members(Cluster::members);
                members.stream()
                        .filter(member -> member.apiUrl().isPresent())
                        .filter(member ->
                                names.isEmpty() || names.contains(member.name().value()))
                        .forEach(member -> commandContext
                                .terminal()
                                .printLine(member.name() + ": " + versionText(member, memberApis)));
                if (!isPatronictl) {
                    EmbeddedDcs.tryStatus(commandContext.config(), DCS_TIMEOUT).stream()
                            .flatMap(status -> status.members().stream())
                            .filter(host -> members.stream()
                                    .noneMatch(member -> member.name().value().equals(nameOf(host))))
                            .filter(host -> names.isEmpty() || names.contains(nameOf(host)))
                            .forEach(host ->
                                    commandContext.terminal().printLine(nameOf(host) + ": " + versionText(host)));
                }
            }
        }
    }

    private static String nameOf(RaftStatus.Member host) {
        return host.placement().host().name().orElse(host.address().text());
    }

    /** A witness has no REST API, so it is asked as a member of the embedded DCS. */
    private static String versionText(RaftStatus.Member host) {
        return host.isReachable()
                ? "embedded DCS (Regent %s)"
                        .formatted(host.placement().version().orElse("0.4.0 or earlier"))
                : "failed to get version: this voter of the embedded DCS is unreachable";
    }

    private static String versionText(Member member, MemberApis memberApis) {
        return switch (memberApis.status(member)) {
            case RestAnswer.Replied reply ->
                MemberStatus.in(reply)
                        .map(VersionCommand::resultText)
                        .orElse("failed to get version: the response is not a JSON object");
            case RestAnswer.Unreachable(String cause) -> "failed to get version: " + cause;
            case RestAnswer.Unanswered(String cause) -> "failed to get version: " + cause;
        };
    }

    private static String resultText(MemberStatus status) {
        return "Patroni "
                + status.patroni().flatMap(MemberStatus.Agent::version).orElse("unknown")
                + status.serverVersion()
                        .map(number -> " PostgreSQL " + formatServerVersion(number))
                        .orElse("")
                + status.patroni()
                        .flatMap(MemberStatus.Agent::regent)
                        .map(" (Regent %s)"::formatted)
                        .orElse("");
    }

    /** Formats {@code server_version_num}. Versions before PostgreSQL 10 have three parts. */
    private static String formatServerVersion(int number) {
        return number >= 100_000
                ? number / 10_000 + "." + number % 10_000
                : number / 10_000 + "." + number / 100 % 100 + "." + number % 100;
    }
}
