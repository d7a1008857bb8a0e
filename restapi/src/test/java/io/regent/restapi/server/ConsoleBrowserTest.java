package io.regent.restapi.server;

import static io.regent.restapi.TestNode.ME;
import static io.regent.restapi.TestNode.OTHER;
import static io.regent.restapi.TestNode.member;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.regent.dcs.Cluster;
import io.regent.dcs.ClusterKey;
import io.regent.dcs.History;
import io.regent.dcs.HistoryEntry;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.dcs.ReadAnswer.Seen;
import io.regent.dcs.Versioned;
import io.regent.postgres.WorkProgress;
import io.regent.postgres.WorkProgress.Amount;
import io.regent.postgres.WorkProgress.Work;
import io.regent.postgres.wal.Lsn;
import io.regent.postgres.wal.Timeline;
import io.regent.restapi.Errand;
import io.regent.restapi.ErrandAnswer;
import io.regent.restapi.FakeDecisions;
import io.regent.restapi.FakeOperations;
import io.regent.restapi.FakeStatus;
import io.regent.restapi.OperationAnswer;
import io.regent.restapi.TestNode;
import io.regent.restapi.TestSettings;
import io.regent.restapi.client.RestAnswer;
import io.regent.transport.json.Json;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** What somebody sees of a cluster in trouble, in a real browser. With {@code -Dgolden=rewrite} it makes the pictures of the manual, and more. */
class ConsoleBrowserTest {

    private static final boolean MAKES_PICTURES = "rewrite".equals(System.getProperty("golden"));
    private static final Path MANUAL = Path.of("../docs/pictures");
    private static final long AT = 0x5_0000_0000L;

    /** For so long the member answers with the events that it has gathered. */
    private static final Duration EVENTS_KEPT = Duration.ofSeconds(5);

    private static Browser browser;

    private final FakeOperations agent = new FakeOperations();
    private final FakeDecisions decisions = new FakeDecisions();
    private volatile TestNode node = TestNode.leader();
    private final AtomicLong nanos = new AtomicLong(TestNode.NOW);
    private final Instant began = Instant.now();
    private boolean ended;
    private final RestApiServer server = RestApiServer.start(
            TestSettings.PLAIN.settings(),
            FakeStatus.of(() -> node.snapshot()),
            decisions,
            agent,
            nanos::get,
            InstantSource.system());

    @BeforeAll
    static void startBrowser() {
        assumeTrue(Browser.program().isPresent(), "chromium is not installed");
        browser = Browser.start();
    }

    @AfterAll
    static void stopBrowser() {
        if (browser != null) {
            browser.close();
        }
    }

    @AfterEach
    void stop() {
        browser.open("about:blank");
        if (!ended) {
            server.close();
        }
        assertThat(browser.takeUncaughtErrors())
                .as("uncaught JavaScript errors")
                .isEmpty();
    }

    @Test
    void an_uncaught_javascript_error_is_noticed() {
        browser.value("new Promise(done => setTimeout(() => { setTimeout(done); throw new Error('planted'); }))");

        assertThat(browser.takeUncaughtErrors()).singleElement().asString().contains("planted");
    }

    @Test
    void a_cluster_that_is_well() {
        node = shown(ME, primary("pg-1"), standby("pg-2", 0), standby("pg-3", 180_000), cascading("pg-4", "pg-3"));
        pastHour();
        open();
        browser.awaitText("pg-1 leads");
        browser.awaitText("pg-3 was furthest behind: 48 MB at");

        assertThat(browser.text()).contains("No problem is known.", "for 12 min", "Leader", "streaming", "176 kB");
        pictures("well");
        for (int width : new int[] {730, 793, 970, 1025, 1360, 1500, 2500}) {
            browser.show(width, 900, false);
            assertThat(browser.value(
                            "(table => table.scrollWidth <= table.clientWidth)(document.querySelector('.members'))"))
                    .as("the members stay in their frame at %d pixels", width)
                    .isEqualTo("true");
        }
        browser.press("pg-4");
        assertThat(browser.text()).contains("Follows", "pg-3", "Console of pg-4");
        pictures("member");
    }

