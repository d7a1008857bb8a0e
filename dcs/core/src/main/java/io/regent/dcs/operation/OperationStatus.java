package io.regent.dcs.operation;

import io.regent.dcs.Cluster;
import io.regent.transport.json.Json;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** An operation as {@code GET /operation} shows it. */
public record OperationStatus(State state, String by, Optional<String> summary, Execution execution) {

    /** Whose move it is. */
    public enum State {
        RUNNING,
        /** The operator has to decide. */
        WAITING,
        /** A step has failed. */
        STOPPED,
        /** None is open. */
        IDLE
    }

    public static OperationStatus of(OperationRecord<?> record) {
        return new OperationStatus(state(record), record.lastBy(), record.underWay(), record.execution());
    }

    private static State state(OperationRecord<?> record) {
        if (record.hasWork()) {
            return State.RUNNING;
        }
        if (!record.isOpen()) {
            return State.IDLE;
        }
        return record.execution().failure().isPresent() ? State.STOPPED : State.WAITING;
    }

    /** The answer of {@code GET /operation}. */
    public static Map<String, Object> document(Cluster cluster) {
        var document = new LinkedHashMap<String, Object>();
        for (OperationKind kind : OperationKind.values()) {
            document.put(kind.word(), of(kind.in(cluster)).json());
        }
        return document;
    }

    /**
     * The same for a caller who has not logged in. Messages and failures quote checks and PostgreSQL, which name roles, databases and
     * subscriptions.
     */
    public static Map<String, Object> anonymousDocument(Cluster cluster) {
        var document = new LinkedHashMap<String, Object>();
        for (OperationKind kind : OperationKind.values()) {
            document.put(kind.word(), of(kind.in(cluster)).withoutTexts().json());
        }
        return document;
    }

    /** The summary of an operation that has stopped can include the failure. */
    private OperationStatus withoutTexts() {
        StoredFields kept = StoredFields.EMPTY
                .withOptional("order", execution.fields().optional("order"))
                .withOptional("owner", execution.owner());
        return new OperationStatus(state, by, summary.filter(_ -> state == State.RUNNING), new Execution(kept));
    }

    /** Reads that answer; empty when it is something else. */
    public static Optional<OperationStatus> parse(String document, OperationKind kind) {
        StoredFields fields =
                StoredFields.of(Json.parseObject(document).orElse(Map.of())).object(kind.word());
        return fields.constant("state", State.class)
                .map(state -> new OperationStatus(
                        state, fields.text("by"), fields.optional("summary"), new Execution(fields)));
    }

    private Map<String, Object> json() {
        return execution
                .fields()
                .without("driver", "step_began")
                .with("state", state)
                .with("by", by)
                .withOptional("summary", summary)
                .json();
    }
}
