package io.regent.agent.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.Spec;
import io.regent.agent.configuration.LiveSettings;
import io.regent.agent.fake.FakeNode;
import io.regent.agent.fake.Samples;
import io.regent.agent.view.Task;
import io.regent.dcs.BackupStatus;
import io.regent.dcs.Fitness;
import io.regent.dcs.MemberData;
import io.regent.dcs.RegentVersion;
import io.regent.dcs.Versioned;
import io.regent.dcs.wire.DcsValueFormat;
import io.regent.postgres.ListenAddresses;
import io.regent.postgres.Outcome;
import io.regent.postgres.PostgresState;
import io.regent.postgres.ReplicationSlot;
import io.regent.postgres.ServerFacts;
import io.regent.postgres.WorkProgress;
import io.regent.transport.json.Json;
import io.regent.transport.json.JsonBinding;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** This member's key, field by field. */
class MemberKeyTest {

    static final MemberKey.Background IDLE = new MemberKey.Background(
            Optional.empty(),
            new MemberKey.FitnessReport(
                    Map.of(), Map.of(), Optional.empty(), Optional.empty(), Optional.empty(), new Fitness(Map.of())),
            Optional.empty(),
            _ -> List.of());

    @TempDir
    Path data;

    @AutoClose
    private FakeNode node;

    @BeforeEach
    void build() {
        node = new FakeNode(data).initialized();
    }

    @Spec({"HA-005", "HA-008"})
    @Test
    void a_standby_names_the_logical_slots_of_the_leader_that_it_lacks() {
        node.postgres.is(Samples.standby(3));
        node.dcs.put(
                FakeNode.PREFIX + "config", "{\"slots\":{\"cdc\":{\"database\":\"shop\",\"plugin\":\"pgoutput\"}}}");
        assertThat(record()).doesNotContain("missing_slots");

        node.dcs.put(FakeNode.PREFIX + "status", "{\"optime\":1,\"slots\":{\"cdc\":1}}");
        assertThat(record()).contains("\"missing_slots\":[\"cdc\"]");
    }

    @Test
    void a_member_with_slots_publishes_those_that_need_an_operator() {
        ServerFacts facts = ((PostgresState.Running) Samples.primary(3)).facts();
        node.postgres.is(Samples.withSlots(facts, List.of(ReplicationSlot.physical("theirs", Optional.empty()))));
        assertThat(record()).contains("\"slot_concerns\":{}");

        var lost = ReplicationSlot.physical("theirs", Optional.empty(), ReplicationSlot.Trait.LOST);
        node.postgres.is(Samples.withSlots(facts, List.of(lost)));
        assertThat(record()).contains("\"slot_concerns\":{\"theirs\":{\"cause\":\"invalidated\"}}");
    }

    @Test
    void a_standby_that_copies_logical_slots_is_still_streaming() {
        node.postgres.is(Samples.standby(3));
        run(Task.COPY_SLOTS);

        assertThat(record()).contains("xlog_location", "\"replication_state\":\"streaming\"");
    }

    @Test
    void a_primary_reports_what_applies_to_it_and_nothing_else() {
        node.postgres.is(Samples.primary(3));

        assertThat(record())
                .isEqualTo("{\"conn_url\":\"postgres://10.0.0.11:5432/postgres\","
                        + "\"api_url\":\"http://10.0.0.11:8008/patroni\",\"state\":\"running\",\"role\":\"primary\","
                        + "\"version\":\"4.1.0\",\"regent\":\"" + RegentVersion.current()
                        + "\",\"knows_defaults\":true,\"xlog_location\":83886080,\"timeline\":3,\"conditions\":[]}");
    }

    @Spec({"CFG-172", "HA-010"})
    @Test
    void a_standby_reports_how_far_it_has_come_and_what_waits_for_a_restart() {
        node.postgres.is(Samples.standby(3));

        assertThat(record())
                .contains("\"role\":\"replica\"")
                .contains("\"xlog_location\":83886080,\"receive_lsn\":83886080,\"replay_lsn\":67108864,"
                        + "\"replication_state\":\"streaming\",\"timeline\":3,\"pending_restart\":true,"
                        + "\"pending_restart_reason\":{\"max_connections\":{")
                .contains("\"old_value\":\"100\"")
                .contains("\"new_value\":\"200\"");
    }

    @Spec("HA-009")
    @Test
    void lsns_are_not_reported_while_work_moves_them_unless_it_is_a_promotion() {
        node.postgres.is(Samples.standby(3));
        run(Task.FOLLOW);
        assertThat(record()).doesNotContain("xlog_location", "timeline");

        run(Task.PROMOTE);
        assertThat(record()).contains("xlog_location", "timeline").contains("\"role\":\"promoted\"");
    }

