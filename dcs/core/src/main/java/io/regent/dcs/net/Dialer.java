package io.regent.dcs.net;

import io.regent.dcs.Deadline;
import io.regent.dcs.HostPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReference;

/** Opens connections, trying every address of a name as long as time is left. */
public final class Dialer {

    private Dialer() {}

    /**
     * Connects to a server.
     *
     * @param end of the time, on the clock of {@link System#nanoTime}
     * @throws IOException when none of its addresses takes the connection in time
     */
    public static Socket connect(HostPort server, Deadline end) throws IOException {
        InetAddress[] addresses = lookUp(server.host(), end);
        for (int i = 0; ; i++) {
            try {
                long share = left(end).toMillis() / (addresses.length - i);
                return open(new InetSocketAddress(addresses[i], server.port()), (int) Math.max(1, share));
            } catch (IOException e) {
                if (i == addresses.length - 1) {
                    throw e;
                }
            }
        }
    }

    /**
     * Whether one of the server's addresses takes a connection, which is closed again.
     *
     * @param promptly for each address; what this process needs to get to it does not count
     * @param end of the time for the look-up of its name
     * @throws IOException when the name is not known
     */
    public static boolean isAccepted(HostPort server, Duration promptly, Deadline end) throws IOException {
        return Arrays.stream(lookUp(server.host(), end))
                .anyMatch(address -> isAccepted(new InetSocketAddress(address, server.port()), promptly));
    }

    private static boolean isAccepted(InetSocketAddress address, Duration promptly) {
        try (var _ = open(address, (int) promptly.toMillis())) {
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private static Socket open(InetSocketAddress address, int millis) throws IOException {
        var socket = new Socket();
        try {
            socket.setTcpNoDelay(true);
            socket.connect(address, millis);
            return socket;
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /**
     * The addresses of a name, at least one. Resolvers know no deadline, so it is looked up on a thread that can be left behind.
     *
     * @throws IOException when there is none, or none in time
     */
    public static InetAddress[] lookUp(String host, Deadline end) throws IOException {
        try {
            return new InetAddress[] {InetAddress.ofLiteral(host)};
        } catch (IllegalArgumentException e) {
            return resolve(host, end);
        }
    }

    private static InetAddress[] resolve(String name, Deadline end) throws IOException {
        var found = new AtomicReference<>(new InetAddress[0]);
        Thread resolver = Thread.ofVirtual().start(() -> {
            try {
                found.set(InetAddress.getAllByName(name));
            } catch (UnknownHostException e) {
                found.set(new InetAddress[0]);
            }
        });
        try {
            if (!left(end).isPositive() || !resolver.join(left(end))) {
                throw new SocketTimeoutException("the name " + name + " is not resolved in time");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while looking up " + name);
        }
        if (found.get().length == 0) {
            throw new UnknownHostException("the name " + name + " is not known");
        }
        return found.get();
    }

    private static Duration left(Deadline end) {
        return end.leftAt(System.nanoTime());
    }
}
