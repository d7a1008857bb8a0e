package io.regent.restapi.server;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.xnio.conduits.AbstractStreamSourceConduit;
import org.xnio.conduits.StreamSourceConduit;

/**
 * What a new client sends, but not before its I/O thread has looked at the connections that it has already.
 *
 * <p>XNIO serves new connections before anything else. Clients that come again as soon as they are answered would keep it from ever seeing that
 * the former ones have ended, and from its timers, each of which holds on to a connection: the heap would be full within a minute.
 */
final class AfterOthers extends AbstractStreamSourceConduit<StreamSourceConduit> {

    private boolean waited;

    AfterOthers(StreamSourceConduit client) {
        super(client);
    }

    @Override
    public int read(ByteBuffer into) throws IOException {
        if (waited) {
            return super.read(into);
        }
        waited = true;
        return 0;
    }
}
