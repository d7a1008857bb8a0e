package io.regent.agent.execution;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.regent.Spec;
import io.regent.agent.cycle.FailsafeVoter.Vote;
import io.regent.agent.decision.Action;
import io.regent.agent.fake.FakeNode;
import io.regent.agent.fake.Samples;
import io.regent.agent.view.FailsafeLeader;
import io.regent.agent.view.FailsafeNotice;
import io.regent.agent.view.FailsafeVotes;
import io.regent.agent.view.Lease;
import io.regent.agent.view.View;
import io.regent.dcs.Deadline;
import io.regent.dcs.MemberName;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader asks real servers for their consent, and a member keeps its promise. */
class FailsafeTest extends PerformerUnderTest {

    private static final Duration TTL = Duration.ofSeconds(30);
    private static final Duration MARGIN = Duration.ofSeconds(3);
    private static final MemberName OTHER = new MemberName("node-2");
    private static final FailsafeLeader LEADER =
            new FailsafeLeader(OTHER, Optional.empty(), Optional.empty(), new TreeMap<>());

    private final List<String> bodies = new CopyOnWriteArrayList<>();
    private final List<HttpServer> servers = new CopyOnWriteArrayList<>();

    @BeforeEach
    void build() {
        node.dcs.put(FakeNode.PREFIX + "config", "{\"ttl\":30,\"failsafe_mode\":true}");
    }

    @AfterEach
    void close() {
        servers.forEach(server -> server.stop(0));
    }

    @Test
    void a_successful_failsafe_check_extends_the_fence_and_the_health_checks_like_a_lease() throws IOException {
        View silent = silent();
        node.clock.advance(Duration.ofSeconds(5));

        View view = ask(Map.of("node-2", url(200, "Accepted")), silent);

        Deadline end = Deadline.after(node.clock.nanos(), TTL);
        assertThat(view.answers().votes()).isEqualTo(new FailsafeVotes.Accepted(end));
        assertThat(node.lease.until()).contains(end);
        assertThat(node.fence.point()).contains(end.minus(MARGIN));
        given.finish(view);
        assertThat(node.status.snapshot().heartbeat().leaderUntil()).contains(end);
        assertThat(node.status.snapshot().safeguards().failsafeUntil()).contains(end);
    }

    /** The member responds to one of the two requests, once both have arrived. */
    @ParameterizedTest(name = "request {0} is answered")
    @ValueSource(ints = {0, 1})
    void a_slow_response_counts_and_a_lost_request_is_repeated(int answered) throws IOException {
        List<HttpExchange> open = new CopyOnWriteArrayList<>();
        String url = url(exchange -> {
            open.add(exchange);
            if (open.size() == 2) {
                respond(open.get(answered), 200, "Accepted");
            }
        });

        View view = ask(Map.of("node-2", url), silent());

        assertThat(view.answers().votes()).isInstanceOf(FailsafeVotes.Accepted.class);
    }

    /** An overloaded DCS can time out on one renewal after another. The primary would then vanish from all reports. */
    @Test
    void a_leader_in_failsafe_mode_writes_its_member_key_if_the_dcs_has_served_a_read() {
        node.postgres.is(Samples.primary(1));
        View unconfirmed = given.leading().with(new Lease.Unknown("timed out"));
        node.member("node-1", "{}");

        given.finish(unconfirmed);
        assertThat(node.key("members/node-1")).contains("{}");

        given.finish(unconfirmed.with(new FailsafeVotes.Accepted(Deadline.after(node.clock.nanos(), TTL))));
        assertThat(node.key("members/node-1")).get().asString().contains("\"role\":\"primary\"");
    }

    @Test
    void the_request_says_who_asks_and_where_its_slots_are() throws IOException {
        ask(Map.of("node-2", url(200, "Accepted")), silent());

        assertThat(bodies)
                .singleElement()
                .asString()
                .contains("\"name\":\"node-1\"", "\"conn_url\":\"postgres://", "/patroni\"", "\"slots\":{\"node_1\":");
    }

    @Test
    void a_refusal_or_a_timeout_leaves_everything_where_it_was() throws IOException {
        View silent = silent();
        Optional<Deadline> before = node.lease.until();

        View refused =
                ask(Map.of("node-2", url(500, "Running as a leader"), "node-3", "http://127.0.0.1:1/patroni"), silent);

        assertThat(refused.answers().votes())
                .isInstanceOfSatisfying(
                        FailsafeVotes.Refused.class,
                        no -> assertThat(no.reasons())
                                .containsOnlyKeys(OTHER, new MemberName("node-3"))
                                .containsEntry(OTHER, "500 Running as a leader"));
        assertThat(node.lease.until()).isEqualTo(before);
        given.finish(refused);
        assertThat(node.status.snapshot().heartbeat().leaderUntil()).isEmpty();
    }

