package io.regent.dcs.consul;

import io.regent.dcs.ClusterPath;
import io.regent.dcs.DcsStore;
import io.regent.dcs.DcsStoreContract;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

class ConsulContractIT extends DcsStoreContract {

    private static ConsulAgent agent;

    @BeforeAll
    static void start() {
        agent = ConsulAgent.start("500ms");
    }

    @AfterAll
    static void stop() {
        agent.close();
    }

    @Override
    protected DcsStore open(ClusterPath cluster) {
        return new ConsulBackend().open(Map.of("host", agent.address()), cluster);
    }

    @Override
    protected void silence() {
        agent.freeze();
    }

    @Override
    protected void speak() {
        agent.thaw();
    }

    /** Half a megabyte is as much as Consul takes. */
    @Override
    protected String refuse() {
        return configuration(600_000);
    }
}
