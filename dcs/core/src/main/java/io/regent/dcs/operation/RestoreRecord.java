package io.regent.dcs.operation;

import io.regent.dcs.Cluster;
import io.regent.dcs.ClusterKey;
import io.regent.dcs.MemberName;
import io.regent.postgres.wal.Lsn;
import io.regent.postgres.wal.Timeline;
import io.regent.transport.json.Json;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The last restore of a cluster, as the key {@code restore} has it. A step is recorded before it begins, and members carry out only the order that this
 * record asks for.
 */
public record RestoreRecord(StoredFields fields) implements OperationRecord<RestoreRecord> {

    /** A cluster that was never restored. */
    public static final RestoreRecord NONE = new RestoreRecord(StoredFields.EMPTY);

    /** What is in progress, in the order in which it happens. */
    public enum Step {
        /** Base backups and WAL are read; nothing is changed. */
        CHECKING,
        /** The copy is made. */
        RESTORING,
        /** The operator inspects the copy. */
        WAITING,
        /** It is confirmed: writes are held, the cluster is paused, and the copy gets its timeline. */
        SEALING,
        /** All members stop, and set their data aside. */
        SETTING_ASIDE,
        /** The copy becomes the data directory. */
        SWAPPING,
        /** Its server starts as the primary. */
        STARTING,
        /** It is the primary; the pause is ended. */
        FINISHING,
        /** The members get their old data back. */
        PUTTING_BACK,
        /** The copy is removed, and the write hold is lifted. */
        ABORTING,
        DONE,
        ABORTED,
        /** It ended with the check. */
        CHECKED;

        /** As it is written. */
        public String word() {
            return StoredFields.word(this);
        }

        /** Whether the operator has said that the copy is right, and it is not in its place yet. */
        public boolean isConfirming() {
            return compareTo(SEALING) >= 0 && compareTo(FINISHING) <= 0;
        }

        /**
         * Where an abort continues from here; empty beyond the point of no return. That point lies within {@link #STARTING}: only the restoring member
         * knows whether its server has started, so it is the first to be asked for its old data.
         */
        public Optional<Step> undo() {
            return switch (this) {
                case CHECKING, RESTORING, WAITING, SEALING, ABORTING -> Optional.of(ABORTING);
                case SETTING_ASIDE, SWAPPING, STARTING, PUTTING_BACK -> Optional.of(PUTTING_BACK);
                case FINISHING, DONE, ABORTED, CHECKED -> Optional.empty();
            };
        }
    }

    /** What was recorded when the cluster was read. */
    public static RestoreRecord in(Cluster cluster) {
        return new RestoreRecord(StoredFields.in(cluster, ClusterKey.RESTORE));
    }

    /**
     * One that begins.
     *
     * @param id is part of the names of kept directories
     * @param by who has ordered it
     * @param led whether the cluster has a leader
     */
    public static RestoreRecord begin(String id, MemberName member, String by, boolean led) {
        return NONE.with("version", 1)
                .with("id", id)
                .with("member", member)
                .with("by", by)
                .with("led", led)
                .at(Step.CHECKING);
    }

    /** The text for the key. */
    public String text() {
        return Json.compact(fields.json());
    }

    @Override
    public String stored(Cluster cluster) {
        return text();
    }

    @Override
    public Execution execution() {
        return Execution.in(fields);
    }

    @Override
    public RestoreRecord with(Execution execution) {
        return new RestoreRecord(execution.into(fields));
    }

    private RestoreRecord with(String name, Object value) {
        return new RestoreRecord(fields.with(name, value));
    }

    /** The same under a new order, which ends a removal and repeats the step. */
    public RestoreRecord ordered(String by, Execution execution) {
        return removalEnded().with("last_by", by).with(execution);
    }

    public String id() {
        return fields.text("id");
    }

    /** Who has begun it. */
    public String by() {
        return fields.text("by");
    }

    @Override
    public String lastBy() {
        return fields.text("last_by");
    }

