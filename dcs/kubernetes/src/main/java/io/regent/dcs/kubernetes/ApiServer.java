package io.regent.dcs.kubernetes;

import io.regent.dcs.adapter.Budget;
import io.regent.dcs.adapter.HttpReply;
import io.regent.dcs.adapter.HttpServers;
import io.regent.dcs.adapter.StoreUnavailable;
import io.regent.transport.http.HttpCall;
import io.regent.transport.http.HttpClient;
import io.regent.transport.json.Json;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Asks the API server, with the patience that its upgrades take. */
final class ApiServer implements AutoCloseable {

    static final int OK = 200;
    static final int CREATED = 201;
    static final int FORBIDDEN = 403;
    static final int NOT_FOUND = 404;
    static final int CONFLICT = 409;

    private static final int UNAUTHORIZED = 401;
    private static final Set<Integer> ANSWERS = Set.of(OK, CREATED, NOT_FOUND, CONFLICT);
    /** How long a token is shown, and servers are asked, before it is looked whether there are others. */
    private static final Duration CURRENT = Duration.ofMinutes(1);

    private static final Duration PATIENCE = Duration.ofSeconds(1);

    private final HttpServers servers;
    private final ApiAccess apiAccess;
    private final KubernetesSettings settings;
    private volatile long knownNanos = System.nanoTime() - CURRENT.toNanos();

    ApiServer(ApiAccess apiAccess, KubernetesSettings settings) {
        this.apiAccess = apiAccess;
        this.settings = settings;
        // The servers behind the service are connected to by their addresses, which their certificates need not name.
        String service = apiAccess.server().getHost().replaceAll("[\\[\\]]", "");
        this.servers = new HttpServers(
                List.of(apiAccess.server()), HttpClient.withKeepAlive(apiAccess.tls(), Optional.of(service)), Map.of());
    }

    /**
     * Sends a request until it was done, or cannot be done: the answer's status is one of 200, 201, 404 and 409. Permissions come and go
     * while a control plane is upgraded, so that who is turned away asks again.
     *
     * @throws StoreUnavailable when there was no such answer in time
     */
    HttpReply ask(HttpCall call, Budget budget) throws StoreUnavailable {
        return checked(send(call, budget, FORBIDDEN));
    }

    /** The same for something that is of use and not needed: a request that is forbidden is not sent again, and 403 is an answer. */
    HttpReply attempt(HttpCall call, Budget budget) throws StoreUnavailable {
        HttpReply reply = send(call, budget, 0);
        return reply.status() == FORBIDDEN ? reply : checked(reply);
    }

    /**
     * Follows a stream of changes to its end.
     *
     * @param event each as JSON, on a thread of the client
     * @throws StoreUnavailable when the connection fails, or is not ended in time by the server
     */
    void follow(HttpCall call, Duration atMost, Consumer<String> event) throws StoreUnavailable {
        keepCurrent(PATIENCE);
        servers.follow(call, atMost, event);
    }

    @Override
    public void close() {
        servers.close();
    }

    private HttpReply send(HttpCall call, Budget budget, int alsoRetriable) throws StoreUnavailable {
        keepCurrent(budget.left().dividedBy(4));
        return servers.ask(call, budget, reply -> {
            // the token may have been replaced a moment ago
            if (reply.status() == UNAUTHORIZED) {
                servers.headers(apiAccess.headers().get());
            }
            return reply.status() != UNAUTHORIZED
                    && reply.status() != alsoRetriable
                    && !settings.retriable().contains(reply.status())
                    && reply.header("Retry-After").isEmpty();
        });
    }

    private static HttpReply checked(HttpReply reply) throws StoreUnavailable {
        if (!ANSWERS.contains(reply.status())) {
            throw reply.unexpected("kubernetes: %d %s".formatted(reply.status(), message(reply.body())));
        }
        return reply;
    }

    private static String message(String body) {
        return Json.parseObject(body)
                .map(status -> status.get("message"))
                .map(String::valueOf)
                .orElse(body.strip());
    }

    /**
     * @param atMost how long it may take to ask for other servers; when nobody answers, those that are known stay
     */
    private void keepCurrent(Duration atMost) {
        if (System.nanoTime() - knownNanos < CURRENT.toNanos()) {
            return;
        }
        // In this order, because a concurrent request that sees the new time does not read the token itself.
        servers.headers(apiAccess.headers().get());
        knownNanos = System.nanoTime();
        if (settings.bypassesService()) {
            try {
                servers.servers(ApiNodes.behind(apiAccess.server(), servers, atMost));
            } catch (StoreUnavailable e) {
                // the request that follows says it
                return;
            }
        }
    }
}
