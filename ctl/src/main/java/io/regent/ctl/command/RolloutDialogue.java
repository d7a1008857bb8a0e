package io.regent.ctl.command;

import io.regent.ctl.output.RolloutText;
import io.regent.ctl.session.CommandContext;
import io.regent.ctl.session.RecordedCluster;
import io.regent.ctl.session.Refusal;
import io.regent.dcs.Cluster;
import io.regent.dcs.operation.OperationKind;
import io.regent.dcs.operation.RecordedStep;
import io.regent.dcs.operation.RolloutRun;
import io.regent.operation.Engine;
import io.regent.operation.model.AbsentMembers;
import io.regent.operation.model.Order;
import io.regent.operation.rollout.RestartNeed;
import io.regent.operation.rollout.RolloutAdmission;
import io.regent.operation.rollout.RolloutPreview;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The plan, the questions and the result of a rolling restart. */
final class RolloutDialogue extends OperationDialogue {

    private final RolloutRun last;

    RolloutDialogue(RecordedCluster recorded, Duration timeout, boolean force, CommandContext commandContext) {
        super(OperationKind.ROLLOUT, recorded, timeout, force, commandContext);
        this.last = RolloutRun.in(cluster);
    }

    void plan(Order.StartRollout order) {
        show(order).obstacles().forEach(terminal::say);
    }

    void run(Order.StartRollout order) {
        RolloutAdmission.refuseStart(name, cluster);
        List<String> steps = show(order).stepNames();
        if (!steps.isEmpty()) {
            ask("Begin the roll-out?");
            conclude(client.carryOut(
                    force
                            ? order
                            : new Order.StartRollout(
                                    order.parameters(), order.agents(), order.switchBack(), Optional.of(steps))));
        }
    }

    private RolloutPreview show(Order.StartRollout order) {
        RolloutPreview preview = new Engine(host).preview(order, cluster);
        terminal.say(preview.text());
        preview.warnings().forEach(terminal::warn);
        return preview;
    }

    @Override
    void status() {
        terminal.print(
                last.number() == 0 ? "Nothing was rolled out in %s yet\n".formatted(name) : RolloutText.status(last));
        showRunner(last);
        if (last.isOpen()) {
            terminal.say("Follow or continue it: regentctl rollout resume " + name);
        }
    }

    @Override
    void resume() {
        client.check(Order.OnRollout.RESUME, cluster);
        terminal.print(RolloutText.status(last));
        showRunner(last);
        if (client.runsOnAgent(cluster)) {
            conclude(client.watch());
            return;
        }
        AbsentMembers.warnings(cluster, "It takes no part.").forEach(terminal::warn);
        ask("Go on with it?");
        conclude(client.carryOut(Order.OnRollout.RESUME));
    }

    @Override
    void abort() {
        client.check(Order.OnRollout.ABORT, cluster);
        ask("End the roll-out of %s (%s)?".formatted(last.lastBy(), last.what()));
        Cluster now = client.carryOut(Order.OnRollout.ABORT);
        RolloutRun ended = RolloutRun.in(now);
        terminal.say("Success: the roll-out ends"
                + ended.first(RecordedStep.State.RUNNING)
                        .map(step -> " after this step: " + step.what())
                        .orElse(""));
        String waiting = RestartNeed.in(now).entrySet().stream()
                .map(member ->
                        "%s (%s)".formatted(member.getKey(), member.getValue().words()))
                .collect(Collectors.joining(", "));
        terminal.say((waiting.isEmpty() ? "No member waits for a restart" : "Waiting for a restart: " + waiting)
                + wayBack(ended));
    }

    private void conclude(Cluster now) {
        RolloutRun run = RolloutRun.in(now);
        if (run.is(RolloutRun.State.ABORTED)) {
            throw new Refusal(run.reason() + ", so it ends here");
        }
        if (!run.is(RolloutRun.State.DONE)) {
            String leader = now.leaderMember()
                    .map(
                            member -> member.name()
                                    + (member.isRunning()
                                            ? " leads."
                                            : " holds the leader lease, but its PostgreSQL is not running. See why: regentctl explain."))
                    .orElse("There is no leader. See why: regentctl explain.");
            throw new Refusal("The roll-out has stopped: %s.\n%s%s\nGo on with it: regentctl rollout resume %s"
                    .formatted(run.reason(), leader, wayBack(run), name));
        }
        terminal.say("Success: nothing is left to do");
    }

    private static String wayBack(RolloutRun run) {
        return run.wayBack().map("\nTake the change back: "::concat).orElse("");
    }
}
