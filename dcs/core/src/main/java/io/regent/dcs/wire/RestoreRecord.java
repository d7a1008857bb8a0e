package io.regent.dcs.wire;

import io.regent.dcs.Cluster;
import io.regent.dcs.ClusterKey;
import io.regent.dcs.MemberName;
import io.regent.dcs.Versioned;
import io.regent.postgres.wal.Timeline;
import io.regent.transport.json.Json;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The last restore of a cluster, as the key {@code restore} has it. A step is written down before it is begun. Members take an order only when it is
 * what this record asks for, so that whoever may not write to the store cannot have data replaced.
 *
 * @param fields those that this version does not know are kept
 */
public record RestoreRecord(Map<String, Object> fields) {

    /** A cluster that was never restored. */
    public static final RestoreRecord NONE = new RestoreRecord(Map.of("version", 1));

    /** What is under way, in the order in which it happens. */
    public enum Step {
        /** Backups and log are read; nothing is changed. */
        CHECKING,
        /** The copy is made. */
        RESTORING,
        /** The operator looks at the copy. */
        WAITING,
        /** It is confirmed: writers are held, the cluster is paused, and the copy gets its timeline. */
        SEALING,
        /** All members stop, and set their data aside. */
        SETTING_ASIDE,
        /** The copy becomes the data directory. */
        SWAPPING,
        /** Its server starts as the primary. */
        STARTING,
        /** It leads; the pause is ended. */
        FINISHING,
        /** A confirmation is taken back. */
        PUTTING_BACK,
        /** The copy is removed, and writers are let in again. */
        ABORTING,
        DONE,
        ABORTED,
        /** It ended with the check. */
        CHECKED;

        /** As it is written. */
        public String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }

        /** Whether the operator has said that the copy is right, and it is not in its place yet. */
        public boolean isConfirming() {
            return compareTo(SEALING) >= 0 && compareTo(FINISHING) <= 0;
        }
    }

    public RestoreRecord {
        fields = Collections.unmodifiableMap(new LinkedHashMap<>(fields));
    }

    /** What was recorded when the cluster was read. */
    public static RestoreRecord in(Cluster cluster) {
        return Optional.ofNullable(cluster.others().get(ClusterKey.RESTORE))
                .map(Versioned::value)
                .flatMap(Json::parseObject)
                .map(RestoreRecord::new)
                .orElse(NONE);
    }

    /**
     * One that begins.
     *
     * @param id is part of the names of kept directories
     * @param by who has ordered it
     * @param led whether the cluster has a leader
     */
    public static RestoreRecord begin(String id, MemberName member, String by, boolean led) {
        return NONE.with("id", id)
                .with("member", member.value())
                .with("by", by)
                .with("led", led)
                .at(Step.CHECKING);
    }

    /** The text for the key. */
    public String text() {
        return Json.compact(fields);
    }

    /** Empty when there was no restore, or a later version has written it. */
    public Optional<Step> step() {
        return Stream.of(Step.values())
                .filter(step -> step.word().equals(field("step")))
                .findFirst();
    }

    public boolean isAt(Step step) {
        return step().filter(step::equals).isPresent();
    }

    /** Whether it has begun, and not come to any end. */
    public boolean isOpen() {
        return fields.containsKey("step") && !isAt(Step.DONE) && !isAt(Step.ABORTED) && !isAt(Step.CHECKED);
    }

    /** Whether it is neither being given up already, nor known to have led. */
    public boolean mayBeAborted() {
        return step().filter(step -> step.compareTo(Step.FINISHING) < 0).isPresent();
    }

    public RestoreRecord at(Step step) {
        return with("step", step.word()).with("started", step == Step.STARTING || mayHaveStarted());
    }

    public String id() {
        return field("id");
    }

    /** Who restores. */
    public MemberName member() {
        return new MemberName(field("member"));
    }

    /** The target in the form that members read. */
    public String target() {
        return field("target");
    }

    /** Whose history is followed; empty for the cluster's. */
    public Optional<Timeline> timeline() {
        return fields.get("timeline") instanceof Integer number && number > 0
                ? Optional.of(new Timeline(number))
                : Optional.empty();
    }

    public RestoreRecord aimingAt(String target, Optional<Timeline> timeline) {
        return with("target", target)
                .with("timeline", timeline.map(Timeline::number).orElse(0));
    }

    /** Whether the old cluster accepts writes until the confirmation. */
    public boolean isBeside() {
        return Boolean.TRUE.equals(fields.get("beside"));
    }

    /** Whether there is more to it than a check: a copy, or the beginning of one. */
    public boolean hasCopy() {
        return Boolean.TRUE.equals(fields.get("copy"));
    }

    /** Whether the pause of the cluster is this restore's. */
    public boolean hasPaused() {
        return Boolean.TRUE.equals(fields.get("paused"));
    }

    /** Whether the cluster is paused for it, and nobody else should end that. */
    public boolean ownsPause() {
        return isOpen() && hasPaused();
    }

    /** Whether the cluster accepts no writes because of it. */
    public boolean keepsWritersOut() {
        return isOpen() && hasCopy() && (!isBeside() || hasPaused());
    }

    /** A sentence for whoever looks at the cluster; empty unless more than a check is under way. */
    public Optional<String> underWay() {
        return isOpen() && hasCopy()
                ? Optional.of("A restore to %s, begun by %s, %s on %s%s."
                        .formatted(
                                target(),
                                field("by"),
                                isAt(Step.WAITING)
                                        ? "waits"
                                        : "is " + field("step").replace('-', ' '),
                                member(),
                                keepsWritersOut() ? ": clients cannot write" : ""))
                : Optional.empty();
    }

    /** Whether the start of the restored server was ever asked for. */
    public boolean mayHaveStarted() {
        return Boolean.TRUE.equals(fields.get("started"));
    }

    /** Whether somebody led when it began, and so is expected to after an abort. */
    public boolean hadLeader() {
        return Boolean.TRUE.equals(fields.get("led"));
    }

    /** A field that is text; empty when it is not there. */
    public String field(String name) {
        return fields.get(name) instanceof String text ? text : "";
    }

    public RestoreRecord with(String name, Object value) {
        var changed = new LinkedHashMap<>(fields);
        changed.put(name, value);
        return new RestoreRecord(changed);
    }
}
