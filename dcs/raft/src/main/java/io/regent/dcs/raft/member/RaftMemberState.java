package io.regent.dcs.raft.member;

import io.regent.dcs.DcsHost;
import io.regent.dcs.HostPort;
import io.regent.dcs.raft.link.Addresses;
import io.regent.transport.json.Json;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The state that a member of the embedded DCS reports about itself.
 *
 * @param directoryId the ID of its directory, which changes when the directory is emptied
 * @param configured the members that its configuration lists, sorted
 * @param raftCluster the Raft cluster that it belongs to; empty if there is none
 * @param progress the state of its Raft server; empty if it has no working one
 * @param problem why it has no working Raft server, or stores no entries; empty if it is healthy
 * @param unlistedPeers the members that have contacted it, but are not voters or, before it runs a Raft server, not in its configuration; each with the
 *     members that its own configuration lists
 * @param hasCopy whether it has a copy of the keys of a DCS with a single voter, and so could recover that DCS
 * @param lastRecoverableIndex the last entry that can be read from a Raft log which the member does not use, and from which it could recover the DCS; 0 on a
 *     restored host, which could initialize a new DCS
 * @param diskTrouble why it may soon fail, although it still stores entries: its disk is full or slow
 */
public record RaftMemberState(
        String directoryId,
        List<String> configured,
        Optional<RaftClusterIdentity> raftCluster,
        Optional<RaftServerState> progress,
        Optional<String> problem,
        SortedMap<String, List<String>> unlistedPeers,
        Placement placement,
        boolean hasCopy,
        OptionalLong lastRecoverableIndex,
        Optional<String> diskTrouble) {

    static final String CONFIGURED = "configured";
    private static final String UNLISTED_PEERS = "strangers";
    private static final String READABLE = "readable";
    private static final String LAGGING = "lagging";
    private static final String DISK_TROUBLE = "disk_trouble";

    public RaftMemberState {
        unlistedPeers = Collections.unmodifiableSortedMap(new TreeMap<>(unlistedPeers));
    }

    /**
     * The state of a member's Raft server.
     *
     * @param voters the voters, according to this member
     * @param lastIndex the index of the last entry in its Raft log; -1 if that is empty
     * @param appliedIndex the index of the last entry that it has applied to its keys
     * @param lagging the followers that do not keep up, if this member is the Raft leader
     */
    public record RaftServerState(
            Optional<HostPort> leader,
            long term,
            List<HostPort> voters,
            long lastIndex,
            long appliedIndex,
            List<HostPort> lagging) {}

    /**
     * How a member is installed. Its host's name and site, and whether votes are assigned automatically, determine whether it gets a vote.
     *
     * @param isAutomatic {@code raft.auto_voters}
     * @param version of Regent; 0.4.0 does not report it
     */
    public record Placement(DcsHost host, boolean isAutomatic, Optional<String> version) {

        public static final Placement MANUAL = new Placement(DcsHost.UNNAMED, false, Optional.empty());
    }

    /** Whether this member, whose address is given, is the Raft leader and does not list {@code other} as a voter. */
    boolean leadsWithout(String address, String other) {
        return progress.filter(known -> known.leader().map(HostPort::text).equals(Optional.of(address)))
                .filter(known -> known.voters().stream().map(HostPort::text).noneMatch(other::equals))
                .isPresent();
    }

    /** The body of a reply, as JSON. */
    public byte[] write() {
        var fields = new LinkedHashMap<String, Object>(Map.of("disk", directoryId, CONFIGURED, configured));
        raftCluster.ifPresent(known -> fields.putAll(known.fields()));
        problem.ifPresent(reason -> fields.put("waits_for", reason));
        placement.host().name().ifPresent(name -> fields.put("name", name));
        placement.host().site().ifPresent(site -> fields.put("site", site));
        fields.put("auto_voters", placement.isAutomatic());
        placement.version().ifPresent(version -> fields.put("regent", version));
        fields.put("copy", hasCopy);
        lastRecoverableIndex.ifPresent(index -> fields.put(READABLE, index));
        diskTrouble.ifPresent(cause -> fields.put(DISK_TROUBLE, cause));
        if (!unlistedPeers.isEmpty()) {
            fields.put(UNLISTED_PEERS, unlistedPeers);
        }
        progress.ifPresent(known -> {
            known.leader().ifPresent(leader -> fields.put("leader", leader.text()));
            fields.put("members", known.voters().stream().map(HostPort::text).toList());
            fields.put("term", known.term());
            fields.put("last", known.lastIndex());
            fields.put("applied", known.appliedIndex());
            fields.put(LAGGING, known.lagging().stream().map(HostPort::text).toList());
        });
        return Json.compact(fields).getBytes(StandardCharsets.UTF_8);
    }

    /** Parses the output of {@link #write}. A missing field is read as empty. */
    public static RaftMemberState read(byte[] reply) {
        Map<String, Object> fields =
                Json.parseObject(new String(reply, StandardCharsets.UTF_8)).orElse(Map.of());
        Optional<RaftServerState> progress = fields.containsKey("term")
                ? Optional.of(new RaftServerState(
                        text(fields, "leader").flatMap(Addresses::parse),
                        number(fields, "term"),
                        addresses(fields, "members"),
                        number(fields, "last"),
                        number(fields, "applied"),
                        addresses(fields, LAGGING)))
                : Optional.empty();
        return new RaftMemberState(
                text(fields, "disk").orElse(""),
                texts(fields, CONFIGURED),
                RaftClusterIdentity.read(fields),
                progress,
                text(fields, "waits_for"),
                unlistedPeers(fields),
                new Placement(
                        new DcsHost(text(fields, "name"), text(fields, "site")),
                        Boolean.TRUE.equals(fields.get("auto_voters")),
                        text(fields, "regent")),
                Boolean.TRUE.equals(fields.get("copy")),
                fields.containsKey(READABLE) ? OptionalLong.of(number(fields, READABLE)) : OptionalLong.empty(),
                text(fields, DISK_TROUBLE));
    }

    private static List<HostPort> addresses(Map<String, Object> fields, String name) {
        return texts(fields, name).stream()
                .flatMap(text -> Addresses.parse(text).stream())
                .toList();
    }

    private static SortedMap<String, List<String>> unlistedPeers(Map<String, Object> fields) {
        var unlistedPeers = new TreeMap<String, List<String>>();
        if (fields.get(UNLISTED_PEERS) instanceof Map<?, ?> named) {
            named.keySet().forEach(key -> unlistedPeers.put(String.valueOf(key), List.of()));
            unlistedPeers.replaceAll((unlistedPeer, _) -> named.get(unlistedPeer) instanceof List<?> names
                    ? names.stream().map(String::valueOf).toList()
                    : List.of());
        }
        return unlistedPeers;
    }

    private static Optional<String> text(Map<String, Object> fields, String name) {
        return Optional.ofNullable(fields.get(name)).map(Object::toString);
    }

    static List<String> texts(Map<String, Object> fields, String name) {
        return fields.get(name) instanceof List<?> list
                ? list.stream().map(String::valueOf).toList()
                : List.of();
    }

    private static long number(Map<String, Object> fields, String name) {
        return fields.get(name) instanceof Number number ? number.longValue() : 0;
    }
}
