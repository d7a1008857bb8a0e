package io.regent.restapi.server;

import io.undertow.server.HttpHandler;
import io.undertow.server.HttpServerExchange;
import java.util.LinkedHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import org.xnio.IoUtils;

/**
 * Where requests are handled that have to wait, with the memory that they may take. A request that finds every place taken waits for one, without a
 * thread and only while its connection is open: so there are never more of them than connections.
 */
final class RequestPool implements AutoCloseable {

    /** Not virtual threads: the DCS client runs on those, and a lease renewal would queue behind requests for their few carriers. */
    private final ExecutorService threads = Executors.newCachedThreadPool(
            Thread.ofPlatform().name("restapi-request-", 1).daemon().factory());

    private final RequestMemory memory;
    private final LinkedHashMap<ClientConnection, Runnable> waiting = new LinkedHashMap<>();
    private int places;
    private int taken;

    RequestPool(int places, RequestMemory memory) {
        this.places = places;
        this.memory = memory;
    }

    RequestMemory memory() {
        return memory;
    }

    /** Has another number of places from now on. */
    synchronized void resize(int changed) {
        places = changed;
        startWaiting();
    }

    /** Handles the request away from the I/O threads. */
    void handle(HttpServerExchange exchange, HttpHandler handler) {
        var client = ClientConnection.of(exchange);
        exchange.dispatch(request -> enqueue(client, request), handler);
    }

    private synchronized void enqueue(ClientConnection client, Runnable request) {
        waiting.put(client, request);
        client.whenClosed(() -> forget(client));
        startWaiting();
    }

    private synchronized void forget(ClientConnection client) {
        waiting.remove(client);
    }

    private synchronized void startWaiting() {
        while (taken < places && !waiting.isEmpty() && !threads.isShutdown()) {
            var next = waiting.pollFirstEntry();
            next.getKey().tookPlace();
            taken++;
            threads.execute(() -> {
                try {
                    next.getValue().run();
                } finally {
                    next.getKey().leftPlace();
                    finished();
                }
            });
        }
    }

    private synchronized void finished() {
        taken--;
        startWaiting();
    }

    /** Goes on with the request on its I/O thread, if the server is not being closed. */
    static void leave(HttpServerExchange exchange, HttpHandler handler) {
        Executor ioThread = task -> {
            try {
                exchange.getIoThread().execute(task);
            } catch (RejectedExecutionException e) {
                IoUtils.safeClose(exchange.getConnection());
            }
        };
        exchange.dispatch(ioThread, handler);
    }

    /** Interrupts whatever still waits. */
    @Override
    public synchronized void close() {
        threads.shutdownNow();
    }
}
