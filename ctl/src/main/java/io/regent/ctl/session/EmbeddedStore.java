package io.regent.ctl.session;

import io.regent.dcs.InvalidDcsSettings;
import io.regent.dcs.raft.RaftAdmin;
import io.regent.dcs.raft.RaftFailure;
import io.regent.dcs.raft.RaftSettings;
import io.regent.dcs.raft.RaftStatus;
import io.regent.settings.DcsSection;
import java.time.Duration;
import java.util.Optional;

/** The store inside the agents, for commands that are about something else. */
public final class EmbeddedStore {

    private static final Duration PATIENCE = Duration.ofSeconds(1);

    private EmbeddedStore() {}

    /** How its members see it now; empty when another store is configured, or none of them answers soon. */
    public static Optional<RaftStatus> glance(CtlConfig config) {
        return glance(config, PATIENCE);
    }

    /** The same for a command that can give each of them more time. */
    public static Optional<RaftStatus> glance(CtlConfig config, Duration patience) {
        Optional<DcsSection> section = config.dcs().filter(dcs -> dcs.name().equals(RaftSettings.SECTION));
        if (section.isEmpty()) {
            return Optional.empty();
        }
        try (RaftAdmin store = RaftAdmin.open(RaftSettings.of(section.get().settings()), patience)) {
            return Optional.of(store.glance(patience));
        } catch (RaftFailure | InvalidDcsSettings e) {
            return Optional.empty();
        }
    }
}
