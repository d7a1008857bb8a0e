package io.regent.dcs.kubernetes;

import io.regent.FullRun;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

@FullRun.Only
class ApiServerContractIT extends KubernetesContract {

    private static RealApiServer api;

    @BeforeAll
    static void start() {
        api = new RealApiServer();
    }

    @AfterAll
    static void stop() {
        api.close();
    }

    @Override
    protected KubernetesUnderTest api() {
        return api;
    }

    /** The annotations of an object have 256 kB together. */
    @Override
    protected String refuse() {
        return configuration(300_000);
    }
}