    @Test
    void a_primary_that_was_killed_and_the_standby_that_takes_over() {
        tell(
                "pg-3",
                List.of(
                        lead(3600, "STANDBY", Map.of("leader", "pg-2")),
                        lead(6, "PRIMARY_ALIVE", Map.of("leader", "nobody")),
                        lead(4, "PROMOTE", Map.of("leader", "nobody", "lease", "mine, confirmed"))),
                new Event(4, "is promoted to leader", List.of("promoted self to leader by acquiring session lock")),
                new Event(
                        6,
                        "is not promoted yet",
                        List.of(
                                "a primary is still alive, not racing for the leader lock",
                                "pg-3 refused: a primary is still alive",
                                "pg-1 fit: holds 4/F4143E00 on timeline 3")));
        tell(
                "pg-1",
                List.of(),
                new Event(
                        5,
                        "is not promoted yet",
                        List.of(
                                "my WAL lags more than maximum_lag_on_failover: 190.7 MB behind, limit 1 MB",
                                "pg-2 unknown: did not answer: connection refused")));
        node = shown(OTHER, primary("pg-2"), standby("pg-1", 200_000_000), standby("pg-3", 0));
        decisions
                .history()
                .add(
                        node.snapshot().dcs().lastRead().orElseThrow(),
                        Instant.now().minusSeconds(35));
        open();
        browser.awaitText("pg-2 leads");

        node = shown(Optional.empty(), standby("pg-1", 200_000_000), standby("pg-3", 0));
        browser.awaitText("Writes are blocked (no_leader): no member holds the leader lease.");
        assertThat(browser.text())
                .contains("pg-1: 190.7 MB behind, limit 1 MB", "Nothing is heard of pg-2 any more", "Last seen at");

        node = shown(
                Optional.of(new MemberName("pg-3")),
                standby("pg-1", 200_000_000),
                member("pg-3", Map.of("role", "promoted", "timeline", 3)));
        browser.awaitText("Writes are blocked (not_promoted): pg-3 holds the leader lease, but is not promoted yet.");
        browser.awaitText("pg-3 is promoted to leader");
        assertThat(browser.text())
                .contains("pg-2 lost the lead at ", "; pg-3 is taking over.", "Next: Start its host or its agent");
        pictures("failover");
    }

    @Test
    void a_switchover_is_told_with_its_reason_and_nothing_is_left_to_do() {
        node = shown(OTHER, primary("pg-2"), standby("pg-1", 0), standby("pg-3", 0));
        open();
        browser.awaitText("Nothing happened in the last day.");

        String request = "switchover from pg-2 to pg-3";
        tell(
                "pg-2",
                List.of(
                        lead(3600, "LEAD", Map.of("leader", "pg-2", "lease", "mine, confirmed")),
                        lead(3, "STEP_DOWN", Map.of("leader", "pg-2", "request", request))),
                new Event(3, "stops taking writes", List.of("manual failover: demoting myself", request)));
        tell(
                "pg-3",
                List.of(lead(2, "LEAD", Map.of("leader", "pg-3", "lease", "mine, confirmed", "server", "primary"))),
                new Event(2, "is promoted to leader", List.of("promoted self to leader")));
        nanos.addAndGet(EVENTS_KEPT.toNanos());
        node = shown(new MemberName("pg-3"), primary("pg-3"), standby("pg-1", 0), standby("pg-2", 0));
        browser.awaitText("because of a switchover from pg-2 to pg-3; pg-3 took over after 1.0 s.");

        assertThat(browser.text()).contains("pg-3 leads", "No problem is known.", "pg-2 stops taking writes");
        pictures("handed");
    }

    @Test
    void a_rollout_shows_its_plan_first_and_then_how_far_it_is() {
        String plan = """
                Roll-out in demo: max_connections: 100->200
                  1. Restart pg-2, a standby.
                     Connections to pg-2 end. Writers notice nothing.""";
        agent.plan = new OperationAnswer.Plan(List.of("restart pg-2"), plan);
        node = shown(ME, primary("pg-1"), with(standby("pg-2", 0), Map.of("pending_restart", true)));
        open();
        browser.press("Roll out");
        browser.awaitText("Writers notice nothing.");
        assertThat(agent.calls).noneMatch(call -> call.startsWith("start"));
        pictures("plan");
        browser.press("Begin the roll-out");
        browser.awaitText("The roll-out is under way.");
        browser.press("Close");

        node = rollingOut("running");
        browser.awaitText("1 of 3 steps, about 24 s left, begun by alice@db1");
        assertThat(browser.text()).contains("Restart pg-3, a standby – under way");
        pictures("rollout");

        node = rollingOut("stopped");
        browser.awaitText("The rolling restart (max_connections: 100->200) has stopped: pg-3 did not restart");
        browser.press("Abort the roll-out");
        browser.press("Abort");
        browser.awaitText("Success: the roll-out ends");
        assertThat(agent.calls).containsSubsequence("start [restart pg-2]", "abort []");
    }

