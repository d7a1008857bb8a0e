package io.regent.dcs.operation;

import io.regent.dcs.Cluster;
import io.regent.dcs.ClusterKey;
import io.regent.transport.json.Json;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The key {@code switch}: the progress of a cluster switch between this cluster and its standby cluster. Each of the two has its own record. */
public record SwitchRecord(StoredFields fields) implements OperationRecord<SwitchRecord> {

    /** The next step. */
    public enum Phase {
        CHECK,
        DEMOTE,
        CATCH_UP,
        /** From here on the other cluster may accept writes, so this one is never promoted again by the operation. */
        PROMOTE,
        AWAIT_PRIMARY,
        FOLLOW,
        UNDO,
        /** The only step of the cluster that is promoted. */
        TAKE_OVER,
        ENDED
    }

    public static SwitchRecord in(Cluster cluster) {
        return new SwitchRecord(StoredFields.in(cluster, ClusterKey.SWITCH));
    }

    /** A new switch to the cluster that has a member at this URL. */
    public static SwitchRecord to(String url, String id) {
        return new SwitchRecord(StoredFields.EMPTY.with("id", id).with("urls", List.of(url))).at(Phase.CHECK);
    }

    /** The promotion of this cluster, with the permanent slots that it gets. */
    public static SwitchRecord takeOver(Map<String, Object> slots) {
        return new SwitchRecord(StoredFields.EMPTY.with("slots", slots)).at(Phase.TAKE_OVER);
    }

    /** The same across a resume, so that the other cluster recognizes a repeated request. */
    public String id() {
        return fields.text("id");
    }

    public Phase phase() {
        return fields.constant("phase", Phase.class).orElse(Phase.ENDED);
    }

    public SwitchRecord at(Phase phase) {
        return new SwitchRecord(fields.with("phase", phase));
    }

    public SwitchRecord orderedBy(String user, Execution execution) {
        return new SwitchRecord(fields.with("by", user)).with(execution);
    }

    /** The REST APIs of the other cluster's members. */
    public List<String> urls() {
        return fields.texts("urls");
    }

    /** This cluster's future {@code standby_cluster}. */
    public Map<String, Object> section() {
        return fields.object("standby_cluster").json();
    }

    /** The permanent slots of the promoted cluster. */
    public Map<String, Object> slots() {
        return fields.object("slots").json();
    }

    public SwitchRecord planned(List<String> urls, Map<String, Object> section, Map<String, Object> slots) {
        return new SwitchRecord(
                fields.with("urls", urls).with("standby_cluster", section).with("slots", slots));
    }

    /** Whether the other cluster has taken the writes over, so that this one's poolers lead there while it is a standby cluster. */
    public boolean isHandedOver() {
        return fields.flag("handed_over");
    }

    public SwitchRecord handedOver() {
        return new SwitchRecord(fields.with("handed_over", true));
    }

    public SwitchRecord say(String text) {
        return with(execution().say(text));
    }

    @Override
    public Execution execution() {
        return Execution.in(fields);
    }

    @Override
    public SwitchRecord with(Execution execution) {
        return new SwitchRecord(execution.into(fields));
    }

    @Override
    public boolean isOpen() {
        return phase() != Phase.ENDED;
    }

    @Override
    public boolean hasWork() {
        return isOpen() && execution().failure().isEmpty();
    }

    @Override
    public boolean isExclusive() {
        return isOpen();
    }

    @Override
    public String lastBy() {
        return fields.text("by");
    }

    @Override
    public Optional<String> underWay() {
        return Optional.of("A cluster switch by %s is at the step %s%s"
                        .formatted(
                                lastBy(),
                                StoredFields.word(phase()),
                                execution()
                                        .failure()
                                        .map(", and has stopped: %s. See regentctl operation status"::formatted)
                                        .orElse("")))
                .filter(_ -> isOpen());
    }

    @Override
    public String stored(Cluster cluster) {
        return Json.compact(fields.json());
    }
}
