package io.regent.postgres.os;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;

/** Checks the port of another host, and sends nothing to it. */
public final class TcpPort {

    /** Long enough for the kernel to repeat a lost SYN. */
    private static final int TIMEOUT_MILLIS = 1_500;

    private TcpPort() {}

    /** Whether a connection succeeds within a second and a half. */
    public static boolean isOpen(String host, int port) {
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(host, port), TIMEOUT_MILLIS);
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
