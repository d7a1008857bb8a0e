package io.regent.ctl.upgrade;

import io.regent.ctl.command.ClusterOpener;
import io.regent.ctl.command.Command;
import io.regent.ctl.command.CommonArguments;
import io.regent.ctl.session.CommandContext;
import io.regent.ctl.session.Refusal;
import io.regent.ctl.usage.ParsedArguments;
import io.regent.ctl.usage.Syntax;
import io.regent.dcs.MemberName;
import io.regent.dcs.operation.UpgradeRecord;
import io.regent.operation.model.OperationRequest;
import io.regent.operation.model.Submission;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** {@code upgrade}: a major upgrade of PostgreSQL. */
public final class UpgradeCommand implements Command {

    private static final String ACTION = "{plan|rehearse|run|status|resume|abort|rollback|finish}";
    private static final String TO = "--to";
    private static final String MODE = "--mode";
    private static final String BIN_DIR = "--bin-dir";
    private static final String KEEP = "--keep";
    private static final String MEMBER = "--member";
    private static final String SCRIPT = "--check-script";
    private static final String TIMEOUT = "--timeout";

    @Override
    public String name() {
        return "upgrade";
    }

    @Override
    public String summary() {
        return "Upgrade PostgreSQL to a new major version";
    }

    @Override
    public void declareSyntax(Syntax syntax) {
        syntax.argument(ACTION, "1", "plan", "rehearse", "run", "status", "resume", "abort", "rollback", "finish");
        CommonArguments.optionalCluster(syntax);
        CommonArguments.group(syntax);
        syntax.option("INTEGER", "The new major version, like 18 [for plan: the newest on this host]", TO);
        syntax.choice("How pg_upgrade transfers files [link]", UpgradeRecord.Goal.MODES, MODE);
        syntax.text("Directory of the new binaries on every host [found beside the old ones]", BIN_DIR);
        syntax.text("The standby that stays on the old version for a rollback, or none [one of two or more]", KEEP);
        syntax.text("The member that rehearses, or that a rollback promotes", MEMBER);
        syntax.text("Program on the rehearsing host that checks the upgraded copy", SCRIPT);
        syntax.option(
                "INTEGER",
                "Seconds that a step may make no progress [" + Submission.DEFAULT_TIMEOUT.toSeconds() + "]",
                TIMEOUT);
        CommonArguments.force(syntax);
        syntax.remarks(
                "plan checks every host and changes nothing. rehearse upgrades a copy on a standby's host. run upgrades the cluster.",
                "abort is possible until pg_upgrade has ended. After that, rollback returns to the old version and loses all commits since the upgrade. finish deletes the old data.",
                "Exit code: 0 done, 1 stopped or refused, 2 usage error.");
    }

    @Override
    public void run(ParsedArguments arguments, CommandContext commandContext) {
        String action = arguments.argument(ACTION).orElseThrow();
        List.of(MODE, BIN_DIR, KEEP).forEach(option -> onlyWith(arguments, option, "plan", "rehearse", "run"));
        onlyWith(arguments, MEMBER, "rehearse", "rollback");
        onlyWith(arguments, SCRIPT, "rehearse");
        Optional<MemberName> member =
                matching(arguments, MEMBER, "\\S.*", "the name of a member").map(MemberName::new);
        Duration timeout = matching(arguments, TIMEOUT, "[1-9][0-9]*", "at least 1")
                .map(Integer::parseInt)
                .map(Duration::ofSeconds)
                .orElse(Submission.DEFAULT_TIMEOUT);
        try (var dcsCluster = ClusterOpener.openSingleGroup(arguments, commandContext)) {
            var subcommands =
                    new UpgradeSubcommands(dcsCluster, timeout, arguments.has(CommonArguments.FORCE), commandContext);
            version(arguments).ifPresent(subcommands::refuseOtherVersion);
            switch (action) {
                case "plan" ->
                    subcommands.plan(startRequest(
                            arguments,
                            version(arguments)
                                    .orElseGet(() -> InstalledVersion.newest(
                                            Path.of("/"),
                                            commandContext.memberApis().serverVersion(dcsCluster.read())))));
                case "rehearse" -> subcommands.rehearse(startRequest(arguments), member, path(arguments, SCRIPT));
                case "run" -> subcommands.run(startRequest(arguments));
                case "resume" -> subcommands.resume();
                case "abort" -> subcommands.abort();
                case "rollback" -> subcommands.rollBack(member);
                case "finish" -> subcommands.finish();
                default -> subcommands.status();
            }
        }
    }

    private static OperationRequest.StartUpgrade startRequest(ParsedArguments arguments) {
        return startRequest(
                arguments,
                version(arguments)
                        .orElseThrow(() -> new Refusal("--to: is missing, it must be a major version like 18")));
    }

    private static OperationRequest.StartUpgrade startRequest(ParsedArguments arguments, int version) {
        return new OperationRequest.StartUpgrade(
                version,
                arguments.text(MODE).orElse(UpgradeRecord.Goal.MODES.getFirst()),
                path(arguments, BIN_DIR),
                arguments.text(KEEP));
    }

    private static Optional<Integer> version(ParsedArguments arguments) {
        return matching(arguments, TO, "[1-9][0-9]", "a major version like 18").map(Integer::parseInt);
    }

    private static Optional<String> path(ParsedArguments arguments, String option) {
        return matching(arguments, option, "/.*", "an absolute path");
    }

    private static Optional<String> matching(ParsedArguments arguments, String option, String pattern, String allowed) {
        Optional<String> value = arguments.text(option);
        if (value.isPresent() && !value.get().matches(pattern)) {
            throw new Refusal("%s: %s is not allowed, it must be %s".formatted(option, value.get(), allowed));
        }
        return value;
    }

    private static void onlyWith(ParsedArguments arguments, String option, String... actions) {
        if (arguments.text(option).isPresent()
                && !List.of(actions).contains(arguments.argument(ACTION).orElseThrow())) {
            throw new Refusal("%s is allowed only with %s".formatted(option, String.join(", ", actions)));
        }
    }
}