    @Test
    void fifty_clusters_are_one_page() {
        var trouble = Map.of("severity", "critical", "text", "Nobody leads: clients cannot write.");
        var clusters = Stream.concat(
                Stream.of(Map.of(
                        "name",
                        "<b>billing</b>",
                        "members",
                        2,
                        "api_url",
                        "javascript:1",
                        "troubles",
                        List.of(trouble))),
                IntStream.rangeClosed(2, 50)
                        .mapToObj(i -> Map.of(
                                "name",
                                "shop-" + i,
                                "leader",
                                "shop-%d-a".formatted(i),
                                "members",
                                3,
                                "lag",
                                i % 7 * 4096,
                                "api_url",
                                "http://127.0.0.%d:8008/patroni".formatted(i),
                                "troubles",
                                List.of())));
        agent.errands.put(Errand.CLUSTERS, new ErrandAnswer.Report(Map.of("clusters", clusters.toList())));
        node = shown(ME, primary("pg-1"), standby("pg-2", 0));
        open();
        browser.awaitText("pg-1 leads");
        assertThat(agent.calls).doesNotContain("CLUSTERS");
        browser.press("All clusters");
        browser.awaitText("50 in the store, 1 in trouble");

        assertThat(browser.text()).contains("<b>billing</b>", "Nobody leads", "shop-50-a leads, 3 members");
        assertThat(browser.value("document.querySelector('#cluster-list a').href"))
                .isEqualTo("http://127.0.0.2:8008/console");
        pictures("clusters");
        browser.press("This cluster");
        browser.awaitText("pg-1 leads");
    }

    @Test
    void a_stuck_standby_and_a_copy_that_is_made() {
        var copy = new WorkProgress(
                Work.CLONE,
                Optional.of("pg-1"),
                "copying",
                Optional.of(new Amount(3L << 30, OptionalLong.of(12L << 30), 80L << 20)));
        node = shown(
                ME,
                primary("pg-1"),
                with(
                        standby("pg-2", 900_000_000),
                        Map.of("stuck", "the log that it needs is gone from the leader (00000002000000000000003A)")),
                member("pg-3", Map.of("state", "creating replica", "progress", copy.fields())),
                with(standby("pg-4", 0), Map.of("progress", Map.of("work", "scrub", "phase", "reading pages"))));
        open();
        browser.awaitText("pg-2 is stuck");

        assertThat(browser.text())
                .contains(
                        "3 GB of 12 GB (25 %), 80 MB/s, about 2 min left",
                        "pg-4: scrub, reading pages", "regentctl reinit demo pg-2");
        pictures("stuck");
    }

    @Test
    void a_store_that_does_not_answer_and_then_a_member_that_does_not() {
        node = shown(ME, primary("pg-1"), standby("pg-2", 0))
                .withoutView()
                .heard(Instant.now().minusSeconds(130));
        open();
        browser.awaitText("The store of the cluster (DCS) does not answer pg-1.");
        assertThat(browser.text()).contains("as pg-1 saw it 2 min ago");
        pictures("store");

        ended = true;
        server.close();
        browser.awaitText("pg-1 does not answer. Everything below is as it was at");
        pictures("silent");
    }

    @Test
    void fifty_members_and_names_that_are_no_markup() {
        String odd = "<img src=x onerror=alert(1)> & \"Zoë\"";
        node = shown(
                ME,
                Stream.concat(
                                Stream.of(
                                        primary("pg-1"),
                                        new Member(
                                                new MemberName(odd),
                                                standby("pg-9", 0).data())),
                                IntStream.rangeClosed(2, 49)
                                        .mapToObj(i -> i % 5 == 0
                                                ? cascading("pg-" + i, "pg-2")
                                                : standby("pg-" + i, i * 1000L)))
                        .toArray(Member[]::new));
        open();
        browser.awaitText(odd);

        assertThat(browser.value("document.querySelectorAll('#members [role=row]').length"))
                .isEqualTo("50");
        assertThat(browser.value("document.querySelectorAll('img').length")).isEqualTo("0");
        pictures("fifty");
    }

    @Test
    void a_cluster_that_follows_another_one() {
        node = TestNode.replica()
                .withCluster(TestNode.cluster(
                        Map.of("standby_cluster", Map.of("host", "berlin.example.com", "port", 5432)),
                        Optional.of(ME),
                        Optional.empty(),
                        Optional.empty(),
                        member("pg-1", Map.of("replication_state", "streaming", "timeline", 3)),
                        member(
                                "pg-2",
                                Map.of(
                                        "replication_state",
                                        "streaming",
                                        "receive_lsn",
                                        0x5000000L,
                                        "replay_lsn",
                                        0x5000000L))))
                .heard(Instant.now());
        open();
        browser.awaitText("Other cluster: berlin.example.com:5432");

        assertThat(browser.text()).contains("Standby Leader", "No problem is known.");
        pictures("site");
    }

