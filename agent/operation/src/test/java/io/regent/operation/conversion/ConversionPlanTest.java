package io.regent.operation.conversion;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.dcs.ClusterKey;
import io.regent.dcs.Defaults;
import io.regent.dcs.DocumentPatch;
import io.regent.dcs.DynamicConfig;
import io.regent.dcs.MemberName;
import io.regent.dcs.Versioned;
import io.regent.dcs.operation.ConversionRecord;
import io.regent.dcs.operation.ConversionStage;
import io.regent.dcs.operation.ConvertedHost;
import io.regent.dcs.wire.ClusterReader;
import io.regent.operation.model.Facts;
import io.regent.operation.model.MemberTaskReply;
import io.regent.operation.model.Move;
import io.regent.operation.model.OperationRequest;
import io.regent.settings.SharedSections;
import io.regent.transport.json.Json;
import io.regent.transport.json.JsonBinding;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which steps a conversion plans, and what it refuses. */
class ConversionPlanTest {

    private static final HostReport.Security PLAIN =
            new HostReport.Security(false, false, false, false, Optional.empty());

    private final Map<ClusterKey, Versioned<String>> keys = new HashMap<>();
    private final Map<MemberName, MemberTaskReply> reports = new TreeMap<>();
    private Optional<HostReport.Repository> repository = Optional.empty();
    private HostReport.Roles roles = HostReport.Roles.COMPLETE;

    @BeforeEach
    void threeMembers() {
        keys.put(ClusterKey.CONFIG, new Versioned<>("{\"ttl\":30,\"loop_wait\":10}", 1));
        keys.put(ClusterKey.LEADER, new Versioned<>("pg-1", 1));
        List.of("pg-1", "pg-2", "pg-3").forEach(name -> member(name, PLAIN));
    }

    @Test
    void explicit_values_stay_unless_asked_and_an_abort_brings_them_back() {
        assertThat(plan(false).text()).contains("synchronous_mode: false -> quorum", "These values stay: ttl: 30");

        var before = new DynamicConfig(Map.of("ttl", 30, "loop_wait", 10));
        ConversionRecord record = plan(true).record();
        DynamicConfig withCa = record.applied(ConversionStage.KEYS, before);
        DynamicConfig after = record.applied(ConversionStage.DEFAULTS, withCa);
        assertThat(withCa.valueAt(Defaults.PATH)).contains("patroni");
        assertThat(Json.compact(after.document())).isEqualTo("{\"regent\":{\"defaults\":\"regent\"}}");

        DynamicConfig undone = record.undone(ConversionStage.DEFAULTS, after);
        assertThat(undone.valueAt(Defaults.PATH)).contains("patroni");
        assertThat(DocumentPatch.isEquivalent(
                        record.undone(ConversionStage.KEYS, undone).document(), before.document()))
                .isTrue();
    }

    @Test
    void the_members_verify_each_other_unless_one_has_its_own_sslmode_or_the_source_is_another_cluster() {
        assertThat(plan(false).record().hosts()).allMatch(ConvertedHost::verifiesMembers);

        member("pg-3", new HostReport.Security(false, false, false, false, Optional.of("disable")));
        assertThat(plan(false).record().hosts()).noneMatch(ConvertedHost::verifiesMembers);

        member("pg-3", PLAIN);
        keys.put(ClusterKey.CONFIG, new Versioned<>("{\"standby_cluster\":{\"host\":\"far\"}}", 1));
        assertThat(plan(false).record().hosts()).noneMatch(ConvertedHost::verifiesMembers);
    }

    @Test
    void a_repository_is_continued_only_if_all_members_have_the_same() {
        assertThat(plan(false).text()).contains("backups: nothing to do");

        repository = Optional.of(new HostReport.Repository(Optional.of("{\"stanza\":\"shop\"}"), List.of("a note")));
        List.of("pg-1", "pg-2").forEach(name -> member(name, PLAIN));
        assertThat(plan(false).text()).contains("backups: left out\n  The members differ");
        assertThatThrownBy(plan(false, "backups")::requireNoObstacle).hasMessageContaining("The members differ");

        member("pg-3", PLAIN);
        assertThat(plan(false).text()).contains("backups:\n  a note");
        assertThat(SharedSections.of(plan(false).record().applied(ConversionStage.BACKUPS, DynamicConfig.EMPTY))
                        .stanza())
                .contains("shop");

        repository = Optional.of(new HostReport.Repository(Optional.empty(), List.of("it has a repository host")));
        member("pg-2", PLAIN);
        assertThat(plan(false).text()).contains("backups: left out\n  pg-2: it has a repository host");
    }

