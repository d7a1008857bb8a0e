package io.regent.agent.simulation;

import static io.regent.dcs.DcsSide.EMBEDDED;
import static io.regent.dcs.DcsSide.EXTERNAL;
import static io.regent.dcs.operation.ConversionStage.AUTHORITY;
import static io.regent.dcs.operation.ConversionStage.BACKUPS;
import static io.regent.dcs.operation.ConversionStage.DEFAULTS;
import static io.regent.dcs.operation.ConversionStage.HBA;
import static io.regent.dcs.operation.ConversionStage.KEYS;
import static io.regent.dcs.operation.ConversionStage.LOGINS;
import static io.regent.dcs.operation.ConversionStage.REPOSITORY;
import static io.regent.dcs.operation.ConversionStage.REQUIRE;
import static io.regent.dcs.operation.ConversionStage.ROLES;
import static io.regent.dcs.operation.ConversionStage.SERVE;
import static io.regent.dcs.operation.ConversionStage.TRUST;
import static io.regent.dcs.operation.ConversionStage.VOTERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.FullRun;
import io.regent.agent.simulation.fault.Kind;
import io.regent.agent.simulation.oracle.Oracle;
import io.regent.agent.simulation.world.OperatorTerminal;
import io.regent.agent.simulation.world.SimulatedAgent;
import io.regent.agent.simulation.world.SimulatedNode;
import io.regent.agent.simulation.world.Wiring;
import io.regent.agent.simulation.world.World;
import io.regent.dcs.Cluster;
import io.regent.dcs.ClusterKey;
import io.regent.dcs.DcsSide;
import io.regent.dcs.Defaults;
import io.regent.dcs.DynamicConfig;
import io.regent.dcs.MemberName;
import io.regent.dcs.SynchronousMode;
import io.regent.dcs.Versioned;
import io.regent.dcs.operation.ConversionRecord;
import io.regent.dcs.operation.ConversionRecord.Phase;
import io.regent.dcs.operation.ConversionStage;
import io.regent.operation.model.OperationRequest;
import io.regent.operation.model.OperationRequest.OnConversion;
import io.regent.settings.SynchronousSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A conversion and its abort, with a fault at each step. The two DCSs never have different leaders, and no commit is lost. */
class ConversionSimulationTest {

    private static final Duration FAULT = Duration.ofSeconds(100);
    private static final Duration LIMIT = Duration.ofMinutes(20);
    private static final OperationRequest START = new OperationRequest.StartConversion(List.of("dcs"), false, false);

    /** The conditions ask for the record after every event. */
    private static final Map<String, ConversionRecord> PARSED = new ConcurrentHashMap<>();

    private static final Wiring QUORUM = new Wiring() {
        @Override
        public SynchronousSettings synchronous() {
            return new SynchronousSettings(SynchronousMode.QUORUM, true, 1, -1);
        }

        // Otherwise an agent whose first request is lost loses all of them.
        @Override
        public boolean memberLinksVary() {
            return true;
        }
    };

    /** The points of a move to a side, in their order. */
    enum Moment {
        BEFORE_THE_SEAL,
        SEALED,
        BOTH_LEASES,
        SOURCE_RELEASED,
        HALF_COPIED,
        TARGET_IN_CHARGE,
        HALF_RETIRED;

        boolean hasCome(World world, DcsSide to) {
            Cluster source = world.cluster(to.other());
            Cluster target = world.cluster(to);
            boolean isSealed = !to.other().isInCharge(source);
            return switch (this) {
                case BEFORE_THE_SEAL ->
                    state(world).hasWork()
                            && (to == EXTERNAL || !state(world).confirmed().isEmpty());
                case SEALED -> isSealed;
                case BOTH_LEASES -> isSealed && target.leader().isPresent();
                case SOURCE_RELEASED -> isSealed && source.leader().isEmpty();
                case HALF_COPIED -> target.config().isPresent();
                case TARGET_IN_CHARGE -> to.isInCharge(target);
                case HALF_RETIRED ->
                    to.isInCharge(target) && (to == EXTERNAL || source.config().isEmpty());
            };
        }
    }

    enum Fault {
        LEADER_LOSES_POWER,
        STANDBY_LOSES_POWER,
        ALL_LOSE_POWER,
        LEADERS_AGENT_KILLED,
        LEADERS_AGENT_FROZEN,
        LEADER_ISOLATED,
        REPLIES_LOST,
        SOURCE_DOWN,
        TARGET_DOWN,
        SWITCHOVER;