    @Test
    void an_action_says_what_will_happen_and_needs_the_password_of_the_api() {
        server.reload(TestSettings.PLAIN.withPassword().settings());
        node = shown(ME, primary("pg-1"), standby("pg-2", 0), standby("pg-3", 900_000_000));
        agent.reading = new Seen(node.snapshot().dcs().lastRead().orElseThrow());
        agent.others = _ -> new RestAnswer.Replied(503, "restart failed", Optional.of("Zoë's disk is full"));
        open();
        browser.press("Switchover");
        browser.awaitText("Clients of pg-1 are cut off.");
        pictures("switchover");
        browser.logIn(Optional.empty());
        browser.press("Switch over");
        browser.awaitText("Not done. This needs the user name and the password");
        assertThat(agent.calls).noneMatch(call -> call.startsWith("failover"));
        browser.press("Close");

        browser.logIn(Optional.of("u:p"));
        browser.press("pg-2");
        browser.press("Restart");
        browser.awaitText("All clients of pg-2 are cut off until it is up again.");
        browser.press("Restart");
        browser.awaitText("Not done: restart failed\nZoë's disk is full");
        assertThat(agent.calls).contains("POST http://pg-2:8008/restart {}");
    }

    @Test
    void weak_spots_are_told_with_what_mends_them() {
        node = shown(ME, primary("pg-1"), standby("pg-2", 0));
        agent.errands.put(
                Errand.DOCTOR,
                new ErrandAnswer.Report(Map.of(
                        "findings",
                        List.of(Map.of(
                                "severity",
                                "warning",
                                "finding",
                                "The primary stops when the DCS is away",
                                "evidence",
                                List.of("failsafe_mode is off: without the DCS the primary goes read-only"),
                                "remedy",
                                List.of(Map.of(
                                        "where", "run",
                                        "change", "regentctl edit-config demo -s failsafe_mode=true")))))));
        open();
        browser.press("Look now");
        browser.awaitText("1 found, the worst first:");

        assertThat(browser.text())
                .contains("The primary stops when the DCS is away", "regentctl edit-config demo -s failsafe_mode=true");
        pictures("doctor");
    }

    @Test
    void settings_are_shown_with_what_changes_before_they_are_stored() {
        node = shown(ME, primary("pg-1"), standby("pg-2", 0));
        open();
        browser.press("Settings");
        browser.awaitText("Nothing is changed yet.");
        assertThat(browser.value("document.querySelector('dialog[open] .do').disabled"))
                .isEqualTo("true");
        browser.value("""
                (text => {
                  text.value = '{"ttl": 20, "postgresql": {"parameters": {"work_mem": "8MB"}}}';
                  text.dispatchEvent(new Event('input'));
                })(document.querySelector('textarea'))""");
        browser.awaitText("ttl: 30 → 20");
        assertThat(browser.text()).contains("postgresql: new → {\"parameters\":{\"work_mem\":\"8MB\"}}");
        pictures("settings");
        browser.press("Store");
        browser.awaitText("Stored.");

        assertThat(agent.calls).contains("patch {ttl=20, postgresql={parameters={work_mem=8MB}}}");
    }

    /** The leader wrote in waves, and a standby could not keep up for a while. */
    private void pastHour() {
        Instant now = Instant.now();
        long position = AT - (3600L << 20);
        for (int second = 0; second <= 3600; second += 10) {
            position += (long) ((1.2 + Math.sin(second / 300.0)) * (4 << 20));
            long behind = second > 1500 && second < 2100 ? (300L - Math.abs(second - 1800)) * (48 << 20) / 300 : 0;
            Cluster cluster = shown(ME, primary("pg-1"), member("pg-3", Map.of("replay_lsn", position - behind)))
                    .snapshot()
                    .dcs()
                    .lastRead()
                    .orElseThrow();
            decisions
                    .history()
                    .add(cluster.with(cluster.status().at(new Lsn(position))), now.minusSeconds(3600L - second));
        }
    }

    /** Something that a member tells of itself. */
    private record Event(int secondsAgo, String what, List<String> why) {}

