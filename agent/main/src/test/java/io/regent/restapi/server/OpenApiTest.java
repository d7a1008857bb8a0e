package io.regent.restapi.server;

import static io.regent.restapi.TestNode.ME;
import static io.regent.restapi.TestNode.OTHER;
import static io.regent.restapi.TestSettings.PLAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.Spec;
import io.regent.agent.task.TaskAnswer;
import io.regent.dcs.Cluster;
import io.regent.dcs.ClusterKey;
import io.regent.dcs.FailoverRequest;
import io.regent.dcs.MemberName;
import io.regent.dcs.MemberRole;
import io.regent.dcs.MemberState;
import io.regent.dcs.ReadAnswer.Seen;
import io.regent.dcs.ReadAnswer.Unreachable;
import io.regent.dcs.SynchronousMode;
import io.regent.dcs.Versioned;
import io.regent.dcs.WriteAnswer;
import io.regent.dcs.wire.ClusterReader;
import io.regent.postgres.Outcome;
import io.regent.postgres.wal.Lsn;
import io.regent.restapi.CandidateAnswer;
import io.regent.restapi.ConfigAnswer;
import io.regent.restapi.Enrollments;
import io.regent.restapi.FailsafeReply;
import io.regent.restapi.FakeDecisions;
import io.regent.restapi.FakeOperations;
import io.regent.restapi.FakeStatus;
import io.regent.restapi.OperationAnswer;
import io.regent.restapi.ReinitializeAnswer;
import io.regent.restapi.RestartAnswer;
import io.regent.restapi.Safeguards;
import io.regent.restapi.Safeguards.Watchdog;
import io.regent.restapi.ScheduleAnswer;
import io.regent.restapi.TestNode;
import io.regent.restapi.TestSettings;
import io.regent.restapi.client.RestAnswer;
import io.regent.restapi.health.HealthCheck;
import io.regent.restapi.server.OpenApi.Operation;
import io.regent.restapi.server.Router.GetEndpoint;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Asks the server for everything that the description has, in many situations, and holds each answer to it. */
class OpenApiTest {

    private record Survey(long room) {}

    private static final OpenApi DESCRIPTION = OpenApi.read(Path.of("../../docs/openapi.yaml"));
    private static final OffsetDateTime LATER = OffsetDateTime.parse("2999-01-01T00:00Z");

    private static final String JSON = "Content-Type: application/json\r\n";

    private record Situation(
            TestNode node, TestSettings settings, Consumer<FakeOperations> agent, Consumer<FakeFeatures> features) {

        Situation(TestNode node, TestSettings settings, Consumer<FakeOperations> agent) {
            this(node, settings, agent, _ -> {});
        }
    }

    @Test
    @Spec("API-100")
    void every_code_that_is_described_is_answered_and_no_other() {
        var described = new TreeSet<String>();
        DESCRIPTION
                .operations()
                .forEach(operation ->
                        DESCRIPTION.codes(operation).forEach(code -> described.add(operation.name() + " " + code)));
        var answered = new TreeSet<String>();
        situations().forEach(situation -> answered.addAll(answers(situation)));

        assertThat(described).hasSizeGreaterThan(100);
        assertThat(answered).containsExactlyElementsOf(described);
    }

    @Test
    void every_route_of_the_server_is_described() {
        var described = DESCRIPTION.operations().stream().map(Operation::name).toList();
        assertThat(DESCRIPTION.operations())
                .filteredOn(operation -> operation.method().equals("GET"))
                .extracting(operation -> GetEndpoint.of(operation.path().substring(1)))
                .contains(GetEndpoint.values());
        var apiResponses = new ApiResponses(
                FakeStatus.of(() -> TestNode.leader().snapshot()),
                new FakeDecisions(),
                new FakeFeatures().agent(),
                () -> TestNode.NOW,
                InstantSource.system());
        assertThat(WriteAction.of(apiResponses).keySet())
                .allMatch(route -> described.contains(route.replace(" ", " /")));
    }

