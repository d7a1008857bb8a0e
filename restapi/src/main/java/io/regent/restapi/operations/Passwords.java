package io.regent.restapi.operations;

import io.regent.postgres.LoginRole;
import io.regent.postgres.Outcome;
import io.regent.postgres.RolePassword;
import io.regent.postgres.ScramVerifier;
import io.regent.restapi.Operations;
import io.regent.restapi.operations.ApiReply.Document;
import io.regent.restapi.operations.ApiReply.Sentence;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * {@code POST /password-check} and {@code POST /password-change}: a role gets a new password. The caller sends its verifier, and learns whether this
 * member has the same one: no password and nothing to find one out by ever leaves a member.
 */
public final class Passwords {

    private static final String BODY = "%s is not allowed, it must be %s";

    private final Operations operations;

    public Passwords(Operations operations) {
        this.operations = operations;
    }

    /** Tells of the role, and of those that have the same password because they log in as the same user. */
    public ApiReply check(Map<String, Object> body) {
        return asked(
                body,
                (role, wanted) -> new Document(
                        200,
                        Map.of(
                                "roles",
                                operations.comparePassword(role, wanted).stream()
                                        .map(Passwords::document)
                                        .toList())));
    }

    /** Has the server take it. */
    public ApiReply change(Map<String, Object> body) {
        return asked(body, (role, wanted) -> switch (operations.changePassword(role, wanted)) {
            case Outcome.Done _ -> new Sentence(200, "password changed");
            case Outcome.Failed(String reason) -> refused(reason);
            case Outcome.Impossible(String reason) -> refused(reason);
            case Outcome.NotReady(String reason) -> refused(reason);
            case Outcome.StillUnderWay _, Outcome.Cancelled _ -> refused("the request to PostgreSQL timed out");
        });
    }

    private static ApiReply refused(String reason) {
        return new Sentence(503, "password not changed").because(reason);
    }

    private static ApiReply asked(Map<String, Object> body, BiFunction<LoginRole, ScramVerifier, ApiReply> action) {
        Optional<LoginRole> role = LoginRole.of(String.valueOf(body.get("role")));
        Optional<ScramVerifier> wanted =
                ScramVerifier.parse(String.valueOf(body.get("verifier"))).filter(ScramVerifier::isQuick);
        if (role.isEmpty()) {
            return new Sentence(400, BODY.formatted("role", "superuser, replication or rewind"));
        }
        return wanted.map(verifier -> action.apply(role.get(), verifier))
                .orElseGet(() ->
                        new Sentence(400, BODY.formatted("verifier", "a SCRAM-SHA-256 verifier with 4096 iterations")));
    }

    private static Map<String, Object> document(RolePassword of) {
        var document = new LinkedHashMap<String, Object>();
        document.put("role", of.role().word());
        of.username().ifPresent(user -> document.put("username", user));
        document.put("password", of.isPassword());
        of.isNext().ifPresent(next -> document.put("next_password", next));
        document.put("at_server", of.isAtServer());
        of.trouble().ifPresent(trouble -> document.put("trouble", trouble));
        return document;
    }
}
