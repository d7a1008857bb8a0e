package io.regent.dcs.etcd3;

import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.regent.dcs.Deadline;
import io.regent.dcs.LeaseAnswer;
import io.regent.dcs.MemberName;
import io.regent.dcs.Precondition;
import io.regent.dcs.WriteAnswer;
import io.regent.dcs.adapter.Budget;
import io.regent.dcs.adapter.StoreUnavailable;
import java.time.Duration;
import java.util.Optional;

/**
 * The leader key and its holder.
 *
 * <p>A grant rests on two proofs, taken in this order: the lease was prolonged, and afterwards a majority of etcd showed the
 * key to hold our name under that lease, or wrote it so. Both must come from the same raft term, because a deposed leader of
 * etcd may prolong a lease of which its successor knows nothing. Used by one thread at a time.
 *
 * <p>Neither proof of a renewal is a write, not even a transaction without one: an etcd that is out of space answers both,
 * and the primary stays.
 */
final class Etcd3LeaderKey {

    /** How often the key and the lease may change under our hands before we say that we do not know. */
    private static final int ROUNDS = 4;

    private static final String TOO_FAST = "cannot confirm the leader lease: the leader key changed during every attempt";

    private final Etcd3Client client;
    private final AgentLease lease;
    private final String key;
    private Optional<Deadline> heldUntil = Optional.empty();

    Etcd3LeaderKey(Etcd3Client client, AgentLease lease, String key) {
        this.client = client;
        this.lease = lease;
        this.key = key;
    }

    /** Takes the key if nobody has it, without looking first: who hands over keeps the writes waiting for every question. */
    LeaseAnswer acquire(MemberName candidate, Duration ttl, Budget budget) throws StoreUnavailable {
        for (int round = 0; round < ROUNDS; round++) {
            long sent = System.nanoTime();
            AgentLease.Proof proof = lease.alive(ttl, budget);
            Optional<TxnResponse> answer = put(Txn.on(key).ifAbsent(), candidate, proof, budget);
            // an earlier request of which no answer came back may have written it
            boolean refused = answer.filter(
                            response -> !response.getSucceeded() && !isOurs(Txn.read(response), candidate, proof))
                    .isPresent();
            if (refused) {
                heldUntil = Optional.empty();
                return new LeaseAnswer.Refused();
            }
            if (answer.filter(response -> isOfSameTerm(response.getHeader(), proof))
                    .isPresent()) {
                return granted(sent, proof);
            }
        }
        throw new StoreUnavailable(TOO_FAST);
    }

    /**
     * Finds the key still ours and prolongs it. A key that somebody deleted before its time is put back; after its time
     * another may have had it since, and it must be acquired anew.
     */
    LeaseAnswer renew(MemberName holder, Duration ttl, Budget budget) throws StoreUnavailable {
        for (int round = 0; round < ROUNDS; round++) {
            long sent = System.nanoTime();
            AgentLease.Proof proof = lease.alive(ttl, budget);
            RangeResponse look = client.look(key, budget);
            Optional<KeyValue> found = look.getKvsList().stream().findFirst();
            boolean ours = isOurs(found, holder, proof);
            if (!ours && !mayBePutBack(found, holder)) {
                heldUntil = Optional.empty();
                return new LeaseAnswer.Refused();
            }
            Optional<ResponseHeader> proved = ours
                    ? Optional.of(look.getHeader())
                    : put(unchanged(found), holder, proof, budget)
                            .filter(TxnResponse::getSucceeded)
                            .map(TxnResponse::getHeader);
            if (proved.filter(header -> isOfSameTerm(header, proof)).isPresent()) {
                return granted(sent, proof);
            }
        }
        throw new StoreUnavailable(TOO_FAST);
    }

    /** Deletes the key if it is ours. */
    WriteAnswer release(MemberName holder, Budget budget) throws StoreUnavailable {
        heldUntil = Optional.empty();
        Etcd3Reply<TxnResponse> etcd3Reply =
                send(Txn.on(key).ifValueIs(holder.value()).thenDelete(), budget);
        return Etcd3Store.written(etcd3Reply);
    }

    /** Whether a key that is not attached to our lease, or is not there at all, may be written by us. */
    private boolean mayBePutBack(Optional<KeyValue> found, MemberName holder) {
        return found.map(kv -> isNamed(kv, holder)).orElseGet(this::isStillOurTime);
    }

    /** Writes the key under the condition. What wrote it proves as much as finding it; without an answer the next round tells. */
    private Optional<TxnResponse> put(Txn condition, MemberName member, AgentLease.Proof proof, Budget budget)
            throws StoreUnavailable {
        try {
            return Optional.of(
                    send(condition.thenPut(member.value(), proof.id()), budget).message());
        } catch (LeaseLost e) {
            lease.forget(proof.id());
            return Optional.empty();
        }
    }

    private Txn unchanged(Optional<KeyValue> found) {
        return found.map(kv -> Txn.on(key).when(new Precondition.Unchanged(kv.getModRevision())))
                .orElseGet(() -> Txn.on(key).ifAbsent());
    }

    private LeaseAnswer granted(long sent, AgentLease.Proof proof) {
        heldUntil = Optional.of(Deadline.after(sent, proof.ttl()));
        return new LeaseAnswer.Granted(proof.ttl());
    }

    private static boolean isOfSameTerm(ResponseHeader header, AgentLease.Proof proof) {
        return header.getRaftTerm() == proof.term();
    }

    private static boolean isOurs(Optional<KeyValue> found, MemberName member, AgentLease.Proof proof) {
        return found.filter(kv -> isNamed(kv, member)).isPresent() && Txn.isUnder(proof.id(), found);
    }

    private Etcd3Reply<TxnResponse> send(TxnRequest request, Budget budget) throws StoreUnavailable {
        return client.linearizable(
                budget, TxnResponse::getHeader, stubs -> stubs.keys().txn(request));
    }

    private boolean isStillOurTime() {
        return heldUntil.filter(end -> !end.passedAt(System.nanoTime())).isPresent();
    }

    private static boolean isNamed(KeyValue found, MemberName member) {
        return found.getValue().toStringUtf8().equals(member.value());
    }
}
