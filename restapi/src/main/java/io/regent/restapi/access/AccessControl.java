package io.regent.restapi.access;

import io.regent.dcs.Member;
import io.regent.dcs.MonotonicClock;
import io.regent.restapi.AccessRules;
import io.regent.restapi.ApiRole;
import io.regent.restapi.ApiUsers;
import io.regent.restapi.operations.ApiReply;
import io.regent.restapi.operations.ApiReply.Sentence;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Judges who asks for something unsafe: first from where, then with which certificate, then with which password. */
public final class AccessControl {

    public static final String ANONYMOUS = "anonymous";

    private static final int UNAUTHORIZED = 401;
    private static final int FORBIDDEN = 403;

    private final HostNames names;
    private volatile InForce inForce;

    private record InForce(AccessRules rules, AllowList allowList) {}

    /**
     * Somebody who asks.
     *
     * @param local whether it asks from this very host
     * @param certified whether the connection was made with a client certificate that was verified
     * @param authorization the header of that name
     */
    public record Caller(InetAddress address, boolean local, boolean certified, Optional<String> authorization) {}

    public AccessControl(AccessRules rules, MonotonicClock clock) {
        this.names = new HostNames(AccessControl::addresses, clock);
        this.inForce = new InForce(rules, new AllowList(rules, names));
    }

    /** Puts other rules into force. */
    public void use(AccessRules changed) {
        inForce = new InForce(changed, new AllowList(changed, names));
    }

    /**
     * Why the caller is sent away; empty when it may go on. May wait for the look-up of a host name.
     *
     * @param members as last known
     */
    public Optional<ApiReply> refusal(Caller caller, Collection<Member> members) {
        InForce now = inForce;
        return now.allowList().admits(caller.address(), members) ? refusal(caller, now.rules()) : denied();
    }

    /** The same for a route that authenticates its callers itself: only the allowlist applies. */
    public Optional<ApiReply> refusalOfAddress(Caller caller, Collection<Member> members) {
        return inForce.allowList().admits(caller.address(), members) ? Optional.empty() : denied();
    }

    /** The same for a leader that asks for this member's consent, because the DCS is gone. */
    public Optional<ApiReply> refusalOfLeader(Caller caller) {
        InForce now = inForce;
        return now.allowList().admitsLeader(caller.address()) ? refusal(caller, now.rules()) : denied();
    }

    /**
     * Why the caller may not have what it asks for; empty when it may. A command is set by those who have shown who they are, and from
     * this host: where everybody may change settings, nobody else may make the hosts run something.
     *
     * @param configuration as last known
     */
    public Optional<ApiReply> refusalOfCommand(
            Caller caller, Map<String, Object> body, Map<String, Object> configuration) {
        return isKnown(caller)
                ? Optional.empty()
                : CommandSettings.changed(body, configuration)
                        .map(setting -> new Sentence(
                                FORBIDDEN,
                                "%s: can only be changed from a member's own host, because restapi.authentication is not set"
                                        .formatted(setting)));
    }

    /** Why a caller may not ask for what is none of a stranger's business; empty when it is none. */
    public Optional<ApiReply> refusalOfStranger(Caller caller) {
        return isKnown(caller)
                ? Optional.empty()
                : Optional.of(new Sentence(
                        FORBIDDEN,
                        "only allowed from the member's own host, because restapi.authentication is not set"));
    }

    /** Why the caller is not logged in; empty when it is, or no password is set. Never waits. */
    public Optional<ApiReply> refusalOfLogin(Caller caller) {
        return refusalOfPassword(caller, inForce.rules());
    }

    /** Why the caller's role is not enough; empty when it is. */
    public Optional<ApiReply> refusalOfRole(Caller caller, ApiRole needed) {
        ApiRole role = role(caller);
        return role.includes(needed)
                ? Optional.empty()
                : Optional.of(new Sentence(
                        FORBIDDEN,
                        "this request needs the role %s, and user %s has the role %s (restapi.users)"
                                .formatted(needed.word(), userName(caller).orElse(ANONYMOUS), role.word())));
    }

    /** Whether the caller has shown neither a password nor a certificate. Where no password is set, this host is trusted. */
    public boolean isAnonymous(Caller caller) {
        boolean isTrustedHost = caller.local() && inForce.rules().credentials().isEmpty();
        return userName(caller).isEmpty() && !caller.certified() && !isTrustedHost;
    }

    /** Empty without a valid password. The name of a failed login is never used: it may be a password in the wrong field. */
    public Optional<String> userName(Caller caller) {
        return user(caller, inForce.rules()).map(user -> user.credentials().username());
    }

    /** What the console needs to choose its buttons. May wait as {@link #refusal(Caller, Collection)} does. */
    public Map<String, Object> permissions(Caller caller, Collection<Member> members) {
        return Map.of(
                "user", userName(caller).orElse(""),
                "role", (refusal(caller, members).isPresent() ? ApiRole.READ : role(caller)).word(),
                "login", refusalOfLogin(caller).isPresent(),
                "trusted", isKnown(caller));
    }

    private ApiRole role(Caller caller) {
        AccessRules rules = inForce.rules();
        return user(caller, rules)
                .map(ApiUsers.User::role)
                .orElse(rules.credentials().isEmpty() ? ApiRole.ADMIN : ApiRole.READ);
    }

    /** Whoever came as far as this with a password that is asked for has it. */
    private boolean isKnown(Caller caller) {
        return caller.local()
                || caller.certified()
                || inForce.rules().credentials().isPresent();
    }

    private static Optional<ApiReply> denied() {
        return Optional.of(new Sentence(FORBIDDEN, "Access is denied"));
    }

    private static Optional<ApiReply> refusal(Caller caller, AccessRules rules) {
        if (rules.certificateNeeded() && !caller.certified()) {
            return Optional.of(new Sentence(FORBIDDEN, "client certificate required"));
        }
        return refusalOfPassword(caller, rules);
    }

    private static Optional<ApiUsers.User> user(Caller caller, AccessRules rules) {
        return Stream.concat(
                        rules.credentials().map(admin -> new ApiUsers.User(admin, ApiRole.ADMIN)).stream(),
                        rules.users().named().stream())
                .filter(user -> BasicAuthentication.judge(caller.authorization(), Optional.of(user.credentials()))
                        == BasicAuthentication.Verdict.GRANTED)
                .findFirst();
    }

    private static Optional<ApiReply> refusalOfPassword(Caller caller, AccessRules rules) {
        if (user(caller, rules).isPresent()) {
            return Optional.empty();
        }
        return switch (BasicAuthentication.judge(caller.authorization(), rules.credentials())) {
            case GRANTED -> Optional.empty();
            case NO_HEADER -> Optional.of(new Sentence(UNAUTHORIZED, "no auth header received"));
            case NOT_AUTHENTICATED -> Optional.of(new Sentence(UNAUTHORIZED, "not authenticated"));
        };
    }

    private static Set<InetAddress> addresses(String name) {
        try {
            return Set.of(InetAddress.getAllByName(name));
        } catch (UnknownHostException e) {
            return Set.of();
        }
    }
}
