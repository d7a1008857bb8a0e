package io.regent.agent.operation;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.Script;
import io.regent.restapi.Errand;
import io.regent.restapi.ErrandAnswer.Failed;
import io.regent.restapi.ErrandAnswer.Report;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** With a script in the place of regentctl. */
class ErrandsTest {

    @TempDir
    Path folder;

    @Test
    void findings_are_no_failure_of_the_doctor() throws IOException {
        var report = new Report(Map.of("findings", List.of()));

        assertThat(errands("echo '{\"findings\": []}'").run(Errand.DOCTOR)).isEqualTo(report);
        assertThat(errands("echo '{\"findings\": []}'; exit 5").run(Errand.DOCTOR))
                .isEqualTo(report);
    }

    @Test
    void what_goes_wrong_is_told() throws IOException {
        assertThat(errands("echo no DCS section; exit 1").run(Errand.DOCTOR))
                .isEqualTo(new Failed("regentctl doctor failed: exit code 1: no DCS section"));
        Errands errands = errands("echo nonsense");
        assertThat(errands.run(Errand.CLUSTERS))
                .isEqualTo(new Failed(
                        "regentctl clusters returned no valid output. Run the command in a shell to see why"));
        Files.delete(program());
        assertThat(errands.run(Errand.DOCTOR))
                .isEqualTo(new Failed("regentctl is not installed with this agent: cannot execute " + program()));
    }

    @Test
    void it_has_the_configuration_of_the_agent_also_where_that_is_in_the_environment() throws IOException {
        assertThat(errands("echo \"$* $PATRONI_SCOPE $KUBERNETES_SERVICE_HOST $REGENT_JAVA_OPTS.\"; exit 1")
                        .run(Errand.CLUSTERS))
                .isEqualTo(
                        new Failed(
                                "regentctl clusters failed: exit code 1: -c /etc/regent.yml clusters -f json demo 127.0.0.1 ."));
    }

    @Test
    void the_program_lies_beside_the_library_of_the_agent() {
        assertThat(Errands.programBeside("/opt/regent/lib/regent-agent-daemon-1.jar:/else"))
                .isEqualTo(Path.of("/opt/regent/bin/regentctl"));
    }

    private Errands errands(String script) throws IOException {
        Files.deleteIfExists(program());
        Script.write(program(), "#!/bin/sh\n" + script + "\n");
        return new Errands(
                Optional.of(Path.of("/etc/regent.yml")),
                Map.of("PATRONI_SCOPE", "demo", "KUBERNETES_SERVICE_HOST", "127.0.0.1", "REGENT_JAVA_OPTS", "-Xmx1g"),
                program());
    }

    private Path program() {
        return folder.resolve("regentctl");
    }
}
