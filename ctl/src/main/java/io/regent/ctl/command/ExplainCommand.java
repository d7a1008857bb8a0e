package io.regent.ctl.command;

import io.regent.ctl.output.DecisionsText;
import io.regent.ctl.output.ExplanationText;
import io.regent.ctl.output.Format;
import io.regent.ctl.output.ReportedDecision;
import io.regent.ctl.session.CommandContext;
import io.regent.ctl.session.CommandContext.ClusterReadResult;
import io.regent.ctl.session.MemberApis;
import io.regent.ctl.session.MemberApis.RequestTimeouts;
import io.regent.ctl.session.ParallelRequests;
import io.regent.ctl.session.Refusal;
import io.regent.ctl.usage.ParsedArguments;
import io.regent.ctl.usage.Syntax;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.dcs.wire.LenientDateTime;
import io.regent.restapi.client.RestAnswer;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@code explain}: what happened last and what is awaited, or all decisions of the members, merged by time. */
public final class ExplainCommand implements Command {

    private static final List<String> FORMATS = List.of("pretty", "json");
    private static final String DEFAULT_SINCE = "1h";

    @Override
    public String name() {
        return "explain";
    }

    @Override
    public String summary() {
        return "Show what members decided and why";
    }

    @Override
    public void declareSyntax(Syntax syntax) {
        CommonArguments.members(syntax);
        syntax.text("Cluster name (default: scope in the configuration file)", "--cluster");
        syntax.text(
                "Show all decisions since this date, time or interval (e.g. 2026-03-01, 10:30, 15m, 2h)", "--since");
        syntax.flag("Show all decisions of the last hour with their inputs, instead of a summary", "--all");
        syntax.flag("Show only each member's last decision, even if it changed nothing", "--last");
        syntax.choice("Output format", FORMATS, "--format", "-f");
    }

    @Override
    public void run(ParsedArguments arguments, CommandContext commandContext) {
        Format format = arguments.text("--format").flatMap(Format::of).orElse(Format.PRETTY);
        try (var dcsCluster = commandContext.cluster(arguments.text("--cluster"))) {
            ClusterReadResult readResult = commandContext.observe(dcsCluster);
            readResult.unreachableCause().ifPresent(commandContext.terminal()::warn);
            MemberApis apis = commandContext.memberApis(
                    readResult.unreachableCause().isPresent() ? RequestTimeouts.SHORT : RequestTimeouts.DEFAULT);
            List<Member> queriedMembers = selectMembers(
                    new SelectedMembers(readResult.cluster(), dcsCluster.keyPrefix(), RoleFilter.ANY),
                    CommonArguments.members(arguments));
            var reportedDecisions = new ArrayList<ReportedDecision>();
            SortedMap<MemberName, String> unreachableMembers = new TreeMap<>();
            fetchDecisions(queriedMembers, endpoint(arguments), apis).forEach((member, answer) -> {
                switch (answer) {
                    case JournalRead(List<ReportedDecision> decisions) -> reportedDecisions.addAll(decisions);
                    case JournalUnavailable(String cause) -> unreachableMembers.put(member, cause);
                }
            });
            failIfUnanswered(queriedMembers, unreachableMembers);
            Optional<String> headline = arguments.has("--last")
                    ? Optional.empty()
                    : DecisionsText.headline(reportedDecisions, ZonedDateTime.now(ZoneId.systemDefault()));
            boolean isSummary = Stream.of("--all", "--last").noneMatch(arguments::has)
                    && arguments.text("--since").isEmpty();
            commandContext
                    .terminal()
                    .print(
                            format == Format.JSON
                                    ? DecisionsText.json(
                                            dcsCluster.name(), headline, reportedDecisions, unreachableMembers)
                                    : headline.map(sentence -> sentence + "\n\n")
                                                    .orElse("")
                                            + (isSummary
                                                    ? ExplanationText.of(
                                                            readResult.cluster(),
                                                            readResult.unreachableCause(),
                                                            reportedDecisions,
                                                            ZonedDateTime.now(ZoneId.systemDefault()))
                                                    : DecisionsText.timeline(
                                                            reportedDecisions, ZoneId.systemDefault())));
            if (format == Format.PRETTY
                    && !isSummary
                    && commandContext.terminal().columns().isPresent()) {
                // The first line has usually scrolled off the screen.
                headline.ifPresent(sentence -> commandContext.terminal().printLine("\n" + sentence));
            }
            unreachableMembers.forEach((member, cause) -> commandContext
                    .terminal()
                    .printError("Cannot get the decisions of %s: %s".formatted(member, cause)));
        }
    }