    @Test
    void new_roles_are_admitted_first_and_an_abort_keeps_what_the_operator_has_added_to_pg_hba() {
        roles = new HostReport.Roles(Map.of("superuser", "regent"), List.of("local all regent md5"), List.of());
        threeMembers();
        assertThat(plan(false).text()).contains("the new superuser regent", "local all regent md5");
        ConversionRecord record = plan(false).record();

        assertThat(record.applied(ConversionStage.HBA, hba("local all all peer")))
                .isEqualTo(hba("local all regent md5", "local all all peer"));
        assertThat(record.undone(ConversionStage.HBA, hba("added", "local all regent md5", "local all all peer")))
                .isEqualTo(hba("added", "local all all peer"));
    }

    @Test
    void roles_are_left_out_if_the_members_differ_or_one_has_an_obstacle() {
        roles = new HostReport.Roles(Map.of("rewind", "regent_rewind"), List.of(), List.of("the role exists"));
        member("pg-2", PLAIN);
        assertThat(plan(false).text()).contains("roles: left out\n  The members differ");

        threeMembers();
        assertThat(plan(false).steps()).doesNotContain(ConversionStep.ROLES);
        assertThatThrownBy(plan(false, "roles")::requireNoObstacle)
                .hasMessageContainingAll("pg-1: the role exists", "Add --only certificates");
    }

    @Test
    void the_leader_creates_the_roles_before_a_standby_waits_for_them() {
        keys.put(ClusterKey.LEADER, new Versioned<>("pg-3", 1));
        ConversionRecord state = ConversionRecord.NONE
                .planning(List.of(ConversionStage.ROLES), plan(false).record().hosts(), List.of())
                .withNextStage();

        assertThat(new Conversion().next(state, facts()))
                .isInstanceOfSatisfying(
                        Move.Post.class, post -> assertThat(post.member()).hasToString("pg-3"));
    }

    private static DynamicConfig hba(String... lines) {
        return new DynamicConfig(Map.of("postgresql", Map.of("pg_hba", List.of(lines))));
    }

    @Test
    void members_on_one_host_get_different_ports() {
        assertThat(plan(false).record().hosts())
                .extracting(host -> host.raftAddress().orElseThrow())
                .containsExactly("h:2222", "h:2223", "h:2224");
    }

    @Test
    void two_members_keep_their_dcs_unless_asked() {
        keys.remove(ClusterKey.member(new MemberName("pg-3")));
        reports.remove(new MemberName("pg-3"));

        assertThat(plan(false).steps()).containsExactly(ConversionStep.CERTIFICATES, ConversionStep.DEFAULTS);
        assertThat(plan(false, "certificates", "dcs").steps()).contains(ConversionStep.DCS);
    }

    @Test
    void the_dcs_does_not_move_without_certificates() {
        assertThatThrownBy(plan(false, "dcs")::requireNoObstacle).hasMessageContaining("Add --only certificates");
    }

    @Test
    void the_owners_certificates_stay() {
        List.of("pg-1", "pg-2", "pg-3")
                .forEach(name -> member(name, new HostReport.Security(false, true, true, true, Optional.empty())));

        assertThat(plan(false).record().hosts())
                .noneMatch(host -> host.getsApiCertificate()
                        || host.getsServerCertificate()
                        || host.getsLogin()
                        || host.verifiesMembers());
    }

    @Test
    void an_absent_member_prevents_the_conversion() {
        keys.put(ClusterKey.STATUS, new Versioned<>("{\"retain_slots\":[\"pg_4\"]}", 1));

        assertThatThrownBy(() -> plan(false)).hasMessageContaining("pg_4 is absent");
    }

    private void member(String name, HostReport.Security security) {
        keys.put(
                ClusterKey.member(new MemberName(name)),
                new Versioned<>("{\"state\":\"running\",\"regent\":\"0.5.0\"}", 1));
        var report = new HostReport(
                "etcd3",
                17,
                List.of("h"),
                List.of("h:2222", "h:2223", "h:2224"),
                security,
                roles,
                false,
                repository,
                new HostReport.Obstacles(List.of(), List.of(), List.of()));
        reports.put(new MemberName(name), new MemberTaskReply.Done(JsonBinding.toMap(report)));
    }

    private Facts facts() {
        return new Facts("demo", ClusterReader.read(keys, 1), Instant.EPOCH, Duration.ZERO);
    }

    private ConversionPlan plan(boolean resetExplicit, String... only) {
        return ConversionPlan.of(
                facts(), new OperationRequest.StartConversion(List.of(only), resetExplicit, false), () -> reports);
    }
}