    @Test
    void a_node_without_data_reports_who_it_is() {
        node.postgres.is(new PostgresState.NoData());

        assertThat(record())
                .contains("\"state\":\"stopped\",\"role\":\"uninitialized\"")
                .doesNotContain("xlog");
    }

    @Spec("HA-160")
    @Test
    void an_owed_checkpoint_pause_and_tags_are_reported() {
        LiveSettings settings = Samples.settings(Samples.yaml(data) + "tags: {nofailover: true, zone: b}\n");
        try (var tagged = new FakeNode(settings)) {
            tagged.postgres.is(Samples.primary(2));
            tagged.dcs.put(FakeNode.PREFIX + "config", "{\"pause\":true}");

            String record = DcsValueFormat.member(new MemberKey(
                            tagged.agentComponents,
                            () -> true,
                            () -> IDLE,
                            new SlotAlarm(),
                            Optional::empty,
                            _ -> Optional.empty())
                    .beforeEndOfCycle(tagged.view(), MemberKey.Announcement.NONE));

            assertThat(record)
                    .endsWith("\"checkpoint_after_promote\":false,\"tags\":{\"nofailover\":true,\"zone\":\"b\"},"
                            + "\"pause\":true}");
        }
    }

    @Test
    @Spec("LES-065")
    void the_progress_of_a_long_task_is_published() {
        node.postgres.is(new PostgresState.NoData());
        node.postgres.isAt(new WorkProgress(
                WorkProgress.Work.CLONE,
                Optional.of("pg-2"),
                "copying",
                Optional.of(new WorkProgress.Amount(10, OptionalLong.of(40), 5))));

        assertThat(record())
                .contains("\"progress\":{\"work\":\"clone\",\"source\":\"pg-2\",\"phase\":\"copying\","
                        + "\"bytes\":10,\"total_bytes\":40,\"bytes_per_second\":5}");
    }

    @Test
    void work_outside_the_ha_loop_adds_its_fields() {
        node.postgres.is(Samples.primary(3));
        var background = new MemberKey.Background(
                Optional.of(new BackupStatus(
                        true,
                        false,
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty())),
                new MemberKey.FitnessReport(
                        Map.of("libc", "2.36"),
                        Map.of("node-2", "refused"),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        new Fitness(Map.of(Fitness.Cause.DISK, "nearly full"))),
                Optional.of(
                        new WorkProgress(WorkProgress.Work.RESTORE, Optional.empty(), "fetching", Optional.empty())),
                _ -> List.of());

        assertThat(DcsValueFormat.member(new MemberKey(
                                node.agentComponents,
                                () -> false,
                                () -> background,
                                new SlotAlarm(),
                                Optional::empty,
                                _ -> Optional.empty())
                        .beforeEndOfCycle(node.view(), MemberKey.Announcement.REINITIALIZATION)))
                .contains("{\"type\":\"cannot_follow\",\"about\":\"node-2\",")
                .endsWith("""
                        "replaces_data":true,"backup":{"offers":true},"collations":{"libc":"2.36"},\
                        "unfit":{"disk":"nearly full"},"restore":{"work":"restore","phase":"fetching"}}""");
    }

    @Test
    void problems_are_published() {
        node.postgres.is(new PostgresState.UnreadableData("pg_controldata cannot read it"));

        assertThat(record()).contains("\"problem\":\"pg_controldata cannot read it\"");
    }

    @Test
    void a_condition_keeps_its_time_and_changes_the_key_only_when_it_changes() {
        var key = new MemberKey(
                node.agentComponents, () -> false, () -> IDLE, new SlotAlarm(), Optional::empty, _ -> Optional.empty());
        Function<PostgresState, MemberData> minuteLater = server -> {
            node.postgres.is(server);
            node.clock.advance(Duration.ofMinutes(1));
            return key.beforeEndOfCycle(node.view(), MemberKey.Announcement.NONE);
        };
        MemberData first = minuteLater.apply(new PostgresState.UnreadableData("one"));

        assertThat(minuteLater.apply(new PostgresState.UnreadableData("one"))).isEqualTo(first);
        assertThat(since(minuteLater.apply(new PostgresState.UnreadableData("two"))))
                .isEqualTo(since(first));
        assertThat(minuteLater.apply(new PostgresState.NoData()).conditions()).contains(List.of());
        assertThat(since(minuteLater.apply(new PostgresState.UnreadableData("one"))))
                .isAfter(since(first));
    }