    private static Set<String> answers(Situation situation) {
        var features = new FakeFeatures();
        situation.features().accept(features);
        FakeOperations agent = features.agent();
        agent.reading = new Seen(TestNode.cluster(ME, List.of(OTHER)));
        agent.whileWaiting = () -> agent.laterReadings.add(new Seen(handedOver()));
        situation.agent().accept(agent);
        var answered = new TreeSet<String>();
        try (var server = RestApiServer.start(
                situation.settings().settings(),
                FakeStatus.of(() -> situation.node().snapshot()),
                new FakeDecisions(),
                agent,
                () -> TestNode.NOW,
                InstantSource.system())) {
            server.enableEnrollment(_ -> new Enrollments.Granted(Map.of("document", Map.of())));
            var client = new RawClient(server.port());
            for (Operation operation : DESCRIPTION.operations()) {
                for (String rest : requests(operation)) {
                    String answer = client.request(operation.method(), operation.path() + rest, "");
                    DESCRIPTION.check(operation, answer);
                    answered.add(operation.name() + " " + RawClient.code(answer));
                }
                for (String headersAndBody : bodies(operation)) {
                    String answer = client.request(operation.method(), operation.path(), headersAndBody);
                    DESCRIPTION.check(operation, answer);
                    answered.add(operation.name() + " " + RawClient.code(answer));
                }
            }
        }
        return answered;
    }

    /** The new leader is the primary already, for the clock stands still here, and who waits for that would wait for ever. */
    private static Cluster handedOver() {
        return TestNode.cluster(
                Map.of(),
                Optional.of(OTHER),
                Optional.empty(),
                Optional.empty(),
                TestNode.member(OTHER.value(), Map.of("role", "primary")));
    }

    private static List<String> requests(Operation operation) {
        if (HealthCheck.of(operation.path()).takesLag()) {
            return List.of("", "?lag=5sec");
        }
        return operation.name().equals("GET /decisions")
                ? List.of("", "?since=1h", "?since=nonsense", "?last")
                : List.of("");
    }

    /** A good one, a bad one, one that is too large, and where an action can wait for its time, two of those. */
    private static List<String> bodies(Operation operation) {
        Optional<String> described = DESCRIPTION.example(operation);
        if (described.isEmpty()) {
            return List.of();
        }
        String example = described.get();
        var bodies =
                new ArrayList<>(List.of(sized(example), sized("notjson"), JSON + "Content-Length: 99999999\r\n", JSON));
        for (String key : List.of("scheduled_at", "schedule")) {
            if (DESCRIPTION.knows(operation, key)) {
                String start = example.substring(0, example.length() - 1) + ", \"" + key + "\": ";
                bodies.add(sized(start + "\"" + LATER + "\"}"));
                bodies.add(sized(start + "\"2001-01-01T00:00Z\"}"));
            }
        }
        if (DESCRIPTION.knows(operation, "plan")) {
            bodies.add(sized("{\"order\": \"run rollout\", \"plan\": \"an old one\"}"));
        }
        if (DESCRIPTION.knows(operation, "revision")) {
            bodies.add(sized("{\"order\": \"save config\", \"revision\": 1, \"options\": {\"ttl\": 40}}"));
        }
        if (DESCRIPTION.knows(operation, "steps")) {
            bodies.add(sized("{\"operation\": \"rollout\", \"order\": \"start\"}"));
        }
        return List.copyOf(bodies);
    }

    private static String sized(String body) {
        return JSON + "Content-Length: %d\r\n\r\n%s".formatted(body.length(), body);
    }

