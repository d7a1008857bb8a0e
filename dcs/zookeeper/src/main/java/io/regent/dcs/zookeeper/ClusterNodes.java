package io.regent.dcs.zookeeper;

import io.regent.dcs.ClusterKey;
import io.regent.dcs.ClusterPath;
import io.regent.dcs.Precondition;
import io.regent.dcs.WriteAnswer;
import io.regent.dcs.adapter.RequestRefused;
import io.regent.dcs.adapter.StoreUnavailable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.zookeeper.data.ACL;

/**
 * The nodes of one cluster.
 *
 * <p>ZooKeeper compares only versions, which begin anew with each node. So a key is looked at before it is written, and written only as it was
 * seen; and {@link #CLEARED keys} that are made and unmade all the time are emptied instead of deleted.
 */
final class ClusterNodes {

    private static final Set<ClusterKey> CLEARED = Set.of(ClusterKey.FAILOVER, ClusterKey.SYNC);
    private static final String CLEAR = "{}";
    static final String MEMBERS = "members";
    static final String OPTIME = "optime";

    private final ClusterPath path;
    private final String folder;
    private final List<ACL> access;

    /**
     * @param access who may do what with each node that is created
     */
    ClusterNodes(ClusterPath path, List<ACL> access) {
        this.path = path;
        this.folder = path.prefix().substring(0, path.prefix().length() - 1);
        this.access = access;
    }

    /** The key as a majority of the servers has it; the leader key whatever becomes of their leader meanwhile. */
    Optional<ZooKeeperNode> look(Connection connection, ClusterKey key) throws IOException, StoreUnavailable {
        String node = path.of(key);
        Operation agreed = key.equals(ClusterKey.LEADER) ? Operation.barrier() : Operation.sync(node);
        return connection.ask(List.of(agreed, Operation.read(node))).getLast().node(node);
    }

    /** Writes a key that stays. */
    WriteAnswer write(Connection connection, ClusterKey key, String value, Precondition precondition)
            throws IOException, StoreUnavailable {
        return changed(connection, key, precondition, found -> Optional.of(written(key, value, found, false)));
    }

    /** Writes a key that ends with the session of the connection, in the place of one that does not. */
    WriteAnswer own(Connection connection, ClusterKey key, String value, Precondition precondition)
            throws IOException, StoreUnavailable {
        Optional<String> session = Optional.of(connection.session().name());
        return changed(connection, key, precondition, found -> {
            Operation written = written(
                    key,
                    value,
                    found.filter(zooKeeperNode -> zooKeeperNode.owner().equals(session)),
                    true);
            return Optional.of(
                    found.filter(zooKeeperNode -> !zooKeeperNode.owner().equals(session))
                            .map(zooKeeperNode -> Operation.all(deleted(key, zooKeeperNode), written))
                            .orElse(written));
        });
    }

    /** Deletes a key, or clears it; with the last one that a cluster has, its folders go, too. */
    WriteAnswer delete(Connection connection, ClusterKey key, Precondition precondition)
            throws IOException, StoreUnavailable {
        boolean cleared = CLEARED.contains(key) && !(precondition instanceof Precondition.Anything);
        WriteAnswer answer = cleared
                ? clear(connection, key, precondition)
                : changed(
                        connection,
                        key,
                        precondition,
                        found -> found.map(zooKeeperNode -> deleted(key, zooKeeperNode)));
        if (key.equals(ClusterKey.INITIALIZE)) {
            // each is deleted only if nothing is in it
            connection.ask(Stream.of("/" + MEMBERS, "/" + OPTIME, "")
                    .map(name -> Operation.delete(folder + name, 0))
                    .toList());
        }
        return answer;
    }

    /** Over its quota a cluster may write nothing, however short, and delete. */
    private WriteAnswer clear(Connection connection, ClusterKey key, Precondition precondition)
            throws IOException, StoreUnavailable {
        try {
            return changed(
                    connection,
                    key,
                    precondition,
                    found -> found.map(zooKeeperNode -> written(key, CLEAR, found, false)));
        } catch (RequestRefused e) {
            return changed(
                    connection, key, precondition, found -> found.map(zooKeeperNode -> deleted(key, zooKeeperNode)));
        }
    }

    /** What to do with a key as it was found; nothing when the answer is empty. */
    private interface Change {

        Optional<Operation> of(Optional<ZooKeeperNode> found);
    }

    /** Whoever was faster is looked at again, until the connection's time is over. */
    private WriteAnswer changed(Connection connection, ClusterKey key, Precondition precondition, Change change)
            throws IOException, StoreUnavailable {
        while (true) {
            Optional<ZooKeeperNode> found =
                    connection.ask(Operation.read(path.of(key))).node(path.of(key));
            if (!holds(precondition, key, found)) {
                return new WriteAnswer.Conflict();
            }
            Optional<Operation> operation = change.of(found);
            if (operation.isEmpty()) {
                return new WriteAnswer.Done(0);
            }
            OperationReply operationReply = connection.ask(operation.get()).allowed(path.of(key));
            if (operationReply.verdict() == ErrorCode.DONE) {
                return new WriteAnswer.Done(operationReply.zxid());
            }
            if (operationReply.verdict() == ErrorCode.NO_NODE && found.isEmpty()) {
                createFolders(connection, key);
            }
        }
    }

    private static boolean holds(Precondition precondition, ClusterKey key, Optional<ZooKeeperNode> found) {
        return switch (precondition) {
            case Precondition.Anything() -> true;
            case Precondition.Absent() ->
                found.filter(zooKeeperNode ->
                                !(CLEARED.contains(key) && zooKeeperNode.value().equals(CLEAR)))
                        .isEmpty();
            case Precondition.Unchanged(long revision) ->
                found.filter(zooKeeperNode -> zooKeeperNode.stat().getMzxid() == revision)
                        .isPresent();
        };
    }

    private Operation written(ClusterKey key, String value, Optional<ZooKeeperNode> found, boolean owned) {
        return found.map(zooKeeperNode -> Operation.write(
                        path.of(key), value, zooKeeperNode.stat().getVersion()))
                .orElseGet(() -> Operation.create(path.of(key), value, access, owned));
    }

    private Operation deleted(ClusterKey key, ZooKeeperNode found) {
        return Operation.delete(path.of(key), found.stat().getVersion());
    }

    private void createFolders(Connection connection, ClusterKey key) throws IOException, StoreUnavailable {
        String node = path.of(key);
        List<Operation> folders = IntStream.range(1, node.length())
                .filter(end -> node.charAt(end) == '/')
                .mapToObj(end -> Operation.create(node.substring(0, end), "", access, false))
                .toList();
        // one that is there may belong to somebody who lets nobody create it
        connection.ask(folders).getLast().allowed(node);
    }
}