        void strike(Stage stage, DcsSide to) {
            World world = stage.world();
            MemberName leader = Play.leader(stage).name();
            switch (this) {
                case LEADER_LOSES_POWER -> stage.happen(Kind.POWER_CUT, leader, FAULT);
                case STANDBY_LOSES_POWER ->
                    stage.happen(Kind.POWER_CUT, Play.standby(stage).name(), FAULT);
                case ALL_LOSE_POWER ->
                    world.nodes()
                            .forEach(node -> stage.happen(
                                    Kind.POWER_CUT,
                                    node.name(),
                                    world.chance("boot " + node.name()).millis(5_000, 60_000)));
                case LEADERS_AGENT_KILLED -> stage.happen(Kind.KILL_AGENT, leader, Duration.ZERO);
                case LEADERS_AGENT_FROZEN -> stage.happen(Kind.STOP_AGENT_PROCESS, leader, FAULT);
                case LEADER_ISOLATED -> stage.happen(Kind.ISOLATE, leader, FAULT);
                case REPLIES_LOST -> world.nodes().forEach(node -> stage.happen(Kind.LOST_REPLIES, node.name(), FAULT));
                case SWITCHOVER ->
                    stage.happen(Kind.SWITCHOVER, leader, Play.standby(stage).name(), FAULT);
                case SOURCE_DOWN, TARGET_DOWN -> {
                    DcsSide side = this == TARGET_DOWN ? to : to.other();
                    world.conversions().stop(side);
                    stage.after(FAULT, () -> world.conversions().start(side));
                }
            }
        }
    }

    /** Every moment with every fault, first on the way there. */
    static Stream<Arguments> faults() {
        int moments = Moment.values().length;
        int kinds = Fault.values().length;
        return IntStream.range(0, FullRun.count(moments, 4 * moments * kinds))
                .mapToObj(seed -> Arguments.of(
                        seed,
                        Moment.values()[seed % moments],
                        Fault.values()[seed / moments % kinds],
                        seed / moments / kinds % 2 == 0 ? EMBEDDED : EXTERNAL));
    }

    @ParameterizedTest
    @MethodSource("faults")
    void a_fault_during_the_move_leaves_a_cluster_that_fails_over_and_resumes(
            int seed, Moment moment, Fault fault, DcsSide to) {
        try (var stage = stage(seed, Oracle.safety())) {
            World world = stage.world();
            var operator = new OperatorTerminal(world, "operator");
            begin(stage, operator, START, to == EMBEDDED ? Phase.CONVERTING : Phase.REVERTING);
            assertThat(stage.runUntil(() -> moment.hasCome(world, to), Play.MINUTES))
                    .as(stage::story)
                    .isTrue();

            strike(stage, fault, to);

            complete(stage, operator, to == EMBEDDED ? Phase.CONVERTED : Phase.ENDED);
            if (to == EMBEDDED) {
                operator.submit(OnConversion.FINISH);
                complete(stage, operator, Phase.ENDED);
            }
            world.conversions().stop(to.other());
            assertRecoversWithAllCommits(stage);
            assertThat(world.nodes())
                    .allSatisfy(node ->
                            assertThat(world.conversions().sidesOf(node.name())).containsExactly(to));
        }
    }

    /** The stages before and after the move, on the way there and on the way back. */
    static Stream<Arguments> stages() {
        return Stream.of(Phase.CONVERTING, Phase.REVERTING)
                .flatMap(phase -> Stream.of(
                                KEYS,
                                AUTHORITY,
                                TRUST,
                                SERVE,
                                REQUIRE,
                                HBA,
                                ROLES,
                                LOGINS,
                                VOTERS,
                                DEFAULTS,
                                REPOSITORY,
                                BACKUPS)
                        .map(stage -> Arguments.of(phase, stage)));
    }

    @ParameterizedTest
    @MethodSource("stages")
    @FullRun.Only
    void a_power_cut_in_any_stage_leaves_a_cluster_that_fails_over_and_resumes(Phase phase, ConversionStage cutAt) {
        try (var stage = stage(1, Oracle.safety())) {
            World world = stage.world();
            world.conversions().needEveryStep();
            DynamicConfig before = world.cluster().config().orElseThrow().value();
            var operator = new OperatorTerminal(world, "operator");
            begin(stage, operator, new OperationRequest.StartConversion(List.of(), false, false), phase);
            assertThat(stage.runUntil(
                            () -> state(world).phase() == phase
                                    && state(world).stage().equals(Optional.of(cutAt)),
                            Play.MINUTES))
                    .as(stage::story)
                    .isTrue();

            strike(stage, Fault.LEADER_LOSES_POWER, EMBEDDED);

            complete(stage, operator, phase == Phase.CONVERTING ? Phase.CONVERTED : Phase.ENDED);
            assertRecoversWithAllCommits(stage);
            DynamicConfig after = world.cluster().config().orElseThrow().value();
            if (phase == Phase.CONVERTING) {
                assertThat(after.defaults()).isEqualTo(Defaults.REGENT);
            } else {
                assertThat(after).isEqualTo(before);
            }
            assertThat(world.cluster().others().containsKey(ClusterKey.PKI)).isEqualTo(phase == Phase.CONVERTING);
        }
    }

