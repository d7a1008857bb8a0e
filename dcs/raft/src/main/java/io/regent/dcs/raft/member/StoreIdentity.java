package io.regent.dcs.raft.member;

import io.regent.transport.json.Json;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The store to which a member belongs.
 *
 * @param founders the disks of those who founded it, by address; nothing for a member that was added later
 * @param predecessors the stores whose majority was lost and from which this one went on
 */
public record StoreIdentity(UUID id, Map<String, String> founders, List<UUID> predecessors) {

    /** The predecessor of a DCS that a restored host has initialized without its peers: that host has lost the real identity. */
    static final UUID FORGOTTEN = new UUID(0, 0);

    private static final String ID = "store";
    private static final String FOUNDERS = "founders";
    private static final String PREDECESSORS = "predecessors";

    public StoreIdentity {
        founders = Map.copyOf(founders);
        predecessors = List.copyOf(predecessors);
    }

    /** A store that takes this one's place, founded by one member. */
    StoreIdentity successor(String founder, String disk) {
        return new StoreIdentity(
                UUID.randomUUID(),
                Map.of(founder, disk),
                Stream.concat(predecessors.stream(), Stream.of(id)).toList());
    }

    /**
     * Whether this DCS, which a peer of the other one belongs to, has taken its place. Of two that descend from a forgotten one, nothing tells which
     * has the data to keep, so neither yields.
     */
    boolean supersedes(StoreIdentity other) {
        return predecessors.contains(other.id)
                || (predecessors.contains(FORGOTTEN) && !other.predecessors.contains(FORGOTTEN));
    }

    /** What a member that is added is told of it. */
    byte[] invitation() {
        return Json.compact(new StoreIdentity(id, Map.of(), predecessors).fields())
                .getBytes(StandardCharsets.UTF_8);
    }

    /** Reads an {@link #invitation}; empty when it is something else. */
    static Optional<StoreIdentity> invited(byte[] invitation) {
        return Json.parseObject(new String(invitation, StandardCharsets.UTF_8)).flatMap(StoreIdentity::read);
    }

    /** For a JSON document that may say more than this. */
    Map<String, Object> fields() {
        var fields = new LinkedHashMap<String, Object>();
        fields.put(ID, id.toString());
        fields.put(FOUNDERS, founders);
        fields.put(PREDECESSORS, predecessors.stream().map(UUID::toString).toList());
        return fields;
    }

    /** Reads {@link #fields}; empty when the document names no store. */
    static Optional<StoreIdentity> read(Map<String, Object> document) {
        var founders = new TreeMap<String, String>();
        if (document.get(FOUNDERS) instanceof Map<?, ?> map) {
            map.forEach((address, disk) -> founders.put(String.valueOf(address), String.valueOf(disk)));
        }
        List<UUID> predecessors = document.get(PREDECESSORS) instanceof List<?> list
                ? list.stream().map(id -> UUID.fromString(id.toString())).toList()
                : List.of();
        return Optional.ofNullable(document.get(ID))
                .map(id -> new StoreIdentity(UUID.fromString(id.toString()), founders, predecessors));
    }
}
