package io.regent.ctl.command;

import io.regent.ctl.command.PauseCommand.Direction;
import io.regent.ctl.usage.Misuse;
import io.regent.ctl.usage.Syntax;
import io.regent.settings.NearestName;
import java.util.List;

/** All commands, in the order of the help. */
public final class Commands {

    public static final List<Command> ALL = List.of(
            new BackupCommand(),
            new CaCommand(),
            new ClustersCommand(),
            new ConfigCommand(),
            new DemoteClusterCommand(),
            new DoctorCommand(),
            new DsnCommand(),
            new EditConfigCommand(),
            new ExplainCommand(),
            new FailoverCommand(),
            new FlushCommand(),
            new HistoryCommand(),
            new ListCommand(),
            new MemberCommand(),
            new OperationCommand(),
            new PauseCommand(Direction.PAUSE),
            new PromoteClusterCommand(),
            new QueryCommand(),
            new RaftCommand(),
            new ReinitCommand(),
            new ReloadCommand(),
            new RemoveCommand(),
            new ResolveSlotCommand(),
            new RestartCommand(),
            new RestoreCommand(),
            new PauseCommand(Direction.RESUME),
            new RolloutCommand(),
            new RotatePasswordCommand(),
            new ShowConfigCommand(),
            new SwitchClusterCommand(),
            new SwitchoverCommand(),
            new TokenCommand(),
            new TopologyCommand(),
            new UnlinkClusterCommand(),
            new UpgradeCommand(),
            new VersionCommand(),
            new WhatIfCommand());

    /** What the launcher calls the program: on a host that knows Patroni it answers to that name, too. */
    static final String PROGRAM = System.getProperty("regent.program", "regentctl");

    private Commands() {}

    /** Whether the program was not called by the name of Patroni's. */
    static boolean isOwnName() {
        return !PROGRAM.equals("patronictl");
    }

    /** What the program takes before the name of a command. */
    public static Syntax program() {
        return new Syntax(PROGRAM, "Command-line interface for clusters managed by Regent or Patroni.")
                .option("FILENAME", "Configuration file or directory, for example an agent's", "-c", "--config-file")
                .text("DCS URL, like etcd3://10.0.0.21:2379/service", "-d", "--dcs-url", "--dcs")
                .flag("Do not verify the certificates of the members' REST APIs", "-k", "--insecure")
                .remarks(
                        "Start with: regentctl -c /etc/regent/regent.yml list",
                        "Without -c, ~/.config/regent/regentctl.yaml or ~/.config/patroni/patronictl.yaml is read, if it"
                                + " exists, otherwise /etc/regent/regent.yml. PATRONI_* environment variables override the file.")
                .help();
    }

    /**
     * The command of that name.
     *
     * @throws Misuse when there is none
     */
    public static Command named(String name) {
        return ALL.stream()
                .filter(command -> command.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new Misuse(program(), "No such command '%s'.%s".formatted(name, hint(name))));
    }

    private static String hint(String name) {
        List<String> names = ALL.stream().map(Command::name).toList();
        return names.stream()
                .filter(known -> known.startsWith(name))
                .findFirst()
                .or(() -> NearestName.to(name, names))
                .map(" Did you mean %s?"::formatted)
                .orElse("");
    }

    /** What a command takes. */
    public static Syntax syntax(Command command) {
        var syntax = new Syntax(program(), command.name(), command.purpose());
        command.describe(syntax);
        return syntax.help();
    }
}
