package io.regent.dcs.operation;

import io.regent.dcs.Cluster;
import io.regent.dcs.ClusterKey;
import io.regent.dcs.MemberName;
import io.regent.dcs.Versioned;
import io.regent.postgres.wal.Lsn;
import io.regent.postgres.wal.SystemIdentifier;
import io.regent.postgres.wal.Timeline;
import io.regent.postgres.wal.WalPosition;
import io.regent.transport.json.Json;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Takes each operation through changes that write every field. Each change begins with a reading of the key. */
final class OperationHistories {

    private static final MemberName ONE = new MemberName("pg-1");
    private static final MemberName TWO = new MemberName("pg-2");
    private static final OffsetDateTime AT = OffsetDateTime.parse("2027-01-03T14:05:00.5+01:00");
    private static final Instant NOW = AT.toInstant();

    private OperationHistories() {}

    /** The values of the key, one after each change, and at last the answers of {@code GET /operation} for the first. */
    static List<String> of(OperationKind kind) {
        List<String> values = switch (kind) {
            case RESTORE -> values(kind, RestoreRecord::in, restore());
            case SWITCH -> values(kind, SwitchRecord::in, clusterSwitch());
            case ROLLOUT -> values(kind, RolloutRun::in, rollout());
            case UPGRADE -> values(kind, UpgradeRecord::in, upgrade());
            case CONVERT -> values(kind, ConversionRecord::in, conversion());
        };
        Cluster first = cluster(kind.key(), values.getFirst());
        values.add(Json.compact(OperationStatus.document(first)));
        values.add(Json.compact(OperationStatus.anonymousDocument(first)));
        return values;
    }

    static Cluster cluster(ClusterKey key, String value) {
        Cluster none = Cluster.EMPTY;
        return new Cluster(
                none.initialization(),
                none.config(),
                none.leader(),
                none.members(),
                none.status(),
                none.failover(),
                none.sync(),
                none.history(),
                none.failsafe(),
                Map.of(key, new Versioned<>(value, 1)),
                1);
    }

    private static <S extends OperationRecord<S>> List<String> values(
            OperationKind kind, Function<Cluster, S> reader, List<UnaryOperator<S>> changes) {
        var values = new ArrayList<String>();
        Cluster cluster = Cluster.EMPTY;
        for (UnaryOperator<S> change : changes) {
            values.add(change.apply(reader.apply(cluster)).keyValue(cluster));
            cluster = cluster(kind.key(), values.getLast());
        }
        return values;
    }

    private static Execution byAgent() {
        return Execution.begin("o1", Optional.of(ONE), Duration.ofMinutes(5), ZoneId.of("Europe/Berlin"), List.of(ONE))
                .stepBegun("Prüfung", NOW)
                .addWarning("slow\n")
                .stepDone(NOW.plusMillis(1_500))
                .takenOverBy(TWO)
                .withMembers(List.of(ONE, TWO))
                .withActivity("Waiting");
    }

    private static Execution byRegentctl() {
        return Execution.begin("o2", Optional.empty(), Duration.ofSeconds(7), ZoneOffset.UTC, List.of());
    }

    private static List<UnaryOperator<RestoreRecord>> restore() {
        return List.of(
                none -> RestoreRecord.begin("r1", TWO, "ann", false)
                        .withTarget("latest", Optional.empty())
                        .checking(false, false, "", none)
                        .withRequest("ann", byAgent()),
                state -> state.withRequest("bob", byRegentctl()).checkPassed(),
                state -> state.restoring().taskBegun("hold").taskDone().taskBegun("copy"),
                state -> state.with(state.execution().withActivity("x").failed("no space")),
                state -> state.withRequest("bob", byRegentctl()).confirmed().withNewTimeline(new Timeline(4)),
                state -> state.oldDataEnded(Lsn.parse("1/A0"), Optional.of(ONE)).at(RestoreRecord.Step.SETTING_ASIDE),
                state -> state.oldDataEnded(Lsn.parse("1/B0"), Optional.empty()).at(RestoreRecord.Step.STARTING),
                state -> state.at(RestoreRecord.Step.DONE).removing("r1", List.of(ONE)),
                state -> state.removing("r1", List.of()),
                state -> RestoreRecord.begin("r2", ONE, "eve", true)
                        .withTarget("name:x", Optional.of(new Timeline(2)))
                        .checking(true, true, "9 GB free", state.removalEnded()),
                RestoreRecord::beforeCheck,
                _ -> RestoreRecord.NONE.removing("r0", List.of(TWO)));
    }

