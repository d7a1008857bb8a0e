package io.regent.cluster;

import io.regent.dcs.Cluster;
import io.regent.dcs.ClusterKey;
import io.regent.dcs.DocumentPatch;
import io.regent.dcs.Versioned;
import io.regent.dcs.wire.ClusterReader;
import io.regent.transport.json.Json;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** Builds a cluster from its keys. JSON is written with single quotes. */
public final class Keys {

    private final Map<ClusterKey, Versioned<String>> keys = new HashMap<>();

    /** The primary a, and that many streaming standbys named b, c and so on, all at one LSN. */
    public static Keys withStandbys(int standbys) {
        var cluster = new Keys().put("leader", "a").put("config", "{}").put("status", "{'optime':83886080}");
        for (char name = 'a'; name <= 'a' + standbys; name++) {
            cluster.put("members/" + name, "{'state':'running','xlog_location':83886080}")
                    .member("" + name, name == 'a' ? "'role':'primary'" : "'replication_state':'streaming'");
        }
        return cluster;
    }

    public Keys put(String key, String value) {
        keys.put(new ClusterKey(key), new Versioned<>(value.replace('\'', '"'), 1));
        return this;
    }

    public Keys without(String key) {
        keys.remove(new ClusterKey(key));
        return this;
    }

    /** Merges fields into a member key. */
    public Keys member(String name, String fields) {
        return patch("members/" + name, fields);
    }

    /** Merges fields into the dynamic configuration. */
    public Keys config(String fields) {
        return patch("config", fields);
    }

    /** Sets {@code synchronous_mode} and the sync key. */
    public Keys synchronous(String mode, String standbys, int quorum) {
        return config("'synchronous_mode':'%s'".formatted(mode))
                .put("sync", "{'leader':'a','sync_standby':'%s','quorum':%d}".formatted(standbys, quorum));
    }

    /** Writes the registry of the primary a: the name of each slot, followed by its fields. */
    public Keys logicalSlots(String... namesAndFields) {
        member("a", "'regent':'1'").put("logical_slots", "{'primary':{'member':'a','system':'7','timeline':1}}");
        for (int i = 0; i < namesAndFields.length; i += 2) {
            patch(
                    "logical_slots",
                    "'slots':{'%s':{'database':'d','plugin':'p',%s}}"
                            .formatted(namesAndFields[i], namesAndFields[i + 1]));
        }
        return this;
    }

    public Cluster read() {
        return ClusterReader.read(keys, 1);
    }

    /** Merges fields into a key. */
    public Keys patch(String key, String fields) {
        String stored = Objects.requireNonNull(keys.get(new ClusterKey(key))).value();
        return put(
                key,
                Json.compact(DocumentPatch.apply(
                        Json.parseObject(stored).orElseThrow(),
                        Json.parseObject("{" + fields.replace('\'', '"') + "}").orElseThrow())));
    }
}
