package io.regent.ctl.command;

import io.regent.ctl.restore.RestoreText;
import io.regent.ctl.session.Refusal;
import io.regent.ctl.session.Terminal;
import io.regent.dcs.Cluster;
import io.regent.dcs.ClusterModes;
import io.regent.dcs.Deadline;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.dcs.MemberRole;
import io.regent.dcs.WriteHold;
import io.regent.dcs.wire.RestoreRecord;
import io.regent.dcs.wire.RestoreRecord.Step;
import io.regent.postgres.restore.plan.RestoreOrder;
import io.regent.postgres.wal.Lsn;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Takes a restore from the step that is recorded to the next place where the operator has to decide, or to its end. Every step can be done again, so
 * that it does not matter where a program before this one has died.
 *
 * <p>All members set their data aside before the copy takes its place, the leader first. So there is no moment at which old and new data could both be
 * started, and nobody copies the old ones.
 */
record RestoreDriver(RestoreJournal journal, RestoreMembers members, RestoreText text, Terminal terminal) {

    private static final String OLD_END = "old_end";
    private static final String LAST_LEADER = "last_leader";
    private static final String PAUSE = "pause";
    private static final double NANOS_PER_SECOND = 1e9;

    void drive(RestoreRecord from) {
        RestoreRecord record = from;
        try {
            while (record.isOpen() && !record.isAt(Step.WAITING)) {
                record = journal.reach(take(record));
            }
        } catch (Refusal failure) {
            throw new Refusal("%s\nThe restore has stopped. Go on with %s --resume%s"
                    .formatted(
                            failure.getMessage(),
                            text.command(),
                            record.mayBeAborted() ? ", or leave it with --abort" : ""));
        }
    }

    /** @return the step that follows */
    private Step take(RestoreRecord record) {
        MemberName member = record.member();
        return switch (record.step().orElseThrow()) {
            case RESTORING -> restore(record);
            case SEALING -> seal(member);
            case SETTING_ASIDE -> setAside(record);
            case SWAPPING -> {
                timed(
                        "Putting the copy in the place of the data on " + member,
                        () -> members.order(member, RestoreOrder.SWAP));
                yield Step.STARTING;
            }
            case STARTING -> start(member);
            case FINISHING -> {
                pause(false);
                members.order(member, RestoreOrder.FINISH);
                yield Step.DONE;
            }
            case PUTTING_BACK -> putBack(record);
            case ABORTING -> abort(member);
            case CHECKING, WAITING, DONE, ABORTED, CHECKED ->
                throw new IllegalStateException("nothing follows by itself from " + record.step());
        };
    }

    private Step restore(RestoreRecord record) {
        if (!record.isBeside()) {
            holdWriters();
        }
        Map<?, ?> ready =
                timed("Restoring on " + record.member(), () -> members.order(record.member(), RestoreOrder.RESTORE));
        terminal.say("The copy is ready. The old cluster %s."
                .formatted(record.isBeside() ? "goes on as before" : "serves readers, and accepts no writes"));
        terminal.print(text.commits(RestoreMembers.plan(ready).commits()));
        terminal.say("Look at it on %s, as the user %s:".formatted(record.member(), ready.get("os_user")));
        terminal.say("  psql -h %s -p %s -U %s".formatted(ready.get("socket"), ready.get("port"), ready.get("user")));
        terminal.print("Then:\n" + text.choices(Boolean.TRUE.equals(ready.get("goes_on"))));
        return Step.WAITING;
    }

    /** While nobody leads, somebody may be about to, who has not read the configuration yet. */
    private void holdWriters() {
        timed("Keeping writers out", () -> {
            journal.configure(WriteHold::on);
            Deadline allKnow = Deadline.after(
                    System.nanoTime(), LoopWait.of(journal.read()).plus(Duration.ofSeconds(1)));
            members.until(cluster -> WriteHold.writer(cluster)
                    .map(writer -> writer.name() + " may still accept writes"
                            + (ClusterModes.of(cluster).paused() ? ", because the cluster is paused" : ""))
                    .or(() -> cluster.leader().isPresent() || allKnow.passedAt(System.nanoTime())
                            ? Optional.empty()
                            : Optional.of("nobody leads")));
            return true;
        });
    }

    private Step seal(MemberName member) {
        holdWriters();
        timed("Pausing the cluster", () -> {
            pause(true);
            members.until(cluster -> cluster.members().stream()
                    .filter(one -> !one.pause())
                    .findFirst()
                    .map(one -> one.name() + " has not noticed the pause"));
            return true;
        });
        String end = journal.read().status().optime().toString();
        journal.write(record -> record.with(OLD_END, end));
        // in a pause its host keeps the clients' address until its agent takes it away, so it has to take part
        journal.read().leader().ifPresent(leader -> journal.write(record -> record.with(LAST_LEADER, leader.value())));
        timed("Giving the copy a timeline of its own", () -> members.order(member, RestoreOrder.SEAL));
        return Step.SETTING_ASIDE;
    }

