package io.regent.ctl.command;

import io.regent.ctl.output.Format;
import io.regent.ctl.output.JsonText;
import io.regent.ctl.output.Roles;
import io.regent.ctl.rollout.RestartNeed;
import io.regent.ctl.rollout.RolloutPlan;
import io.regent.ctl.rollout.RolloutRun;
import io.regent.ctl.rollout.RolloutRun.State;
import io.regent.ctl.rollout.RolloutStep;
import io.regent.ctl.rollout.RolloutText;
import io.regent.ctl.rollout.Rollouts;
import io.regent.ctl.session.CommandContext;
import io.regent.ctl.session.Operator;
import io.regent.ctl.session.RecordedCluster;
import io.regent.ctl.session.Refusal;
import io.regent.ctl.usage.Given;
import io.regent.ctl.usage.Syntax;
import io.regent.dcs.Cluster;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;

/** {@code rollout}: one member after the other takes over what needs a restart, and the cluster serves all the while. */
final class RolloutCommand implements Command {

    private static final String ACTION = "{plan|run|status|resume|abort}";
    private static final String PLAN = "plan";
    private static final String RUN = "run";
    private static final String STATUS = "status";
    private static final String RESUME = "resume";
    private static final String ABORT = "abort";
    private static final String PARAMETER = "--pg";
    private static final String AGENTS = "--agents";
    private static final String BACK = "--switch-back";
    private static final String TIMEOUT = "--timeout";
    private static final int USUAL_TIMEOUT = 300;

    @Override
    public String name() {
        return "rollout";
    }

    @Override
    public String purpose() {
        return "Take over what needs restarts, one member after the other";
    }

    @Override
    public void describe(Syntax syntax) {
        syntax.argument(ACTION, "1", PLAN, RUN, STATUS, RESUME, ABORT);
        CommonArguments.optionalCluster(syntax);
        CommonArguments.group(syntax);
        syntax.text(
                "Change a PostgreSQL parameter for all members first, like max_connections=200. Can be specified multiple"
                        + " times",
                PARAMETER,
                "-p");
        syntax.flag("Replace the agents by those of this version, and restart no server", AGENTS);
        syntax.flag("Hand the lead back in the end", BACK);
        syntax.option("INTEGER", "Seconds that a member may take to be well again [" + USUAL_TIMEOUT + "]", TIMEOUT);
        CommonArguments.force(syntax);
        syntax.choice("Output format of status", List.of("pretty", "json"), "--format", "-f");
        syntax.remarks(
                "plan shows which members restart in which order, and what clients notice. run shows it and does it: each"
                        + " member is well again before the next one is touched, and the first failure ends it.",
                "resume goes on with a roll-out that has stopped, or whose regentctl has ended, from any host. abort ends"
                        + " it after the step that is under way.",
                "Exit code: 0 done, 1 stopped or refused, 2 when the command line is wrong.");
    }

    @Override
    public void run(Given arguments, CommandContext commandContext) {
        try (var recorded = ClusterNames.openOwn(arguments, commandContext)) {
            var rollout = new Rollout(arguments, recorded, recorded.read(), commandContext);
            switch (arguments.argument(ACTION).orElse(STATUS)) {
                case PLAN -> rollout.plan();
                case RUN -> rollout.run();
                case RESUME -> rollout.resume();
                case ABORT -> rollout.abort();
                default -> rollout.status();
            }
        }
    }

    private record Rollout(Given arguments, RecordedCluster recorded, Cluster cluster, CommandContext commandContext) {

        void plan() {
            RolloutWish wish = wish();
            if (show(wish)) {
                RolloutPlan.hindrances(recorded.arguments(), cluster)
                        .forEach(reason -> say("It cannot begin now: " + reason));
            }
        }

        void run() {
            Duration patience = patience();
            refuseHindrances();
            RolloutWish wish = wish();
            RolloutJournal.in(cluster).last().ifPresent(this::refuseSecond);
            if (!show(wish)) {
                return;
            }
            confirm("Begin the roll-out?");
            new AllSynchronous(recorded).end();
            String driver = UUID.randomUUID().toString();
            RolloutRun run = new RolloutJournal(recorded).write(rollouts -> {
                rollouts.last().ifPresent(this::refuseSecond);
                long number = rollouts.last().map(RolloutRun::number).orElse(0L) + 1;
                return wish.recordedIn(
                        RolloutRun.begin(
                                number,
                                Operator.name(),
                                driver,
                                OffsetDateTime.now(ZoneId.systemDefault()),
                                wish.words(cluster)),
                        cluster,
                        recorded.arguments());
            });
            drive(run, patience);
        }

        void resume() {
            Duration patience = patience();
            RolloutRun last = open();
            say(RolloutText.status(last).stripTrailing());
            confirm(
                    last.is(State.RUNNING)
                            ? "Go on with it? The regentctl of %s ends before its next step, if it still runs"
                                    .formatted(last.lastHand())
                            : "Go on with it?");
            String driver = UUID.randomUUID().toString();
            RolloutRun run = new RolloutJournal(recorded)
                    .write(rollouts -> same(rollouts, last).drivenBy(driver, Operator.name()));
            new AllSynchronous(recorded).end();
            drive(run, patience);
        }

