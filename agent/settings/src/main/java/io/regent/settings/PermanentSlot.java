package io.regent.settings;

import io.regent.postgres.Decoder;
import io.regent.postgres.SlotPattern.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A replication slot that is always there, an entry of {@code slots}.
 *
 * @param name as PostgreSQL allows it
 * @param decoder what a logical slot reads; empty for a physical one, which it is unless the entry says otherwise or names a database and a
 *     plugin
 * @param clusterType in which clusters it is kept; empty for all
 */
public record PermanentSlot(String name, Optional<Decoder> decoder, Optional<ClusterType> clusterType) {

    /** The words of {@code cluster_type}. */
    public enum ClusterType {
        /** A cluster of its own. */
        PRIMARY,
        /** A cluster that replicates another one. */
        STANDBY
    }

    private static final String NAME = "slots";

    /** What {@code slots} was called before, and itself; the first that names any counts. */
    public static final List<String> NAMES = List.of("permanent_replication_slots", "permanent_slots", NAME);

    private static final String IS_NOT_KEPT = "; the slot is not created";
    private static final Pattern ALLOWED = Pattern.compile("[a-z0-9_]{1,63}");

    /** Entries that cannot be read are warned about and passed over, the others count. */
    static List<PermanentSlot> from(Section document) {
        String key = key(document);
        Map<String, Object> slots = isEmpty(document.values().get(key)) ? Map.of() : document.map(key);
        var found = new ArrayList<PermanentSlot>();
        for (String name : slots.keySet()) {
            Problems problems = document.problems().apart();
            PermanentSlot slot = entry(name, new Section(document.at(key), slots, problems));
            if (problems.faults().isEmpty()) {
                found.add(slot);
            }
            problems.faults()
                    .forEach(fault -> document.problems().warn(fault.setting(), fault.problem() + IS_NOT_KEPT));
            problems.warnings().forEach(document.problems()::warn);
        }
        return found;
    }

    /** The name under which the document has them. */
    private static String key(Section document) {
        document.know(NAMES);
        List<String> given = NAMES.stream()
                .filter(name -> !isEmpty(document.values().get(name)))
                .toList();
        given.stream()
                .skip(1)
                .forEach(name -> document.problems()
                        .warn(document.at(name), "is ignored in favor of " + document.at(given.getFirst()) + "."));
        return given.isEmpty() ? NAME : given.getFirst();
    }

    /** A slot needs no more than a name: {@code name:}, {@code name: 0} and {@code name: []} are slots. */
    private static boolean isEmpty(@Nullable Object value) {
        return value == null
                || value.equals("")
                || value.equals(false)
                || value.equals(List.of())
                || value.equals(Map.of())
                || (value instanceof Number number && number.doubleValue() == 0);
    }

    private static PermanentSlot entry(String name, Section slots) {
        if (!ALLOWED.matcher(name).matches()) {
            slots.problems()
                    .fault(slots.at(name), "a slot name must have 1 to 63 of the characters a to z, 0 to 9 and _");
        }
        Section entry = isEmpty(slots.values().get(name))
                ? new Section(slots.at(name), Map.of(), slots.problems())
                : slots.section(name);
        boolean namesPlugin = entry.has("database") && entry.has("plugin");
        Kind kind = entry.choice("type", namesPlugin ? Kind.LOGICAL : Kind.PHYSICAL, Kind.class);
        Optional<ClusterType> clusterType = entry.has("cluster_type")
                ? Optional.of(entry.choice("cluster_type", ClusterType.PRIMARY, ClusterType.class))
                : Optional.empty();
        Optional<Decoder> decoder = kind == Kind.LOGICAL ? Optional.of(decoder(entry)) : Optional.empty();
        entry.reportUnknown();
        return new PermanentSlot(name, decoder, clusterType);
    }

    private static Decoder decoder(Section entry) {
        String database = required(entry, "database");
        return new Decoder(database, required(entry, "plugin"));
    }

    private static String required(Section entry, String key) {
        Optional<String> text = entry.text(key).filter(given -> !given.isBlank());
        if (text.isEmpty()) {
            entry.problems().fault(entry.at(key), "a logical slot needs a database and a plugin");
        }
        return text.orElse("");
    }

    /** Whether it is kept in a cluster of that kind. */
    public boolean isKeptIn(ClusterType type) {
        return clusterType.filter(wanted -> wanted != type).isEmpty();
    }
}