    private Step setAside(RestoreRecord record) {
        pause(true);
        Stream<MemberName> leader = Stream.of(record.field(LAST_LEADER))
                .filter(name -> !name.isEmpty())
                .map(MemberName::new);
        for (MemberName member : Stream.concat(leader, everybody(journal.read(), record.member()).stream())
                .distinct()
                .toList()) {
            timed(
                    "Stopping %s, and setting its data aside".formatted(member),
                    () -> members.order(member, RestoreOrder.SET_ASIDE));
        }
        return Step.SWAPPING;
    }

    /** In a pause a stopped primary is started on request, after it has taken the lease. */
    private Step start(MemberName member) {
        timed("Starting %s as the primary".formatted(member), () -> {
            awaitRelease(Optional.of(member));
            if (!leads(journal.read(), member)) {
                journal.forgetOldLog();
            }
            journal.configure(WriteHold::off);
            members.until(cluster -> leads(cluster, member)
                    ? Optional.empty()
                    : Optional.of("%s does not lead%s"
                            .formatted(
                                    member,
                                    cluster.member(member)
                                            .filter(one -> !one.isRunning() && !cluster.isLedBy(member))
                                            .flatMap(members::start)
                                            .map(": %s"::formatted)
                                            .orElse(""))));
            return true;
        });
        return Step.FINISHING;
    }

    /** Whoever gives the lease up publishes where its log ends. */
    private void awaitRelease(Optional<MemberName> but) {
        members.until(cluster -> cluster.leader()
                .filter(_ -> !cluster.leader().equals(but))
                .map(leader -> leader + " still has the lease"));
    }

    private static boolean leads(Cluster cluster, MemberName member) {
        return cluster.isLedBy(member) && hasPrimary(cluster);
    }

    private static boolean hasPrimary(Cluster cluster) {
        return cluster.leaderMember()
                .filter(Member::isRunning)
                .flatMap(Member::role)
                .equals(Optional.of(MemberRole.PRIMARY));
    }

    /** The member that has restored goes first: it alone can tell whether there still is a way back. */
    private Step putBack(RestoreRecord record) {
        pause(true);
        Cluster cluster = journal.read();
        for (MemberName member : everybody(cluster, record.member())) {
            if (cluster.member(member).isEmpty() && !record.mayHaveStarted()) {
                terminal.warn(
                        "%s has no living agent, and may have the restored data: start its agent before the next restore or check, so that it puts the old data back"
                                .formatted(member));
                continue;
            }
            Map<?, ?> result =
                    timed("Putting the old data back on " + member, () -> members.order(member, RestoreOrder.PUT_BACK));
            if (Boolean.TRUE.equals(result.get("too_late"))) {
                journal.reach(Step.STARTING);
                throw new Refusal(text.tooLate(member));
            }
        }
        if (record.mayHaveStarted()) {
            awaitRelease(Optional.empty());
            journal.recallOldLog(Lsn.parse(record.field(OLD_END)));
        }
        return Step.ABORTING;
    }

    /** Writers come first; a copy on a member that is gone is removed by its next restore. */
    private Step abort(MemberName member) {
        boolean held = journal.read()
                .config()
                .filter(config -> WriteHold.isOn(config.value().document()))
                .isPresent();
        RestoreRecord record = RestoreRecord.in(journal.read());
        journal.configure(WriteHold::off);
        if (record.hasPaused()) {
            pause(false);
        }
        if (journal.read().member(member).isPresent()) {
            timed("Removing the copy on " + member, () -> members.order(member, RestoreOrder.DISCARD));
        } else {
            terminal.warn(
                    "%s has no living agent, so the copy beside its data directory stays there".formatted(member));
        }
        if ((held || record.hasPaused()) && record.hadLeader()) {
            timed("Letting writers in", () -> {
                members.until(cluster ->
                        hasPrimary(cluster) || ClusterModes.of(cluster).paused()
                                ? Optional.empty()
                                : Optional.of("nobody accepts writes"));
                return true;
            });
        }
        return Step.ABORTED;
    }

    /** The member that restores, whether or not it is there, and then all others that are. */
    private static List<MemberName> everybody(Cluster cluster, MemberName restoring) {
        return Stream.concat(Stream.of(restoring), cluster.members().stream().map(Member::name))
                .distinct()
                .toList();
    }

    private void pause(boolean on) {
        journal.configure(config -> {
            var changed = new LinkedHashMap<>(config);
            changed.compute(PAUSE, (_, _) -> on ? true : null);
            return changed;
        });
    }

    /** Does a part of the work, and tells what it is and how long it has taken. */
    <T> T timed(String what, Supplier<T> work) {
        terminal.say(what);
        long began = System.nanoTime();
        T result = work.get();
        terminal.say(
                String.format(Locale.ROOT, "     Done after %.1f s", (System.nanoTime() - began) / NANOS_PER_SECOND));
        return result;
    }
}
