package io.regent.agent.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.Await;
import io.regent.Spec;
import io.regent.agent.execution.ServerReload;
import io.regent.agent.fake.FakeNode;
import io.regent.agent.hook.Citus;
import io.regent.agent.view.Task;
import io.regent.postgres.BootstrapPlan;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReloaderTest {

    @TempDir
    Path data;

    @Test
    @Spec("CFG-153")
    void a_server_that_an_operators_program_makes_is_reloaded_when_the_program_has_ended() {
        try (var node = new FakeNode(data)) {
            var server = new ServerReload(node.settings, node.postgres, () -> {});
            var reloader = new Reloader(node.agentComponents, server, Citus.NONE);
            CountDownLatch gate = node.postgres.hangs("bootstrap");
            var restore = new BootstrapPlan.Custom("backup", List.of("restore"), false, Map.of());
            node.slot.start(
                    Task.CUSTOM_BOOTSTRAP,
                    progress -> node.postgres.bootstrap(new BootstrapPlan(restore, List.of(), Optional.empty())));
            server.requestByOperator();

            reloader.apply();
            gate.countDown();
            Await.until(() -> node.slot.running().isEmpty());
            assertThat(node.postgres.calls()).doesNotContain("reload");

            reloader.apply();
            Await.until(() -> node.postgres.calls().contains("reload"));
        }
    }
}
