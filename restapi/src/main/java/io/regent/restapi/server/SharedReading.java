package io.regent.restapi.server;

import io.regent.dcs.ReadAnswer;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the DCS for requests that need no credentials, one read at a time and once for all who wait. More reads would take the DCS client's idle
 * connections, and a lease renewal would have to open a new one among their TLS handshakes.
 */
final class SharedReading {

    private final Supplier<ReadAnswer> dcs;
    private final AtomicLong arrivals = new AtomicLong();
    private long answeredUpTo;
    private @Nullable ReadAnswer last;

    SharedReading(Supplier<ReadAnswer> dcs) {
        this.dcs = dcs;
    }

    /** A read that began after this call, or a failure that ended after it. */
    ReadAnswer get() {
        long arrival = arrivals.incrementAndGet();
        synchronized (this) {
            if (last == null || arrival > answeredUpTo) {
                long before = arrivals.get();
                ReadAnswer answer = dcs.get();
                answeredUpTo = answer instanceof ReadAnswer.Unreachable ? arrivals.get() : before;
                last = answer;
            }
            return last;
        }
    }
}
