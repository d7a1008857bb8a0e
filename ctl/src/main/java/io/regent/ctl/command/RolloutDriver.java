package io.regent.ctl.command;

import io.regent.ctl.output.Roles;
import io.regent.ctl.rollout.RestartNeed;
import io.regent.ctl.rollout.RestartOrder;
import io.regent.ctl.rollout.RolloutPlan;
import io.regent.ctl.rollout.RolloutRun;
import io.regent.ctl.rollout.RolloutRun.State;
import io.regent.ctl.rollout.RolloutStep;
import io.regent.ctl.session.CommandContext;
import io.regent.ctl.session.MemberApis;
import io.regent.ctl.session.RecordedCluster;
import io.regent.ctl.session.Refusal;
import io.regent.ctl.session.Terminal;
import io.regent.dcs.Cluster;
import io.regent.dcs.FailoverRequest;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.postgres.catalogue.ParameterChange;
import io.regent.restapi.client.MemberRequest.Method;
import io.regent.restapi.client.RestAnswer;
import io.regent.restapi.client.RestAnswer.Replied;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Does the steps of a roll-out one after the other. Each is recorded before it begins and when it has ended, so that another program can go on
 * from there; one that finds that somebody else does leaves the cluster alone.
 */
final class RolloutDriver {

    /** A replacement is the work of a person, who may have other hosts to look after first. */
    private static final Duration BY_HAND = Duration.ofHours(1);

    /** What Patroni says when it has waited long enough for a server that may well come up. */
    private static final String STARTING = "still starting";

    private static final int ATTEMPTS = 5;
    private static final Duration BETWEEN_ATTEMPTS = Duration.ofSeconds(2);

    /** The roll-out is in other hands, or is over. */
    private static final class TakenAway extends RuntimeException {

        private static final long serialVersionUID = 1L;

        TakenAway(String message) {
            super(message);
        }
    }

    private final RecordedCluster recorded;
    private final Cluster start;
    private final RolloutJournal journal;
    private final RolloutRun run;
    private final RolloutWish wish;
    private final Duration patience;
    private final CommandContext commandContext;
    private final Terminal terminal;
    private final MemberApis members;

    /**
     * @param start the cluster whose members are all to be there to the end
     * @param run as it was recorded with this program as its driver
     * @param patience how long a member may take to be well again
     */
    RolloutDriver(
            RecordedCluster recorded,
            Cluster start,
            RolloutRun run,
            RolloutWish wish,
            Duration patience,
            CommandContext commandContext) {
        this.recorded = recorded;
        this.start = start;
        this.journal = new RolloutJournal(recorded);
        this.run = run;
        this.wish = wish;
        this.patience = patience;
        this.commandContext = commandContext;
        this.terminal = commandContext.terminal();
        this.members = commandContext.members();
    }

    /**
     * Goes on until nothing is left to do.
     *
     * @throws Refusal when a step fails, or somebody else has taken the roll-out over or ended it
     */
    void drive() {
        try {
            List<RolloutStep> left = planned(readiness(patience).await(_ -> Optional.empty()));
            while (!left.isEmpty()) {
                RolloutStep step = left.getFirst();
                Cluster before = readiness(patience).await(_ -> Optional.empty());
                if (!step.fits(before)) {
                    terminal.say("The leader is %s now, so the remaining steps are planned again"
                            .formatted(before.leader().orElseThrow()));
                    left = planned(before);
                    continue;
                }
                update(now -> now.stepBegun(OffsetDateTime.now(ZoneId.systemDefault())));
                terminal.say(terminal.time() + "  " + step.deed());
                long began = System.nanoTime();
                perform(step, before);
                long millis = Duration.ofNanos(System.nanoTime() - began).toMillis();
                update(now -> now.stepEnded(State.DONE, millis));
                terminal.say("     Done after %.1f s".formatted(millis / 1_000.0));
                left = step instanceof RolloutStep.Change ? planned(recorded.read()) : left.subList(1, left.size());
            }
            update(now -> now.ended(State.DONE, "", OffsetDateTime.now(ZoneId.systemDefault())));
            terminal.say("Success: nothing is left to do");
        } catch (TakenAway e) {
            throw new Refusal(e);
        } catch (Refusal e) {
            throw stopped(String.valueOf(e.getMessage()));
        }
    }

    private List<RolloutStep> planned(Cluster cluster) {
        // The record says whether the parameters are changed already; another operator may have reverted them since.
        List<RolloutStep> steps =
                RolloutWish.of(update(UnaryOperator.identity()), commandContext).steps(cluster);
        update(now -> now.planned(steps));
        return steps;
    }

