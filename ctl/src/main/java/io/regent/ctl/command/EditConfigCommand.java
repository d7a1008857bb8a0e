package io.regent.ctl.command;

import io.regent.cluster.VipCapability;
import io.regent.ctl.output.UnifiedDiff;
import io.regent.ctl.output.YamlText;
import io.regent.ctl.session.CommandContext;
import io.regent.ctl.session.CtlConfig;
import io.regent.ctl.session.DcsCluster;
import io.regent.ctl.session.EditorAndPager;
import io.regent.ctl.session.InputText;
import io.regent.ctl.session.Refusal;
import io.regent.ctl.session.Terminal;
import io.regent.ctl.session.Terminal.Audience;
import io.regent.ctl.usage.ParsedArguments;
import io.regent.ctl.usage.Syntax;
import io.regent.dcs.Cluster;
import io.regent.dcs.ClusterKey;
import io.regent.dcs.DynamicConfig;
import io.regent.dcs.Precondition;
import io.regent.dcs.Safeguard;
import io.regent.dcs.SurvivalGoal;
import io.regent.dcs.UnmaskedConfig;
import io.regent.dcs.Versioned;
import io.regent.dcs.WriteAnswer;
import io.regent.dcs.wire.ConfigText;
import io.regent.dcs.wire.DcsValueFormat;
import io.regent.operation.configuration.ChangeCheck;
import io.regent.postgres.os.Privileges;
import io.regent.settings.ClusterSettings;
import io.regent.settings.HbaReview;
import io.regent.settings.MisplacedSettings;
import io.regent.settings.PostgresqlSettings;
import io.regent.settings.SharedSections;
import io.regent.settings.SynchronousSettings;
import io.regent.settings.VipSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@code edit-config}: changes the dynamic configuration directly in the DCS. */
public final class EditConfigCommand implements Command {

    private static final String STANDARD_INPUT = "-";

    @Override
    public String name() {
        return "edit-config";
    }

    @Override
    public String summary() {
        return "Edit the dynamic configuration";
    }

    @Override
    public void declareSyntax(Syntax syntax) {
        CommonArguments.optionalCluster(syntax);
        CommonArguments.group(syntax);
        syntax.flag("Do not show changes", "-q", "--quiet");
        syntax.text("Set specific configuration value. Can be specified multiple times", "-s", "--set");
        syntax.text(
                "Set specific PostgreSQL parameter value. Shorthand for -s postgresql.parameters. Can be specified"
                        + " multiple times",
                "-p",
                "--pg");
        syntax.option("FILENAME", "Apply configuration from file. Use - for stdin.", "--apply");
        syntax.option(
                "FILENAME",
                "Apply configuration from file, replacing existing configuration. Use - for stdin.",
                "--replace");
        CommonArguments.force(syntax);
    }

    @Override
    public void run(ParsedArguments arguments, CommandContext commandContext) {
        try (var dcsCluster = ClusterOpener.openSingleGroup(arguments, commandContext)) {
            Versioned<DynamicConfig> config = requireConfig(dcsCluster.read(), dcsCluster);
            Map<String, Object> before =
                    arguments.has("--replace") ? config.value().document() : readableDocument(config.value());
            Consumer<Map<String, Object>> reviewAndWrite = after -> reviewAndWrite(
                    before,
                    new DynamicConfig(withStoredSecrets(after, before))
                            .replacing(config.value())
                            .document(),
                    config.revision(),
                    arguments,
                    dcsCluster,
                    commandContext);
            var change = new ConfigChange(commandContext.terminal());
            if (Stream.of("--replace", "--apply", "--set", "--pg").anyMatch(arguments::has)) {
                reviewAndWrite.accept(applyChanges(before, change, arguments, commandContext));
            } else {
                new EditorAndPager(commandContext)
                        .edit(
                                dcsCluster.name(),
                                asYaml(before),
                                edited -> reviewAndWrite.accept(change.parseDocument(edited, "the edited file")));
            }
        }
    }

    static String asYaml(Map<String, Object> document) {
        return SharedSections.of(new DynamicConfig(document)).withArchivingComment(YamlText.block(document));
    }