    private static List<Situation> situations() {
        var situations = new ArrayList<Situation>();
        for (TestNode node : nodes()) {
            situations.add(new Situation(node, PLAIN, _ -> {}));
        }
        for (Consumer<FakeOperations> agent : agents()) {
            situations.add(new Situation(TestNode.leader(), PLAIN, agent));
        }
        situations.add(
                new Situation(TestNode.replica(), PLAIN, failing -> failing.prewarm = new Outcome.Failed("timed out")));
        situations.add(new Situation(TestNode.leader(), PLAIN.withPassword(), _ -> {}));
        situations.add(new Situation(TestNode.leader(), PLAIN.withoutConsole(), _ -> {}));
        situations.add(new Situation(TestNode.leader(), PLAIN.open(false, "192.0.2.1"), _ -> {}));
        situations.add(new Situation(
                TestNode.leader().neverSawTheDcs(), PLAIN, agent -> agent.reading = new Unreachable("timeout")));
        situations.add(new Situation(
                TestNode.leader(), PLAIN, _ -> {}, features -> features.answer = new TaskAnswer.Done(new Survey(1))));
        situations.add(new Situation(TestNode.leader(), PLAIN, _ -> {}, features -> {
            features.answer = new TaskAnswer.Refused("The cluster is not paused");
            features.poolerFault = Optional.of("its file cannot be written");
            features.readerAddressRefusal = Optional.of("ttl is 20 s on this member");
        }));
        return situations;
    }

    private static List<TestNode> nodes() {
        return List.of(
                TestNode.leader(),
                TestNode.replica(),
                TestNode.replica()
                        .leading()
                        .remembering(MemberRole.STANDBY_LEADER)
                        .inStandbyCluster(),
                TestNode.replica().synchronous(SynchronousMode.ON, ME),
                TestNode.replica().synchronous(SynchronousMode.QUORUM, ME),
                TestNode.replica().down(MemberState.STOPPED).withStaleLoop(),
                TestNode.leader().paused(),
                TestNode.leader().withCluster(Cluster.EMPTY),
                TestNode.leader()
                        .guardedBy(new Safeguards(
                                Watchdog.OK, Optional.empty(), Map.of("pg-1", "http://pg-1:8008/patroni"))));
    }

    private static List<Consumer<FakeOperations>> agents() {
        return List.of(
                agent -> {
                    agent.others = _ -> new RestAnswer.Replied(200, "restarted successfully");
                    agent.plan = new OperationAnswer.Plan(List.of("settings"), "a new one");
                    agent.config = new ConfigAnswer.Missing();
                    agent.restart = new RestartAnswer.Busy("reinitialize");
                    agent.reinitialize = new ReinitializeAnswer.IsLeader();
                    agent.consent = new FailsafeReply.Accepted(new Lsn(1), Duration.ofSeconds(30));
                },
                agent -> {
                    agent.others = _ -> new RestAnswer.Unanswered("timeout");
                    agent.config = new ConfigAnswer.Conflict();
                    agent.plan = new OperationAnswer.Rejected(409, "a restore is open");
                    agent.passwordChange = new Outcome.Failed("cannot execute ALTER ROLE in a read-only transaction");
                    agent.schedule = new ScheduleAnswer.AlreadyScheduled();
                    agent.hasScheduledRestart = true;
                    agent.consent = new FailsafeReply.Leading();
                    agent.candidate = new CandidateAnswer.Unavailable("timeout");
                },
                agent -> agent.config = new ConfigAnswer.Refused("ttl: 'soon' is not allowed"),
                agent -> agent.reading = switching(),
                agent -> {
                    agent.reading = switching();
                    agent.loginFailure = Optional.of("no pg_hba.conf entry");
                },
                agent -> agent.reading = scheduled(),
                agent -> {
                    agent.reading = scheduled();
                    agent.clearing = new WriteAnswer.Conflict();
                },
                agent -> agent.reading = new Seen(
                        TestNode.cluster(Map.of("pause", true), Optional.of(ME), Optional.empty(), Optional.empty())));
    }

    private static Seen scheduled() {
        var request = new FailoverRequest(Optional.of(ME), Optional.of(new MemberName("pg-2")), Optional.of(LATER));
        return new Seen(TestNode.cluster(
                Map.of(),
                Optional.of(ME),
                Optional.of(request),
                Optional.empty(),
                TestNode.member("pg-1", Map.of()),
                TestNode.member("pg-2", Map.of())));
    }

    private static Seen switching() {
        String journal = "{\"phase\":\"check\",\"standby_cluster\":{\"host\":\"west-1\"}}";
        return new Seen(ClusterReader.read(Map.of(ClusterKey.SWITCH, new Versioned<>(journal, 1)), 1));
    }
}