    private Refusal stopped(String reason) {
        String state;
        try {
            RolloutRun last = update(now -> now.stepEnded(State.STOPPED, 0)
                    .ended(State.STOPPED, reason, OffsetDateTime.now(ZoneId.systemDefault())));
            state = recorded.read()
                            .leaderMember()
                            .map(leader -> leader.isRunning()
                                    ? leader.name() + " leads."
                                    : "%s holds the leader lease, but its PostgreSQL is not running. See why: regentctl explain."
                                            .formatted(leader.name()))
                            .orElse("Nobody leads, see why: regentctl explain.")
                    + RolloutWish.wayBack(last);
        } catch (TakenAway | Refusal e) {
            state = "This is not recorded: " + e.getMessage();
        }
        return new Refusal("The roll-out has stopped: %s.\n%s\nGo on with it: regentctl rollout resume %s"
                .formatted(reason, state, recorded.arguments()));
    }

    /** Changes what is recorded, as long as this program is the one that does the roll-out. */
    private RolloutRun update(UnaryOperator<RolloutRun> change) {
        return journal.write(rollouts -> {
            RolloutRun now = rollouts.runs().stream()
                    .filter(other -> other.number() == run.number())
                    .findFirst()
                    .orElseThrow(() -> new TakenAway("The record of this roll-out was deleted, so it ends here"));
            if (now.is(State.ABORTED)) {
                throw new TakenAway(now.text("reason") + ", so it ends here");
            }
            if (!now.text("driver").equals(run.text("driver"))) {
                throw new TakenAway("%s goes on with this roll-out, so it ends here".formatted(now.lastHand()));
            }
            return change.apply(now);
        });
    }

    private void perform(RolloutStep step, Cluster before) {
        switch (step) {
            case RolloutStep.Change(List<ParameterChange> changes) -> {
                wish.change(recorded);
                update(now -> now.with("changed", true));
                awaitNotice(before, changes);
            }
            case RolloutStep.RestartStandby(MemberName member, boolean _) -> {
                awaitWhatThePrimaryHas(before, member);
                long synchronous = synchronous(before);
                restart(before, member);
                readiness(patience)
                        .await(cluster -> leftover(cluster, member)
                                .or(() -> synchronous(cluster) < synchronous
                                        ? Optional.of("commits have fewer synchronous standbys than before")
                                        : Optional.empty()));
            }
            case RolloutStep.RestartPrimary(MemberName member, String _) -> restartLeader(before, member);
            case RolloutStep.RestartStandbyLeader(MemberName member) -> {
                awaitWhatThePrimaryHas(before, member);
                restartLeader(before, member);
            }
            case RolloutStep.SwitchOver(MemberName from, MemberName to) -> switchOver(before, from, to);
            case RolloutStep.SwitchBack(MemberName _, MemberName to, boolean _) -> switchBack(before, to);
            case RolloutStep.ReplaceAgent(MemberName member, String version) -> {
                String host = before.member(member)
                        .flatMap(Member::address)
                        .map(address -> " (%s)".formatted(address.host()))
                        .orElse("");
                terminal.say("     Install %s on the host of %s%s and run there, as root: regent --replace"
                        .formatted(version, member, host));
                readiness(BY_HAND)
                        .await(cluster ->
                                agent(cluster, member).filter(version::equals).isPresent()
                                        ? Optional.empty()
                                        : Optional.of("%s still has the agent %s"
                                                .formatted(
                                                        member,
                                                        agent(cluster, member).orElse("of another product"))));
            }
        }
    }

    private static Optional<String> agent(Cluster cluster, MemberName member) {
        return cluster.member(member).map(record -> record.data().get("regent")).map(String::valueOf);
    }

    private static long synchronous(Cluster cluster) {
        return cluster.members().stream()
                .filter(member -> RestartOrder.isSynchronous(cluster, member.name()))
                .count();
    }

    private Readiness readiness(Duration atMost) {
        return new Readiness(recorded, start, atMost, commandContext);
    }

    /** Members that have the setting in a file of their own never say that they wait for a restart, so this waits for a moment only. */
    private void awaitNotice(Cluster before, List<ParameterChange> changes) {
        List<String> names = wish.atRestart(changes, before).changes().stream()
                .map(ParameterChange::name)
                .toList();
        Duration atMost = LoopWait.of(before).plus(BETWEEN_ATTEMPTS);
        long began = System.nanoTime();
        while (!names.isEmpty()
                && System.nanoTime() - began < atMost.toNanos()
                && recorded.read().members().stream()
                        .map(RestartNeed::of)
                        .anyMatch(need -> need.changes().stream().noneMatch(change -> names.contains(change.name())))) {
            terminal.pause(BETWEEN_ATTEMPTS.dividedBy(ATTEMPTS));
        }
    }

