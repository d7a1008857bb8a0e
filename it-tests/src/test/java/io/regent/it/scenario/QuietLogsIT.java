package io.regent.it.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.FullRun;
import io.regent.it.harness.Clusters;
import io.regent.it.harness.DefaultCluster;
import io.regent.it.harness.Node;
import io.regent.it.harness.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Planned work on a healthy default cluster logs no warning, so that a warning is worth an alert. */
class QuietLogsIT {

    /** FATAL is how PostgreSQL ends or refuses a session in every shutdown. */
    private static final Pattern WARNING = Pattern.compile(" (WARNING|ERROR|CRITICAL|PANIC): |contains errors");

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @Test
    @FullRun.Only
    void planned_work_leaves_no_warning_in_the_logs_of_agents_and_servers() throws IOException {
        ProcessCluster cluster = DefaultCluster.start(clusters.workspace(), "--ttl", "120");
        cluster.awaitSettled();
        Set<String> fromSetup = warnings(cluster);

        cluster.switchOver(cluster.awaitLeader(), cluster.replicas().getFirst());
        cluster.awaitSettled();
        cluster.ctl("edit-config", "--force", "-p", "work_mem=5MB").orFail();
        cluster.ctl("reload", cluster.scope(), "--force").orFail();
        cluster.ctl("restart", cluster.scope(), "--force").orFail();
        cluster.awaitSettled();
        cluster.pause();
        cluster.resume();
        for (Node node : List.of(cluster.replicas().getFirst(), cluster.awaitLeader())) {
            node.stop();
            node.startAgent();
            cluster.awaitSettled();
        }

        assertThat(warnings(cluster))
                .filteredOn(line -> !fromSetup.contains(line))
                .isEmpty();
    }

    private static Set<String> warnings(ProcessCluster cluster) throws IOException {
        var warnings = new LinkedHashSet<String>();
        for (Node node : cluster.nodes()) {
            var logs = new ArrayList<>(List.of(node.log()));
            try (var files = Files.list(node.dataDirectory().resolve("log"))) {
                files.forEach(logs::add);
            }
            assertThat(logs).hasSizeGreaterThan(1);
            for (Path log : logs) {
                Files.readAllLines(log).stream()
                        .filter(WARNING.asPredicate())
                        .forEach(line -> warnings.add(node + " " + line));
            }
        }
        return warnings;
    }
}
