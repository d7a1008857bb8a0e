package io.regent.agent.execution;

import io.regent.agent.configuration.LiveSettings;
import io.regent.agent.view.DcsView;
import io.regent.agent.view.Lease;
import io.regent.agent.waiting.LeaseKeeper;
import io.regent.dcs.Cluster;
import io.regent.settings.VipSettings;
import io.regent.watchdog.WatchdogState;
import java.time.Duration;

/**
 * What holds as soon as the store was read, before the server has answered and before anything is decided: the settings of the cluster, what this
 * member has promised to others, and that it does not lead any more.
 */
public final class StoreAdoption {

    private final AgentComponents agentComponents;
    private final Leadership leadership;

    public StoreAdoption(AgentComponents agentComponents, Leadership leadership) {
        this.agentComponents = agentComponents;
        this.leadership = leadership;
    }

    /**
     * Takes over what the store said.
     *
     * @param lease whose it is, as the store says
     * @param asked when it was asked, in nanoseconds of the clock
     */
    public void adopt(DcsView dcs, Lease lease, long asked) {
        switch (dcs) {
            case DcsView.Seen(Cluster cluster) -> {
                agentComponents.turnTimer().answered();
                Duration ttl = agentComponents.settings().cluster().timing().ttl();
                agentComponents.voter().saw(cluster, ttl, asked);
                agentComponents.settings().adopt(cluster.config());
                chooseLease(cluster, asked);
            }
            case DcsView.Silent _ -> {
                agentComponents.voter().sawNothing();
                agentComponents.keeper().letGo(LeaseKeeper.Kept.LEADER_KEY);
                agentComponents.keeper().letGo(LeaseKeeper.Kept.MEMBER_RECORD);
            }
        }
        switch (lease) {
            case Lease.Vacant _ -> leadership.vacant();
            case Lease.Theirs _ -> leadership.forget();
            case Lease.Mine _, Lease.Claimed _, Lease.Lost _, Lease.Unanswered _ -> {}
        }
    }

    private void chooseLease(Cluster cluster, long now) {
        LiveSettings settings = agentComponents.settings();
        boolean hasWatchdog = settings.cluster().shortLease().isPresent()
                && switch (leadership.watchdog()) {
                    case WatchdogState.Ready _, WatchdogState.Armed _, WatchdogState.Failed _ -> true;
                    case WatchdogState.Off _, WatchdogState.Unusable _ -> false;
                };
        settings.leaseChoice().saw(cluster, settings.file().name(), settings.cluster(), hasWatchdog, now);
        VipSettings vip = settings.file().vip();
        settings.leaseChoice()
                .checkVip(
                        settings.cluster(),
                        vip.leader().isPresent() || vip.replica().isPresent());
    }
}
