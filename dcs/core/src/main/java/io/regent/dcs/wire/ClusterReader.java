package io.regent.dcs.wire;

import io.regent.dcs.Cluster;
import io.regent.dcs.ClusterKey;
import io.regent.dcs.History;
import io.regent.dcs.HistoryEntry;
import io.regent.dcs.Initialization;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.dcs.Status;
import io.regent.dcs.SyncState;
import io.regent.dcs.Versioned;
import io.regent.postgres.wal.Lsn;
import io.regent.postgres.wal.SystemIdentifier;
import io.regent.postgres.wal.Timeline;
import io.regent.transport.json.Json;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Turns the keys below a cluster's prefix into a {@link Cluster}. Never fails: what cannot be read is as good as absent. */
public final class ClusterReader {

    private final Map<ClusterKey, Versioned<String>> entries;

    private ClusterReader(Map<ClusterKey, Versioned<String>> entries) {
        this.entries = entries;
    }

    /**
     * Reads a cluster.
     *
     * @param entries text and revision by key
     * @param revision of the reading as a whole
     */
    public static Cluster read(Map<ClusterKey, Versioned<String>> entries, long revision) {
        return new ClusterReader(entries).cluster(revision);
    }

    private Cluster cluster(long revision) {
        return new Cluster(
                text(ClusterKey.INITIALIZE).map(ClusterReader::initialization).orElseGet(Initialization.Absent::new),
                versioned(ClusterKey.CONFIG, ConfigText::read),
                text(ClusterKey.LEADER).flatMap(Fields::member),
                members(),
                text(ClusterKey.STATUS)
                        .or(() -> text(ClusterKey.LEGACY_OPTIME))
                        .map(ClusterReader::readStatus)
                        .orElse(Status.NONE),
                versioned(ClusterKey.FAILOVER, FailoverReader::read),
                versioned(ClusterKey.SYNC, ClusterReader::readSync),
                text(ClusterKey.HISTORY).map(ClusterReader::readHistory).orElse(History.EMPTY),
                failsafe(),
                others(),
                revision);
    }

    private static Initialization initialization(String text) {
        return text.isEmpty()
                ? new Initialization.InProgress()
                : SystemIdentifier.of(text)
                        .<Initialization>map(Initialization.Done::new)
                        .orElseGet(() -> new Initialization.Garbage(text));
    }

    private List<Member> members() {
        return entries.entrySet().stream()
                .flatMap(entry -> entry.getKey().memberName().stream()
                        .map(name -> MemberReader.read(name, entry.getValue().value())))
                .toList();
    }

    private SortedMap<String, String> failsafe() {
        var urls = new TreeMap<String, String>();
        text(ClusterKey.FAILSAFE)
                .flatMap(Json::parseObject)
                .ifPresent(object ->
                        object.forEach((name, url) -> Fields.text(url).ifPresent(text -> urls.put(name, text))));
        return urls;
    }

    private Map<ClusterKey, Versioned<String>> others() {
        var others = new HashMap<>(entries);
        others.keySet()
                .removeIf(key ->
                        ClusterKey.OF_CLUSTER.contains(key) || key.memberName().isPresent());
        return others;
    }

    private Optional<String> text(ClusterKey key) {
        return Optional.ofNullable(entries.get(key)).map(Versioned::value);
    }

    private <T> Optional<Versioned<T>> versioned(ClusterKey key, Function<String, Optional<T>> reader) {
        @Nullable Versioned<String> entry = entries.get(key);
        return entry == null
                ? Optional.empty()
                : reader.apply(entry.value()).map(value -> new Versioned<>(value, entry.revision()));
    }

    /** Reads {@code status}: an object, or the bare number that older members write. */
    private static Status readStatus(String text) {
        return Json.parseObject(text).map(ClusterReader::statusOfObject).orElseGet(() -> statusOfNumber(text));
    }

    private static Status statusOfObject(Map<String, Object> object) {
        Lsn optime = Fields.lsn(object.get("optime")).orElse(Lsn.NONE);
        return new Status(
                optime,
                slots(object.get("slots")),
                slotNames(object.get("retain_slots")),
                Fields.text(object.get("current_site")),
                acknowledged(object.get("acknowledged"), optime));
    }

    /** On Kubernetes a Patroni leader leaves the field of its predecessor in place, so it counts only beside the optime that it was written with. */
    private static Optional<Lsn> acknowledged(@Nullable Object value, Lsn optime) {
        return value instanceof Map<?, ?> field
                        && Fields.lsn(field.get("optime")).equals(Optional.of(optime))
                ? Fields.lsn(field.get("lsn"))
                : Optional.empty();
    }

    private static Status statusOfNumber(String text) {
        return Fields.lsn(text.strip()).map(Status.NONE::at).orElse(Status.NONE);
    }

    private static SortedMap<String, Lsn> slots(@Nullable Object value) {
        var slots = new TreeMap<String, Lsn>();
        if (value instanceof Map<?, ?> map) {
            map.forEach(
                    (slot, position) -> Fields.lsn(position).ifPresent(lsn -> slots.put(String.valueOf(slot), lsn)));
        }
        return slots;
    }

    private static List<String> slotNames(@Nullable Object value) {
        return value instanceof List<?> list
                ? list.stream().map(Fields::text).flatMap(Optional::stream).toList()
                : List.of();
    }

    /** Reads {@code sync}; older members write no {@code quorum}. Empty when the text is no object or names no leader. */
    private static Optional<SyncState> readSync(String text) {
        return Json.parseObject(text)
                .flatMap(object -> Fields.member(object.get("leader"))
                        .map(leader -> new SyncState(leader, standbys(object.get("sync_standby")), quorum(object))));
    }

    private static SortedSet<MemberName> standbys(@Nullable Object value) {
        var standbys = new TreeSet<MemberName>();
        Fields.text(value).stream()
                .flatMap(names -> Arrays.stream(names.split(",")))
                .map(String::strip)
                .flatMap(name -> Fields.member(name).stream())
                .forEach(standbys::add);
        return standbys;
    }

    private static int quorum(Map<String, Object> object) {
        return Fields.whole(object.get("quorum"))
                .filter(number -> number <= Integer.MAX_VALUE)
                .map(Long::intValue)
                .orElse(0);
    }

    /** Reads {@code history}: rows of timeline, position, reason and, since later versions, time and new leader. */
    private static History readHistory(String text) {
        return new History(Json.parseArray(text).orElse(List.of()).stream()
                .map(ClusterReader::historyEntry)
                .flatMap(Optional::stream)
                .toList());
    }

    private static Optional<HistoryEntry> historyEntry(@Nullable Object row) {
        if (!(row instanceof List<?> columns)) {
            return Optional.empty();
        }
        Optional<Timeline> timeline = Fields.whole(column(columns, 0))
                .filter(number -> number >= 1 && number <= Integer.MAX_VALUE)
                .map(number -> new Timeline(number.intValue()));
        Optional<Lsn> at = Fields.lsn(column(columns, 1));
        return timeline.isEmpty() || at.isEmpty()
                ? Optional.empty()
                : Optional.of(new HistoryEntry(
                        timeline.get(),
                        at.get(),
                        column(columns, 2) instanceof String reason ? reason : "",
                        Fields.text(column(columns, 3)),
                        Fields.text(column(columns, 4))));
    }

    private static @Nullable Object column(List<?> columns, int index) {
        return index < columns.size() ? columns.get(index) : null;
    }
}
