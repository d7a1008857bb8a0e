package io.regent.agent.configuration;

import io.regent.dcs.ClusterPath;
import io.regent.dcs.DcsBackend;
import io.regent.dcs.DcsStore;
import io.regent.dcs.InvalidDcsSettings;
import io.regent.dcs.ReadAnswer;
import io.regent.dcs.ScopesAnswer;
import io.regent.dcs.StoreHost;
import io.regent.dcs.StoreMember;
import io.regent.settings.AgentSettings;
import io.regent.settings.DcsSection;
import java.time.Duration;

/** The kinds of store that this distribution has. */
public final class Backends {

    private Backends() {}

    /**
     * The store that the configuration names; connects lazily.
     *
     * @throws InvalidDcsSettings when its section cannot be used
     */
    public static DcsStore open(AgentSettings file) {
        return open(file, file.storePath());
    }

    /** The same store, as it is for another cluster. */
    public static DcsStore open(AgentSettings file, ClusterPath path) {
        return named(file.dcs()).open(file.dcs().settings(), path);
    }

    /**
     * Reads the cluster once.
     *
     * @throws InvalidDcsSettings when its section cannot be used
     */
    public static ReadAnswer look(AgentSettings file, Duration atMost) {
        return look(file, file.storePath(), atMost);
    }

    /** The same for another cluster. */
    public static ReadAnswer look(AgentSettings file, ClusterPath path, Duration atMost) {
        return named(file.dcs()).look(file.dcs().settings(), path, atMost);
    }

    /** The names in the cluster's namespace. */
    public static ScopesAnswer scopes(AgentSettings file, Duration atMost) {
        return named(file.dcs()).scopes(file.dcs().settings(), file.path(), atMost);
    }

    /**
     * What of the store runs in this process, started; nothing for a store that has servers of its own.
     *
     * @throws InvalidDcsSettings when its section cannot be used on this machine
     */
    public static StoreMember member(DcsSection store, StoreHost host) {
        return named(store).member(store.settings(), host);
    }

    private static DcsBackend named(DcsSection store) {
        return store.store().orElseThrow(() -> new IllegalStateException("there is no backend for " + store.name()));
    }
}
