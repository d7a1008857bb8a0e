package io.regent.dcs.zookeeper;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;

/** Stands before a server on loopback and counts the packets that it is sent. It may play one from before version 3.6. */
final class CountingProxy implements AutoCloseable {

    private static final int MULTI_READ = 22;
    private static final int UNIMPLEMENTED = -6;
    private static final int REPLY_HEADER = 16;

    private final ServerSocket door = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final AtomicInteger packets = new AtomicInteger();
    private final AtomicInteger refusals = new AtomicInteger();
    private final int server;
    private final boolean old;

    private interface Work {
        void run() throws IOException;
    }

    /** @param old whether it says of readings in one request that it does not know them, and hangs up */
    CountingProxy(int server, boolean old) throws IOException {
        this.server = server;
        this.old = old;
        begin(() -> {
            while (true) {
                Socket client = door.accept();
                begin(() -> passOn(client));
            }
        });
    }

    String address() {
        return "127.0.0.1:" + door.getLocalPort();
    }

    /** How many there were since this was asked last. */
    int packets() {
        return packets.getAndSet(0);
    }

    int refusals() {
        return refusals.get();
    }

    @Override
    public void close() throws IOException {
        door.close();
    }

    private static void begin(Work work) {
        Thread.ofVirtual().start(() -> {
            try {
                work.run();
            } catch (IOException e) {
                // somebody has hung up
                return;
            }
        });
    }

    private void passOn(Socket client) throws IOException {
        try (client;
                var behind = new Socket(InetAddress.getLoopbackAddress(), server)) {
            OutputStream back = client.getOutputStream();
            begin(() -> {
                var answers = new DataInputStream(behind.getInputStream());
                while (true) {
                    back.write(packet(answers));
                }
            });
            var requests = new DataInputStream(client.getInputStream());
            while (true) {
                ByteBuffer packet = ByteBuffer.wrap(packet(requests));
                packets.incrementAndGet();
                if (old && packet.getInt(2 * Integer.BYTES) == MULTI_READ) {
                    refusals.incrementAndGet();
                    back.write(refusal(packet.getInt(Integer.BYTES)));
                    return;
                }
                behind.getOutputStream().write(packet.array());
            }
        }
    }

    private static byte[] packet(DataInputStream from) throws IOException {
        int length = from.readInt();
        return ByteBuffer.allocate(Integer.BYTES + length)
                .putInt(length)
                .put(from.readNBytes(length))
                .array();
    }

    private static byte[] refusal(int request) {
        return ByteBuffer.allocate(Integer.BYTES + REPLY_HEADER)
                .putInt(REPLY_HEADER)
                .putInt(request)
                .putLong(0)
                .putInt(UNIMPLEMENTED)
                .array();
    }
}
