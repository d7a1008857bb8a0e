package io.regent.agent.decision.failsafe;

import io.regent.agent.view.FailsafeMemory;
import io.regent.agent.view.Lease;
import io.regent.agent.view.View;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.postgres.PostgresState.Running;
import io.regent.postgres.Role;
import io.regent.postgres.ServerFacts;
import io.regent.postgres.SlotName;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The list of members in {@code /failsafe}: whoever is on it may take the lease, and is asked before a leader goes on
 * without the store. That nobody else may take it is what makes the consent of all on it enough.
 */
public final class FailsafeMembers {

    private FailsafeMembers() {}

    /** The list to write; empty when there is nothing to write. */
    public static Optional<SortedMap<String, String>> toPublish(View view) {
        boolean leads = view.settings().failsafe()
                && view.lease() instanceof Lease.Mine
                && view.postgres() instanceof Running(ServerFacts facts)
                && facts.role() == Role.PRIMARY;
        return leads ? Optional.of(wanted(view)).filter(list -> isNews(view, list)) : Optional.empty();
    }

    private static boolean isNews(View view, SortedMap<String, String> list) {
        return list.containsKey(view.me().value())
                && !list.equals(view.cluster().failsafe());
    }

    /**
     * After an outage no record is left, and the members come back one by one: who is on the list stays for {@code ttl} without a
     * record, because a member that is not on it could not take over.
     */
    private static SortedMap<String, String> wanted(View view) {
        var wanted = new TreeMap<String, String>();
        view.cluster().failsafe().forEach((name, url) -> {
            if (wasSeenLately(view, name)) {
                wanted.put(name, url);
            }
        });
        for (Member member : view.cluster().members()) {
            member.apiUrl().ifPresent(url -> wanted.put(member.name().value(), url));
        }
        return wanted;
    }

    private static boolean wasSeenLately(View view, String name) {
        long oldest = view.now() - view.settings().unhurried().ttl().toNanos();
        return Optional.ofNullable(view.memory().slots().seen().get(SlotName.of(name)))
                .filter(at -> at >= oldest)
                .isPresent();
    }

    /** Whether this member is on the list that was read last. */
    static boolean isListed(View view) {
        return view.cluster().failsafe().containsKey(view.me().value());
    }

    /** Whether a list that others are on leaves this member out, so that it may not lead. */
    public static boolean leavesOut(View view) {
        return view.settings().failsafe() && !view.cluster().failsafe().isEmpty() && !isListed(view);
    }

    /** Everybody else who may be on the list, with the address to ask at. */
    public static SortedMap<MemberName, String> voters(View view) {
        var voters = new TreeMap<MemberName, String>();
        view.memory().failsafe().underWay().forEach((name, url) -> voters.put(new MemberName(name), url));
        view.cluster().failsafe().forEach((name, url) -> voters.put(new MemberName(name), url));
        voters.remove(view.me());
        return voters;
    }

    /** What is left behind by a turn that ended with this view. */
    public static FailsafeMemory remembered(View view) {
        return new FailsafeMemory(
                Optional.of(FailsafeMemory.firstTurnAt(view)), FailsafeMemory.isFree(view), underWay(view));
    }

    /** Pessimistic: a write whose answer was good is under way as well, until a reading shows it. */
    private static SortedMap<String, String> underWay(View view) {
        var names = new TreeMap<String, String>();
        SortedMap<String, String> before = view.memory().failsafe().underWay();
        Optional<SortedMap<String, String>> wanted = toPublish(view);
        switch (view.lease()) {
            case Lease.Mine _ ->
                wanted.ifPresent(list -> {
                    names.putAll(before);
                    names.putAll(list);
                });
            case Lease.Unanswered _, Lease.Claimed _ -> names.putAll(before);
            case Lease.Vacant _, Lease.Theirs _, Lease.Lost _ -> {}
        }
        return names;
    }
}
