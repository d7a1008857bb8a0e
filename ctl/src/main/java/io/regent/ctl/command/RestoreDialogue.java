package io.regent.ctl.command;

import io.regent.ctl.restore.MemberSurvey;
import io.regent.ctl.restore.RestoreText;
import io.regent.ctl.rollout.RolloutRun;
import io.regent.ctl.session.Aborted;
import io.regent.ctl.session.CommandContext;
import io.regent.ctl.session.Operator;
import io.regent.ctl.session.RecordedCluster;
import io.regent.ctl.session.Refusal;
import io.regent.ctl.session.Terminal;
import io.regent.dcs.Cluster;
import io.regent.dcs.ClusterModes;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.dcs.WriteHold;
import io.regent.dcs.wire.RestoreRecord;
import io.regent.dcs.wire.RestoreRecord.Step;
import io.regent.postgres.restore.plan.RestoreOrder;
import io.regent.postgres.restore.plan.RestorePlan;
import io.regent.postgres.restore.plan.RestoreTarget;
import io.regent.postgres.wal.Timeline;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** What an operator may want of a restore at each of its steps, what speaks against it, and the question before it is done. */
final class RestoreDialogue {

    private static final DateTimeFormatter ID =
            DateTimeFormatter.ofPattern("uuuuMMdd-HHmmss").withZone(ZoneOffset.UTC);

    /**
     * What is to be restored, and how.
     *
     * @param target in the form that members read
     * @param onlyCheck whether nothing is to follow the check
     */
    record Wish(
            String target,
            Optional<Timeline> timeline,
            Optional<MemberName> member,
            boolean beside,
            boolean onlyCheck) {}

    private final String name;
    private final boolean force;
    private final Terminal terminal;
    private final RestoreText text;
    private final RestoreJournal journal;
    private final RestoreMembers members;
    private final RestoreDriver driver;
    private final Cluster cluster;
    private final RestoreRecord seen;

    RestoreDialogue(RecordedCluster recorded, Duration patience, boolean force, CommandContext commandContext) {
        this.name = recorded.name();
        this.force = force;
        this.terminal = commandContext.terminal();
        this.text = new RestoreText(name, ZoneId.systemDefault());
        this.journal = new RestoreJournal(recorded);
        this.members = new RestoreMembers(journal::read, patience, commandContext);
        this.driver = new RestoreDriver(journal, members, text, terminal);
        this.cluster = journal.read();
        this.seen = RestoreRecord.in(cluster);
    }

    /** For commands that would undo what a restore relies on. */
    static void refuseBeside(String name, Cluster cluster, Predicate<RestoreRecord> isInTheWay) {
        RestoreRecord record = RestoreRecord.in(cluster);
        if (isInTheWay.test(record)) {
            throw new Refusal("%s Bring it to an end first: regentctl restore %s"
                    .formatted(record.underWay().orElse(""), name));
        }
    }

    void status() {
        terminal.say(text.standing(seen).orElse("Nothing was restored in %s yet".formatted(name)));
        terminal.print(text.kept(members.survey(cluster)));
    }

    /** Begins a restore, or gives the one that is open another target. */
    void restore(Wish wish) {
        if (seen.isOpen()
                && seen.step().filter(step -> step.compareTo(Step.WAITING) <= 0).isEmpty()) {
            throw standing();
        }
        refuseHindrances(wish);
        List<MemberSurvey> surveys = members.survey(cluster);
        MemberSurvey place = place(wish, surveys);
        Instant now = Instant.now();
        RestoreRecord before = seen.isOpen()
                ? seen
                : RestoreRecord.begin(
                        ID.format(now),
                        place.name(),
                        Operator.name(),
                        cluster.leader().isPresent());
        boolean beside = isUnderWay() ? seen.isBeside() : wish.beside();
        journal.takeOver(
                seen,
                before.aimingAt(wish.target(), wish.timeline())
                        .with("beside", beside)
                        .at(Step.CHECKING));
        try {
            RestorePlan plan = driver.timed(
                    "Checking on %s whether %s can be brought to %s"
                            .formatted(place.name(), name, text.target(wish.target())),
                    () -> RestoreMembers.plan(members.order(place.name(), RestoreOrder.CHECK)));
            terminal.print(text.plan(plan, place, surveys));
            if (plan.target() instanceof RestoreTarget.Latest
                    && (wish.timeline().isPresent()
                            || cluster.leaderMember().filter(Member::isRunning).isEmpty())) {
                terminal.warn(
                        "Only a running leader on this timeline can confirm where the WAL ends. Without one, later commits may be missing: check the last commit.");
            }
            if (wish.onlyCheck()) {
                giveUpCheck();
                return;
            }
            if (!beside && !isUnderWay()) {
                terminal.say(
                        "To keep writers out the primary restarts as a standby: its sessions end, and unlogged tables are emptied. --beside leaves it alone.");
            }
            ask(
                    beside
                            ? "Restore a copy, while the cluster goes on?"
                            : "Restore a copy? Nobody can write until it is confirmed or aborted");
        } catch (Refusal | Aborted refusal) {
            giveUpCheck();
            throw refusal;
        }
        driver.drive(journal.write(record -> record.with("copy", true).at(Step.RESTORING)));
    }

