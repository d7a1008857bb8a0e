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

    private static final Duration DEADLINE = Duration.ofMinutes(1);

    private EmbeddedStore() {}

    /**
     * How its members see it now, for a command whose result depends on it; empty only when another DCS is configured.
     *
     * @throws Refusal when no member answers
     */
    public static Optional<RaftStatus> status(CtlConfig config) {
        return ask(config, RaftAdmin::status);
    }

    /** A request to the embedded DCS. */
    public interface Request<T> {
        T sendTo(RaftAdmin admin) throws RaftFailure;
    }

    /**
     * Sends a request; empty when another DCS is configured.
     *
     * @throws Refusal when it fails
     */
    public static <T> Optional<T> ask(CtlConfig config, Request<T> request) {
        return section(config).map(section -> {
            try (RaftAdmin admin = RaftAdmin.open(RaftSettings.of(section.settings()), DEADLINE)) {
                return request.sendTo(admin);
            } catch (RaftFailure | InvalidDcsSettings e) {
                throw new Refusal(String.valueOf(e.getMessage()));
            }
        });
    }

    /** How its members see it now; empty when another DCS is configured, or none of them responds in that time. */
    public static Optional<RaftStatus> check(CtlConfig config, Duration patience) {
        return ifAnswered(config, patience, admin -> admin.status(patience));
    }

    /** The same in so little time that a voter which times out may still be up. */
    static Optional<RaftStatus> glance(CtlConfig config, Duration patience) {
        return ifAnswered(config, patience, admin -> admin.glance(patience));
    }

    private static Optional<RaftStatus> ifAnswered(CtlConfig config, Duration patience, Request<RaftStatus> request) {
        Optional<DcsSection> section = section(config);
        if (section.isEmpty()) {
            return Optional.empty();
        }
        try (RaftAdmin store = RaftAdmin.open(RaftSettings.of(section.get().settings()), patience)) {
            return Optional.of(request.sendTo(store));
        } catch (RaftFailure | InvalidDcsSettings e) {
            return Optional.empty();
        }
    }

    private static Optional<DcsSection> section(CtlConfig config) {
        return config.dcs().filter(dcs -> dcs.name().equals(RaftSettings.SECTION));
    }
}