    private static Instant since(MemberData key) {
        return key.conditions().orElseThrow().getFirst().since().orElseThrow();
    }

    @Spec("LES-116")
    @Test
    void a_configuration_that_is_not_used_is_reported() {
        node.postgres.is(Samples.primary(1));
        node.dcs.put(FakeNode.PREFIX + "config", "{\"ttl\":\"soon\"}");

        assertThat(record())
                .contains(
                        "\"problem\":\"the dynamic configuration is invalid and was not applied: ttl: 'soon' is not allowed");
    }

    @Spec("CFG-088")
    @ParameterizedTest
    @CsvSource({
        "10.0.0.12:6432, 10.0.0.12:6432",
        "'[fe80::1]:6432', '[fe80::1]:6432'",
        "fe80::1:6432, '[fe80::1]:6432'",
    })
    void where_others_find_the_server_is_what_its_own_file_says(String address, String told) {
        LiveSettings settings = Samples.settings(
                Samples.yaml(data).replace("connect_address: 10.0.0.11:5432", "connect_address: '" + address + "'"));
        settings.applyDynamicConfig(Optional.of(
                new Versioned<>(Samples.config("{\"postgresql\":{\"connect_address\":\"10.9.9.9:1\"}}"), 1)));

        assertThat(recordWith(settings)).containsEntry("conn_url", "postgres://" + told + "/postgres");
    }

    /** The agent may have been restarted meanwhile, and the store remembers. */
    @Spec("CFG-088")
    @ParameterizedTest
    @CsvSource({
        "10.0.0.11:5432, '10.0.0.11:5442', 10.0.0.11:5432, a new port",
        "10.0.0.99:5432, '10.0.0.11:5442', 10.0.0.99:5432, a new address and port",
        "10.0.0.11:6432, '10.0.0.11:7432', 10.0.0.11:6432, forwarded ports",
        "10.0.0.11:5442, '10.0.0.11:5442', 10.0.0.11:5432, an address that was told too early",
        "'', '10.0.0.11:5442', 10.0.0.11:5432, an address that nobody remembers"
    })
    void where_the_server_will_listen_is_reported_when_it_does(String before, String written, String told, String why) {
        LiveSettings settings = Samples.settings(Samples.yaml(data)
                .replace("connect_address: 10.0.0.11:5432", "connect_address: " + written)
                .replace("listen: '*:5432'", "listen: '*:5442'"));
        ListenAddresses wanted =
                new ListenAddresses(settings.file().postgresql().listen().hosts(), 5442);
        try (var changed = new FakeNode(settings)) {
            changed.postgres.is(Samples.primary(1));
            changed.postgres.listensAt(new ListenAddresses(wanted.addresses(), 5432));
            if (!before.isEmpty()) {
                changed.dcs.put(
                        FakeNode.PREFIX + "members/" + settings.file().name().value(),
                        "{\"conn_url\":\"postgres://%s/postgres\"}".formatted(before));
            }
            assertThat(record(changed)).as(why).containsEntry("conn_url", "postgres://" + told + "/postgres");

            changed.postgres.listensAt(wanted);
            assertThat(record(changed)).as(why).containsEntry("conn_url", "postgres://" + written + "/postgres");
        }
    }

    private static Map<String, Object> record(FakeNode of) {
        return JsonBinding.toMap(new MemberKey(
                        of.agentComponents,
                        () -> false,
                        () -> IDLE,
                        new SlotAlarm(),
                        Optional::empty,
                        _ -> Optional.empty())
                .beforeEndOfCycle(of.view(), MemberKey.Announcement.NONE));
    }

    @Spec("CFG-089")
    @Test
    void a_proxy_is_reported_where_there_is_one() {
        String yaml = Samples.yaml(data);
        LiveSettings proxied = Samples.settings(yaml + "  proxy_address: 10.0.0.11:6432\n");

        assertThat(recordWith(proxied)).containsEntry("proxy_url", "postgres://10.0.0.11:6432/postgres");
        assertThat(recordWith(Samples.settings(yaml))).doesNotContainKey("proxy_url");
    }

    private Map<String, Object> recordWith(LiveSettings settings) {
        try (var other = new FakeNode(settings)) {
            return record(other);
        }
    }

    private void run(Task task) {
        node.slot.start(task, progress -> {
            try {
                new CountDownLatch(1).await();
                return new Outcome.Done();
            } catch (InterruptedException e) {
                return new Outcome.Cancelled();
            }
        });
    }

    private String record() {
        Map<String, Object> record = record(node);
        assertThat(record.keySet()).containsAll(List.of("conn_url", "api_url", "state", "role", "version"));
        return Json.compact(record);
    }
}
