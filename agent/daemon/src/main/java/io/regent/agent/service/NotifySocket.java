package io.regent.agent.service;

import com.sun.jna.LastErrorException;
import com.sun.jna.Native;
import com.sun.jna.NativeLong;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Where systemd listens (sd_notify(3)): a datagram socket with a Unix address, which Java does not have. Sending never waits, and whatever
 * becomes of a message is no failure of ours.
 */
final class NotifySocket implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(NotifySocket.class);

    private static final short AF_UNIX = 1;
    private static final int SOCK_DGRAM = 2;
    private static final int SOCK_CLOEXEC = 0x80000;
    private static final int MSG_DONTWAIT = 0x40;
    private static final int MSG_NOSIGNAL = 0x4000;
    private static final int EAGAIN = 11;
    private static final int CLOCK_MONOTONIC = 1;
    private static final long MICROS_PER_SECOND = 1_000_000;
    private static final long NANOS_PER_MICRO = 1_000;
    /** {@code sun_path} of unix(7). */
    private static final int LONGEST_ADDRESS = 108;

    private final byte[] address;
    private final int socket;
    private boolean refusalTold;

    static {
        Native.register("c");
    }

    private NotifySocket(byte[] address) {
        this.address = address;
        this.socket = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    }

    /**
     * The socket with this name; empty when nobody could listen there.
     *
     * @param name a path, or a name that begins with {@code @} and has no file
     */
    static Optional<NotifySocket> named(String name) {
        boolean isAbstract = name.startsWith("@");
        byte[] path = (isAbstract ? "\0" + name.substring(1) : name + "\0").getBytes(StandardCharsets.UTF_8);
        if (!(isAbstract || name.startsWith("/")) || path.length > LONGEST_ADDRESS || path.length < 2) {
            LOG.warn(
                    "NOTIFY_SOCKET: '{}' is not allowed, it must be a path or begin with @; systemd notifications are disabled",
                    name);
            return Optional.empty();
        }
        try {
            return Optional.of(new NotifySocket(ByteBuffer.allocate(Short.BYTES + path.length)
                    .order(ByteOrder.nativeOrder())
                    .putShort(AF_UNIX)
                    .put(path)
                    .array()));
        } catch (LastErrorException e) {
            LOG.warn(
                    "Cannot create a socket for systemd notifications: {}. The agent continues, but systemd may time out and stop it",
                    e.getMessage());
            return Optional.empty();
        }
    }

    /**
     * Sends a message, which is lost when nobody listens.
     *
     * @return false when there is no room for it at the moment
     */
    boolean send(String message) {
        byte[] text = message.getBytes(StandardCharsets.UTF_8);
        try {
            sendto(socket, text, new NativeLong(text.length), MSG_DONTWAIT | MSG_NOSIGNAL, address, address.length);
            return true;
        } catch (LastErrorException e) {
            if (e.getErrorCode() == EAGAIN) {
                return false;
            }
            if (!refusalTold) {
                LOG.warn(
                        "Cannot notify systemd through NOTIFY_SOCKET: {}. The agent continues, but systemd may time out and stop it",
                        e.getMessage());
            }
            refusalTold = true;
            return true;
        }
    }

    /** The time on the clock that systemd compares with, in microseconds. */
    static long monotonicMicros() {
        var time = new long[2];
        clock_gettime(CLOCK_MONOTONIC, time);
        return time[0] * MICROS_PER_SECOND + time[1] / NANOS_PER_MICRO;
    }

    @Override
    public void close() {
        close(socket);
    }

    private static native int socket(int family, int type, int protocol) throws LastErrorException;

    private static native NativeLong sendto(
            int socket, byte[] message, NativeLong length, int flags, byte[] address, int addressLength)
            throws LastErrorException;

    private static native int clock_gettime(int clock, long[] time) throws LastErrorException;

    private static native int close(int file);
}
