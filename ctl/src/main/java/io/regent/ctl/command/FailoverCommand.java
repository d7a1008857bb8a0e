package io.regent.ctl.command;

import io.regent.cluster.FailoverWarnings;
import io.regent.cluster.RunningBackupWarning;
import io.regent.cluster.SlotRisks;
import io.regent.ctl.session.CommandContext;
import io.regent.ctl.session.Refusal;
import io.regent.ctl.usage.ParsedArguments;
import io.regent.ctl.usage.Syntax;
import io.regent.dcs.Cluster;
import io.regent.dcs.FailoverRequest;
import io.regent.dcs.MemberName;
import java.util.Optional;

/** {@code failover}: promotes a named member, whether or not the cluster has a leader. */
public final class FailoverCommand implements Command {

    @Override
    public String name() {
        return "failover";
    }

    @Override
    public String summary() {
        return "Fail over to a standby, even if there is no leader";
    }

    @Override
    public void declareSyntax(Syntax syntax) {
        CommonArguments.optionalCluster(syntax);
        CommonArguments.group(syntax);
        syntax.text("The name of the candidate", "--candidate");
        syntax.text("Offer only the candidates of this site", "--site");
        CommonArguments.force(syntax);
    }

    @Override
    public void run(ParsedArguments arguments, CommandContext commandContext) {
        boolean forced = arguments.has(CommonArguments.FORCE);
        try (var leaderChange = LeaderChange.of(LeaderChange.Kind.FAILOVER, arguments, commandContext)) {
            MemberName candidate = leaderChange
                    .candidate(arguments.text("--candidate"), forced)
                    .orElseThrow(() -> new Refusal(
                            "Failover could be performed only to a specific candidate",
                            "Name one with --candidate: " + String.join(", ", leaderChange.candidates())));
            Cluster cluster = leaderChange.cluster();
            SlotRisks.of(cluster)
                    .failoverWarnings(cluster.member(candidate).stream().toList())
                    .forEach(leaderChange.terminal()::warn);
            RunningBackupWarning.of(cluster).ifPresent(leaderChange.terminal()::warn);
            FailoverWarnings.of(cluster, candidate).forEach(leaderChange.terminal()::warn);
            commandContext.warnOfUnloggedTables(cluster, forced);
            if (!forced
                    && leaderChange.isAsynchronous(candidate)
                    && !leaderChange
                            .terminal()
                            .confirm("Are you sure you want to failover to the asynchronous node " + candidate + "?")) {
                throw leaderChange.abortedError();
            }
            var request = new FailoverRequest(Optional.empty(), Optional.of(candidate), Optional.empty());
            if (!forced) {
                leaderChange.confirm(request);
            }
            leaderChange.perform(request);
        }
    }
}
