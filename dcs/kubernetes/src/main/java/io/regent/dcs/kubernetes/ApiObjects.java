package io.regent.dcs.kubernetes;

import io.regent.dcs.Precondition;
import io.regent.dcs.WriteAnswer;
import io.regent.dcs.adapter.Budget;
import io.regent.dcs.adapter.HttpReply;
import io.regent.dcs.adapter.StoreUnavailable;
import io.regent.transport.http.HttpCall;
import io.regent.transport.json.Json;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The objects of one kind in one namespace. */
final class ApiObjects {

    /**
     * The objects that a selector finds.
     *
     * @param revision of Kubernetes at that time
     */
    record Listing(List<ApiObject> objects, long revision) {}

    private static final String STRATEGIC = "application/strategic-merge-patch+json";

    /** How often an object may change under our hands before we say that we do not know. */
    private static final int ROUNDS = 4;

    private final ApiServer api;
    private final String path;
    private final Consumer<ApiObject> observer;

    /**
     * @param kind as it stands in a path: in the plural
     * @param observer gets each object that an answer tells
     */
    ApiObjects(ApiServer api, String namespace, String kind, Consumer<ApiObject> observer) {
        this.api = api;
        this.path = path(namespace, kind);
        this.observer = observer;
    }

    /** Where objects of a kind are found and made. */
    static String path(String namespace, String kind) {
        return "/api/v1/namespaces/" + HttpCall.encoded(namespace) + "/" + kind;
    }

    /** The object as it is now; empty when there is none. */
    Optional<ApiObject> look(String name, Budget budget) throws StoreUnavailable {
        return whole(name, budget).map(this::told);
    }

    /** The same with everything that the API tells of it. */
    Optional<Map<String, Object>> whole(String name, Budget budget) throws StoreUnavailable {
        HttpReply reply = api.ask(HttpCall.get(of(name)), budget);
        return reply.status() == ApiServer.OK ? Optional.of(json(reply)) : Optional.empty();
    }

    /** All objects that the selector finds, as a majority of the servers behind the API has them now. */
    Listing list(String selector, Budget budget) throws StoreUnavailable {
        Map<String, Object> answer = json(api.ask(HttpCall.get(path + "?" + selector), budget));
        if (!(answer.get("items") instanceof List<?> items)
                || !(answer.get("metadata") instanceof Map<?, ?> metadata)) {
            throw new StoreUnavailable("the Kubernetes API returned no list for " + path);
        }
        return new Listing(items.stream().map(item -> told((Map<?, ?>) item)).toList(), ApiObject.revision(metadata));
    }

    /** Tells of the objects that there are, and then of every change, until the server ends it. */
    void follow(String selector, Duration atMost, Consumer<String> event) throws StoreUnavailable {
        String options = "?watch=1&timeoutSeconds=%d&".formatted(atMost.toSeconds());
        api.follow(HttpCall.get(path + options + selector), atMost.multipliedBy(2), event);
    }

    /**
     * Changes an object, or makes it when there is none.
     *
     * @param holds whether an object has what must not be there when the precondition is {@link Precondition.Absent}
     */
    WriteAnswer write(String name, Change change, Precondition precondition, Predicate<ApiObject> holds, Budget budget)
            throws StoreUnavailable {
        return switch (precondition) {
            case Precondition.Anything _ -> put(name, change, budget);
            case Precondition.Absent _ -> add(name, change, holds, budget);
            case Precondition.Unchanged(long revision) ->
                patch(name, change, OptionalLong.of(revision), budget).orElseGet(WriteAnswer.Conflict::new);
        };
    }

    /**
     * Takes something from an object, which stays; nothing is to be done where there is none.
     *
     * @param holds whether an object has it
     */
    WriteAnswer remove(String name, Change change, Precondition precondition, Predicate<ApiObject> holds, Budget budget)
            throws StoreUnavailable {
        return switch (precondition) {
            case Precondition.Anything _ ->
                patch(name, change, OptionalLong.empty(), budget).orElseGet(() -> new WriteAnswer.Done(0));
            case Precondition.Absent _ ->
                look(name, budget).filter(holds).isPresent() ? new WriteAnswer.Conflict() : new WriteAnswer.Done(0);
            case Precondition.Unchanged(long revision) ->
                patch(name, change, OptionalLong.of(revision), budget).orElseGet(WriteAnswer.Conflict::new);
        };
    }

    /**
     * Changes an object.
     *
     * @param revision that it must have, if any
     * @return empty when there is no such object
     */
    Optional<WriteAnswer> patch(String name, Change change, OptionalLong revision, Budget budget)
            throws StoreUnavailable {
        HttpReply reply = api.ask(HttpCall.patch(of(name), change.patch(revision), STRATEGIC), budget);
        return reply.status() == ApiServer.NOT_FOUND ? Optional.empty() : Optional.of(written(reply));
    }

    /** Makes an object; a conflict when it is there already. */
    WriteAnswer create(String name, Change change, Budget budget) throws StoreUnavailable {
        return written(api.ask(HttpCall.post(path, change.creation(name)), budget));
    }

    /** Deletes an object; nothing is to be done where there is none. */
    void delete(String name, Budget budget) throws StoreUnavailable {
        api.ask(HttpCall.delete(of(name)), budget);
    }

    private WriteAnswer put(String name, Change change, Budget budget) throws StoreUnavailable {
        Optional<WriteAnswer> patched = patch(name, change, OptionalLong.empty(), budget);
        if (patched.isPresent()) {
            return patched.get();
        }
        WriteAnswer made = create(name, change, budget);
        return made instanceof WriteAnswer.Done
                ? made
                : patch(name, change, OptionalLong.empty(), budget).orElse(made);
    }

    private WriteAnswer add(String name, Change change, Predicate<ApiObject> holds, Budget budget)
            throws StoreUnavailable {
        for (int round = 0; round < ROUNDS; round++) {
            Optional<ApiObject> found = look(name, budget);
            if (found.filter(holds).isPresent()) {
                return new WriteAnswer.Conflict();
            }
            WriteAnswer answer = found.isEmpty()
                    ? create(name, change, budget)
                    : patch(name, change, OptionalLong.of(found.get().revision()), budget)
                            .orElseGet(WriteAnswer.Conflict::new);
            if (!(answer instanceof WriteAnswer.Conflict)) {
                return answer;
            }
        }
        throw new StoreUnavailable(name + " cannot be updated: every attempt conflicted with a concurrent change");
    }

    /** Only the object as it is now proves that it was written; without a namespace, for example, there is none. */
    private WriteAnswer written(HttpReply reply) throws StoreUnavailable {
        if (reply.status() == ApiServer.CONFLICT) {
            return WriteAnswer.refused(reply.afterDoubt());
        }
        Map<String, Object> answer = json(reply);
        if (ApiObject.of(answer).revision() == 0) {
            throw reply.unexpected("kubernetes: "
                    + answer.getOrDefault("message", "the response to an update is not a Kubernetes object"));
        }
        return new WriteAnswer.Done(told(answer).revision());
    }

    private ApiObject told(Map<?, ?> answer) {
        ApiObject object = ApiObject.of(answer);
        observer.accept(object);
        return object;
    }

    private static Map<String, Object> json(HttpReply reply) throws StoreUnavailable {
        return Json.parseObject(reply.body())
                .orElseThrow(() -> new StoreUnavailable("the response of the Kubernetes API is not JSON"));
    }

    private String of(String name) {
        return path + "/" + HttpCall.encoded(name);
    }
}