    /** Who restores. */
    public MemberName member() {
        return new MemberName(fields.text("member"));
    }

    public boolean isOn(MemberName member) {
        return fields.text("member").equals(member.value());
    }

    /** Empty when there was no restore, or a later version has written it. */
    public Optional<Step> step() {
        return fields.constant("step", Step.class);
    }

    /** The step as it is stored, also one of a later version. */
    public String stepWord() {
        return fields.text("step");
    }

    public boolean isAt(Step step) {
        return step().filter(step::equals).isPresent();
    }

    public RestoreRecord at(Step step) {
        return stepRepeated().with("step", step).with("started", step == Step.STARTING || mayHaveStarted());
    }

    @Override
    public boolean isOpen() {
        return fields.has("step") && !isAt(Step.DONE) && !isAt(Step.ABORTED) && !isAt(Step.CHECKED);
    }

    @Override
    public boolean hasWork() {
        boolean goesOn = isOpen() && step().isPresent() && !isAt(Step.WAITING) && !hasPassedCheck();
        return execution().failure().isEmpty() && (goesOn || !removalMembers().isEmpty());
    }

    @Override
    public boolean isExclusive() {
        return isOpen() && hasCopy();
    }

    /** Whether it is neither being aborted already, nor known to have served. */
    public boolean mayBeAborted() {
        return step().filter(step -> step.compareTo(Step.FINISHING) < 0).isPresent();
    }

    /** The task of this step that has begun. */
    public Optional<String> task() {
        return fields.optional("task");
    }

    public boolean hasDone(String task) {
        return fields.texts("tasks_done").contains(task);
    }

    public RestoreRecord taskBegun(String task) {
        return with("task", task);
    }

    public RestoreRecord taskDone() {
        return new RestoreRecord(fields.without("task")
                .with(
                        "tasks_done",
                        Stream.concat(fields.texts("tasks_done").stream(), task().stream())
                                .toList()));
    }

    /** The same with all tasks of its step still to do. */
    public RestoreRecord stepRepeated() {
        return new RestoreRecord(fields.without("task", "tasks_done"));
    }

    /** The recovery target in the form that members read. */
    public String target() {
        return fields.text("target");
    }

    /** Whose history is followed; empty for the cluster's. */
    public Optional<Timeline> timeline() {
        return timelineIn("timeline");
    }

    private Optional<Timeline> timelineIn(String field) {
        return Optional.of(fields.number(field).intValue())
                .filter(number -> number > 0)
                .map(Timeline::new);
    }

    public RestoreRecord aimingAt(String target, Optional<Timeline> timeline) {
        return with("target", target)
                .with("timeline", timeline.map(Timeline::number).orElse(0));
    }

    /**
     * The same at the beginning of a check.
     *
     * @param proceeds whether the copy is made without a further order
     * @param capacity what the operator reads about free space
     * @param previous the record that returns when the check is dismissed
     */
    public RestoreRecord checking(boolean beside, boolean proceeds, String capacity, RestoreRecord previous) {
        StoredFields check = StoredFields.EMPTY
                .with("proceeds", proceeds)
                .with("capacity", capacity)
                .with("previous", previous.fields.without("check"));
        return new RestoreRecord(fields.withOptional(
                        "earlier_timeline", previous.restoredTimeline().map(Timeline::number)))
                .with("beside", beside)
                .with("check", check)
                .at(Step.CHECKING);
    }

    public boolean proceedsAfterCheck() {
        return fields.object("check").flag("proceeds");
    }

    public String capacity() {
        return fields.object("check").text("capacity");
    }

    public RestoreRecord beforeCheck() {
        return new RestoreRecord(fields.object("check").object("previous"));
    }

    /** Whether the target can be reached, and the operator has yet to say whether to restore. */
    public boolean hasPassedCheck() {
        return isAt(Step.CHECKING) && fields.object("check").flag("passed");
    }

    public RestoreRecord checkPassed() {
        return with("check", fields.object("check").with("passed", true));
    }

