package io.regent.restapi.operations;

import io.regent.dcs.Cluster;
import io.regent.dcs.Deadline;
import io.regent.dcs.Member;
import io.regent.dcs.MonotonicClock;
import io.regent.restapi.Errand;
import io.regent.restapi.ErrandAnswer;
import io.regent.restapi.ErrandAnswer.Report;
import io.regent.restapi.Operations;
import io.regent.restapi.StatusSource;
import io.regent.restapi.client.MemberRequest;
import io.regent.restapi.client.MemberRequest.Method;
import io.regent.restapi.client.RestAnswer;
import io.regent.restapi.operations.ApiReply.Document;
import io.regent.restapi.operations.ApiReply.Sentence;
import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * {@code POST /console}: what the console asks for beside the rest of the API. It may talk to nobody but the member that has sent it, so that one
 * passes on the orders for others. Weak spots and other clusters are asked for here, too: they are no business of everybody who may read.
 */
public final class ConsoleOrder {

    /** A server may take long to start. */
    private static final Duration PATIENCE = Duration.ofHours(1);

    private static final int UNAUTHORIZED = 401;

    private final Operations operations;
    private final StatusSource status;
    private final ClusterOverview clusters;

    public ConsoleOrder(Operations operations, StatusSource status, MonotonicClock clock, InstantSource time) {
        this.clusters = new ClusterOverview(operations, clock, time);
        this.operations = operations;
        this.status = status;
    }

    /** Does what the body names; an order for another member has its name, and may have options. */
    public ApiReply give(Map<String, Object> body) {
        String order = String.valueOf(body.get("order"));
        return switch (order) {
            case "examine" -> reply(operations.run(Errand.DOCTOR));
            case "clusters" -> reply(clusters.look());
            case "plan rollout", "resume rollout", "abort rollout" ->
                new OperationOrders(operations).rollout(order.replace(" rollout", ""));
            case "parse config" -> new ConfigOperation(operations).parse(String.valueOf(body.getOrDefault("yaml", "")));
            case "run rollout" -> new OperationOrders(operations).startRollout(body);
            case "restart", "reload", "reinitialize" -> pass(Method.POST, order, body);
            case "forget restart" -> pass(Method.DELETE, "restart", body);
            default ->
                new Sentence(
                        400,
                        "order: '%s' is not allowed, it must be examine, restart, forget restart, reload, reinitialize, clusters, parse config, plan rollout, run rollout, resume rollout or abort rollout"
                                .formatted(order));
        };
    }

    private static ApiReply reply(ErrandAnswer answer) {
        return switch (answer) {
            case ErrandAnswer.Report(var report) -> new Document(200, report);

            case ErrandAnswer.Failed(String reason) -> new Sentence(503, reason);
        };
    }

    private ApiReply pass(Method method, String endpoint, Map<String, Object> body) {
        String name = String.valueOf(body.getOrDefault("member", ""));
        Optional<String> url = status.snapshot()
                .dcs()
                .lastRead()
                .map(Cluster::members)
                .flatMap(members -> members.stream()
                        .filter(member -> member.name().value().equals(name))
                        .findFirst())
                .flatMap(Member::apiUrl);
        return url.map(address -> answer(
                        name,
                        operations.send(
                                MemberRequest.to(method, address, endpoint).with(options(body)), PATIENCE)))
                .orElseGet(() -> new Sentence(404, "member: '%s' is not a member of this cluster".formatted(name)));
    }

    private static Map<String, Object> options(Map<String, Object> body) {
        var options = new LinkedHashMap<String, Object>();
        if (body.get("options") instanceof Map<?, ?> given) {
            given.forEach((key, value) -> options.put(String.valueOf(key), value));
        }
        return options;
    }

    private static ApiReply answer(String name, RestAnswer answer) {
        return switch (answer) {
            case RestAnswer.Replied(int code, String _, var _)
            when code == UNAUTHORIZED ->
                new Sentence(502, name + " rejected the credentials of this member. Check ctl.authentication");
            case RestAnswer.Replied(int code, String text, Optional<String> reason) -> new Sentence(code, text, reason);
            case RestAnswer.Unreachable(String cause) ->
                new Sentence(502, "%s is unreachable, nothing was done: %s".formatted(name, cause));
            case RestAnswer.Unanswered(String cause) ->
                new Sentence(504, "%s did not respond, but may still carry out the request: %s".formatted(name, cause));
        };
    }

    /** All clusters of the store, for the console. They are read when somebody looks, and once for all who look at about the same time. */
    private static final class ClusterOverview {

        private static final Duration FRESH = Duration.ofSeconds(25);

        private record Look(ErrandAnswer answer, Deadline freshUntil) {}

        private final Operations operations;
        private final MonotonicClock clock;
        private final InstantSource time;
        private @Nullable Look last;

        ClusterOverview(Operations operations, MonotonicClock clock, InstantSource time) {
            this.operations = operations;
            this.clock = clock;
            this.time = time;
        }

        /** With the time of the reading. Blocks for as long as that takes. */
        synchronized ErrandAnswer look() {
            if (last == null || last.freshUntil().passedAt(clock.nanos())) {
                last = new Look(dated(operations.run(Errand.CLUSTERS)), Deadline.after(clock.nanos(), FRESH));
            }
            return last.answer();
        }

        private ErrandAnswer dated(ErrandAnswer answer) {
            if (!(answer instanceof Report(var report))) {
                return answer;
            }
            var dated = new LinkedHashMap<>(report);
            dated.put("at", time.instant().toString());
            return new Report(dated);
        }
    }
}
