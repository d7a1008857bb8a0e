package io.regent.operation.conversion;

import io.regent.dcs.Cluster;
import io.regent.dcs.DocumentPatch;
import io.regent.dcs.DynamicConfig;
import io.regent.dcs.operation.ConversionRecord;
import io.regent.dcs.operation.ConversionStage;
import io.regent.dcs.operation.ConvertedHost;
import io.regent.dcs.operation.OperationKind;
import io.regent.operation.model.Exclusion;
import io.regent.operation.model.Facts;
import io.regent.operation.model.MemberTaskReply;
import io.regent.operation.model.Move;
import io.regent.operation.model.Operation;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The steps of a conversion. The runner names a stage in the record, makes its changes to the dynamic configuration, and asks one member after the other
 * to do its part. A member reads the stage from the record, so a request carries no authority.
 */
public final class Conversion implements Operation<ConversionRecord> {

    public static final String ROUTE = "convert";

    /** The ticket that asks a member for its {@link HostReport}. */
    public static final String EXAMINE = "examine";

    private static final Duration STAGE_TIMEOUT = Duration.ofSeconds(60);

    @Override
    public OperationKind kind() {
        return OperationKind.CONVERT;
    }

    @Override
    public ConversionRecord stateIn(Cluster cluster) {
        return ConversionRecord.in(cluster);
    }

    @Override
    public Move<ConversionRecord> next(ConversionRecord state, Facts facts) {
        if (state.stage().isEmpty()) {
            return nextStage(state);
        }
        ConversionStage stage = state.stage().get();
        Optional<String> obstacle =
                Exclusion.obstacle(kind(), facts.name(), facts.cluster()).or(() -> stranger(state, facts));
        if (obstacle.isPresent() && state.phase() == ConversionRecord.Phase.CONVERTING) {
            return new Move.Stop<>(obstacle.get());
        }
        var config = new DynamicConfig(facts.config());
        DynamicConfig wanted = state.has(stage) ? state.applied(stage, config) : state.undone(stage, config);
        if (!DocumentPatch.isEquivalent(wanted.document(), config.document())) {
            return new Move.Configure<>(wanted.document(), new Move.Save<>(state));
        }
        List<ConvertedHost> pending = performers(stage, state, facts)
                .filter(host -> !state.confirmed().contains(host.name()))
                .toList();
        // The last confirmation and the next stage share one write.
        return pending.isEmpty()
                ? nextStage(state)
                : ask(pending.getFirst(), state, pending.size() == 1 ? Conversion::nextStage : Move.Save::new);
    }

    /** A member that the conversion does not know would be left with the former DCS and without certificates. */
    private static Optional<String> stranger(ConversionRecord state, Facts facts) {
        return facts.members().stream()
                .filter(member -> state.host(member).isEmpty())
                .findFirst()
                .map("%s has joined since the conversion began. Abort the conversion, and start it again"::formatted);
    }

    /** One member makes the stages that change only the DCS. It is always the same, so that its requests never overlap. */
    private static Stream<ConvertedHost> performers(ConversionStage stage, ConversionRecord state, Facts facts) {
        Stream<ConvertedHost> hosts = state.remainingHosts(facts.cluster()).stream();
        return switch (stage) {
            case HBA, DEFAULTS -> Stream.empty();
            case AUTHORITY, MOVE -> hosts.limit(1);
            // The standbys wait for what the primary does.
            case ROLES ->
                hosts.sorted(Comparator.comparing(host -> !facts.cluster().isLedBy(host.name())));
            case KEYS, TRUST, SERVE, REQUIRE, LOGINS, VOTERS, REPOSITORY, BACKUPS, FINISH -> hosts;
        };
    }

    private static Move<ConversionRecord> nextStage(ConversionRecord state) {
        ConversionRecord next = state.withNextStage();
        return new Move.Save<>(next.stage()
                .map(stage ->
                        next.with(next.execution().addMessage(next.has(stage) ? stage.title() : stage.undoTitle())))
                .orElse(next));
    }

    private static Move<ConversionRecord> ask(
            ConvertedHost host, ConversionRecord state, Function<ConversionRecord, Move<ConversionRecord>> then) {
        Function<String, Move<ConversionRecord>> waiting = reason ->
                new Move.Wait<>(host.name() + ": " + reason, state.execution().timeout());
        return new Move.Post<>(
                host.name(), ROUTE, Map.of("ticket", state.task()), STAGE_TIMEOUT, answer -> switch (MemberTaskReply.of(
                        answer)) {
                    case MemberTaskReply.Done done -> then.apply(confirmed(state, host, done.as(StageResult.class)));
                    case MemberTaskReply.Running _ -> waiting.apply("the stage is not complete");
                    case MemberTaskReply.Refused(String reason) -> waiting.apply(reason);
                    case MemberTaskReply.Unavailable(String reason) -> waiting.apply(reason);
                    case MemberTaskReply.Failed(String reason) -> new Move.Stop<>(host.name() + ": " + reason);
                });
    }

    private static ConversionRecord confirmed(ConversionRecord state, ConvertedHost host, StageResult result) {
        ConversionRecord next =
                state.confirmedBy(result.key().map(host::withKey).orElse(host));
        return result.note()
                .map(note -> next.with(next.execution().addMessage("  " + note)))
                .orElse(next);
    }

    @Override
    public ConversionRecord stopped(ConversionRecord state, String reason, Instant now) {
        return state.with(state.execution().failed(reason));
    }

    @Override
    public ConversionRecord recovered(ConversionRecord state) {
        return state;
    }
}