        void abort() {
            RolloutRun last = open();
            confirm("End the roll-out of %s (%s)?".formatted(last.lastHand(), last.text("what")));
            RolloutRun ended = new RolloutJournal(recorded)
                    .write(rollouts -> same(rollouts, last)
                            .ended(
                                    State.ABORTED,
                                    Operator.name() + " has aborted the roll-out",
                                    OffsetDateTime.now(ZoneId.systemDefault())));
            new AllSynchronous(recorded).end();
            say("Success: the roll-out ends"
                    + ended.stepUnderWay()
                            .map(step -> " after this step, if its regentctl still runs: " + step)
                            .orElse(""));
            String waiting = RestartNeed.in(recorded.read()).entrySet().stream()
                    .map(member -> "%s (%s)"
                            .formatted(member.getKey(), member.getValue().words()))
                    .collect(Collectors.joining(", "));
            say((waiting.isEmpty() ? "No member waits for a restart" : "Waiting for a restart: " + waiting)
                    + RolloutWish.wayBack(ended));
        }

        void status() {
            Rollouts rollouts = RolloutJournal.in(cluster);
            if (arguments.text("--format").flatMap(Format::of).equals(Optional.of(Format.JSON))) {
                say(JsonText.of(rollouts.listed()));
                return;
            }
            say(rollouts.last()
                    .map(run -> RolloutText.status(run).stripTrailing()
                            + (run.isOpen()
                                    ? "\nGo on with it, if nobody does: regentctl rollout resume "
                                            + recorded.arguments()
                                    : ""))
                    .orElse("Nothing was rolled out in %s yet".formatted(recorded.arguments())));
        }

        private RolloutWish wish() {
            List<String> parameters = arguments.texts(PARAMETER);
            if (arguments.has(AGENTS) && (!parameters.isEmpty() || arguments.has(BACK))) {
                throw new Refusal("%s goes with neither %s nor %s, roll them out one after the other"
                        .formatted(AGENTS, PARAMETER, BACK));
            }
            if (arguments.has(BACK) && new Roles(cluster).isSynchronous()) {
                cluster.leaderMember().filter(leader -> leader.tags().nosync()).ifPresent(leader -> {
                    throw new Refusal(
                            "%s is not allowed: %s has the tag nosync, and only a synchronous standby may take over"
                                    .formatted(BACK, leader.name()));
                });
            }
            var wish = new RolloutWish(
                    parameters,
                    arguments.has(AGENTS) ? Optional.of(VersionCommand.own()) : Optional.empty(),
                    arguments.has(BACK) ? cluster.leader() : Optional.empty(),
                    commandContext);
            wish.check(recorded, cluster);
            return wish;
        }

        /** Shows what is to be done, if anything is. */
        private boolean show(RolloutWish wish) {
            List<RolloutStep> steps = wish.steps(cluster);
            if (steps.isEmpty()) {
                say(wish.agents()
                        .map("Nothing is to be done: all agents of Regent are "::concat)
                        .orElse("Nothing is to be done: no member waits for a restart"));
                return false;
            }
            say("Roll-out in %s: %s".formatted(recorded.arguments(), wish.words(cluster)));
            commandContext.terminal().print(RolloutText.plan(steps, RolloutJournal.in(cluster)));
            AbsentMembers.warn(
                    cluster,
                    commandContext.terminal(),
                    "It takes no part; check it with regentctl list when it returns.");
            return true;
        }

        private void refuseHindrances() {
            List<String> hindrances = RolloutPlan.hindrances(recorded.arguments(), cluster);
            if (!hindrances.isEmpty()) {
                throw new Refusal("Nothing is rolled out: " + String.join("\n", hindrances));
            }
        }

        private void refuseSecond(RolloutRun last) {
            if (last.is(State.RUNNING)) {
                throw new Refusal(
                        ("%s has begun a roll-out (%s). If nobody goes on with it: regentctl rollout resume %s,"
                                        + " or abort")
                                .formatted(last.lastHand(), last.text("what"), recorded.arguments()));
            }
        }

        private RolloutRun open() {
            return RolloutJournal.in(cluster)
                    .last()
                    .filter(RolloutRun::isOpen)
                    .orElseThrow(() -> new Refusal(
                            "No roll-out of %s is under way or has stopped".formatted(recorded.arguments())));
        }

        private static RolloutRun same(Rollouts rollouts, RolloutRun seen) {
            return rollouts.last()
                    .filter(run -> run.number() == seen.number() && run.isOpen())
                    .orElseThrow(() -> new Refusal("The roll-out has ended in the meantime"));
        }

        private Duration patience() {
            int seconds = arguments.text(TIMEOUT).map(Integer::parseInt).orElse(USUAL_TIMEOUT);
            if (seconds <= 0) {
                throw new Refusal("%s: %d is not allowed, it must be at least 1".formatted(TIMEOUT, seconds));
            }
            return Duration.ofSeconds(seconds);
        }

        private void drive(RolloutRun run, Duration patience) {
            new RolloutDriver(recorded, cluster, run, RolloutWish.of(run, commandContext), patience, commandContext)
                    .drive();
        }

        private void confirm(String question) {
            if (!arguments.has(CommonArguments.FORCE)
                    && !commandContext.terminal().confirm(question)) {
                throw new Refusal("Aborted, nothing was changed");
            }
        }

        private void say(String text) {
            commandContext.terminal().say(text);
        }
    }
}
