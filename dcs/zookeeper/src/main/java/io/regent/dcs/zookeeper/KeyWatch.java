package io.regent.dcs.zookeeper;

import io.regent.dcs.ClusterKey;
import io.regent.dcs.ClusterPath;
import io.regent.dcs.HostPort;
import io.regent.dcs.adapter.Budget;
import io.regent.dcs.adapter.Watch;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Watches the keys that change when something happens, over a connection of its own. Those that change all the time, the position of
 * the leader and the members' records, wake nobody.
 */
final class KeyWatch {

    private static final List<ClusterKey> KEYS = List.of(
            ClusterKey.LEADER,
            ClusterKey.CONFIG,
            ClusterKey.FAILOVER,
            ClusterKey.INITIALIZE,
            ClusterKey.SYNC,
            ClusterKey.HISTORY);

    private static final Duration TO_ANSWER = Duration.ofSeconds(4);

    private static final Duration SESSION = Duration.ofSeconds(30);

    /** A server from which nothing was heard for this part of the session's time is asked whether it is there, which keeps the session. */
    private static final int GREETINGS_IN_SESSION = 3;

    private final Ensemble ensemble;
    private final Map<String, ClusterKey> keys;
    private int attempt = ThreadLocalRandom.current().nextInt(Short.MAX_VALUE);

    KeyWatch(Ensemble ensemble, ClusterPath path) {
        this.ensemble = ensemble;
        this.keys = KEYS.stream().collect(Collectors.toMap(path::of, Function.identity()));
    }

    /** A change is told after the next one is waited for, so that whoever looks then misses none. */
    void follow(Watch watch) throws IOException {
        List<HostPort> servers = ensemble.servers();
        if (servers.isEmpty()) {
            return;
        }
        HostPort server = servers.get(attempt++ % servers.size());
        try (Connection connection = ensemble.join(server, ZooKeeperSession.wanted(SESSION), Budget.of(TO_ANSWER))) {
            connection.ask(keys.keySet().stream().map(Operation::watch).toList());
            watch.tell(ClusterKey.LEADER);
            Duration quiet = connection.session().timeout().dividedBy(GREETINGS_IN_SESSION);
            while (watch.isOpen()) {
                Optional<String> changed = connection.nextChange(quiet);
                connection.limit(Budget.of(TO_ANSWER));
                connection.ask(changed.map(Operation::watch).orElseGet(Operation::greet));
                changed.map(keys::get).ifPresent(watch::tell);
            }
        }
    }
}
