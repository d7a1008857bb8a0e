package io.regent.ctl.command;

import io.regent.ctl.output.ProgressText;
import io.regent.ctl.restore.MemberSurvey;
import io.regent.ctl.session.CommandContext;
import io.regent.ctl.session.MemberApis;
import io.regent.ctl.session.Refusal;
import io.regent.dcs.Cluster;
import io.regent.dcs.Deadline;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.postgres.restore.plan.RestoreOrder;
import io.regent.postgres.restore.plan.RestorePlan;
import io.regent.restapi.client.MemberRequest.Method;
import io.regent.restapi.client.RestAnswer;
import io.regent.transport.json.Json;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;

/** Gives members the orders of a restore, and waits. Work may take any time; silence may take as long as the patience, and an agent that is back goes on. */
final class RestoreMembers {

    private static final Duration POLL = Duration.ofMillis(250);
    private static final Duration BETWEEN_REPORTS = Duration.ofSeconds(10);
    private static final int DONE = 200;
    private static final int RUNNING = 202;
    private static final int NOT_NOW = 409;
    private static final int BUSY = 503;
    private static final int UNKNOWN = 501;

    private final Supplier<Cluster> store;
    private final Duration patience;
    private final CommandContext commandContext;
    private final MemberApis apis;

    /** @param store reads the cluster */
    RestoreMembers(Supplier<Cluster> store, Duration patience, CommandContext commandContext) {
        this.store = store;
        this.patience = patience;
        this.commandContext = commandContext;
        this.apis = commandContext.members();
    }

    /** What each member says of itself; one that says nothing has that as its obstacle. */
    List<MemberSurvey> survey(Cluster cluster) {
        Map<String, String> order = Map.of("order", RestoreOrder.SURVEY.word(), "ticket", ticket());
        return cluster.members().stream()
                .map(member -> {
                    RestAnswer answer = apis.act(member, Method.POST, "restore", order);
                    Map<String, Object> body = body(answer);
                    return MemberSurvey.of(
                            member,
                            body.get("result") instanceof Map<?, ?> result
                                    ? result
                                    : Map.of("obstacle", body.getOrDefault("failure", words(answer))));
                })
                .toList();
    }

    /**
     * Has the member carry the order out.
     *
     * @return what it says of the result
     * @throws Refusal when it has failed, or the member is silent for too long
     */
    Map<?, ?> order(MemberName member, RestoreOrder order) {
        return await(member, "restore", Map.of("order", order.word(), "ticket", ticket()), Optional.of(order));
    }

    /** The same for the test of the newest backup; it tells nothing on the way, and takes a refusal as final. */
    Map<?, ?> test(MemberName member) {
        return await(member, "restore-test", Map.of("ticket", ticket()), Optional.empty());
    }

    /** The plan in a result. */
    static RestorePlan plan(Map<?, ?> result) {
        var fields = new HashMap<String, String>();
        if (result.get("plan") instanceof Map<?, ?> plan) {
            plan.forEach((name, value) -> fields.put(String.valueOf(name), String.valueOf(value)));
        }
        return RestorePlan.of(fields);
    }

    private Map<?, ?> await(
            MemberName name, String endpoint, Map<String, String> request, Optional<RestoreOrder> order) {
        Deadline silence = after(patience);
        Deadline report = after(BETWEEN_REPORTS);
        while (true) {
            RestAnswer answer = store.get()
                    .member(name)
                    .map(member -> apis.ask(member, endpoint, request))
                    .orElseGet(() -> new RestAnswer.Unreachable("it has no living agent"));
            int status = answer instanceof RestAnswer.Replied replied ? replied.status() : BUSY;
            Map<String, Object> body = body(answer);
            if (status == DONE) {
                if (body.get("result") instanceof Map<?, ?> result) {
                    return result;
                }
                throw new Refusal("%s: %s".formatted(name, body.get("failure")));
            }
            boolean mayPass = status == BUSY || (status == NOT_NOW && order.isPresent());
            if (status == RUNNING) {
                silence = after(patience);
            } else if (!mayPass || silence.passedAt(System.nanoTime())) {
                throw new Refusal("%s: %s".formatted(name, words(answer)));
            }
            if (order.isPresent() && report.passedAt(System.nanoTime())) {
                report = after(BETWEEN_REPORTS);
                String progress = ProgressText.of(new Member(name, body))
                        .orElse(order.get().word());
                commandContext
                        .terminal()
                        .say("     %s: %s".formatted(name, status == RUNNING ? progress : words(answer)));
            }
            commandContext.terminal().pause(POLL);
        }
    }

    /**
     * Waits until nothing is in the way.
     *
     * @param hindrance what is, in a reading of the cluster
     * @throws Refusal when that takes longer than the patience
     */
    void until(Function<Cluster, Optional<String>> hindrance) {
        Deadline end = after(patience);
        Deadline report = after(BETWEEN_REPORTS);
        for (Optional<String> left = hindrance.apply(store.get());
                left.isPresent();
                left = hindrance.apply(store.get())) {
            if (end.passedAt(System.nanoTime())) {
                throw new Refusal("%s, after %d seconds".formatted(left.get(), patience.toSeconds()));
            }
            if (report.passedAt(System.nanoTime())) {
                report = after(BETWEEN_REPORTS);
                commandContext.terminal().say("     Waiting: " + left.get());
            }
            commandContext.terminal().pause(POLL);
        }
    }

    /** Asks a member to start its stopped server; why it has not. */
    Optional<String> start(Member member) {
        RestAnswer answer = apis.act(member, Method.POST, "restart", Map.of());
        return answer instanceof RestAnswer.Replied replied && replied.status() == DONE
                ? Optional.empty()
                : Optional.of(words(answer));
    }

    private static Map<String, Object> body(RestAnswer answer) {
        return answer instanceof RestAnswer.Replied replied
                ? Json.parseObject(replied.body()).orElse(Map.of())
                : Map.of();
    }

    private static String words(RestAnswer answer) {
        return switch (answer) {
            case RestAnswer.Replied(int status, String body, var reason) ->
                status == UNKNOWN
                        ? "Its agent knows no restore: it is Patroni, or an older Regent"
                        : body.strip() + reason.map(": %s"::formatted).orElse("");
            case RestAnswer.Unreachable(String cause) -> "It does not answer: " + cause;
            case RestAnswer.Unanswered(String cause) -> "It does not answer: " + cause;
        };
    }

    private static String ticket() {
        return UUID.randomUUID().toString();
    }

    private static Deadline after(Duration time) {
        return Deadline.after(System.nanoTime(), time);
    }
}
