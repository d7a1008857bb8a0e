package io.regent.ctl.session;

import io.regent.dcs.Cluster;
import io.regent.dcs.Member;
import io.regent.restapi.client.MemberClient;
import io.regent.restapi.client.MemberRequest;
import io.regent.restapi.client.MemberRequest.Method;
import io.regent.restapi.client.MemberStatus;
import io.regent.restapi.client.RestAnswer;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * The members' REST APIs. Connections that fail are tried again, requests that were sent never are. What a member does may take
 * long; that its host is gone shows at once, where the system would go on knocking for minutes.
 */
public final class MemberApis {

    private static final Duration AT_ONCE = Duration.ofSeconds(2);
    private static final int UNAUTHORIZED = 401;
    private static final Duration ACTION_TIMEOUT = Duration.ofHours(1);

    /** How long members may take to answer. */
    public enum Patience {
        USUAL(2, Duration.ofSeconds(5), Duration.ofSeconds(10)),
        /** For an outage: whoever looks at it needs an answer soon, and some hosts will be gone. */
        SHORT(0, Duration.ofSeconds(1), Duration.ofSeconds(1));

        private final int retries;
        private final Duration connecting;
        private final Duration reading;

        Patience(int retries, Duration connecting, Duration reading) {
            this.retries = retries;
            this.connecting = connecting;
            this.reading = reading;
        }
    }

    private final MemberClient client;
    private final Patience patience;
    private final Terminal terminal;

    MemberApis(MemberClient client, Patience patience, Terminal terminal) {
        this.client = client;
        this.patience = patience;
        this.terminal = terminal;
    }

    /** Whether requests to that member are encrypted, or stay on this host. */
    public static boolean mayCarrySecrets(Member member) {
        return member.apiUrl()
                .filter(url -> url.matches("https://.*|http://127\\.0\\.0\\.[0-9]+:[0-9]+(/.*)?"))
                .isPresent();
    }

    /** Asks a member for its status. */
    public RestAnswer status(Member member) {
        return member.apiUrl()
                .map(url -> send(MemberRequest.status(url), patience.reading))
                .orElseGet(() -> withoutAddress(member));
    }

    /** The major version of the cluster's servers, 9 for 9.6; empty when the leader does not tell at once, for it is only good to know. */
    public OptionalInt serverVersion(Cluster cluster) {
        return cluster.leaderMember().flatMap(Member::apiUrl).stream()
                .map(url -> client.send(MemberRequest.status(url), AT_ONCE, AT_ONCE))
                .flatMap(answer -> MemberStatus.in(answer).flatMap(MemberStatus::majorVersion).stream())
                .mapToInt(Integer::intValue)
                .findFirst();
    }

    /** Reads what a member tells at an endpoint. */
    public RestAnswer read(Member member, String endpoint) {
        return member.apiUrl()
                .map(url -> send(MemberRequest.to(Method.GET, url, endpoint), patience.reading))
                .orElseGet(() -> withoutAddress(member));
    }

    /** Asks a member, once, for something that is done in a moment. */
    public RestAnswer ask(Member member, String endpoint, Map<String, ? extends @Nullable Object> document) {
        return member.apiUrl()
                .map(url -> client.send(
                        MemberRequest.to(Method.POST, url, endpoint).with(document),
                        patience.connecting,
                        patience.reading))
                .map(answer -> toldWhoIsMissing(member.name().value(), answer))
                .orElseGet(() -> withoutAddress(member));
    }

    /** Sends a request without retries, for whoever polls. */
    public RestAnswer sendOnce(MemberRequest request, Duration timeout) {
        return toldWhoIsMissing(request.url(), client.send(request, patience.connecting, timeout));
    }

    /** Asks a member to do something, and waits for the end of it. */
    public RestAnswer act(Member member, Method method, String endpoint) {
        return act(member, method, endpoint, Optional.empty());
    }

    /** Asks a member to do something that a document describes, and waits for the end of it. */
    public RestAnswer act(
            Member member, Method method, String endpoint, Map<String, ? extends @Nullable Object> document) {
        return act(member, method, endpoint, Optional.of(document));
    }

    private RestAnswer act(
            Member member, Method method, String endpoint, Optional<Map<String, ? extends @Nullable Object>> document) {
        return member.apiUrl()
                .map(url -> MemberRequest.to(method, url, endpoint))
                .map(request -> document.map(request::with).orElse(request))
                .map(request -> send(request, ACTION_TIMEOUT))
                .map(answer -> toldWhoIsMissing(member.name().value(), answer))
                .orElseGet(() -> withoutAddress(member));
    }

    private RestAnswer toldWhoIsMissing(String member, RestAnswer answer) {
        if (answer instanceof RestAnswer.Replied(int status, String _, var _) && status == UNAUTHORIZED) {
            terminal.warn(
                    "%s requires authentication: pass its agent's configuration file with -c, or fix ctl.authentication"
                            .formatted(member));
        }
        return answer;
    }

    private RestAnswer send(MemberRequest request, Duration timeout) {
        RestAnswer answer = client.send(request, patience.connecting, timeout);
        for (int left = patience.retries; left > 0 && answer instanceof RestAnswer.Unreachable(String cause); left--) {
            terminal.warn("%s: %s, trying again".formatted(request.url(), cause));
            answer = client.send(request, patience.connecting, timeout);
        }
        return answer;
    }

    private static RestAnswer withoutAddress(Member member) {
        return new RestAnswer.Unreachable("member " + member.name() + " has published no api_url");
    }
}