    /** Whether the old cluster accepts writes until the confirmation. */
    public boolean isBeside() {
        return fields.flag("beside");
    }

    /** Whether there is more to it than a check: a copy, or the beginning of one. */
    public boolean hasCopy() {
        return fields.flag("copy");
    }

    public RestoreRecord restoring() {
        return new RestoreRecord(fields.without("check")).with("copy", true).at(Step.RESTORING);
    }

    public RestoreRecord confirmed() {
        return with("paused", true).at(Step.SEALING);
    }

    public RestoreRecord sealedOn(Timeline timeline) {
        return with("sealed_timeline", timeline.number());
    }

    /** The timeline that the copy begins. Empty before the seal, and in the records of older releases. */
    public Optional<Timeline> sealedTimeline() {
        return timelineIn("sealed_timeline");
    }

    /** The timeline of the newest restore whose data may have served: this one, or an earlier one. */
    private Optional<Timeline> restoredTimeline() {
        return sealedTimeline()
                .filter(_ -> mayHaveStarted() && !isAt(Step.ABORTING) && !isAt(Step.ABORTED))
                .or(() -> timelineIn("earlier_timeline"));
    }

    /**
     * A standby on an older timeline than this has data from before a restore. The record outlasts a return to older timelines, by pg_upgrade or by
     * hand, so after the confirmation it counts only while the published history agrees.
     */
    public static Timeline oldestValidTimeline(Cluster cluster) {
        RestoreRecord record = in(cluster);
        Timeline published = cluster.history().current().orElse(Timeline.FIRST);
        return record.restoredTimeline()
                .filter(restored -> record.ownsPause() || !published.isBefore(restored))
                .orElse(Timeline.FIRST);
    }

    /** Whether the pause of the cluster is this restore's. */
    public boolean hasPaused() {
        return fields.flag("paused");
    }

    /** Whether the cluster is paused for it, and nobody else should end that. */
    public boolean ownsPause() {
        return isOpen() && hasPaused();
    }

    /** Whether the cluster accepts no writes because of it. */
    public boolean keepsWritersOut() {
        return isExclusive() && (!isBeside() || hasPaused());
    }

    /** Notes where the WAL of the old data ends, and who was their last leader. */
    public RestoreRecord oldDataEnded(Lsn end, Optional<MemberName> leader) {
        return new RestoreRecord(
                fields.with("old_end", end.toString()).withOptional("last_leader", leader.or(this::lastLeader)));
    }

    public Lsn oldEnd() {
        return fields.optional("old_end").map(Lsn::parse).orElse(Lsn.NONE);
    }

    public Optional<MemberName> lastLeader() {
        return fields.optional("last_leader").map(MemberName::new);
    }

    /** Whether the start of the restored server was ever asked for. */
    public boolean mayHaveStarted() {
        return fields.flag("started");
    }

    /** Whether the cluster had a leader when it began, and so is expected to have one after an abort. */
    public boolean hadLeader() {
        return fields.flag("led");
    }

    /** The restore whose old data are being deleted; the empty text for none. */
    public String removal() {
        return fields.text("remove");
    }

    public List<MemberName> removalMembers() {
        return fields.members("remove_on");
    }

    public RestoreRecord removing(String id, List<MemberName> members) {
        return stepRepeated().with("remove", id).with("remove_on", members);
    }

    public RestoreRecord removalEnded() {
        return new RestoreRecord(fields.without("remove", "remove_on")).stepRepeated();
    }

    @Override
    public Optional<String> underWay() {
        if (!isExclusive()) {
            return Optional.empty();
        }
        String verb = execution().failure().isPresent() ? "has stopped while " : "is ";
        return Optional.of("A restore to %s, begun by %s, %s on %s%s."
                .formatted(
                        target(),
                        by(),
                        isAt(Step.WAITING)
                                ? "awaits confirmation"
                                : verb + stepWord().replace('-', ' '),
                        member(),
                        keepsWritersOut() ? ": clients cannot write" : ""));
    }
}
