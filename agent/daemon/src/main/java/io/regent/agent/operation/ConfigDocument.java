package io.regent.agent.operation;

import io.regent.dcs.Cluster;
import io.regent.dcs.ClusterKey;
import io.regent.dcs.DcsKeys;
import io.regent.dcs.DocumentPatch;
import io.regent.dcs.DynamicConfig;
import io.regent.dcs.Precondition;
import io.regent.dcs.ReadAnswer;
import io.regent.dcs.UnmaskedConfig;
import io.regent.dcs.Versioned;
import io.regent.dcs.WriteAnswer;
import io.regent.dcs.wire.ConfigText;
import io.regent.dcs.wire.DcsValueFormat;
import io.regent.operation.configuration.ChangeCheck;
import io.regent.operation.configuration.ChangeCheck.Verdict;
import io.regent.postgres.control.DataDirectory;
import io.regent.restapi.ConfigAnswer;
import io.regent.restapi.client.MemberRequest;
import io.regent.restapi.client.RestAnswer;
import io.regent.settings.HbaReview;
import io.regent.settings.MisplacedSettings;
import io.regent.settings.PostgresqlSettings;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/** Patches and replaces the dynamic configuration in the DCS. */
final class ConfigDocument {

    private final DcsKeys dcs;
    private final Runnable wakeLoop;
    private final Supplier<PostgresqlSettings> localSettings;

    /** @param localSettings the settings of this member's file */
    ConfigDocument(DcsKeys dcs, Runnable wakeLoop, Supplier<PostgresqlSettings> localSettings) {
        this.dcs = dcs;
        this.wakeLoop = wakeLoop;
        this.localSettings = localSettings;
    }

    ConfigAnswer patch(Map<String, Object> patch) {
        return withCurrent((cluster, current) -> patch(cluster, current, patch, ChangeCheck::lenient));
    }

    /** Patches exactly that revision, after the strict check. */
    ConfigAnswer save(Map<String, Object> patch, long revision, BiFunction<MemberRequest, Duration, RestAnswer> send) {
        return withCurrent((cluster, current) -> current.revision() == revision
                ? patch(cluster, current, patch, check -> check.strict(cluster.members(), send))
                : new ConfigAnswer.Conflict());
    }

    private ConfigAnswer withCurrent(BiFunction<Cluster, Versioned<DynamicConfig>, ConfigAnswer> change) {
        return switch (dcs.read()) {
            case ReadAnswer.Unreachable(String cause) -> new ConfigAnswer.Unreachable(cause);
            case ReadAnswer.Seen(Cluster cluster) ->
                cluster.config().map(current -> change.apply(cluster, current)).orElseGet(ConfigAnswer.Missing::new);
        };
    }

    ConfigAnswer replace(Map<String, Object> document) {
        return switch (dcs.read()) {
            case ReadAnswer.Unreachable(String cause) -> new ConfigAnswer.Unreachable(cause);
            case ReadAnswer.Seen(Cluster cluster) -> {
                DynamicConfig before = cluster.config().map(Versioned::value).orElse(DynamicConfig.EMPTY);
                yield withStoredSecrets(document, before, unmasked -> {
                    var wanted = new DynamicConfig(unmasked).replacing(before);
                    return cluster.config().isPresent()
                                    && DocumentPatch.isEquivalent(before.document(), wanted.document())
                            ? new ConfigAnswer.Current(wanted)
                            : write(cluster, before, wanted, new Precondition.Anything(), ChangeCheck::lenient);
                });
            }
        };
    }

    /** Goes on with the stored value in place of each mask, or refuses a mask that stands for none. */
    private static ConfigAnswer withStoredSecrets(
            Map<String, Object> body, DynamicConfig stored, Function<Map<String, Object>, ConfigAnswer> then) {
        var unmasked = new UnmaskedConfig(body, stored.document());
        return unmasked.refusal()
                .<ConfigAnswer>map(
                        reason -> new ConfigAnswer.Refused("The dynamic configuration was not saved: " + reason))
                .orElseGet(() -> then.apply(unmasked.document()));
    }

    private ConfigAnswer patch(
            Cluster cluster,
            Versioned<DynamicConfig> current,
            Map<String, Object> patch,
            Function<ChangeCheck, Verdict> judge) {
        if (current.value().excess().isPresent()) {
            return new ConfigAnswer.Refused(
                    "Cannot patch the stored dynamic configuration; replace it with regentctl edit-config --replace: "
                            + current.value().excess().orElseThrow());
        }
        return withStoredSecrets(patch, current.value(), unmasked -> {
            var wanted = new DynamicConfig(DocumentPatch.apply(current.value().document(), unmasked))
                    .replacing(current.value());
            return wanted.equals(current.value())
                    ? new ConfigAnswer.Current(wanted)
                    : write(cluster, current.value(), wanted, new Precondition.Unchanged(current.revision()), judge);
        });
    }

    /** Validates the configuration before it writes it. Members would reject an invalid one, and with it every later change until it is fixed. */
    private ConfigAnswer write(
            Cluster cluster,
            DynamicConfig before,
            DynamicConfig config,
            Precondition precondition,
            Function<ChangeCheck, Verdict> judge) {
        String text = DcsValueFormat.config(config);
        Optional<String> limitViolation = ConfigText.exceededLimit(text)
                .or(() -> MisplacedSettings.refusal(before.document(), config.document()));
        if (limitViolation.isPresent()) {
            return new ConfigAnswer.Refused("The dynamic configuration was not saved: " + limitViolation.orElseThrow());
        }
        HbaReview access = HbaReview.of(before, config, Optional.of(localSettings.get()), cluster::members);
        Verdict verdict = judge.apply(new ChangeCheck(before, config, access, this::majorVersion));
        if (!verdict.faults().isEmpty()) {
            return new ConfigAnswer.Refused(
                    "The dynamic configuration is invalid and was not saved: " + String.join("; ", verdict.faults()));
        }
        WriteAnswer answer = dcs.write(ClusterKey.CONFIG, text, precondition);
        wakeLoop.run();
        return switch (answer) {
            case WriteAnswer.Done _ -> new ConfigAnswer.Current(config, verdict.warnings());
            case WriteAnswer.Conflict _ -> new ConfigAnswer.Conflict();
            case WriteAnswer.Rejected(String cause) -> new ConfigAnswer.Unreachable(cause);
            case WriteAnswer.Unreachable(String cause) -> new ConfigAnswer.Unreachable(cause);
        };
    }

    private OptionalInt majorVersion() {
        var data = new DataDirectory(localSettings.get().dataDir());
        return data.content() == DataDirectory.Content.CLUSTER
                ? OptionalInt.of(data.majorVersion())
                : OptionalInt.empty();
    }
}
