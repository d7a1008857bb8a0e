package io.regent.dcs.raft.member;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.statemachine.StateMachine;

/** Delays or fails each sync of a voter's Raft log. The thread of Ratis that writes it waits for the state machine's flush first. */
final class FaultySync {

    private FaultySync() {}

    static void inject(RatisServer voter, Supplier<CompletableFuture<Void>> sync) {
        try {
            RaftServer.Division division = division(voter);
            Object writer = field(division.getRaftLog(), "fileLogWorker").get(division.getRaftLog());
            StateMachine.DataApi faulty = new StateMachine.DataApi() {
                @Override
                public CompletableFuture<Void> flush(long index) {
                    return sync.get();
                }
            };
            field(writer, "stateMachine")
                    .set(
                            writer,
                            Proxy.newProxyInstance(
                                    StateMachine.class.getClassLoader(),
                                    new Class<?>[] {StateMachine.class},
                                    (_, method, arguments) -> method.getName().equals("data")
                                            ? faulty
                                            : method.invoke(division.getStateMachine(), arguments)));
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("Ratis has changed", e);
        }
    }

    /** Behaves like a request that never returns from Ratis, until the same thread runs the returned action. */
    static Runnable hangRequest(RatisServer voter) {
        try {
            var turn = (Lock) field(voter, "peerRequestLock").get(voter);
            turn.lock();
            return turn::unlock;
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("Consensus has changed", e);
        }
    }

    /** The part of Ratis that runs this voter. */
    static RaftServer.Division division(RatisServer voter) {
        try {
            var server = (RaftServer) field(voter, "server").get(voter);
            return server.getDivision(server.getGroupIds().iterator().next());
        } catch (ReflectiveOperationException | IOException e) {
            throw new LinkageError("Ratis has changed", e);
        }
    }

    private static Field field(Object owner, String name) throws NoSuchFieldException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }
}
