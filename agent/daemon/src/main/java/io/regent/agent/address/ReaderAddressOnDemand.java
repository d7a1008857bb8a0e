package io.regent.agent.address;

import io.regent.dcs.InvalidDcsSettings;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts the {@link ReaderAddress} when {@code vip.replica} is first set. A cluster without one needs neither its thread nor its DCS client. */
public final class ReaderAddressOnDemand implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReaderAddressOnDemand.class);

    private final BooleanSupplier wanted;
    private final Supplier<ReaderAddress> starter;
    private final AtomicBoolean begun = new AtomicBoolean();
    private volatile Optional<ReaderAddress> running = Optional.empty();
    private boolean closed;

    public ReaderAddressOnDemand(BooleanSupplier wanted, Supplier<ReaderAddress> starter) {
        this.wanted = wanted;
        this.starter = starter;
    }

    /** Called after each HA cycle. Returns at once: opening a DCS client reads files. */
    public void look() {
        if (wanted.getAsBoolean() && begun.compareAndSet(false, true)) {
            Thread.ofPlatform().daemon().name("reader-address-start").start(this::start);
        }
        running.ifPresent(ReaderAddress::look);
    }

    private synchronized void start() {
        try {
            if (!closed) {
                running = Optional.of(starter.get());
            }
        } catch (InvalidDcsSettings e) {
            LOG.error("Cannot connect to the DCS for vip.replica, retrying: {}", e.getMessage());
            begun.set(false);
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        running.ifPresent(ReaderAddress::close);
    }
}
