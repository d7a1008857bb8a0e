package io.regent.dcs.etcd;

import io.regent.dcs.ClusterKey;
import io.regent.dcs.Deadline;
import io.regent.dcs.LeaseAnswer;
import io.regent.dcs.MemberName;
import io.regent.dcs.WriteAnswer;
import io.regent.dcs.adapter.Budget;
import io.regent.dcs.adapter.StoreUnavailable;
import io.regent.dcs.adapter.etcd.Ttl;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * The leader key, which is the lease itself: it ends when nobody has prolonged its life for the ttl. Each grant is a write that a
 * majority of etcd agreed to. Used by one thread at a time.
 */
final class EtcdLeaderKey {

    /** How often the key may change under our hands before we say that we do not know. */
    private static final int ROUNDS = 4;

    private final EtcdClient client;
    private Optional<Deadline> heldUntil = Optional.empty();

    EtcdLeaderKey(EtcdClient client) {
        this.client = client;
    }

    /** Takes the key if nobody has it. One that holds our name may be from a request of ours of which no answer came back. */
    LeaseAnswer acquire(MemberName candidate, Duration ttl, Budget budget) throws StoreUnavailable {
        for (int round = 0; round < ROUNDS; round++) {
            long sent = System.nanoTime();
            Map<String, Object> unlessThere =
                    Map.of("value", candidate, "ttl", Ttl.wholeSeconds(ttl), "prevExist", false);
            if (client.put(ClusterKey.LEADER, unlessThere, budget).isDone()) {
                return granted(sent, ttl);
            }
            EtcdAnswer prolonged = prolong(candidate, ttl, budget);
            if (!prolonged.isNotFound()) {
                return prolonged.isDone() ? granted(sent, ttl) : refused();
            }
        }
        throw new StoreUnavailable("cannot acquire the leader lease: the leader key changed during every attempt");
    }

    /**
     * Prolongs the life of the key if it is ours. One that somebody deleted before its time is put back; after its time another may have had
     * it since, and it must be acquired anew.
     */
    LeaseAnswer renew(MemberName holder, Duration ttl, Budget budget) throws StoreUnavailable {
        long sent = System.nanoTime();
        EtcdAnswer prolonged = prolong(holder, ttl, budget);
        if (prolonged.isDone()) {
            return granted(sent, ttl);
        }
        return prolonged.isNotFound() && isStillOurTime() ? acquire(holder, ttl, budget) : refused();
    }

    /** Deletes the key if it is ours. */
    WriteAnswer release(MemberName holder, Budget budget) throws StoreUnavailable {
        heldUntil = Optional.empty();
        return client.delete(ClusterKey.LEADER, Map.of("prevValue", holder), budget)
                .written();
    }

    /** Nobody who watches the key is told of it. */
    private EtcdAnswer prolong(MemberName holder, Duration ttl, Budget budget) throws StoreUnavailable {
        return client.put(
                ClusterKey.LEADER, Map.of("refresh", true, "ttl", Ttl.wholeSeconds(ttl), "prevValue", holder), budget);
    }

    private LeaseAnswer granted(long sent, Duration ttl) {
        Duration granted = Duration.ofSeconds(Ttl.wholeSeconds(ttl));
        heldUntil = Optional.of(Deadline.after(sent, granted));
        return new LeaseAnswer.Granted(granted);
    }

    private LeaseAnswer refused() {
        heldUntil = Optional.empty();
        return new LeaseAnswer.Refused();
    }

    private boolean isStillOurTime() {
        return heldUntil.filter(end -> !end.passedAt(System.nanoTime())).isPresent();
    }
}
