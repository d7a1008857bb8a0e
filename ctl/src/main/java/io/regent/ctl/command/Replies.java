package io.regent.ctl.command;

import io.regent.ctl.session.Refusal;
import io.regent.dcs.Member;
import io.regent.restapi.client.RestAnswer;
import io.regent.restapi.client.RestAnswer.Replied;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What members said that are asked one after another. Who says nothing does not keep the others from being asked, and is an error
 * of the whole command in the end.
 */
final class Replies {

    private final List<String> missing = new ArrayList<>();

    /** The member's reply, when it gave one. */
    Optional<Replied> of(Member member, RestAnswer answer) {
        return switch (answer) {
            case Replied replied -> Optional.of(replied);
            case RestAnswer.Unreachable(String cause) ->
                missing("Member " + member.name() + " is not accessible: " + cause);
            case RestAnswer.Unanswered(String cause) ->
                missing("Member " + member.name() + " did not respond, so the result of the request is unknown: "
                        + cause);
        };
    }

    /**
     * Ends the round.
     *
     * @throws Refusal when somebody gave no reply
     */
    void refuseSilence() {
        if (!missing.isEmpty()) {
            throw new Refusal(String.join("\n", missing));
        }
    }

    /** How a refused action is told, and below it why it is refused. */
    static String failure(String action, Member member, Replied reply) {
        return "Failed: %s for member %s, status code=%d, (%s)"
                        .formatted(action, member.name(), reply.status(), reply.body())
                + below(reply.reason());
    }

    /** A line of its own, for people; scripts look at the one above. */
    static String below(Optional<String> reason) {
        return reason.map(why -> "\n  " + why).orElse("");
    }

    private Optional<Replied> missing(String problem) {
        missing.add(problem);
        return Optional.empty();
    }
}
