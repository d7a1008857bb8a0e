package io.regent.transport.net;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReference;

/** Opens connections, trying every address of a name as long as time is left. */
public final class Dialer {

    private Dialer() {}

    /**
     * Connects to a server.
     *
     * @param timeout for everything, name look-up included
     * @throws IOException when none of its addresses takes the connection in time
     */
    public static Socket connect(String host, int port, Duration timeout) throws IOException {
        return connect(Socket::new, host, port, timeout);
    }

    /** Like {@link #connect}, for a caller that reads without blocking, or needs an interrupt to close the connection. */
    public static SocketChannel connectChannel(String host, int port, Duration timeout) throws IOException {
        return connect(() -> SocketChannel.open().socket(), host, port, timeout).getChannel();
    }

    private interface SocketSource {
        Socket unconnected() throws IOException;
    }

    private static Socket connect(SocketSource source, String host, int port, Duration timeout) throws IOException {
        long start = System.nanoTime();
        InetAddress[] addresses = lookUp(host, timeout);
        for (int i = 0; ; i++) {
            try {
                long share = timeout.minusNanos(System.nanoTime() - start).toMillis() / (addresses.length - i);
                return open(
                        source.unconnected(),
                        new InetSocketAddress(addresses[i], port),
                        Math.clamp(share, 1, Integer.MAX_VALUE));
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
     * @param timeout for the look-up of its name
     * @throws IOException when the name is not known
     */
    public static boolean isAccepted(String host, int port, Duration promptly, Duration timeout) throws IOException {
        return Arrays.stream(lookUp(host, timeout))
                .anyMatch(address -> isAccepted(new InetSocketAddress(address, port), promptly));
    }

    private static boolean isAccepted(InetSocketAddress address, Duration promptly) {
        try (var _ = open(new Socket(), address, (int) promptly.toMillis())) {
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private static Socket open(Socket socket, InetSocketAddress address, int millis) throws IOException {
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
    public static InetAddress[] lookUp(String host, Duration timeout) throws IOException {
        try {
            return new InetAddress[] {InetAddress.ofLiteral(host)};
        } catch (IllegalArgumentException e) {
            return resolve(host, timeout);
        }
    }

    private static InetAddress[] resolve(String name, Duration timeout) throws IOException {
        var found = new AtomicReference<>(new InetAddress[0]);
        Thread resolver = Thread.ofVirtual().start(() -> {
            try {
                found.set(InetAddress.getAllByName(name));
            } catch (UnknownHostException e) {
                found.set(new InetAddress[0]);
            }
        });
        try {
            if (!timeout.isPositive() || !resolver.join(timeout)) {
                throw new SocketTimeoutException("resolving the host name " + name + " timed out");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while looking up " + name);
        }
        if (found.get().length == 0) {
            throw new UnknownHostException(name);
        }
        return found.get();
    }
}
