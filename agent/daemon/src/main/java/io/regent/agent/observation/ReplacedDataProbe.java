package io.regent.agent.observation;

import io.regent.agent.clock.MachineClock;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.postgres.Role;
import io.regent.postgres.ServerFacts;
import io.regent.postgres.wal.SystemIdentifier;
import io.regent.restapi.StatusSnapshot;
import io.regent.restapi.StatusSource;
import io.regent.restapi.client.MemberApi;
import io.regent.restapi.client.MemberRequest;
import io.regent.restapi.client.MemberStatus;
import io.regent.restapi.client.RestAnswer;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Detects, without the DCS, that this standby has missed a major upgrade or its rollback: a known member runs a primary with another system identifier. It
 * sends no requests while the standby streams or the DCS is reachable.
 */
public final class ReplacedDataProbe extends MemberProbe {

    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration PROBE_INTERVAL = Duration.ofSeconds(5);
    private static final int OK = 200;

    private final Supplier<MemberApi> members;
    private final Runnable wakeLoop;

    private volatile Optional<SystemIdentifier> replaced = Optional.empty();

    public ReplacedDataProbe(MachineClock clock, StatusSource status, Supplier<MemberApi> members, Runnable wakeLoop) {
        super(clock, "system identifier probe", () -> PROBE_INTERVAL, status);
        this.members = members;
        this.wakeLoop = wakeLoop;
    }

    /** The standby's system identifier, if the latest check has found a primary with another one. */
    Optional<SystemIdentifier> replaced() {
        return replaced;
    }

    @Override
    void check() {
        StatusSnapshot snapshot = status.snapshot();
        replaced = snapshot.server()
                .facts()
                .filter(facts -> facts.role() == Role.STANDBY && !facts.isStreaming())
                .filter(_ -> snapshot.dcs().currentClusterAt(clock.nanos()).isEmpty())
                .map(ServerFacts::system)
                .filter(localSystemId -> isReplaced(localSystemId, snapshot));
        replaced.ifPresent(_ -> wakeLoop.run());
    }

    private boolean isReplaced(SystemIdentifier localSystemId, StatusSnapshot snapshot) {
        return otherMembers()
                .filter(Member::isRegent)
                .flatMap(member -> systemOfPrimary(member, snapshot.node().scope()).stream())
                .anyMatch(system -> !system.equals(localSystemId.digits()));
    }

    /**
     * Returns the member's system identifier if it passes {@code GET /primary}, which only a primary with the leader
     * lease does.
     */
    private Optional<String> systemOfPrimary(Member member, String scope) {
        return member.apiUrl()
                .map(url -> members.get()
                        .send(MemberRequest.to(MemberRequest.Method.GET, url, "primary"), TIMEOUT, TIMEOUT))
                .flatMap(answer -> systemIn(answer, scope, member.name()));
    }

    /**
     * Returns the system identifier in a successful response. Checks the scope and the member name too, because the
     * address may belong to another cluster by now.
     */
    static Optional<String> systemIn(RestAnswer answer, String scope, MemberName member) {
        if (!(answer instanceof RestAnswer.Replied reply) || reply.status() != OK) {
            return Optional.empty();
        }
        return MemberStatus.in(reply)
                .filter(status ->
                        status.patroni().flatMap(MemberStatus.Agent::scope).equals(Optional.of(scope)))
                .filter(status ->
                        status.patroni().flatMap(MemberStatus.Agent::name).equals(Optional.of(member.value())))
                .flatMap(MemberStatus::databaseSystemIdentifier);
    }
}
