package io.regent.dcs.kubernetes;

import io.regent.dcs.Deadline;
import io.regent.dcs.LeaseAnswer;
import io.regent.dcs.MemberName;
import io.regent.dcs.WriteAnswer;
import io.regent.dcs.adapter.Budget;
import io.regent.dcs.adapter.StoreUnavailable;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * The object that the lease is written on. It is changed only as it was seen last, so that of two who want the
 * lease the API server refuses one. A refusal says nothing about the lease, because others write on the object as well: then it is looked at
 * again, and only another holder means that the lease is lost.
 *
 * <p>Used by one thread at a time.
 */
final class LeaderObject {

    /** How often the object may change under our hands before we say that we do not know. */
    private static final int ROUNDS = 4;

    private final ApiObjects objects;
    private final ObjectNames objectNames;
    private final ServiceAddress address;
    private final ObservedLease observedLease;
    private Optional<Held> held = Optional.empty();

    /** A lease that we were granted and have not released. */
    private record Held(LeaseRecord lease, Deadline until) {

        /** Whether nobody else can have had it since, although its object names nobody. */
        private boolean isOnlyMissingIn(LeaseRecord now) {
            return now.holder().isEmpty() && now.isLeftOf(lease) && !until.passedAt(System.nanoTime());
        }
    }

    /**
     * @param objects that tell the sighting of each object that they see
     */
    LeaderObject(ApiObjects objects, ObjectNames objectNames, ServiceAddress address, ObservedLease observedLease) {
        this.objects = objects;
        this.objectNames = objectNames;
        this.address = address;
        this.observedLease = observedLease;
    }

    /** Takes the lease if nobody else holds it. */
    LeaseAnswer acquire(MemberName candidate, Duration ttl, Budget budget) throws StoreUnavailable {
        look(budget);
        return hold(
                candidate,
                ttl,
                budget,
                seen -> seen.holder().isEmpty() || seen.lease().names(candidate));
    }

    /**
     * Renews the lease if it is the holder's. One that somebody deleted before its time is put back; after its time another may have had it
     * since, and it must be acquired anew.
     */
    LeaseAnswer renew(MemberName holder, Duration ttl, Budget budget) throws StoreUnavailable {
        lookFirst(budget);
        return hold(
                holder,
                ttl,
                budget,
                seen -> seen.isHeldBy(holder)
                        || held.filter(own -> own.isOnlyMissingIn(seen.lease())).isPresent());
    }

    /** Gives the lease up if it is the holder's. The object stays, without a leader and without an address. */
    WriteAnswer release(MemberName holder, Budget budget) throws StoreUnavailable {
        held = Optional.empty();
        lookFirst(budget);
        for (int round = 0; round < ROUNDS; round++) {
            ObservedLease.Seen seen = observedLease.last();
            if (!seen.lease().names(holder)) {
                // after a request whose answer was lost, nobody is there any more
                return round > 0 && seen.lease().holder().isEmpty()
                        ? new WriteAnswer.Done(seen.revision())
                        : new WriteAnswer.Conflict();
            }
            var change = new Change(objectNames.labels(), LeaseRecord.NO_LEADER, address.nobody());
            if (write(change, seen, budget) instanceof WriteAnswer.Done done) {
                return done;
            }
            look(budget);
        }
        throw restless();
    }

    /**
     * @param allowed whether the member may write itself on the object as it was seen
     */
    private LeaseAnswer hold(MemberName member, Duration ttl, Budget budget, Predicate<ObservedLease.Seen> allowed)
            throws StoreUnavailable {
        for (int round = 0; round < ROUNDS; round++) {
            ObservedLease.Seen seen = observedLease.last();
            if (!allowed.test(seen)) {
                held = Optional.empty();
                return new LeaseAnswer.Refused();
            }
            LeaseRecord wanted = seen.lease().heldBy(member, ttl, Instant.now());
            var change = new Change(objectNames.labels(), wanted.annotations(), address.of(member, budget));
            long sent = System.nanoTime();
            if (write(change, seen, budget) instanceof WriteAnswer.Done(long revision)) {
                return granted(new ObservedLease.Seen(wanted, revision, sent), ttl);
            }
            look(budget);
            ObservedLease.Seen now = observedLease.last();
            if (now.lease().equals(wanted)) {
                return granted(new ObservedLease.Seen(wanted, now.revision(), sent), ttl);
            }
        }
        throw restless();
    }

    private LeaseAnswer granted(ObservedLease.Seen own, Duration ttl) {
        observedLease.saw(own);
        held = Optional.of(new Held(own.lease(), Deadline.after(own.sinceNanos(), ttl)));
        return new LeaseAnswer.Granted(ttl);
    }

    /** Changes the object as it was seen, and no other. */
    private WriteAnswer write(Change change, ObservedLease.Seen seen, Budget budget) throws StoreUnavailable {
        return seen.revision() == 0
                ? objects.create(name(), change, budget)
                : objects.patch(name(), change, OptionalLong.of(seen.revision()), budget)
                        .orElseGet(WriteAnswer.Conflict::new);
    }

    private void lookFirst(Budget budget) throws StoreUnavailable {
        if (observedLease.last().revision() == 0) {
            look(budget);
        }
    }

    /** What was seen before the question is no newer than the answer, unless Kubernetes was set back to a backup. */
    private void look(Budget budget) throws StoreUnavailable {
        long before = observedLease.last().revision();
        Optional<ApiObject> found = objects.look(name(), budget);
        if (found.filter(object -> object.revision() >= before).isEmpty()) {
            observedLease.sawNothing();
            found.ifPresent(observedLease::saw);
        }
    }

    private String name() {
        return objectNames.of(ClusterObject.LEADER);
    }

    private static StoreUnavailable restless() {
        return new StoreUnavailable("the leader object cannot be updated: every attempt conflicted with a concurrent change");
    }
}