    /** What a member still waits for that it should have taken over. A standby keeps what its primary has yet to give up. */
    private static Optional<String> leftover(Cluster cluster, MemberName member) {
        return cluster.member(member)
                .filter(Member::pendingRestart)
                .map(RestartNeed::of)
                .filter(need -> cluster.isLedBy(member)
                        || !need.isLeftToPrimary()
                        || cluster.leaderMember().filter(Member::pendingRestart).isEmpty())
                .map(need -> cluster.isLedBy(member) && new Roles(cluster).isStandbyCluster() && need.isLeftToPrimary()
                        ? "%s must not have less than its primary (%s), roll it out at the other site first"
                                .formatted(member, need.words())
                        : "%s waits for a restart all the same (%s)".formatted(member, need.words()));
    }

    /** A standby starts with no less than its primary had where its replay is. */
    private void awaitWhatThePrimaryHas(Cluster before, MemberName member) {
        if (RestartNeed.of(record(before, member)).isForPrimaryFirst()) {
            readiness(patience).awaitReplay();
        }
    }

    private void restartLeader(Cluster before, MemberName member) {
        restart(before, member);
        readiness(patience).await(cluster -> leftover(cluster, member));
    }

    private void restart(Cluster cluster, MemberName member) {
        // The member itself refuses when it has been promoted since.
        Map<String, String> condition = cluster.isLedBy(member) ? Map.of() : Map.of("role", "replica");
        RestAnswer answer = members.act(record(cluster, member), Method.POST, "restart", condition);
        switch (answer) {
            case Replied(int status, String body, var _) when status == 200 || body.contains(STARTING) -> {}
            case Replied(int status, String body, var reason) ->
                throw new Refusal("%s did not restart: %s (%d)".formatted(member, reason.orElse(body), status));
            case RestAnswer.Unreachable(String cause) ->
                throw new Refusal("%s cannot be asked to restart: %s".formatted(member, cause));
            case RestAnswer.Unanswered(String cause) -> terminal.warn("%s: %s".formatted(member, cause));
        }
    }

    private static Member record(Cluster cluster, MemberName member) {
        return cluster.member(member).orElseThrow(() -> new Refusal(member + " has no living agent"));
    }

    private void switchBack(Cluster before, MemberName home) {
        var all = new AllSynchronous(recorded);
        try {
            if (AllSynchronous.isNeededFor(home, before)) {
                terminal.say("     All standbys are synchronous until %s leads, for only such a one may take over"
                        .formatted(home));
                all.begin(this::update);
            }
            switchBack(home);
        } finally {
            all.end();
        }
    }

    /** Whoever leads by now; a member that has only just come back may not be a synchronous standby yet. */
    private void switchBack(MemberName home) {
        Cluster ready = readiness(patience)
                .await(cluster -> cluster.isLedBy(home)
                                || RolloutPlan.successor(cluster, Optional.of(home))
                                        .filter(home::equals)
                                        .isPresent()
                        ? Optional.empty()
                        : Optional.of(home + " may not take over now"));
        MemberName leader = ready.leader().orElse(home);
        if (!leader.equals(home)) {
            switchOver(ready, leader, home);
        }
    }

    /** A candidate that was too slow to answer is none, and is asked for again, as an operator would. */
    private void switchOver(Cluster before, MemberName from, MemberName to) {
        if (!before.isLedBy(from)) {
            throw new Refusal("%s does not lead any more".formatted(from));
        }
        MemberName successor = RolloutPlan.successor(before, Optional.of(to))
                .orElseThrow(() -> new Refusal("nobody may take over from " + from));
        if (!successor.equals(to)) {
            terminal.say("     %s may not take over now, so %s does".formatted(to, successor));
        }
        Map<String, Object> request =
                LeaderChange.document(new FailoverRequest(Optional.of(from), Optional.of(successor), Optional.empty()));
        for (int attempt = 1; ; attempt++) {
            RestAnswer answer = members.act(record(before, from), Method.POST, "switchover", request);
            if (!(answer instanceof Replied(int status, String body, var reason)) || status == 200) {
                break;
            }
            if (attempt == ATTEMPTS || !recorded.read().isLedBy(from)) {
                throw new Refusal("%s did not take over: %s (%d)".formatted(successor, reason.orElse(body), status));
            }
            terminal.pause(BETWEEN_ATTEMPTS);
        }
        readiness(patience)
                .await(cluster -> cluster.isLedBy(successor)
                        ? leftover(cluster, from)
                        : Optional.of("%s does not lead".formatted(successor)));
    }
}
