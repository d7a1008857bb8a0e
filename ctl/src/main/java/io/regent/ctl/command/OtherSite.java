package io.regent.ctl.command;

import io.regent.ctl.session.CommandContext;
import io.regent.ctl.session.Refusal;
import io.regent.dcs.Cluster;
import io.regent.dcs.DynamicConfig;
import io.regent.dcs.HostPort;
import io.regent.postgres.Credentials;
import io.regent.postgres.LoginRole;
import io.regent.postgres.sql.WriterProbe;
import io.regent.settings.StandbyClusterSettings;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The cluster that this one replicates, as far as it can be asked. */
final class OtherSite {

    private final CommandContext commandContext;

    OtherSite(CommandContext commandContext) {
        this.commandContext = commandContext;
    }

    /**
     * Asks every server of the other site whether it accepts writes, as the superuser of the configuration. Who does not answer
     * is told of, because that is no proof of anything.
     *
     * @throws Refusal when one of them does
     */
    void refuseWhileItWrites(Cluster cluster) {
        Credentials superuser = commandContext
                .config()
                .credentials(LoginRole.SUPERUSER)
                .orElseGet(() -> new Credentials(Optional.empty(), Optional.empty(), Map.of()));
        var probe = new WriterProbe(superuser);
        for (HostPort server : servers(cluster)) {
            switch (probe.ask(server.host(), server.port())) {
                case WriterProbe.Answer.Writes() ->
                    throw new Refusal(("The remote primary %s:%d still accepts writes. Stop or demote its cluster"
                                    + " first, or use --force to promote anyway and risk a split brain")
                            .formatted(server.host(), server.port()));
                case WriterProbe.Answer.ReadsOnly() -> {}
                case WriterProbe.Answer.Silent(String reason) ->
                    commandContext
                            .terminal()
                            .warn("Cannot check whether the remote primary %s:%d still accepts writes: %s"
                                    .formatted(server.host(), server.port(), reason));
            }
        }
    }

    private static List<HostPort> servers(Cluster cluster) {
        return cluster.config()
                .map(config -> config.value())
                .flatMap((DynamicConfig config) -> StandbyClusterSettings.in(config))
                .map(StandbyClusterSettings::hosts)
                .orElse(List.of());
    }
}