    private static List<UnaryOperator<SwitchRecord>> clusterSwitch() {
        return List.of(
                _ -> SwitchRecord.to("https://west:8008", "s1").withRequest("ann", byAgent()),
                state -> state.withRequest("bob", byRegentctl())
                        .planned(
                                List.of("https://a", "https://b"),
                                Map.of("host", "a,b", "port", 5432),
                                Map.of("east", Map.of("type", "physical")))
                        .at(SwitchRecord.Phase.CATCH_UP),
                state -> state.handedOver().addMessage("Done").at(SwitchRecord.Phase.ENDED),
                _ -> SwitchRecord.forPromotion(Map.of()));
    }

    private static List<UnaryOperator<ConversionRecord>> conversion() {
        var host = new ConvertedHost(
                        ONE,
                        List.of("10.0.0.11"),
                        true,
                        true,
                        true,
                        true,
                        true,
                        List.of("rewind"),
                        List.of("hostssl all regent_rewind 10.0.0.11/32 scram-sha-256"),
                        Optional.empty(),
                        Optional.empty(),
                        Map.of())
                .withRaftAddress("10.0.0.11:2222");
        var change = new ConversionRecord.Change("defaults", "ttl", Optional.of("30"), Optional.of("5"), Map.of());
        return List.of(
                none -> none.planning(
                                List.of(ConversionStage.KEYS, ConversionStage.AUTHORITY),
                                List.of(host),
                                List.of(change))
                        .withRequest("ann", byAgent()),
                state -> state.withRequest("bob", byRegentctl()).withNextStage().confirmedBy(host.withKey("a2V5")),
                state -> state.at(ConversionRecord.Phase.REVERTING).withNextStage());
    }

    private static List<UnaryOperator<RolloutRun>> rollout() {
        var parameters = new RolloutRun.Goal(List.of("max_connections=200"), Optional.empty(), Optional.of(ONE));
        var agents = new RolloutRun.Goal(List.of(), Optional.of("0.4.0"), Optional.empty());
        List<RecordedStep> plan = List.of(
                RecordedStep.planned("settings", "Change", RecordedStep.Action.CHANGE_PARAMETERS, List.of()),
                RecordedStep.planned("over", "Switchover", RecordedStep.Action.SWITCH_OVER, List.of(ONE, TWO)));
        return List.of(
                none -> none.nextRun(parameters, "parameters", Optional.of("regentctl edit-config"), "ann", AT)
                        .with(byAgent()),
                run -> run.with(byRegentctl())
                        .planned(plan, List.of("max_connections"))
                        .at(RolloutRun.Stage.ACT)
                        .stepBegun(AT, 0),
                run -> run.parametersChanged()
                        .stepEnded(RecordedStep.State.DONE, Optional.of(2.0))
                        .stepBegun(AT, 1)
                        .withRaisedCount(Optional.of(new RolloutRun.RaisedCount(2, Optional.of("1")))),
                run -> run.ended(RolloutRun.State.STOPPED, Optional.of("timed out"), AT),
                run -> run.resumed("bob").planned(List.of(), List.of()),
                run -> run.withRaisedCount(Optional.of(new RolloutRun.RaisedCount(3, Optional.empty())))
                        .ended(RolloutRun.State.DONE, Optional.empty(), AT),
                run -> run.nextRun(agents, "agents", Optional.empty(), "eve", AT)
                        .planned(List.of(), List.of()),
                run -> run.withRaisedCount(Optional.empty()));
    }

    private static List<UnaryOperator<UpgradeRecord>> upgrade() {
        return List.of(
                none -> none.nextUpgrade(
                                "u1",
                                new UpgradeRecord.Goal(15, 17, "link", Optional.of("/usr/pgsql-17/bin")),
                                new UpgradeRecord.Roles(ONE, Optional.of(TWO), List.of(TWO)),
                                new SystemIdentifier("7100000000000000001"))
                        .at(UpgradeRecord.Step.CHECKING)
                        .withRequest("ann", byAgent()),
                state -> state.withRequest("bob", byRegentctl())
                        .at(UpgradeRecord.Step.PREPARING)
                        .reportedBy(ONE),
                state -> state.primaryStopped(new WalPosition(new Timeline(3), Lsn.parse("2/28")), NOW)
                        .upgraded(new SystemIdentifier("7200000000000000002"), Lsn.parse("3/0"))
                        .at(UpgradeRecord.Step.UPDATING_EXTENSIONS)
                        .stepFailed(),
                state -> state.rollingBackTo(TWO).at(UpgradeRecord.Step.VERIFYING),
                state -> state.reverted().abortedBecause("by bob").at(UpgradeRecord.Step.ROLLED_BACK),
                state -> state.nextUpgrade(
                                "u2",
                                new UpgradeRecord.Goal(15, 18, "copy", Optional.empty()),
                                new UpgradeRecord.Roles(TWO, Optional.empty(), List.of()),
                                new SystemIdentifier("7100000000000000001"))
                        .at(UpgradeRecord.Step.CHECKING));
    }
}
