package io.regent.agent.decision.failsafe;

import io.regent.agent.view.FailsafeMemory;
import io.regent.agent.view.Lease;
import io.regent.agent.view.View;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.postgres.Role;
import io.regent.postgres.SlotName;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The failsafe topology, stored in {@code /failsafe}. Only listed members may acquire the leader lease. A primary
 * without the DCS is therefore safe as long as all listed members accept its failsafe check.
 */
public final class FailsafeTopology {

    private FailsafeTopology() {}

    /** The topology that the primary has to write; empty if no update is due. */
    public static Optional<SortedMap<String, String>> toPublish(View view) {
        boolean leads = view.settings().failsafe()
                && view.lease() instanceof Lease.Held
                && view.factsAs(Role.PRIMARY).isPresent();
        return leads ? Optional.of(wanted(view)).filter(topology -> needsWrite(view, topology)) : Optional.empty();
    }

    private static boolean needsWrite(View view, SortedMap<String, String> topology) {
        return topology.containsKey(view.me().value())
                && !topology.equals(view.cluster().failsafe());
    }

    /**
     * The topology to store: the current members, and the listed members that were seen recently. All member keys
     * expire during a DCS outage and return one by one. So a member without a key stays listed for {@code ttl}, but at
     * least 20 seconds; once removed from the topology, it could not be promoted.
     */
    private static SortedMap<String, String> wanted(View view) {
        var wanted = new TreeMap<String, String>();
        view.cluster().failsafe().forEach((name, url) -> {
            if (wasSeenRecently(view, name)) {
                wanted.put(name, url);
            }
        });
        for (Member member : view.cluster().members()) {
            member.apiUrl().ifPresent(url -> wanted.put(member.name().value(), url));
        }
        return wanted;
    }

    private static boolean wasSeenRecently(View view, String name) {
        long oldest = view.now() - view.settings().atLeastNormalLease().ttl().toNanos();
        return Optional.ofNullable(view.memory().slots().seen().get(SlotName.of(name)))
                .filter(at -> at >= oldest)
                .isPresent();
    }

    /** Whether this member is in the topology as last read. */
    static boolean isListed(View view) {
        return view.cluster().failsafe().containsKey(view.me().value());
    }

    /**
     * Whether failsafe mode is on and a non-empty topology omits this member, which then must not become the leader.
     */
    public static boolean excludesThisMember(View view) {
        return view.settings().failsafe() && !view.cluster().failsafe().isEmpty() && !isListed(view);
    }

    /** The REST API URLs of all other members that are listed, or may be listed by an unconfirmed write. */
    public static SortedMap<MemberName, String> voters(View view) {
        var voters = new TreeMap<MemberName, String>();
        view.memory().failsafe().unconfirmedMembers().forEach((name, url) -> voters.put(new MemberName(name), url));
        view.cluster().failsafe().forEach((name, url) -> voters.put(new MemberName(name), url));
        voters.remove(view.me());
        return voters;
    }

    /** The failsafe state to carry over to the next HA cycle. */
    public static FailsafeMemory nextMemory(View view) {
        return new FailsafeMemory(
                Optional.of(FailsafeMemory.firstCycleAt(view)),
                FailsafeMemory.hasNoEarlierFailsafe(view),
                unconfirmedMembers(view));
    }

    /**
     * The members in unconfirmed writes of the topology. Even a successful write counts as unconfirmed until a read
     * shows it.
     */
    private static SortedMap<String, String> unconfirmedMembers(View view) {
        var names = new TreeMap<String, String>();
        SortedMap<String, String> before = view.memory().failsafe().unconfirmedMembers();
        Optional<SortedMap<String, String>> wanted = toPublish(view);
        switch (view.lease()) {
            case Lease.Held _ ->
                wanted.ifPresent(topology -> {
                    names.putAll(before);
                    names.putAll(topology);
                });
            case Lease.Unknown _, Lease.Claimed _ -> names.putAll(before);
            case Lease.Vacant _, Lease.HeldByOther _, Lease.Lost _ -> {}
        }
        return names;
    }
}
