package io.regent.ctl.command;

import io.regent.ctl.output.Column;
import io.regent.ctl.output.Format;
import io.regent.ctl.output.JsonText;
import io.regent.ctl.output.RolloutText;
import io.regent.ctl.output.Sheet;
import io.regent.ctl.output.TabSeparated;
import io.regent.ctl.output.Table;
import io.regent.ctl.output.YamlText;
import io.regent.ctl.session.CommandContext;
import io.regent.ctl.usage.Given;
import io.regent.ctl.usage.Syntax;
import io.regent.dcs.Cluster;
import io.regent.dcs.History;
import io.regent.dcs.HistoryEntry;
import io.regent.dcs.operation.RestoreRecord;
import io.regent.dcs.operation.Rollouts;
import io.regent.operation.restore.RestoreText;
import java.time.ZoneId;
import java.util.List;

/** {@code history}: the timelines that a cluster has left behind. */
final class HistoryCommand implements Command {

    private static final List<Column> COLUMNS = List.of(
            Column.right("TL"),
            Column.right("LSN"),
            Column.left("Reason"),
            Column.left("Timestamp"),
            Column.left("New Leader"));

    @Override
    public String name() {
        return "history";
    }

    @Override
    public String purpose() {
        return "Show when the leader has changed, and why";
    }

    @Override
    public void describe(Syntax syntax) {
        CommonArguments.optionalCluster(syntax);
        CommonArguments.group(syntax);
        syntax.choice("Output format", Format.WORDS, "--format", "-f");
    }

    @Override
    public void run(Given arguments, CommandContext commandContext) {
        Format format = arguments.text("--format").flatMap(Format::of).orElse(Format.PRETTY);
        try (var cluster = ClusterNames.openOwn(arguments, commandContext)) {
            Cluster known = cluster.read();
            commandContext.terminal().print(text(known.history(), format));
            if (format == Format.PRETTY) {
                commandContext.terminal().print(RolloutText.history(Rollouts.in(known)));
                new RestoreText(cluster.name(), ZoneId.systemDefault())
                        .standing(RestoreRecord.in(known))
                        .ifPresent(commandContext.terminal()::say);
            }
        }
    }

    /** The history, each line ended. */
    private static String text(History history, Format format) {
        var sheet = new Sheet(
                COLUMNS, history.entries().stream().map(HistoryCommand::row).toList());
        return switch (format) {
            case PRETTY -> Table.of(sheet);
            case TSV -> TabSeparated.of(sheet);
            case JSON -> JsonText.of(sheet.withEmptyCells()) + "\n";
            case YAML -> YamlText.block(sheet.withEmptyCells()) + "\n";
        };
    }

    private static List<Object> row(HistoryEntry entry) {
        return List.of(
                entry.timeline().number(),
                entry.at().position(),
                entry.reason(),
                entry.timestamp().orElse(""),
                entry.newLeader().orElse(""));
    }
}