    /** The result of querying one member. */
    private sealed interface JournalResult {}

    private record JournalRead(List<ReportedDecision> decisions) implements JournalResult {}

    private record JournalUnavailable(String cause) implements JournalResult {}

    /** The named members, or all if none is named. The cluster's name among them is ignored, because other commands take it as their first argument. */
    private static List<Member> selectMembers(SelectedMembers all, List<String> names) {
        if (all.members().isEmpty()) {
            throw new Refusal(all.noMemberReason());
        }
        List<Member> wanted = names.stream()
                .filter(name -> !name.equals(all.cluster().name()) || all.has(name))
                .map(name ->
                        all.findMember(Optional.of(name)).orElseThrow(() -> new Refusal(all.exclusionReason(name))))
                .distinct()
                .toList();
        return wanted.isEmpty() ? all.members() : wanted;
    }

    private static String endpoint(ParsedArguments arguments) {
        if (arguments.has("--last")) {
            return "decisions?last=true";
        }
        String since = arguments.text("--since").orElse(DEFAULT_SINCE);
        return "decisions?since=" + URLEncoder.encode(toUtc(since), StandardCharsets.UTF_8);
    }

    /** Converts a local time to UTC, which agents of every version parse. Any other text, such as a duration, is passed on unchanged. */
    private static String toUtc(String since) {
        return LenientDateTime.read(since)
                .map(written -> written.at(ZoneId.systemDefault(), Instant.now())
                        .toInstant()
                        .toString())
                .orElse(since);
    }

    private static SortedMap<MemberName, JournalResult> fetchDecisions(
            List<Member> queriedMembers, String endpoint, MemberApis memberApis) {
        var answers = new TreeMap<MemberName, JournalResult>();
        ParallelRequests.toEach(queriedMembers, member -> memberApis.get(member, endpoint))
                .forEach((member, answer) -> answers.put(member, parseResponse(member, answer)));
        return answers;
    }

    private static JournalResult parseResponse(MemberName member, RestAnswer answer) {
        return switch (answer) {
            case RestAnswer.Replied(int status, String body, var _)
            when status == 200 ->
                ReportedDecision.of(member, body)
                        .<JournalResult>map(JournalRead::new)
                        .orElseGet(() -> new JournalUnavailable("the agent has no decision journal"));
            case RestAnswer.Replied(int status, String body, var _) when status == 400 -> throw new Refusal(body);
            case RestAnswer.Replied(int status, String _, var _) ->
                new JournalUnavailable("the agent returned no decision journal, status code=" + status);
            case RestAnswer.Unreachable(String cause) -> new JournalUnavailable("unreachable: " + cause);
            case RestAnswer.Unanswered(String cause) -> new JournalUnavailable("no response: " + cause);
        };
    }

    private static void failIfUnanswered(
            List<Member> queriedMembers, SortedMap<MemberName, String> unreachableMembers) {
        if (unreachableMembers.size() == queriedMembers.size()) {
            throw new Refusal("Cannot get the decisions of any member. "
                    + unreachableMembers.entrySet().stream()
                            .map(entry -> entry.getKey() + ": " + entry.getValue())
                            .collect(Collectors.joining("; ")));
        }
    }
}
