package io.regent.restapi.operations;

import io.regent.dcs.Cluster;
import io.regent.dcs.DynamicConfig;
import io.regent.restapi.ApiReply;
import io.regent.restapi.ApiReply.Changed;
import io.regent.restapi.ApiReply.Document;
import io.regent.restapi.ApiReply.ErrorPage;
import io.regent.restapi.ApiReply.PlainText;
import io.regent.restapi.ConfigAnswer;
import io.regent.restapi.ConfigAnswer.Conflict;
import io.regent.restapi.ConfigAnswer.Current;
import io.regent.restapi.ConfigAnswer.Missing;
import io.regent.restapi.ConfigAnswer.Refused;
import io.regent.restapi.ConfigAnswer.Unreachable;
import io.regent.restapi.Operations;
import io.regent.restapi.YamlAnswer;
import io.regent.restapi.access.Disclosure;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** {@code /config}: the dynamic configuration. */
public final class ConfigOperation {

    /** The HTTP status for a body that is well-formed, but asks for an invalid configuration. */
    private static final int UNPROCESSABLE_CONTENT = 422;

    private final Operations operations;

    public ConfigOperation(Operations operations) {
        this.operations = operations;
    }

    /** The dynamic configuration from this DCS read, as stored. */
    public static ApiReply toReply(Cluster cluster, Disclosure disclosure) {
        return toReply(cluster, disclosure::configuration);
    }

    private static ApiReply toReply(Cluster cluster, UnaryOperator<Map<String, Object>> body) {
        return cluster.config()
                .map(config -> config.value()
                        .excess()
                        .<ApiReply>map(reason -> new PlainText(502, "Cannot read the dynamic configuration: " + reason))
                        .orElseGet(() ->
                                new Document(200, body.apply(config.value().document()))))
                .orElseGet(() -> new ErrorPage(502));
    }

    /** The configuration for the console's editor. */
    public ApiReply asYaml(Cluster cluster, Disclosure disclosure) {
        return toReply(
                cluster,
                document -> Map.of(
                        "yaml",
                        operations.toYaml(disclosure.configuration(document)),
                        "revision",
                        cluster.config().orElseThrow().revision()));
    }

    /** Converts the editor's text to JSON. Nothing is stored. */
    ApiReply parse(String yaml) {
        return switch (operations.parseYaml(yaml)) {
            case YamlAnswer.Parsed(var config, var warnings) ->
                new Document(200, Map.of("config", config, "warnings", warnings));
            case YamlAnswer.Invalid(String reason) -> new PlainText(400, reason);
        };
    }

    /** Merges the body into the configuration. */
    public ApiReply patch(Map<String, Object> body) {
        return toReply(operations.patchConfig(body));
    }

    /** Saves the changes that the console's editor has made to that revision. */
    ApiReply save(Map<String, Object> changes, @Nullable Object revision) {
        return revision instanceof Number number
                ? toReply(operations.saveConfig(changes, number.longValue()))
                : new PlainText(
                        400, "revision: is missing, it must be the number that GET /console/config has returned");
    }

    private static ApiReply toReply(ConfigAnswer answer) {
        return switch (answer) {
            case Current(DynamicConfig config, List<String> warnings) -> new Changed(config.document(), warnings);
            case Missing _, Unreachable _ -> new ErrorPage(503);
            case Conflict() -> new ErrorPage(409);
            case Refused(String reason) -> new PlainText(UNPROCESSABLE_CONTENT, reason);
        };
    }

    /** Replaces the configuration by the body. */
    public ApiReply replace(Map<String, Object> body) {
        return switch (operations.replaceConfig(body)) {
            case Current(DynamicConfig _, List<String> warnings) -> new Changed(body, warnings);
            case Refused(String reason) -> new PlainText(UNPROCESSABLE_CONTENT, reason);
            case Missing _, Conflict _, Unreachable _ -> new ErrorPage(502);
        };
    }
}