    public static Versioned<DynamicConfig> requireConfig(Cluster cluster, DcsCluster dcsCluster) {
        return cluster.config()
                .orElseThrow(() -> new Refusal(
                        "The config key does not exist in the cluster " + dcsCluster.name(),
                        "The DCS has no dynamic configuration of %s at %s. Check the cluster name and the namespace setting"
                                .formatted(dcsCluster.name(), dcsCluster.keyPrefix())));
    }

    private static Map<String, Object> withStoredSecrets(Map<String, Object> wanted, Map<String, Object> stored) {
        var unmasked = new UnmaskedConfig(wanted, stored);
        unmasked.refusal().ifPresent(reason -> {
            throw new Refusal("Nothing was changed. " + reason);
        });
        return unmasked.document();
    }

    private static void reviewAndWrite(
            Map<String, Object> before,
            Map<String, Object> after,
            long revision,
            ParsedArguments arguments,
            DcsCluster dcsCluster,
            CommandContext commandContext) {
        var terminal = commandContext.terminal();
        MisplacedSettings.refusal(before, after).ifPresent(reason -> {
            throw new Refusal("Nothing was changed. " + reason);
        });
        List<String> difference = UnifiedDiff.of(YamlText.block(before), YamlText.block(after));
        boolean quiet = arguments.has("--quiet");
        if (difference.isEmpty()) {
            terminal.print(quiet ? "" : "Not changed\n");
            return;
        }
        if (!quiet) {
            printDiff(difference, commandContext);
        }
        review(new DynamicConfig(before), new DynamicConfig(after), dcsCluster, commandContext);
        if (confirmWrite(arguments, terminal)) {
            write(new DynamicConfig(after), revision, dcsCluster);
            terminal.printLine("Configuration changed");
        }
    }

    /**
     * Validates a change and prints its warnings, before the operator is asked to confirm it. An invalid configuration is refused, because the members would
     * ignore it, and every later change too until the error is fixed.
     */
    static void review(
            DynamicConfig before, DynamicConfig after, DcsCluster dcsCluster, CommandContext commandContext) {
        var check = new ChangeCheck(
                before,
                after,
                reviewAccess(before, after, dcsCluster, commandContext.config()),
                () -> commandContext.memberApis().serverVersion(dcsCluster.read()));
        ChangeCheck.Verdict verdict = before.defaults().has(Safeguard.CHECK_SETTINGS)
                ? check.strict(dcsCluster.read().members(), commandContext.memberApis()::sendOnce)
                : check.lenient();
        verdict.warnings().forEach(commandContext.terminal()::warn);
        if (!verdict.faults().isEmpty()) {
            throw new Refusal("The dynamic configuration was not stored, because it is invalid: "
                    + String.join("; ", verdict.faults()));
        }
        if (SurvivalGoal.in(after.document()).isPresent()) {
            warnOfBlockedCommits(after, dcsCluster.read(), commandContext.terminal());
        }
        if (!hasVip(before) && hasVip(after)) {
            commandContext
                    .terminal()
                    .warn(
                            "A member whose agent lacks %s cannot hold the virtual IP, and a switchover to it is refused. Grant it as root, one host at a time, the leader last: %s"
                                    .formatted(VipCapability.NAME, VipCapability.GRANT_NOW));
        }
    }

    private static boolean hasVip(DynamicConfig config) {
        return !SharedSections.of(config).vip().equals(VipSettings.NONE);
    }

    /** Checks the {@code pg_hba} rules. The roles in the local configuration file are used only if that file belongs to this cluster. */
    private static HbaReview reviewAccess(
            DynamicConfig before, DynamicConfig after, DcsCluster dcsCluster, CtlConfig config) {
        return HbaReview.of(
                before,
                after,
                config.scope()
                        .filter(dcsCluster.name()::equals)
                        .flatMap(_ -> PostgresqlSettings.in(config.source().settings())),
                () -> dcsCluster.read().members());
    }

