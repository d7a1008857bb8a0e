package io.regent.agent.simulation.world;

import io.regent.dcs.MemberName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Who reaches whom. Packets take one way or the other; a conversation needs both. Several faults may break the same way; it
 * works again when the last of them is over.
 */
public final class SimulatedNetwork {

    /** The store, as one end of a line. */
    public static final String STORE = "dcs";

    /** The programs that use the database, as one end of a line. */
    public static final String CLIENTS = "clients";

    /** The witness of a default cluster with two data members, as one end of a line to a port. */
    public static final MemberName WITNESS = new MemberName("witness");

    /** The other end of every connection to a node's PostgreSQL port, for a firewall that blocks only this port. */
    public static final String POSTGRES_PORT = "postgres port";

    /** What can be wrong with one way. */
    public enum Trouble {
        /** Nothing arrives. */
        CUT,
        /** Connections stay open, and what is sent arrives when it is over. */
        HUNG,
        /** What is sent takes long. */
        SLOW
    }

    /** A port of a host. */
    public enum Port {
        POSTGRES,
        REST_API;

        /** This port of the host, as one end of a line whose other end opens the connections. */
        public String of(String host) {
            return host + ":" + name();
        }
    }

    private record Way(String from, String to, Trouble trouble) {}

    private final LargePacketLoss largePackets = new LargePacketLoss();
    private final Map<Way, Integer> troubles = new HashMap<>();
    private final Set<List<MemberName>> lostAnswers = new HashSet<>();
    private final Map<MemberName, List<Long>> lostAnswersAt = new HashMap<>();

    /** Whether the two can hold a conversation. */
    public boolean connects(MemberName one, MemberName other) {
        return one.equals(other)
                || troubles.isEmpty()
                || (isFree(one.value(), other.value(), Trouble.CUT)
                        && isFree(one.value(), other.value(), Trouble.HUNG));
    }

    /** Whether the client can open a connection to the server's PostgreSQL port. */
    public boolean connectsToPostgres(MemberName server, MemberName client) {
        return connects(server, client)
                && isHealthy(server.value(), POSTGRES_PORT)
                && isOpen(client, server.value(), Port.POSTGRES);
    }

    /** Whether an open connection to the server's PostgreSQL port is mute. */
    public boolean isPostgresHung(MemberName server, MemberName client) {
        return isHung(server, client)
                || !isFree(server.value(), POSTGRES_PORT, Trouble.HUNG)
                || has(client, server.value(), Port.POSTGRES, Trouble.HUNG);
    }

    /** Whether no firewall drops or rejects the client's connections to that port of the host. */
    public boolean isOpen(MemberName client, String host, Port port) {
        return !has(client, host, port, Trouble.CUT) && !has(client, host, port, Trouble.HUNG);
    }

    /** Whether the client's connections to that port of the host have the trouble. */
    public boolean has(MemberName client, String host, Port port, Trouble trouble) {
        return !troubles.isEmpty() && !isFree(client.value(), port.of(host), trouble);
    }

    /** Whether what one sends arrives at the other now. */
    public boolean carries(MemberName from, MemberName to) {
        return isOpen(from.value(), to.value()) && !isHung(from, to);
    }

    /** Whether an open connection between the two is mute, or would be if there were one. */
    public boolean isHung(MemberName one, MemberName other) {
        return !isFree(one.value(), other.value(), Trouble.HUNG);
    }

    /** Whether the way between two nodes is slow. */
    public boolean isSlow(MemberName one, MemberName other) {
        return !isFree(one.value(), other.value(), Trouble.SLOW);
    }

    /** Whether nothing is wrong with the link between the two, in either direction. */
    public boolean isHealthy(String one, String other) {
        return isFree(one, other, Trouble.CUT) && isFree(one, other, Trouble.HUNG) && isFree(one, other, Trouble.SLOW);
    }

    public boolean reachesStore(MemberName node) {
        return isOpen(node.value(), STORE);
    }

    public boolean isReachedByStore(MemberName node) {
        return isOpen(STORE, node.value());
    }

    /** Whether what the node and the store send each other waits. */
    public boolean isStoreHung(MemberName node) {
        return !isFree(node.value(), STORE, Trouble.HUNG);
    }

    /** Whether the line between the node and the store is slow. */
    public boolean isStoreSlow(MemberName node) {
        return !isFree(node.value(), STORE, Trouble.SLOW);
    }

    public boolean reachableForClients(MemberName node) {
        return isOpen(node.value(), CLIENTS) && isOpen(CLIENTS, node.value());
    }

    /** Notes that an agent's answer was lost, as happens now and then on a healthy link. */
    void loseAnswer(MemberName from, MemberName to, long now) {
        lostAnswers.add(List.of(from, to));
        lostAnswersAt.computeIfAbsent(to, _ -> new ArrayList<>()).add(now);
    }

    /** How many answers the member has missed since then. */
    public long answersLostTo(MemberName member, long since) {
        return lostAnswersAt.getOrDefault(member, List.of()).stream()
                .filter(at -> at >= since)
                .count();
    }

    /** Whether an answer was lost on that way since the last call. */
    public boolean takeLostAnswer(MemberName from, MemberName to) {
        return lostAnswers.remove(List.of(from, to));
    }

    /** Makes one way worse. */
    public void trouble(String from, String to, Trouble trouble) {
        troubles.merge(new Way(from, to, trouble), 1, Integer::sum);
    }

    /** Undoes one {@link #trouble}. */
    public void relieve(String from, String to, Trouble trouble) {
        troubles.computeIfPresent(new Way(from, to, trouble), (_, count) -> count == 1 ? null : count - 1);
    }

    private boolean isFree(String one, String other, Trouble trouble) {
        return troubles.isEmpty()
                || (!troubles.containsKey(new Way(one, other, trouble))
                        && !troubles.containsKey(new Way(other, one, trouble)));
    }

    private boolean isOpen(String from, String to) {
        return troubles.isEmpty() || !troubles.containsKey(new Way(from, to, Trouble.CUT));
    }

    public LargePacketLoss largePackets() {
        return largePackets;
    }
}
