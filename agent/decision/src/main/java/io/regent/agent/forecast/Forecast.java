package io.regent.agent.forecast;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.explanation.DecisionMessage;
import io.regent.agent.decision.sync.StreamingStandby;
import io.regent.agent.decision.sync.SyncSites;
import io.regent.agent.decision.sync.Synchronous;
import io.regent.agent.decision.table.Decider;
import io.regent.agent.forecast.Prediction.Commits;
import io.regent.agent.trace.DecisionStep;
import io.regent.agent.view.FailsafeVotes;
import io.regent.agent.view.View;
import io.regent.dcs.Deadline;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.postgres.ServerFacts;
import io.regent.postgres.SyncNames;
import io.regent.postgres.WalSender;
import io.regent.postgres.wal.Lsn;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/** Predicts what happens when members or the DCS fail. It runs the real {@link Decider}, so the prediction follows any change of the rules. */
public final class Forecast {

    private final MemberViews currentViews;
    private final AssumedFailure loss;

    private Forecast(MemberViews currentViews, AssumedFailure loss) {
        this.currentViews = currentViews;
        this.loss = loss;
    }

    /**
     * Predicts the state in which the cluster settles after the failure.
     *
     * @param cycles the last step of each reachable member's latest HA cycle; the other members count as failed
     * @return empty unless one of these members is the leader and its server is running
     */
    public static Optional<Prediction> of(List<DecisionStep> cycles, AssumedFailure loss) {
        return MemberViews.of(cycles).map(currentViews -> new Forecast(currentViews, loss).predict());
    }

    private Prediction predict() {
        if (loss.dcs()) {
            return withoutDcs();
        }
        return survives(currentViews.leader().me())
                ? new Prediction.LeaderStays(
                        currentViews.leader().me(),
                        hasEnoughSyncStandbys()
                                ? Commits.CONTINUE
                                : blocks(currentViews.leader()) ? Commits.BLOCK : Commits.PAUSE)
                : failover();
    }

    private Prediction withoutDcs() {
        var reasons = new TreeMap<MemberName, String>();
        for (View before : survivors()) {
            View view = before.withUnreachableDcs("it is lost");
            if (Decider.decide(view).action() instanceof Action.CheckFailsafe(var voters)) {
                var missing = new TreeMap<>(voters);
                missing.keySet().removeIf(this::survives);
                missing.replaceAll((_, _) -> "it is lost");
                view = view.with(
                        missing.isEmpty()
                                ? new FailsafeVotes.Accepted(Deadline.after(
                                        view.now(), view.settings().ttl()))
                                : new FailsafeVotes.Refused(missing));
            }
            Decision decision = Decider.decide(view);
            if (view.me().equals(currentViews.leader().me()) && !(decision.action() instanceof Action.Demote)) {
                // without the DCS, the primary cannot change its synchronous standbys
                return new Prediction.LeaderStays(
                        view.me(), hasEnoughSyncStandbys() ? Commits.CONTINUE : Commits.BLOCK);
            }
            reasons.put(view.me(), DecisionMessage.of(view, decision));
        }
        return new Prediction.NoLeader(reasons);
    }

    private Prediction failover() {
        Map<MemberName, Lsn> lsns = currentViews.lsnByMember();
        var race = new SimulatedRace(currentViews.leader().cluster(), survivors(), lsns);
        List<View> winners = race.run();
        if (winners.isEmpty()) {
            return new Prediction.NoLeader(race.reasons());
        }
        View winner = winners.getFirst();
        var possible = new TreeMap<MemberName, View>();
        winners.forEach(tiedWinner -> possible.put(tiedWinner.me(), tiedWinner));
        Duration longest = race.elapsed();
        for (View assumedAhead : survivors()) {
            if (assumedAhead.isStreaming()) {
                var ahead = new HashMap<>(lsns);
                ahead.put(assumedAhead.me(), new Lsn(currentViews.leaderLsn().position() + 1));
                var other = new SimulatedRace(currentViews.leader().cluster(), survivors(), ahead);
                for (View alternative : other.run()) {
                    possible.putIfAbsent(alternative.me(), alternative);
                    longest = Collections.max(List.of(longest, other.elapsed()));
                }
            }
        }
        return new Prediction.Failover(
                winner.me(),
                possible.keySet().stream()
                        .filter(name -> !name.equals(winner.me()))
                        .toList(),
                winner.settings().ttl().plus(longest),
                MemberViews.replayLag(winner),
                isLossless()
                        ? OptionalLong.empty()
                        : OptionalLong.of(race.lsnOf(winner.me()).bytesBehind(currentViews.leaderLsn())),
                possible.values().stream().filter(this::blocks).map(View::me).toList());
    }

    /**
     * Whether a failover loses no acknowledged commit. True in synchronous mode, where only a standby with all those
     * commits can be promoted, and in a standby cluster, which has no commits of its own. A write hold is not enough: a standby may still lack earlier commits.
     */
    private boolean isLossless() {
        View leader = currentViews.leader();
        return leader.isStandbyCluster()
                || (Synchronous.isOn(leader) && Synchronous.syncState(leader).isPresent());
    }

    /** Whether the standbys that remain satisfy the primary's present {@code synchronous_standby_names}. */
    private boolean hasEnoughSyncStandbys() {
        ServerFacts primary = currentViews.leader().facts().orElseThrow();
        List<String> remaining = primary.senders().stream()
                .filter(WalSender::isStreaming)
                .filter(sender -> loss.members().stream().noneMatch(lost -> sender.servesMember(lost.value())))
                .map(sender -> SyncNames.lowerCase(sender.applicationName()))
                .toList();
        return switch (primary.sync().names()) {
            case SyncNames.Nobody _, SyncNames.Unreadable _ -> true;
            case SyncNames.Everybody(var _, int number) -> remaining.size() >= number;
            case SyncNames.Listed(var _, int number, var names) ->
                names.stream()
                                .map(SyncNames::lowerCase)
                                .filter(remaining::contains)
                                .count()
                        >= number;
        };
    }

    /** Whether this member, as the primary, must wait for a synchronous standby and finds none. */
    private boolean blocks(View primary) {
        if (!Synchronous.isOn(primary) || primary.paused()) {
            return primary.me().equals(currentViews.leader().me()) && !hasEnoughSyncStandbys();
        }
        List<Member> members = primary.cluster().members();
        if (Synchronous.isStrictByDefault(primary)) {
            return members.stream()
                    .filter(member -> survives(member.name()))
                    .noneMatch(member -> StreamingStandby.mayServeAsLastResort(member, primary.me(), members));
        }
        return Synchronous.settings(primary).strict()
                && members.stream()
                        .filter(member -> survives(member.name()) && SyncSites.allows(primary, member.name()))
                        .noneMatch(member -> StreamingStandby.mayBeSynchronous(member, primary.me(), members));
    }

    private List<View> survivors() {
        return currentViews.views().stream()
                .filter(view -> !loss.members().contains(view.me()))
                .toList();
    }

    private boolean survives(MemberName member) {
        return survivors().stream().anyMatch(view -> view.me().equals(member));
    }
}
