package io.regent.agent.observation;

import io.regent.agent.clock.MachineClock;
import io.regent.dcs.Cluster;
import io.regent.dcs.Member;
import io.regent.postgres.Upstream;
import io.regent.restapi.StatusSource;
import io.regent.restapi.client.MemberApi;
import io.regent.restapi.client.MemberRequest;
import io.regent.restapi.client.MemberStatus;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** A probe of other members. It knows them from the status that the last HA cycle has published. */
abstract class MemberProbe extends RepeatedProbe {

    private static final Duration REST_TIMEOUT = Duration.ofSeconds(2);

    final StatusSource status;

    MemberProbe(MachineClock clock, String name, Supplier<Duration> usualInterval, StatusSource status) {
        super(clock, name, usualInterval);
        this.status = status;
    }

    /** The leader, unless it is meant to stay read-only. */
    Optional<Member> leaderOfWrites() {
        return status.snapshot()
                .dcs()
                .lastRead()
                .filter(_ -> status.snapshot().settings().wantsPrimary())
                .flatMap(Cluster::leaderMember);
    }

    Stream<Member> otherMembers() {
        return status.snapshot().dcs().lastRead().stream()
                .flatMap(cluster -> cluster.members().stream())
                .filter(member -> !isMe(member));
    }

    boolean isMe(Member member) {
        return member.name().equals(status.snapshot().node().name());
    }

    boolean isInFailsafeMode() {
        return status.snapshot().safeguards().failsafeActiveAt(clock.nanos());
    }

    static Optional<Upstream> address(Member member) {
        return member.address()
                .map(address -> new Upstream(member.name().value(), address.host(), address.port(), Optional.empty()));
    }

    /** The answer of another agent to {@code GET /health}. */
    static Optional<MemberStatus> fetchHealth(MemberApi members, Member member) {
        return member.apiUrl()
                .map(url -> MemberRequest.to(MemberRequest.Method.GET, url, "health"))
                .map(request -> members.poll(request, REST_TIMEOUT))
                .flatMap(MemberStatus::in);
    }
}
