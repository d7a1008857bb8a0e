package io.regent.dcs.etcd3;

import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveResponse;
import io.grpc.StatusRuntimeException;
import io.regent.dcs.adapter.Budget;
import io.regent.dcs.adapter.Freshness;
import io.regent.dcs.adapter.StoreUnavailable;
import io.regent.dcs.adapter.etcd.Ttl;
import java.time.Duration;
import java.util.Optional;

/**
 * The one lease of this agent, which its member key and its leader key share.
 *
 * <p>Another ttl is another lease: etcd cannot change one. Each key moves to it when it is next renewed or announced, and
 * the old lease, kept alive no more, ends by itself; until then it keeps what has not moved. Used by one thread at a time.
 */
final class AgentLease {

    /**
     * A lease that lived a moment ago.
     *
     * @param ttl what etcd granted, counted from a moment after the request was sent
     * @param term the raft term of the member that said so
     */
    record Proof(long id, Duration ttl, long term) {}

    private record Held(long id, Duration asked) {}

    /** How {@code etcd grpc-proxy} ends a stream whose requests have ended, with or without an answer. */
    private static final String PROXY_ENDED = "context canceled";

    private final Etcd3Client client;
    private Optional<Held> held = Optional.empty();
    private Optional<Proof> lastProof = Optional.empty();
    private long provedNanos;
    /** Whether such a proxy was met. */
    private boolean proxied;

    AgentLease(Etcd3Client client) {
        this.client = client;
    }

    /** The lease for a member's record: a leader has prolonged it a moment ago, and does not do so twice in a turn. */
    Proof present(Duration ttl, Budget budget) throws StoreUnavailable {
        boolean fresh = System.nanoTime() - provedNanos < Freshness.of(ttl).toNanos()
                && held.filter(lease -> lease.asked().equals(ttl)).isPresent();
        return fresh && lastProof.isPresent() ? lastProof.get() : alive(ttl, budget);
    }

    /** Prolongs the lease, or gets a new one when there is none, it was lost, or its ttl is to change. */
    Proof alive(Duration ttl, Budget budget) throws StoreUnavailable {
        long sent = System.nanoTime();
        lastProof = Optional.empty();
        Proof proof = prolonged(ttl, budget);
        lastProof = Optional.of(proof);
        provedNanos = sent;
        return proof;
    }

    private Proof prolonged(Duration ttl, Budget budget) throws StoreUnavailable {
        Optional<Held> usable = held.filter(lease -> lease.asked().equals(ttl));
        if (usable.isPresent()) {
            LeaseKeepAliveResponse kept = keepAlive(usable.get().id(), budget);
            if (kept.getTTL() > 0) {
                return new Proof(
                        kept.getID(),
                        Duration.ofSeconds(kept.getTTL()),
                        kept.getHeader().getRaftTerm());
            }
        }
        return grant(ttl, budget);
    }

    /** Drops a lease that etcd does not know any more. */
    void forget(long lost) {
        held = held.filter(lease -> lease.id() != lost);
        lastProof = lastProof.filter(proof -> proof.id() != lost);
    }

    private Proof grant(Duration ttl, Budget budget) throws StoreUnavailable {
        var request =
                LeaseGrantRequest.newBuilder().setTTL(Ttl.wholeSeconds(ttl)).build();
        LeaseGrantResponse granted = client.linearizable(
                        budget,
                        LeaseGrantResponse::getHeader,
                        stubs -> stubs.leases().leaseGrant(request))
                .message();
        held = Optional.of(new Held(granted.getID(), ttl));
        return new Proof(
                granted.getID(),
                Duration.ofSeconds(granted.getTTL()),
                granted.getHeader().getRaftTerm());
    }

    private LeaseKeepAliveResponse keepAlive(long id, Budget budget) throws StoreUnavailable {
        return client.call(budget, stubs -> keepAlive(id, stubs)).message();
    }

    private LeaseKeepAliveResponse keepAlive(long id, Stubs stubs) {
        var request = LeaseKeepAliveRequest.newBuilder().setID(id).build();
        if (!proxied) {
            try {
                return FirstAnswer.of(stubs.leaseStreams()::leaseKeepAlive, request);
            } catch (StatusRuntimeException e) {
                proxied = String.valueOf(e.getStatus().getDescription()).contains(PROXY_ENDED);
                if (!proxied) {
                    throw e;
                }
            }
        }
        LeaseKeepAliveResponse kept = FirstAnswer.beforeTheEnd(stubs.leaseStreams()::leaseKeepAlive, request);
        return kept.getTTL() > 0 ? asItIsNow(id, stubs) : kept;
    }

    /**
     * What a proxy passes on may be the answer to an earlier request of its own for this lease, so that only the time which etcd says is left
     * counts: in whole seconds, up to one less than it is.
     */
    private static LeaseKeepAliveResponse asItIsNow(long id, Stubs stubs) {
        LeaseTimeToLiveResponse now = stubs.leases()
                .leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(id).build());
        return LeaseKeepAliveResponse.newBuilder()
                .setHeader(now.getHeader())
                .setID(id)
                .setTTL(now.getTTL())
                .build();
    }
}
