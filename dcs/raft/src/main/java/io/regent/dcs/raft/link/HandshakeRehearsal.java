package io.regent.dcs.raft.link;

import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;

/**
 * A handshake of TLS with oneself, in memory. The first one of a process loads and interprets so much that on a busy machine it takes longer
 * than a member has for its answer, and the member would be taken for silent.
 */
final class HandshakeRehearsal {

    /** Far more than the messages of a handshake. */
    private static final int STEPS = 100;

    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private static final AtomicBoolean PLAYED = new AtomicBoolean();

    private HandshakeRehearsal() {}

    /** Plays it, unless this process has done so; whether it was played now. */
    static boolean once(SSLContext context) {
        boolean first = !PLAYED.getAndSet(true);
        if (first) {
            play(context);
        }
        return first;
    }

    /** Whether it came to its end. A certificate that is good for one side only does not, and has loaded the most all the same. */
    static boolean play(SSLContext context) {
        var client = new Side(context, true);
        var server = new Side(context, false);
        try {
            client.engine.beginHandshake();
            server.engine.beginHandshake();
            for (int step = 0; step < STEPS && !(client.isDone() && server.isDone()); step++) {
                client.step(server);
                server.step(client);
            }
            return client.isDone() && server.isDone();
        } catch (SSLException e) {
            return false;
        }
    }

    private static final class Side {

        private final SSLEngine engine;
        private final ByteBuffer unread;

        Side(SSLContext context, boolean isClient) {
            engine = context.createSSLEngine();
            engine.setUseClientMode(isClient);
            engine.setNeedClientAuth(true);
            engine.setEnabledProtocols(new String[] {Security.PROTOCOL});
            unread = ByteBuffer.allocate(2 * engine.getSession().getPacketBufferSize());
        }

        boolean isDone() {
            return engine.getHandshakeStatus() == HandshakeStatus.NOT_HANDSHAKING;
        }

        void step(Side other) throws SSLException {
            switch (engine.getHandshakeStatus()) {
                case NEED_WRAP -> engine.wrap(NOTHING, other.unread);
                case NEED_UNWRAP, NEED_UNWRAP_AGAIN -> {
                    engine.unwrap(
                            unread.flip(),
                            ByteBuffer.allocate(engine.getSession().getApplicationBufferSize()));
                    unread.compact();
                }
                case NEED_TASK -> engine.getDelegatedTask().run();
                case FINISHED, NOT_HANDSHAKING -> {}
            }
        }
    }
}