    private Map<String, Object> lead(int secondsAgo, String row, Map<String, String> facts) {
        String at = began.minusSeconds(secondsAgo).toString();
        String action = row.equals("STEP_DOWN") ? "Demote" : "Wait";
        return Map.of("first", at, "last", at, "row", row, "action", action, "facts", facts);
    }

    /** The first of three steps is done, and the second is as the whole is. */
    private static TestNode rollingOut(String state) {
        String record = """
                {"rollouts": [{"by": "alice@db1", "began": "%1$s", "what": "max_connections: 100->200", "state": "%2$s",
                  "reason": "pg-3 did not restart", "steps": [
                  {"name": "a", "what": "Restart pg-2, a standby", "state": "done", "seconds": 12.2},
                  {"name": "b", "what": "Restart pg-3, a standby", "state": "%2$s"},
                  {"name": "c", "what": "Switch over from pg-1 to pg-2; pg-1 restarts as a standby", "state": "waiting"}]}]}
                """.formatted(Instant.now().minusSeconds(15), state);
        return shown(
                Optional.of(ME),
                Map.of(ClusterKey.ROLLOUT, new Versioned<>(record, 1)),
                primary("pg-1"),
                standby("pg-2", 0),
                standby("pg-3", 0));
    }

    private void tell(String member, List<Map<String, Object>> lead, Event... events) {
        var told = Stream.of(events)
                .map(event -> Map.of(
                        "at", Instant.now().minusSeconds(event.secondsAgo()).toString(),
                        "member", member,
                        "what", event.what(),
                        "why", event.why()))
                .toList();
        agent.told.put(
                new MemberName(member),
                new RestAnswer.Replied(200, Json.compact(Map.of("events", told, "lead", lead))));
    }

    private void open() {
        browser.show(800, 900, false);
        browser.open("http://127.0.0.1:%d/console".formatted(server.port()));
    }

    /** As a phone, a tablet and a large screen show it, by day and by night. Nothing may stick out on the side. */
    private static void pictures(String name) {
        for (int width : new int[] {360, 800, 1600}) {
            for (boolean dark : new boolean[] {false, true}) {
                browser.show(width, width < 600 ? 740 : 900, dark);
                assertThat(browser.value("document.documentElement.scrollWidth <= innerWidth"))
                        .as("%s at %d pixels", name, width)
                        .isEqualTo("true");
                if (MAKES_PICTURES) {
                    picture("%s-%d-%s.png".formatted(name, width, dark ? "dark" : "light"));
                }
            }
        }
    }

    /** Those that the manual has are replaced there. */
    private static void picture(String file) {
        Path shown = MANUAL.resolve(file);
        browser.picture(Files.exists(shown) ? shown : Path.of("target/pictures", file));
    }

    private static TestNode shown(MemberName leader, Member... members) {
        return shown(Optional.of(leader), members);
    }

    private static TestNode shown(Optional<MemberName> leader, Member... members) {
        return shown(leader, Map.of(), members);
    }

    private static TestNode shown(
            Optional<MemberName> leader, Map<ClusterKey, Versioned<String>> others, Member... members) {
        Cluster plain = TestNode.cluster(Map.of("ttl", 30), leader, Optional.empty(), Optional.empty(), members);
        var since = new HistoryEntry(
                new Timeline(2),
                TestNode.LEADER_AT,
                "no recovery target specified",
                Optional.of(Instant.now().minusSeconds(720).toString()),
                leader.map(MemberName::value));
        var cluster = new Cluster(
                plain.initialization(),
                plain.config(),
                plain.leader(),
                plain.members(),
                plain.status().at(new Lsn(AT)),
                plain.failover(),
                plain.sync(),
                new History(List.of(since)),
                plain.failsafe(),
                others,
                plain.revision());
        var shown = leader.filter(ME::equals).isPresent() ? TestNode.leader() : TestNode.replica();
        return shown.withCluster(cluster).heard(Instant.now());
    }

    private static Member primary(String name) {
        return member(name, Map.of("role", "primary", "timeline", 3, "regent", "0.2.0"));
    }

    private static Member standby(String name, long behind) {
        return member(
                name,
                Map.of(
                        "timeline",
                        3,
                        "replication_state",
                        "streaming",
                        "receive_lsn",
                        AT - behind,
                        "replay_lsn",
                        AT - behind,
                        "regent",
                        "0.2.0"));
    }

    private static Member cascading(String name, String from) {
        return with(standby(name, 0), Map.of("tags", Map.of("replicatefrom", from)));
    }

    private static Member with(Member member, Map<String, Object> more) {
        var data = new LinkedHashMap<>(member.data());
        data.putAll(more);
        return new Member(member.name(), data);
    }
}
