package io.regent.dcs.memory;

import io.regent.dcs.Cluster;
import io.regent.dcs.ClusterKey;
import io.regent.dcs.Member;
import io.regent.dcs.Versioned;
import io.regent.dcs.wire.ClusterReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** The keys of a cluster, and what they were parsed to. A simulation reads millions of revisions, and each changes about one key. */
record MemoryReading(Map<ClusterKey, Versioned<String>> entries, Cluster cluster) {

    static final MemoryReading EMPTY = new MemoryReading(Map.of(), Cluster.EMPTY);

    /** The same as {@link ClusterReader#read}, which is spared the larger keys that have not changed. */
    MemoryReading next(Map<ClusterKey, Versioned<String>> now, long revision) {
        var toParse = new HashMap<>(now);
        var members = new ArrayList<Member>();
        for (Member member : cluster.members()) {
            if (removeUnchanged(ClusterKey.member(member.name()), toParse)) {
                members.add(member);
            }
        }
        boolean sameConfig = removeUnchanged(ClusterKey.CONFIG, toParse);
        boolean sameSync = removeUnchanged(ClusterKey.SYNC, toParse);
        boolean sameHistory = removeUnchanged(ClusterKey.HISTORY, toParse);
        boolean sameStatus = now.containsKey(ClusterKey.STATUS) && removeUnchanged(ClusterKey.STATUS, toParse);
        Cluster parsed = ClusterReader.read(toParse, revision);
        members.addAll(parsed.members());
        return new MemoryReading(
                now,
                new Cluster(
                        parsed.initialization(),
                        sameConfig ? cluster.config() : parsed.config(),
                        parsed.leader(),
                        members,
                        sameStatus ? cluster.status() : parsed.status(),
                        parsed.failover(),
                        sameSync ? cluster.sync() : parsed.sync(),
                        sameHistory ? cluster.history() : parsed.history(),
                        parsed.failsafe(),
                        parsed.others(),
                        revision));
    }

    private boolean removeUnchanged(ClusterKey key, Map<ClusterKey, Versioned<String>> toParse) {
        boolean unchanged = Objects.equals(entries.get(key), toParse.get(key));
        if (unchanged) {
            toParse.remove(key);
        }
        return unchanged;
    }
}