    /** Warns if commits will block: the setting {@code survive} implies strict synchronous mode, and no standby qualifies. */
    private static void warnOfBlockedCommits(DynamicConfig config, Cluster cluster, Terminal terminal) {
        SynchronousSettings sync = ClusterSettings.lenient(config.document()).synchronous();
        cluster.leaderMember()
                .filter(leader -> sync.strict()
                        && cluster.members().stream()
                                .filter(member ->
                                        member.isStreaming() && !member.tags().nosync())
                                .noneMatch(member -> sync.crossSite().allows(leader.site(), member.site())))
                .ifPresent(leader -> terminal.warn(
                        "With survive, all commits on %s will wait: no streaming standby may be synchronous. Check the members' sites and tags with regentctl list"
                                .formatted(leader.name())));
    }

    private static Map<String, Object> applyChanges(
            Map<String, Object> before, ConfigChange change, ParsedArguments arguments, CommandContext commandContext) {
        Optional<String> replace = arguments.text("--replace");
        Optional<String> apply = arguments.text("--apply");
        Map<String, Object> after = before;
        if (replace.isPresent()) {
            after = change.patched(Map.of(), readInput(replace.get(), commandContext), origin(replace.get()));
        }
        if (apply.isPresent()) {
            after = change.patched(after, readInput(apply.get(), commandContext), origin(apply.get()));
        }
        for (String setting : arguments.texts("--set")) {
            after = change.set(after, setting);
        }
        for (String parameter : arguments.texts("--pg")) {
            after = change.setParameter(after, parameter);
        }
        return after;
    }

    private static String origin(String file) {
        return file.equals(STANDARD_INPUT) ? "standard input" : file;
    }

    private static String readInput(String file, CommandContext commandContext) {
        if (file.equals(STANDARD_INPUT)) {
            return commandContext.terminal().readRemainingInput();
        }
        try {
            return InputText.readFile(Path.of(file));
        } catch (IOException e) {
            throw new Refusal(file
                    + (Privileges.asRoot(() -> Files.exists(Path.of(file))) ? " cannot be read" : " does not exist"));
        }
    }

    /** Prints a diff: with colours and a pager on a terminal, and as plain text otherwise. */
    static void printDiff(List<String> difference, CommandContext commandContext) {
        if (commandContext.terminal().audience() != Audience.PERSON) {
            difference.forEach(line -> commandContext.terminal().printData(line + "\n"));
        } else {
            new EditorAndPager(commandContext)
                    .page(difference.stream().map(EditConfigCommand::coloured).collect(Collectors.joining()));
        }
    }

    private static String coloured(String line) {
        String colour = switch (line.isEmpty() ? ' ' : line.charAt(0)) {
            case '-' -> "\033[31m";
            case '+' -> "\033[32m";
            case '@' -> "\033[36m";
            default -> "";
        };
        return colour.isEmpty() ? line + "\n" : colour + line + "\033[0m\n";
    }

    /** Asks for confirmation. If the settings came from standard input, no answer can be read from it, so {@code --force} is required. */
    private static boolean confirmWrite(ParsedArguments arguments, Terminal terminal) {
        if (arguments.has(CommonArguments.FORCE)) {
            return true;
        }
        if (List.of("--apply", "--replace").stream()
                .anyMatch(option ->
                        arguments.text(option).filter(STANDARD_INPUT::equals).isPresent())) {
            terminal.printLine("Use --force option to apply changes");
            return false;
        }
        return terminal.confirm("Apply these changes?");
    }

    /** The configuration as a map. Refuses one that exceeds the limits for parsing, because editing it would overwrite settings that were not read. */
    public static Map<String, Object> readableDocument(DynamicConfig config) {
        config.excess().ifPresent(reason -> {
            throw new Refusal(
                    "Cannot read the dynamic configuration: %s. Replace it with regentctl edit-config --replace FILE"
                            .formatted(reason));
        });
        return config.document();
    }

    public static void write(DynamicConfig config, long revision, DcsCluster dcsCluster) {
        String text = DcsValueFormat.config(config);
        ConfigText.exceededLimit(text).ifPresent(reason -> {
            throw new Refusal("The dynamic configuration was not stored, because it exceeds a limit: " + reason);
        });
        var answer = dcsCluster.write(ClusterKey.CONFIG, text, new Precondition.Unchanged(revision));
        if (answer instanceof WriteAnswer.Conflict) {
            throw new Refusal("Config modification aborted due to concurrent changes", "Run the command again");
        }
    }
}