    /** Whether there is more to the open restore than a check. */
    private boolean isUnderWay() {
        return seen.isOpen() && seen.hasCopy();
    }

    /** Everything is as it was before: an open restore has its old target, and a new one leaves nothing behind. */
    private void giveUpCheck() {
        if (isUnderWay()) {
            journal.write(record -> record.aimingAt(seen.target(), seen.timeline())
                    .at(seen.step().orElseThrow()));
            return;
        }
        RestoreRecord record = journal.reach(Step.ABORTING);
        if (journal.read().member(record.member()).isPresent()) {
            members.order(record.member(), RestoreOrder.DISCARD);
        }
        journal.write(checked -> seen.id().isEmpty() || seen.isOpen() ? checked.at(Step.CHECKED) : seen);
    }

    private void refuseHindrances(Wish wish) {
        if (cluster.members().isEmpty()) {
            throw new Refusal(
                    "%s has no member with a living agent; start the agents, with or without data".formatted(name));
        }
        if (isUnderWay() && wish.beside() && !seen.isBeside()) {
            throw new Refusal("This restore keeps writers out; abort it, and begin one with --beside");
        }
        ClusterModes modes = ClusterModes.of(cluster);
        boolean held = cluster.config()
                .filter(config -> WriteHold.isOn(config.value().document()))
                .isPresent();
        if (modes.standbyCluster() && !held) {
            throw new Refusal(
                    "%s is a standby cluster, and has what another one writes. Restore that one, or promote this one first"
                            .formatted(name));
        }
        if (modes.paused() && !wish.onlyCheck() && !wish.beside() && !isUnderWay()) {
            throw new Refusal(
                    "%1$s is paused, so nobody would keep writers out: regentctl resume %1$s, or restore --beside"
                            .formatted(name));
        }
        if (!wish.onlyCheck()
                && RolloutJournal.in(cluster)
                        .last()
                        .filter(run -> run.is(RolloutRun.State.RUNNING))
                        .isPresent()) {
            throw new Refusal("A roll-out is under way; end it first: regentctl rollout abort " + name);
        }
    }

    private MemberSurvey place(Wish wish, List<MemberSurvey> surveys) {
        refuseObstacles(surveys);
        if (seen.isOpen()
                && wish.member().filter(other -> !other.equals(seen.member())).isPresent()) {
            throw new Refusal("The restore is on %s; abort it, and begin one on %s"
                    .formatted(seen.member(), wish.member().get()));
        }
        Optional<MemberName> named = seen.isOpen() ? Optional.of(seen.member()) : wish.member();
        List<MemberSurvey> meant = surveys.stream()
                .filter(survey -> named.orElse(survey.name()).equals(survey.name()))
                .toList();
        if (meant.isEmpty()) {
            throw new Refusal("%s has no member %s with a living agent; it has %s"
                    .formatted(name, named.orElseThrow(), Selection.names(cluster.members())));
        }
        return MemberSurvey.best(meant, cluster)
                .orElseThrow(() -> new Refusal("Nobody can restore:"
                        + meant.stream()
                                .map(survey -> "\n  %s: %s"
                                        .formatted(survey.name(), survey.unfit().orElse("")))
                                .collect(Collectors.joining())));
    }

    private static void refuseObstacles(List<MemberSurvey> surveys) {
        String obstacles = surveys.stream()
                .flatMap(survey ->
                        survey.obstacle().map(obstacle -> "\n  %s: %s".formatted(survey.name(), obstacle)).stream())
                .collect(Collectors.joining());
        if (!obstacles.isEmpty()) {
            throw new Refusal(
                    "Nothing is done, because every member has to set its data aside in the end, and not all can:"
                            + obstacles + "\nA member whose agent is stopped takes no part.");
        }
    }