    /** Starts a conversion; a lost request to a member refuses it. For the phase {@code REVERTING}, completes it, and aborts it a little later. */
    private static void begin(Stage stage, OperatorTerminal operator, OperationRequest start, Phase phase) {
        assertThat(stage.runUntil(
                        () -> {
                            boolean isOpen = state(stage.world()).isOpen();
                            if (!isOpen && !operator.isBusy()) {
                                operator.submit(start);
                            }
                            return isOpen;
                        },
                        LIMIT))
                .as(stage::story)
                .isTrue();
        if (phase == Phase.REVERTING) {
            complete(stage, operator, Phase.CONVERTED);
            stage.runFor(Play.TURN);
            operator.submit(OnConversion.ABORT);
        }
    }

    /** Returns when the fault is over. After a power cut of the leader, another member must commit meanwhile. */
    private static void strike(Stage stage, Fault fault, DcsSide to) {
        SimulatedNode leader = Play.leader(stage);
        fault.strike(stage, to);
        if (fault == Fault.LEADER_LOSES_POWER) {
            assertThat(stage.runUntil(
                            () -> Play.writer(stage)
                                    .filter(writer -> writer != leader)
                                    .isPresent(),
                            Play.TTL.multipliedBy(2)))
                    .as(stage::story)
                    .isTrue();
        }
        stage.runFor(FAULT);
    }

    private static void assertRecoversWithAllCommits(Stage stage) {
        assertThat(stage.recovers(Play.TTL)).as(stage::story).isTrue();
        assertThat(stage.world()
                        .ledger()
                        .missingFrom(
                                Play.leader(stage).server().data().orElseThrow().wal()))
                .as(stage::story)
                .isZero();
    }

    @Test
    void without_a_fault_commits_and_health_checks_never_fail_and_the_keys_move() {
        try (var stage = stage(1, Oracle.always())) {
            World world = stage.world();
            stage.happen(
                    Kind.SWITCHOVER,
                    Play.leader(stage).name(),
                    Play.standby(stage).name(),
                    Play.TTL);
            assertThat(stage.runUntil(() -> !world.cluster().history().entries().isEmpty(), Play.MINUTES))
                    .isTrue();
            assertThat(stage.recovers(Play.TTL)).isTrue();
            Cluster before = world.cluster();
            SimulatedNode leader = Play.leader(stage);
            var operator = new OperatorTerminal(world, "operator");
            BooleanSupplier serves = () -> leader.canCommit()
                    && world.nodes().stream()
                            .allMatch(node -> node.agent()
                                    .filter(node == leader ? SimulatedAgent::saysPrimary : SimulatedAgent::saysReplica)
                                    .isPresent());

            for (OperationRequest request : List.of(START, OnConversion.ABORT)) {
                operator.submit(request);
                Phase end = request.equals(START) ? Phase.CONVERTED : Phase.ENDED;
                stage.runUntil(() -> state(world).phase() == end || !serves.getAsBoolean(), Play.MINUTES);

                assertThat(serves.getAsBoolean() && stage.complaint().isEmpty())
                        .as(stage::story)
                        .isTrue();
                assertThat(world.side()).isEqualTo(request.equals(START) ? EMBEDDED : EXTERNAL);
                assertThat(world.cluster().history()).isEqualTo(before.history());
                assertThat(world.cluster().initialization()).isEqualTo(before.initialization());
                assertThat(world.cluster().sync().map(Versioned::value))
                        .isEqualTo(before.sync().map(Versioned::value));
            }
        }
    }

    private static Stage stage(int seed, List<Oracle> oracles) {
        Oracle oneLeader = world -> world.leaderIn(EXTERNAL)
                .flatMap(one -> world.leaderIn(EMBEDDED)
                        .filter(other -> !other.equals(one))
                        .map(other -> "the DCSs have the leaders %s and %s".formatted(one, other)));
        var stage = new Stage(
                seed,
                3,
                QUORUM,
                Stream.concat(oracles.stream(), Stream.of(oneLeader)).toList());
        assertThat(Play.becomesHealthy(stage)).isTrue();
        stage.runFor(Play.TTL);
        return stage;
    }

    /** Resumes the conversion whenever it has stopped. */
    private static void complete(Stage stage, OperatorTerminal operator, Phase end) {
        boolean reached = stage.runUntil(
                () -> {
                    ConversionRecord state = state(stage.world());
                    if (state.execution().failure().isPresent() && !operator.isBusy()) {
                        operator.submit(OnConversion.RESUME);
                    }
                    return state.phase() == end;
                },
                LIMIT);
        assertThat(stage.complaint()).as(stage::story).isEmpty();
        assertThat(reached).as(stage::story).isTrue();
    }

    private static ConversionRecord state(World world) {
        return world.stored(ClusterKey.CONVERT)
                .map(text -> PARSED.computeIfAbsent(text, _ -> ConversionRecord.in(world.cluster())))
                .orElse(ConversionRecord.NONE);
    }
}
