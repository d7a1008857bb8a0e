package io.regent.dcs.zookeeper;

import io.regent.dcs.Cluster;
import io.regent.dcs.ClusterKey;
import io.regent.dcs.ClusterPath;
import io.regent.dcs.Versioned;
import io.regent.dcs.adapter.OwnedKey;
import io.regent.dcs.adapter.StoreUnavailable;
import io.regent.dcs.wire.ClusterReader;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads all keys of a cluster, and those of the groups of a Citus cluster. They may change meanwhile, as they may between any two readings.
 *
 * <p>ZooKeeper reads no subtree: each folder is listed, and each key read. A reading will most likely ask the same as the one before, so it
 * asks all that in one request, and goes on with single ones only for what is new. No answer is kept from one reading to the next.
 */
final class ClusterReading {

    private static final Pattern GROUP = Pattern.compile("[0-9]{1,9}");

    /** For how long a reading tells what is there now, as far as the member whose key it is may rely on it. */
    private static final Duration FRESH = Duration.ofSeconds(1);

    private final ClusterPath path;

    private volatile Result last = new Result(List.of(), Map.of(), System.nanoTime());

    /** Until a server says that it cannot, as those before version 3.6 do. */
    private volatile boolean readsTogether = true;

    /**
     * What a reading asked and found.
     *
     * @param sentNanos when it began, by {@link System#nanoTime}
     */
    private record Result(List<Operation> questions, Map<ClusterKey, ZooKeeperNode> nodes, long sentNanos) {}

    ClusterReading(ClusterPath path) {
        this.path = path;
    }

    Cluster read(Connection connection) throws IOException, StoreUnavailable {
        long sent = System.nanoTime();
        var answers = new Answers(connection);
        answers.begin();
        List<ClusterKey> keys = new ArrayList<>();
        for (ClusterKey key : keysOf("", answers)) {
            keys.addAll(GROUP.matcher(key.path()).matches() ? keysOf(key.path() + "/", answers) : List.of(key));
        }
        List<OperationReply> replies = answers.to(
                keys.stream().map(key -> Operation.read(path.of(key))).toList());
        Map<ClusterKey, ZooKeeperNode> nodes = new HashMap<>();
        for (int i = 0; i < keys.size(); i++) {
            ClusterKey key = keys.get(i);
            replies.get(i).node(path.of(key)).ifPresent(node -> nodes.put(key, node));
        }
        last = new Result(List.copyOf(answers.asked), nodes, sent);
        Map<ClusterKey, Versioned<String>> entries = new HashMap<>();
        nodes.forEach((key, node) -> entries.put(key, node.versioned()));
        return ClusterReader.read(entries, answers.zxid);
    }

    /** As {@link io.regent.dcs.adapter.SessionServer#justSeen}. */
    Optional<OwnedKey> justSeen(ClusterKey key, long since) {
        Result known = last;
        boolean fresh = known.sentNanos() - since > 0 && System.nanoTime() - known.sentNanos() < FRESH.toNanos();
        return Optional.ofNullable(known.nodes().get(key)).filter(_ -> fresh).map(ZooKeeperNode::owned);
    }

    /**
     * What is in the folder of a cluster, and in that of its members.
     *
     * @param group empty, or the number of a group with a slash behind it
     */
    private List<ClusterKey> keysOf(String group, Answers answers) throws IOException, StoreUnavailable {
        String top = folder(group);
        String members = top + "/" + ClusterNodes.MEMBERS;
        List<OperationReply> listings = answers.to(List.of(Operation.children(top), Operation.children(members)));
        return Stream.concat(
                        listings.getFirst().names(top).stream()
                                .filter(name -> !name.equals(ClusterNodes.MEMBERS))
                                .map(name -> name.equals(ClusterNodes.OPTIME) ? ClusterKey.LEGACY_OPTIME.path() : name),
                        listings.getLast().names(members).stream().map(name -> ClusterNodes.MEMBERS + "/" + name))
                .map(name -> new ClusterKey(group + name))
                .toList();
    }

    private String folder(String group) {
        String prefix = path.prefix() + group;
        return prefix.substring(0, prefix.length() - 1);
    }

    /** What one reading has been told. */
    private final class Answers {

        private final Connection connection;
        private final Map<Operation, OperationReply> told = new HashMap<>();
        private final List<Operation> asked = new ArrayList<>();

        /** The newest change that the server knew of when it first answered. */
        private long zxid;

        Answers(Connection connection) {
            this.connection = connection;
        }

        /** Lets the server catch up with its leader, and asks it what the last reading did. */
        void begin() throws IOException {
            Operation sync = Operation.sync(folder(""));
            List<Operation> likely = readsTogether ? last.questions() : List.of();
            try {
                OperationReply reply = connection
                        .ask(likely.isEmpty() ? List.of(sync) : List.of(sync, Operation.together(likely)))
                        .getLast();
                zxid = reply.zxid();
                for (int i = 0; i < reply.parts().size(); i++) {
                    told.put(likely.get(i), reply.parts().get(i));
                }
            } catch (UnknownOperation e) {
                readsTogether = false;
                throw e;
            }
        }

        List<OperationReply> to(List<Operation> questions) throws IOException {
            asked.addAll(questions);
            List<Operation> open = questions.stream()
                    .filter(question -> !told.containsKey(question))
                    .toList();
            List<OperationReply> replies = connection.ask(open);
            for (int i = 0; i < open.size(); i++) {
                told.put(open.get(i), replies.get(i));
            }
            return questions.stream().map(told::get).toList();
        }
    }
}