    void confirm() {
        if (seen.step().filter(Step::isConfirming).isPresent()) {
            resume();
            return;
        }
        if (!seen.isAt(Step.WAITING)) {
            throw standing();
        }
        if (ClusterModes.of(cluster).paused()) {
            throw new Refusal(
                    "%1$s is paused; the confirmation needs the agents: regentctl resume %1$s".formatted(name));
        }
        refuseObstacles(members.survey(cluster));
        terminal.say(
                """
                %s goes back to the target %s. All that was written after it is gone from the cluster.
                The servers of %s stop, and their old data are kept. %s leads on a new timeline, and the others copy it.""".formatted(name, text.target(seen.target()), Selection.names(cluster.members()), seen.member()));
        AbsentMembers.warn(
                cluster,
                terminal,
                "When it returns it has to be rewound or reinitialized, and its old data are not kept.");
        ask("Put the copy in the place of the data?");
        finish(journal.takeOver(seen, seen.with("paused", true).at(Step.SEALING)));
    }

    void abort() {
        Step step = seen.step().filter(_ -> seen.isOpen()).orElseThrow(this::standing);
        if (step == Step.FINISHING) {
            throw new Refusal("%s. Go on with %s --resume".formatted(text.tooLate(seen.member()), text.command()));
        }
        ask("Give up the restore to %s?".formatted(text.target(seen.target())));
        boolean moved = step.compareTo(Step.SETTING_ASIDE) >= 0 && step != Step.ABORTING;
        finish(journal.takeOver(seen, seen.at(moved ? Step.PUTTING_BACK : Step.ABORTING)));
    }

    void resume() {
        Step step = seen.step().filter(_ -> seen.isOpen()).orElseThrow(this::standing);
        if (step == Step.CHECKING) {
            restore(new Wish(seen.target(), seen.timeline(), Optional.empty(), seen.isBeside(), false));
        } else {
            // the server of a copy that waits may have gone with its host
            finish(journal.takeOver(seen, step == Step.WAITING ? seen.at(Step.RESTORING) : seen));
        }
    }

    private void finish(RestoreRecord from) {
        driver.drive(from);
        Cluster now = journal.read();
        RestoreRecord record = RestoreRecord.in(now);
        if (record.isAt(Step.ABORTED)) {
            terminal.say("Success: the restore is given up, and %s has its old data".formatted(name));
        } else if (record.isAt(Step.DONE)) {
            terminal.say("Success: %s leads %s with the restored data. The others copy it now: regentctl list %2$s"
                    .formatted(record.member(), name));
            terminal.print(text.kept(members.survey(now)));
            terminal.say("Take a new backup. When the old data are not needed any more: %s --remove %s"
                    .formatted(text.command(), record.id()));
        }
    }

    void remove(String id) {
        if (seen.isOpen() && (seen.id().equals(id) || !seen.isAt(Step.WAITING))) {
            throw standing();
        }
        List<MemberSurvey> all = members.survey(cluster);
        List<MemberSurvey> keepers = all.stream()
                .map(survey -> survey.keeping(id))
                .filter(survey -> !survey.kept().isEmpty())
                .toList();
        if (keepers.isEmpty()) {
            throw new Refusal(
                    "--remove: no member keeps old data of a restore '%s'. It is the end of a directory's name, like 20270103-140500\n%s"
                            .formatted(id, text.kept(all))
                            .strip());
        }
        terminal.print(text.kept(keepers));
        ask("Delete them for good?");
        journal.write(record -> record.with("remove", id));
        try {
            keepers.forEach(keeper -> driver.timed(
                    "Deleting on " + keeper.name(), () -> members.order(keeper.name(), RestoreOrder.REMOVE)));
        } finally {
            journal.write(record -> record.with("remove", ""));
        }
        terminal.say("Success: the old data of restore %s are deleted".formatted(id));
    }

    private Refusal standing() {
        return new Refusal(
                seen.isOpen()
                        ? "That cannot be done now. " + text.standing(seen).orElse("")
                        : "No restore of %s is under way".formatted(name));
    }

    private void ask(String question) {
        if (!force && !terminal.confirm(question)) {
            throw new Refusal("Aborted, nothing was changed");
        }
    }
}
