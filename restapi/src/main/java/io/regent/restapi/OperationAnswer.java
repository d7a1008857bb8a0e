package io.regent.restapi;

import java.util.List;

/** The answer of the engine of long operations to {@code POST /operation}. */
public sealed interface OperationAnswer {

    /** The journal has the order, and an agent runs it. */
    record Accepted(String order) implements OperationAnswer {}

    /**
     * What a rolling restart would do.
     *
     * @param steps their names, with which exactly this plan can be started
     */
    record Plan(List<String> steps, String text) implements OperationAnswer {}

    /** The members that accept the requests of this agent. */
    record Accessible(List<String> members) implements OperationAnswer {}

    /**
     * The order is not carried out.
     *
     * @param status of HTTP: 400 for an invalid order, 409 for the state of the cluster, 503 for the DCS
     */
    record Rejected(int status, String reason) implements OperationAnswer {}
}
