package io.regent.operation.rollout;

import io.regent.dcs.Cluster;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.dcs.Versioned;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * In which order servers restart. What a setting does to a server shows on a standby, while the primary still serves everybody; but of some
 * settings a standby must not have less than its primary.
 */
public final class RestartOrder {

    private final Cluster cluster;
    private final Map<MemberName, RestartNeed> needs;

    private RestartOrder(Cluster cluster, Map<MemberName, RestartNeed> needs) {
        this.cluster = cluster;
        this.needs = needs;
    }

    /**
     * The members one after the other. A standby comes twice when a limit is lowered together with another change: it applies that change
     * before its primary, and the lower limit after it.
     *
     * @param needs of those who restart, and of nobody else
     */
    public static List<MemberName> of(Cluster cluster, Map<MemberName, RestartNeed> needs) {
        return new RestartOrder(cluster, needs).order();
    }

    /** Standbys before those they stream from, and synchronous ones last, when others can take their place. */
    static List<MemberName> standbys(Cluster cluster) {
        Comparator<Member> leavesFirst = Comparator.comparingInt(member -> -distance(cluster, member));
        return cluster.members().stream()
                .filter(member -> !cluster.isLedBy(member.name()))
                .sorted(leavesFirst.thenComparing(member -> isSynchronous(cluster, member.name())))
                .map(Member::name)
                .toList();
    }

    /** Whether commits are promised to reach the member. */
    public static boolean isSynchronous(Cluster cluster, MemberName member) {
        return cluster.sync().map(Versioned::value).stream().anyMatch(sync -> sync.isStandby(member));
    }

    private List<MemberName> order() {
        Optional<MemberName> leader = cluster.leader().filter(needs::containsKey);
        boolean primaryFirst =
                leader.map(needs::get).filter(RestartNeed::isForPrimaryFirst).isPresent();
        boolean hasUntriedSettings =
                leader.map(needs::get).filter(need -> !need.isLeftToPrimary()).isPresent();
        var order = new ArrayList<>(standbys(need -> !primaryFirst || need.isForStandbysFirst()));
        if (order.isEmpty()) {
            // A setting that no server starts with must fail on a standby.
            standbys(need -> !need.isLeftToPrimary()).stream()
                    .findFirst()
                    .filter(_ -> hasUntriedSettings)
                    .ifPresent(order::add);
        }
        leader.ifPresent(order::add);
        if (primaryFirst) {
            order.addAll(standbys(need -> !need.isForStandbysFirst() || need.isForPrimaryFirst()));
        }
        return order;
    }

    private List<MemberName> standbys(Predicate<RestartNeed> wanted) {
        return standbys(cluster).stream()
                .filter(member ->
                        Optional.ofNullable(needs.get(member)).filter(wanted).isPresent())
                .toList();
    }

    /** Over how many others the log comes from the leader. */
    private static int distance(Cluster cluster, Member member) {
        var passed = new HashSet<MemberName>();
        Optional<Member> next = Optional.of(member);
        while (next.isPresent() && passed.add(next.get().name())) {
            next = next.get()
                    .tags()
                    .replicatefrom()
                    .filter(name -> !cluster.isLedBy(name))
                    .flatMap(cluster::member);
        }
        return passed.size();
    }
}
