package io.regent.dcs.raft.member;

import io.regent.transport.json.Json;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Members that take this one for a partner, and that it may not know of: whoever looks for a store says who it is and whom it names. Without
 * that a store could be founded, or go on, without a member that somebody forgot in one of the lists.
 */
final class UnknownPartners {

    /** Several times what a member needs to ask again while others do not answer. */
    private static final Duration REMEMBERED = Duration.ofSeconds(15);

    /** More are no members, and shall not fill the memory. */
    private static final int MOST = 50;

    private static final String SELF = "self";

    private final Map<String, Call> calls = new TreeMap<>();

    private record Call(List<String> names, long time) {}

    /** What a member says of itself when it asks another how that sees the store. */
    static byte[] introduction(String self, List<String> names) {
        return Json.compact(Map.of(SELF, self, RaftMemberState.CONFIGURED, names))
                .getBytes(StandardCharsets.UTF_8);
    }

    /** Takes note of an {@link #introduction}; clients send none. */
    synchronized void hear(byte[] introduction) {
        Json.parseObject(new String(introduction, StandardCharsets.UTF_8)).ifPresent(said -> {
            if (said.get(SELF) instanceof String self && (calls.size() < MOST || calls.containsKey(self))) {
                calls.put(self, new Call(RaftMemberState.texts(said, RaftMemberState.CONFIGURED), System.nanoTime()));
            }
        });
    }

    /** Those that called lately and are none of the given members, each with the members that it names. */
    synchronized SortedMap<String, List<String>> otherThan(Collection<String> known) {
        long now = System.nanoTime();
        calls.values().removeIf(call -> now - call.time() > REMEMBERED.toNanos());
        calls.keySet().removeAll(known);
        var others = new TreeMap<String, List<String>>();
        calls.forEach((member, call) -> others.put(member, call.names()));
        return others;
    }
}
