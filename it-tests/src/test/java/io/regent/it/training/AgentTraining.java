package io.regent.it.training;

import io.regent.it.harness.Distribution;
import io.regent.it.harness.Node;
import io.regent.it.harness.Pid;
import io.regent.it.harness.ProcessCluster;
import io.regent.it.harness.Product;
import io.regent.it.harness.SettingsOfCluster;
import io.regent.it.harness.WaitFor;
import io.regent.it.harness.Workspace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;

/**
 * Lets an agent find its server running, take over from another, lead, hand back and end, and has Java list the classes that it took:
 * {@code AgentTraining LIST}. Without a cache made from it an agent loads some four thousand classes when it starts, and hundreds more in the
 * middle of its first failover, which takes it a second longer.
 */
public final class AgentTraining {

    private static final Duration PATIENCE = Duration.ofMinutes(3);

    private AgentTraining() {}

    public static void main(String[] arguments) throws IOException {
        var list = Path.of(arguments[0]);
        try (var workspace = new Workspace(Distribution.top().resolve("target/training"))) {
            var processCluster =
                    ProcessCluster.prepare(workspace, SettingsOfCluster.QUICK, Collections.nCopies(2, Product.REGENT));
            var teacher = processCluster.nodes().getFirst();
            var pupil = processCluster.nodes().getLast();
            teacher.startAgent();
            processCluster.awaitLeader(teacher);
            // To copy a server takes long anyway, and every class in the cache takes memory for as long as the agent
            // runs.
            pupil.startAgent();
            processCluster.awaitSettled();
            pupil.killAgent();
            var made = workspace.path("agent.classes").normalize();
            pupil.startAgent(Map.of("REGENT_JAVA_OPTS", "-XX:DumpLoadedClassList=" + made));
            WaitFor.until("the agent of the standby", PATIENCE, () -> pupil.status("/replica") == 200);
            processCluster.awaitSettled();
            handOver(processCluster, teacher, pupil);
            handOver(processCluster, pupil, teacher);
            pupil.sendAgent(Pid.Signal.TERM);
            WaitFor.until("the end of the agent", PATIENCE, () -> !pupil.agentAlive());
            Files.copy(made, list, StandardCopyOption.REPLACE_EXISTING);
        }
    }

    private static void handOver(ProcessCluster processCluster, Node leader, Node candidate) {
        processCluster
                .ctl("switchover", "--leader", leader.name(), "--candidate", candidate.name(), "--force")
                .orFail();
        processCluster.awaitLeader(candidate);
        processCluster.awaitSettled();
    }
}
