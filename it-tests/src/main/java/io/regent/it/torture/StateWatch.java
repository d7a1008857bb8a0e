package io.regent.it.torture;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/** Writes down each change in what a member says of itself, for whoever reads the log of a run that went wrong. */
final class StateWatch implements AutoCloseable {

    private static final Duration BETWEEN_LOOKS = Duration.ofSeconds(1);
    private static final Duration PATIENCE = Duration.ofSeconds(2);
    private static final String NOTHING = "nothing";
    private static final String PRIMARY = "role=primary state=running";
    private static final List<String> TOLD = List.of(
            "role", "state", "timeline", "replication_state", "sync_standby", "quorum_standby", "pause", "problem");

    private final HttpClient http =
            HttpClient.newBuilder().connectTimeout(PATIENCE).build();
    private final ObjectMapper json = new ObjectMapper();
    private final Map<Host, String> latest = new ConcurrentHashMap<>();
    private volatile boolean ended;

    StateWatch(List<Host> hosts, Changes changes, RunLog log) {
        hosts.forEach(host -> Thread.ofPlatform().daemon().start(() -> watch(host, changes, log)));
    }

    /** What a member last said of itself. */
    String latest(Host host) {
        return latest.getOrDefault(host, "");
    }

    private void watch(Host host, Changes changes, RunLog log) {
        String before = "";
        while (!ended) {
            String state = state(host);
            if (!state.equals(before)) {
                log.detail("  %s says: %s".formatted(host, state));
                latest.put(host, state);
                if (before.equals(NOTHING) || (state.startsWith(PRIMARY) && !before.startsWith(PRIMARY))) {
                    changes.note();
                }
                before = state;
            }
            LockSupport.parkNanos(BETWEEN_LOOKS.toNanos());
        }
    }

    private String state(Host host) {
        var request = HttpRequest.newBuilder(URI.create("http://%s:8008/patroni".formatted(host.address())))
                .timeout(PATIENCE)
                .build();
        try {
            JsonNode said =
                    json.readTree(http.send(request, BodyHandlers.ofString()).body());
            return TOLD.stream()
                    .filter(said::has)
                    .map(field -> field + "=" + said.get(field).asText())
                    .collect(Collectors.joining(" "));
        } catch (IOException silence) {
            return NOTHING;
        } catch (InterruptedException e) {
            throw new IllegalStateException("interrupted", e);
        }
    }

    @Override
    public void close() {
        ended = true;
        http.shutdownNow();
    }
}
