package io.regent.dcs.kubernetes;

import io.regent.dcs.adapter.Budget;
import io.regent.dcs.adapter.StoreUnavailable;
import io.regent.transport.http.HttpCall;
import io.regent.transport.json.Json;
import java.util.Map;

/** A service without an address, so that the control plane does not clear the Endpoints of its name away. */
final class ConfigService {

    private final ApiServer api;
    private final String namespace;
    private final ObjectNames objectNames;
    private volatile boolean settled;

    ConfigService(ApiServer api, String namespace, ObjectNames objectNames) {
        this.api = api;
        this.namespace = namespace;
        this.objectNames = objectNames;
    }

    /** Makes the service unless it is there, or we may not. What is written next does not depend on it, so a silence is no failure. */
    void provide(Budget budget) {
        if (settled) {
            return;
        }
        String service = Json.compact(Map.of(
                "metadata",
                Map.of("name", objectNames.of(ClusterObject.CONFIG), "labels", objectNames.labels()),
                "spec",
                Map.of("clusterIP", "None")));
        try {
            api.attempt(HttpCall.post(ApiObjects.path(namespace, "services"), service), budget);
            settled = true;
        } catch (StoreUnavailable e) {
            settled = false;
        }
    }
}
