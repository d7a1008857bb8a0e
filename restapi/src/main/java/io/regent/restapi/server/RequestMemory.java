package io.regent.restapi.server;

import io.regent.restapi.operations.ApiReply;
import io.regent.restapi.operations.ApiReply.Sentence;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.AttachmentKey;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The memory that requests may take together for the bodies that come in, for what is made of them, and for the answers that wait for
 * their clients. The agent exits when its heap is full.
 */
final class RequestMemory {

    /** To a request for which nothing is left. */
    static final ApiReply REFUSAL =
            new Sentence(503, "The memory limit for concurrent requests is reached, try again later");

    private final AttachmentKey<Share> ofRequest = AttachmentKey.create(Share.class);
    private final AtomicLong free;

    /** @param bytes that requests may take together */
    RequestMemory(long bytes) {
        this.free = new AtomicLong(bytes);
    }

    /** What this request takes; given back when it has been answered or its connection is closed. */
    Share of(HttpServerExchange exchange) {
        Share known = exchange.getAttachment(ofRequest);
        if (known != null) {
            return known;
        }
        var share = new Share();
        exchange.putAttachment(ofRequest, share);
        exchange.addExchangeCompleteListener((_, next) -> {
            share.release();
            next.proceed();
        });
        return share;
    }

    /** The part of one request. It is held by the connection, and by those who work on the request when the client is long gone. */
    final class Share {

        private long taken;
        private int holders = 1;

        private Share() {}

        /** Takes some more; false when there is not so much. */
        synchronized boolean take(long bytes) {
            if (holders == 0) {
                return false;
            }
            if (free.addAndGet(-bytes) < 0) {
                free.addAndGet(bytes);
                return false;
            }
            taken += bytes;
            return true;
        }

        /** Keeps what was taken until {@link #release} is called once more. */
        synchronized void hold() {
            holders++;
        }

        synchronized void release() {
            holders--;
            if (holders == 0) {
                free.addAndGet(taken);
                taken = 0;
            }
        }
    }
}
