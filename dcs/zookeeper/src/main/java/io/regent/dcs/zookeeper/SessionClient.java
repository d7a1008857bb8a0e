package io.regent.dcs.zookeeper;

import io.regent.dcs.HostPort;
import io.regent.dcs.adapter.Budget;
import io.regent.dcs.adapter.LiveSession;
import io.regent.dcs.adapter.OneAtATime;
import io.regent.dcs.adapter.RequestRefused;
import io.regent.dcs.adapter.ServerRotation;
import io.regent.dcs.adapter.StoreUnavailable;
import io.regent.transport.net.ConnectionFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * One session, and a connection for it to whichever server is of use. They are tried one after the other until one answers or the time is
 * over. Nothing is sent later than its caller waits for it.
 */
final class SessionClient implements AutoCloseable {

    /** What is asked in one go; begun anew at another server when the first fails. */
    interface Talk<T> {

        T over(Connection connection) throws IOException, StoreUnavailable;
    }

    /**
     * What came of it.
     *
     * @param afterDoubt whether a server that was asked before may have done it already
     */
    record Outcome<T>(T value, boolean afterDoubt) {}

    private final Ensemble ensemble;
    private final OneAtATime oneAtATime = new OneAtATime();
    private ZooKeeperSession zooKeeperSession;
    private volatile @Nullable Connection connection;
    private long usedNanos;
    private int server = ThreadLocalRandom.current().nextInt(Short.MAX_VALUE);
    private volatile boolean closed;

    /**
     * @param timeout of the session, until {@link #prolong} says else
     */
    SessionClient(Ensemble ensemble, Duration timeout) {
        this.ensemble = ensemble;
        this.zooKeeperSession = ZooKeeperSession.wanted(timeout);
    }

    /**
     * Asks until a server answers.
     *
     * @throws StoreUnavailable when none does in time
     */
    <T> Outcome<T> ask(Budget budget, Talk<T> talk) throws StoreUnavailable {
        return oneAtATime.take(budget, () -> askAround(budget, talk));
    }

    /**
     * Lets the session go on from now, or begins one when it was lost or its time is to change.
     *
     * <p>It is joined anew, because that alone makes the leader of ZooKeeper count its time from now: a sign of life over a connection that
     * stands is kept by the server at its other end for a while, and lost with it (decision 44).
     */
    LiveSession prolong(Duration timeout, Budget budget) throws StoreUnavailable {
        return oneAtATime.take(budget, () -> {
            Connection former = connection;
            connection = null;
            try {
                return session(timeout, budget, Connection::session);
            } finally {
                if (former != null) {
                    former.close();
                }
            }
        });
    }

    /** The session, joined or begun if need be, after a sign of life over the connection that stands. */
    LiveSession present(Duration timeout, Budget budget) throws StoreUnavailable {
        return oneAtATime.take(budget, () -> session(timeout, budget, open -> open.ask(Operation.greet())));
    }

    private LiveSession session(Duration timeout, Budget budget, Talk<?> talk) throws StoreUnavailable {
        if (!zooKeeperSession.asked().equals(timeout)) {
            hangUp();
            zooKeeperSession = ZooKeeperSession.wanted(timeout);
        }
        askAround(budget, talk);
        return new LiveSession(zooKeeperSession.name(), zooKeeperSession.timeout());
    }

    /** Ends the session, too. */
    void leave() {
        closed = true;
        Connection open = connection;
        if (open != null) {
            open.leave();
        }
    }

    /** Leaves the session to expire. */
    @Override
    public void close() {
        closed = true;
        hangUp();
    }

    private <T> Outcome<T> askAround(Budget budget, Talk<T> talk) throws StoreUnavailable {
        var request = new Request<>(talk);
        var rotation = new ServerRotation<>(
                request::servers, budget, () -> closed || Thread.currentThread().isInterrupted());
        return rotation.firstAnswer(request::ask).orElseThrow(() -> new StoreUnavailable(request.cause));
    }

    /** What is asked of one server after the other. */
    private final class Request<T> {

        private final Talk<T> talk;
        private boolean inDoubt;
        private String cause = "timed out before a request could be sent to ZooKeeper";

        Request(Talk<T> talk) {
            this.talk = talk;
        }

        List<HostPort> servers() {
            List<HostPort> servers = ensemble.servers();
            if (servers.isEmpty()) {
                cause = "Exhibitor has not returned the list of ZooKeeper servers yet";
            }
            return ServerRotation.beginningWith(server, servers);
        }

        Optional<Outcome<T>> ask(HostPort next, Budget share) throws StoreUnavailable {
            try {
                return Optional.of(new Outcome<>(talk.over(connected(next, share)), inDoubt));
            } catch (RequestRefused e) {
                throw RequestRefused.of(e.cause(), inDoubt);
            } catch (IOException e) {
                cause = next.text() + ": " + ConnectionFailure.describe(e);
                inDoubt |= connection != null;
                hangUp();
                server++;
                return Optional.empty();
            }
        }
    }

    private Connection connected(HostPort next, Budget share) throws IOException {
        Connection open = connection;
        if (open == null || hasRested() || !ensemble.isKnownOver(open)) {
            hangUp();
            open = joined(next, share);
            connection = open;
        }
        if (closed) {
            throw new IOException("the DCS client is closed");
        }
        usedNanos = System.nanoTime();
        open.limit(share);
        return open;
    }

    private Connection joined(HostPort next, Budget share) throws IOException {
        Connection open = ensemble.join(next, zooKeeperSession, share);
        if (open.session().isOver()) {
            open.close();
            zooKeeperSession = ZooKeeperSession.wanted(zooKeeperSession.asked());
            open = ensemble.join(next, zooKeeperSession, share);
        }
        zooKeeperSession = open.session();
        return open;
    }

    /** The server may be about to end the session, or has done so. */
    private boolean hasRested() {
        return System.nanoTime() - usedNanos > zooKeeperSession.timeout().toNanos() / 2;
    }

    private void hangUp() {
        Connection open = connection;
        if (open != null) {
            open.close();
            connection = null;
        }
    }
}
