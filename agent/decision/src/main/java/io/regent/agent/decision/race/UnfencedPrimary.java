package io.regent.agent.decision.race;

import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.view.Peers;
import io.regent.agent.view.View;
import io.regent.dcs.Cluster;
import io.regent.dcs.Member;
import io.regent.postgres.ReplayProgress;
import io.regent.postgres.ServerFacts;
import io.regent.postgres.Upstream;
import java.util.Optional;

/**
 * Prevents split brain after a pause. A paused agent disarms fencing, so the expiry of its lease proves nothing if it never saw the pause end.
 * The leader race waits while that agent is unreachable and its server still serves WAL streams. After the loss of its host, that lasts until
 * {@code wal_receiver_timeout}.
 */
public final class UnfencedPrimary {

    private UnfencedPrimary() {}

    /** Empty if nothing suggests that the former leader still runs a primary. */
    static Optional<Decision> decide(View view, ServerFacts facts, Peers.Asked asked) {
        boolean runs = lastSeenPaused(view)
                .filter(former -> asked.of(former.name()).isEmpty())
                .filter(former -> streamsFrom(view, facts, former))
                .isPresent();
        return runs ? Decisions.waits(Rule.UNFENCED_PRIMARY) : Decisions.nothing();
    }

    /** The former leader, if its last member key said that it was paused. */
    public static Optional<Member> lastSeenPaused(View view) {
        return view.memory()
                .leadership()
                .lastLed()
                .flatMap(Cluster::leaderMember)
                .filter(former -> former.pause() && !former.name().equals(view.me()) && view.wantsPrimary());
    }

    /** Directly, or through other standbys. */
    private static boolean streamsFrom(View view, ServerFacts facts, Member former) {
        boolean directly = former.address()
                .map(address -> new Upstream.Address(address.host(), address.port()))
                .flatMap(address ->
                        facts.upstream().filter(upstream -> upstream.addresses().contains(address)))
                .isPresent();
        return facts.replay().filter(ReplayProgress::streaming).isPresent()
                && (directly || view.cluster().streamsFromOutside());
    }
}
