package io.regent.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.dcs.operation.OperationKind;
import io.regent.restapi.DecisionTrail;
import io.regent.restapi.TestNode;
import io.regent.restapi.history.ClusterHistory;
import io.regent.restapi.metrics.AgentFacts;
import io.regent.restapi.metrics.Metrics;
import io.regent.restapi.status.ConsoleDocument;
import io.regent.restapi.status.MemberReports;
import io.regent.transport.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What {@code list}, {@code doctor}, the console and the metrics report of each {@link Scene}. {@code ./test golden} rewrites the reviewed file. */
class SurfacesTest {

    private static final Path REVIEWED = Path.of("src/test/resources/io/regent/ctl/surfaces.txt");

    private final StubMembers apis = new StubMembers().answering("GET /patroni", 200, "{}");

    SurfacesTest() throws IOException {}

    @AfterEach
    void close() {
        apis.close();
    }

    @Test
    void the_reports_are_the_reviewed_ones() throws IOException {
        String reports = Scene.ALL.stream().map(this::reports).collect(Collectors.joining("\n"));
        if ("rewrite".equals(System.getProperty("golden"))) {
            Files.writeString(REVIEWED, reports);
        }

        assertThat(reports).isEqualTo(Files.readString(REVIEWED));
    }

    @ParameterizedTest
    @MethodSource("scenes")
    void every_surface_reports_the_same_findings_with_the_same_severity(Scene scene) {
        List<Map<?, ?>> findings = console(scene);
        assertThat(findings).<Object>map(finding -> finding.get("id")).isEqualTo(scene.findings());

        assertThat(doctor(scene).stream()
                        .map(found ->
                                summary(found, ((List<?>) Objects.requireNonNull(found.get("evidence"))).getFirst())))
                .containsExactlyElementsOf(findings.stream()
                        .map(found -> summary(found, found.get("text")))
                        .toList());
        assertThat(onScreen(scene).stream().filter(line -> !line.startsWith("  ")))
                .containsExactlyElementsOf(findings.stream()
                        .map(found -> " %s: %s"
                                .formatted(
                                        String.valueOf(found.get("severity")).toUpperCase(Locale.ROOT),
                                        found.get("text"))
                                .replace("NOTICE: ", ""))
                        .toList());
        assertThat(metrics(scene).lines().filter(line -> line.startsWith("regent_findings")))
                .zipSatisfy(
                        findings,
                        (sample, found) -> assertThat(sample)
                                .contains(
                                        "id=\"%s\",severity=\"%s\"".formatted(found.get("id"), found.get("severity"))));
    }

    @Test
    void every_kind_of_operation_has_a_scene() {
        assertThat(OperationKind.values())
                .allMatch(kind -> scenes().anyMatch(scene -> scene.findings().contains(kind.word() + "-open")));
    }

    static Stream<Scene> scenes() {
        return Scene.ALL.stream();
    }

    private static String summary(Map<?, ?> finding, @Nullable Object cause) {
        return "%s %s: %s".formatted(finding.get("severity"), finding.get("id"), cause);
    }

    private String metrics(Scene scene) {
        var agent = new AgentFacts(0, Instant.EPOCH, Optional.empty(), new ClusterHistory(), Map.of());
        return Metrics.of(observer(scene).snapshot(), DecisionTrail.EMPTY, agent, TestNode.NOW);
    }

    private String reports(Scene scene) {
        return "== %s\n".formatted(scene)
                + section("list", scene.with(apis).run("list", "demo").linesBesideTables())
                + section("list on a screen", onScreen(scene))
                + section("doctor", doctor(scene).stream().map(Json::compact).toList())
                + section("console", console(scene).stream().map(Json::compact).toList());
    }

    private static String section(String surface, List<String> lines) {
        return lines.isEmpty() ? "" : "-- %s\n%s\n".formatted(surface, String.join("\n", lines));
    }

    private List<String> onScreen(Scene scene) {
        return scene.with(apis).onScreen(400).run("list", "demo").linesBesideTables();
    }

    /** Without what it finds in a healthy cluster, which concerns the configuration and this host. */
    private List<Map<?, ?>> doctor(Scene scene) {
        List<Map<?, ?>> usual = allOfDoctor(Scene.ALL.getFirst());
        return allOfDoctor(scene).stream()
                .filter(finding -> !usual.contains(finding))
                .toList();
    }

    private List<Map<?, ?>> allOfDoctor(Scene scene) {
        String report = scene.with(apis).run("doctor", "demo", "-f", "json").output();
        return objects(
                Objects.requireNonNull(Json.parseObject(report).orElseThrow().get("findings")));
    }

    private List<Map<?, ?>> console(Scene scene) {
        var document =
                ConsoleDocument.of(observer(scene).snapshot(), MemberReports.NONE, new ClusterHistory(), TestNode.NOW);
        return Stream.of("troubles", "notices")
                .flatMap(field -> objects(Objects.requireNonNull(document.get(field))).stream())
                .toList();
    }

    private TestNode observer(Scene scene) {
        return TestNode.replica().withCluster(Scene.read(scene.with(apis)));
    }

    private static List<Map<?, ?>> objects(Object array) {
        return ((List<?>) array).stream().<Map<?, ?>>map(Map.class::cast).toList();
    }
}