    @Test
    void without_time_before_the_fence_nobody_is_asked() throws IOException {
        View silent = silent();
        node.clock.advance(TTL.minus(MARGIN));

        View view = ask(Map.of("node-2", url(200, "Accepted")), silent);

        assertThat(view.answers().votes()).isInstanceOf(FailsafeVotes.Refused.class);
        assertThat(bodies).isEmpty();
    }

    @Spec({"HA-173", "D-204"})
    @Test
    void nothing_of_it_is_left_once_the_lease_is_confirmed_again() throws IOException {
        View consented = ask(Map.of("node-2", url(200, "Accepted")), silent());
        given.finish(consented);
        node.dcs.start();

        View back = given.performer.ask(new Action.RenewLease(), node.view());
        given.finish(back);

        Deadline end = Deadline.after(node.clock.nanos(), TTL);
        assertThat(back.lease()).isEqualTo(new Lease.Held(end));
        assertThat(node.lease.until()).contains(end);
        assertThat(node.status.snapshot().safeguards().failsafeUntil()).isEmpty();
    }

    @Test
    void a_failsafe_check_accepted_during_a_cycle_prevents_acquiring_the_lease() {
        node.postgres.is(Samples.standby(1));
        given.finish(node.view());
        View vacant = node.view();
        assertThat(node.voter.answer(LEADER, List.of())).isEqualTo(new Vote.Accepted(TTL));

        View view = given.performer.ask(new Action.AcquireLease(), vacant);

        assertThat(view.notice()).contains(new FailsafeNotice(LEADER, Deadline.after(node.clock.nanos(), TTL)));
        assertThat(view.lease()).isInstanceOf(Lease.Vacant.class);
        assertThat(node.key("leader")).isEmpty();
    }

    @Test
    void a_member_that_has_requested_the_lease_rejects_failsafe_checks() {
        node.postgres.is(Samples.standby(1));
        given.finish(node.view());

        given.leading();

        assertThat(node.voter.answer(LEADER, List.of())).isEqualTo(new Vote.Leading());
    }

    @Test
    void a_member_shows_the_failsafe_check_that_it_has_accepted() {
        node.postgres.is(Samples.standby(1));
        given.finish(node.view());
        node.voter.answer(LEADER, List.of());
        node.dcs.stop();

        given.finish(node.view());

        assertThat(node.status.snapshot().safeguards().failsafeActiveAt(node.clock.nanos()))
                .isTrue();
        node.clock.advance(TTL);
        assertThat(node.status.snapshot().safeguards().failsafeActiveAt(node.clock.nanos()))
                .isFalse();
    }

    @Spec("HA-174")
    @Test
    void the_leader_writes_the_list_on_change_and_an_old_one_is_shown_whatever_the_mode() {
        node.postgres.is(Samples.primary(1));
        node.member("node-1", "{\"api_url\":\"http://node-1:8008/patroni\"}");
        given.finish(given.leading());
        assertThat(node.key("failsafe")).contains("{\"node-1\":\"http://node-1:8008/patroni\"}");

        node.dcs.put(FakeNode.PREFIX + "config", "{\"ttl\":30,\"failsafe_mode\":false}");
        node.member("node-2", "{\"api_url\":\"http://node-2:8008/patroni\"}");
        given.finish(given.performer.ask(new Action.RenewLease(), node.view()));

        assertThat(node.key("failsafe")).contains("{\"node-1\":\"http://node-1:8008/patroni\"}");
        assertThat(node.status.snapshot().safeguards().failsafeMembers()).containsKey("node-1");
        assertThat(node.voter.answer(LEADER, List.of())).isNotInstanceOf(Vote.Accepted.class);
    }

    /** What a leader sees when the store has just fallen silent. */
    private View silent() {
        node.postgres.is(Samples.primary(1));
        given.leading();
        node.dcs.stop();
        return node.view();
    }

    private View ask(Map<String, String> urls, View view) {
        SortedMap<MemberName, String> voters = new TreeMap<>();
        urls.forEach((name, url) -> voters.put(new MemberName(name), url));
        return given.performer.ask(new Action.CheckFailsafe(voters), view);
    }

    private String url(int code, String answer) throws IOException {
        return url(exchange -> respond(exchange, code, answer));
    }

    private void respond(HttpExchange exchange, int code, String answer) throws IOException {
        bodies.add(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
        byte[] body = answer.getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(code, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    private String url(HttpHandler member) throws IOException {
        var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/failsafe", member);
        server.start();
        servers.add(server);
        return "http://127.0.0.1:%d/patroni".formatted(server.getAddress().getPort());
    }
}
