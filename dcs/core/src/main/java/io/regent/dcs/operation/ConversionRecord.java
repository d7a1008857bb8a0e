package io.regent.dcs.operation;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.regent.dcs.Cluster;
import io.regent.dcs.DocumentPatch;
import io.regent.dcs.DynamicConfig;
import io.regent.dcs.MemberName;
import io.regent.dcs.RemovedMembers;
import io.regent.transport.json.Json;
import io.regent.transport.json.JsonBinding;
import io.regent.transport.json.OrEmpty;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The key {@code convert}: the progress of {@code regentctl convert}.
 *
 * @param stageWord the stage that the members are making or undoing; empty between two stages
 * @param begunWords the stages that have begun and are not being undone, the oldest first
 * @param plannedWords the stages that have not begun
 * @param confirmed the members that have completed the current stage
 * @param changes what the stages change in the dynamic configuration
 * @param driver the fencing token of the {@link Execution}
 */
@JsonInclude(JsonInclude.Include.NON_DEFAULT)
public record ConversionRecord(
        @JsonProperty("phase") @OrEmpty String phaseWord,
        @JsonProperty("stage") @OrEmpty String stageWord,
        @JsonProperty("begun") List<String> begunWords,
        @JsonProperty("planned") List<String> plannedWords,
        List<MemberName> confirmed,
        List<ConvertedHost> hosts,
        List<Change> changes,
        @JsonProperty("by") @OrEmpty String lastBy,
        @OrEmpty String driver,
        @JsonProperty("execution") Optional<Execution> storedExecution,
        @JsonAnySetter @JsonAnyGetter Map<String, Object> unknown)
        implements OperationRecord<ConversionRecord> {

    public static final ConversionRecord NONE = new ConversionRecord(
            "", "", List.of(), List.of(), List.of(), List.of(), List.of(), "", "", Optional.empty(), Map.of());

    private static final List<String> PG_HBA = List.of("postgresql", "pg_hba");

    public enum Phase {
        CONVERTING,
        /** The chosen steps are done. The operator can choose more, finish, or abort. */
        CONVERTED,
        REVERTING,
        FINISHING,
        ENDED
    }

    /**
     * A change of one setting of the dynamic configuration.
     *
     * @param stage the word of the stage that makes it
     * @param before its explicit value as JSON, like {@code after}; empty if it has none
     */
    public record Change(
            String stage,
            String setting,
            Optional<String> before,
            Optional<String> after,
            @JsonAnySetter @JsonAnyGetter Map<String, Object> unknown) {

        /** The change from the explicit value in that configuration. */
        public static Change of(ConversionStage stage, DynamicConfig config, String setting, Optional<String> after) {
            return new Change(stage.word(), setting, explicit(config, setting), after, Map.of());
        }

        /** The explicit value of a setting, as JSON. */
        public static Optional<String> explicit(DynamicConfig config, String setting) {
            return config.valueAt(path(setting)).map(Json::compact);
        }

        /** The configuration after these changes. */
        public static DynamicConfig applied(List<Change> changes, DynamicConfig config) {
            return with(changes, Change::after, config);
        }

        private static DynamicConfig with(
                List<Change> changes, Function<Change, Optional<String>> side, DynamicConfig config) {
            var document = config.document();
            for (Change change : changes) {
                Optional<Object> value = side.apply(change)
                        .flatMap(json -> Json.parseArray("[" + json + "]"))
                        .map(List::getFirst);
                document = DocumentPatch.set(document, path(change.setting()), value.orElse(null));
            }
            return new DynamicConfig(document);
        }

        private static List<String> path(String setting) {
            return List.of(setting.split("\\.", -1));
        }
    }

    public static ConversionRecord in(Cluster cluster) {
        return OperationKind.CONVERT.read(cluster, ConversionRecord.class).orElse(NONE);
    }

    public Phase phase() {
        return StoredEnumNames.parse(phaseWord, Phase.values()).orElse(Phase.ENDED);
    }

    public Optional<ConversionStage> stage() {
        return StoredEnumNames.parse(stageWord, ConversionStage.values());
    }

    /** Whether the stage has begun, and is not being undone. */
    public boolean has(ConversionStage stage) {
        return begunWords.contains(stage.word());
    }

    /** The configuration with the changes of a stage. */
    public DynamicConfig applied(ConversionStage stage, DynamicConfig config) {
        return stage == ConversionStage.HBA
                ? withFirstHbaLines(newHbaLines(), config)
                : Change.applied(changesOf(stage), config);
    }

    /** The configuration with the values that the changes of a stage have replaced. */
    public DynamicConfig undone(ConversionStage stage, DynamicConfig config) {
        return stage == ConversionStage.HBA
                ? withFirstHbaLines(List.of(), config)
                : Change.with(changesOf(stage), Change::before, config);
    }

    private List<String> newHbaLines() {
        return hosts.stream()
                .flatMap(host -> host.hbaLines().stream())
                .distinct()
                .toList();
    }

    /** Puts these lines in the place of the conversion's. Unlike a {@link Change} of the whole list, this keeps what the operator edits meanwhile. */
    private DynamicConfig withFirstHbaLines(List<String> first, DynamicConfig config) {
        if (!(config.valueAt(PG_HBA).orElse(null) instanceof List<?> lines)) {
            return config;
        }
        List<String> own = newHbaLines();
        return new DynamicConfig(DocumentPatch.set(
                config.document(),
                PG_HBA,
                Stream.concat(first.stream(), lines.stream().filter(line -> !own.contains(line)))
                        .toList()));
    }

    private List<Change> changesOf(ConversionStage stage) {
        return changes.stream()
                .filter(change -> change.stage().equals(stage.word()))
                .toList();
    }

    /** Names the current stage and its direction, so that a member does not act on an outdated request. */
    public String task() {
        return phaseWord + " " + stageWord;
    }

    /** The hosts that have not been removed since the conversion began. */
    public List<ConvertedHost> remainingHosts(Cluster cluster) {
        return hosts.stream()
                .filter(host -> !RemovedMembers.excludes(cluster, host.name()))
                .toList();
    }

    public Optional<ConvertedHost> host(MemberName name) {
        return hosts.stream().filter(host -> host.name().equals(name)).findFirst();
    }

    /** This conversion with more stages to make. */
    public ConversionRecord planning(List<ConversionStage> stages, List<ConvertedHost> members, List<Change> settings) {
        return at(Phase.CONVERTING).copy(next -> {
            next.planned = stages.stream().map(ConversionStage::word).toList();
            next.hosts = members;
            next.changes = Stream.concat(changes.stream(), settings.stream()).toList();
        });
    }

    /** The conversion in another phase, between two stages. */
    public ConversionRecord at(Phase phase) {
        return atStage("").copy(next -> {
            next.phase = StoredEnumNames.nameOf(phase);
            next.planned = phase == Phase.FINISHING ? List.of(ConversionStage.FINISH.word()) : List.of();
        });
    }

    /** Begins the next stage in the direction of the phase, or ends the phase if none is left. */
    public ConversionRecord withNextStage() {
        if (phase() == Phase.REVERTING) {
            return begunWords.isEmpty()
                    ? at(Phase.ENDED)
                    : atStage(begunWords.getLast())
                            .copy(next -> next.begun = begunWords.subList(0, begunWords.size() - 1));
        }
        if (plannedWords.isEmpty()) {
            return at(phase() == Phase.FINISHING ? Phase.ENDED : Phase.CONVERTED);
        }
        return atStage(plannedWords.getFirst()).copy(next -> {
            next.begun = Stream.concat(begunWords.stream(), Stream.of(plannedWords.getFirst()))
                    .toList();
            next.planned = plannedWords.subList(1, plannedWords.size());
        });
    }

    private ConversionRecord atStage(String word) {
        return copy(next -> {
            next.stage = word;
            next.confirmed = List.of();
        });
    }

    public ConversionRecord confirmedBy(ConvertedHost host) {
        return copy(next -> {
            next.confirmed =
                    Stream.concat(confirmed.stream(), Stream.of(host.name())).toList();
            next.hosts = hosts.stream()
                    .map(other -> other.name().equals(host.name()) ? host : other)
                    .toList();
        });
    }

    public ConversionRecord withRequest(String user, Execution execution) {
        return copy(next -> next.lastBy = user).with(execution);
    }

    @Override
    public Execution execution() {
        return Execution.current(driver, storedExecution);
    }

    @Override
    public ConversionRecord with(Execution execution) {
        return copy(next -> {
            next.driver = execution.driver();
            next.storedExecution = Optional.of(execution);
        });
    }

    @Override
    public boolean isOpen() {
        return phase() != Phase.ENDED;
    }

    @Override
    public boolean hasWork() {
        return isOpen() && phase() != Phase.CONVERTED && execution().failure().isEmpty();
    }

    @Override
    public boolean isExclusive() {
        return isOpen();
    }

    @Override
    public Optional<String> statusText() {
        String doing = switch (phase()) {
            case CONVERTING -> "is at the stage " + stageWord;
            case CONVERTED -> "is neither finished nor aborted";
            case REVERTING -> "is undoing the stage " + stageWord;
            case FINISHING, ENDED -> "is being finished";
        };
        return Optional.of("A conversion by %s %s%s"
                        .formatted(
                                lastBy,
                                doing.strip(),
                                execution()
                                        .failure()
                                        .map(", and has stopped: "::concat)
                                        .orElse("")))
                .filter(_ -> isOpen());
    }

    @Override
    public String keyValue(Cluster cluster) {
        return JsonBinding.compact(this);
    }

    private ConversionRecord copy(Consumer<Draft> change) {
        var next = new Draft();
        change.accept(next);
        return new ConversionRecord(
                next.phase,
                next.stage,
                next.begun,
                next.planned,
                next.confirmed,
                next.hosts,
                next.changes,
                next.lastBy,
                next.driver,
                next.storedExecution,
                unknown);
    }

    /** The components that can change, with this record's values. */
    private final class Draft {
        String phase = phaseWord;
        String stage = stageWord;
        List<String> begun = begunWords;
        List<String> planned = plannedWords;
        List<MemberName> confirmed = ConversionRecord.this.confirmed;
        List<ConvertedHost> hosts = ConversionRecord.this.hosts;
        List<Change> changes = ConversionRecord.this.changes;
        String lastBy = ConversionRecord.this.lastBy;
        String driver = ConversionRecord.this.driver;
        Optional<Execution> storedExecution = ConversionRecord.this.storedExecution;
    }
}
