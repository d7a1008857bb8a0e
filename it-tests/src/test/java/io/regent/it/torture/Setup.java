package io.regent.it.torture;

import io.regent.it.harness.Product;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Random;
import java.util.Set;

/**
 * Which cluster is tortured.
 *
 * @param ttl in seconds
 */
record Setup(Product product, TortureStore store, Mode mode, long seed, int ttl) {

    /** The least that both products keep. */
    static final int USUAL_TTL = 20;

    /** The same chances for the same seed, whichever agent is tortured. */
    Random chance() {
        return new Random((seed + " " + store + " " + mode).hashCode());
    }

    /** What makes no sense here, or what this agent does not know. */
    Set<TortureFault> impossible() {
        return product == Product.PATRONI || mode == Mode.ASYNC
                ? EnumSet.of(TortureFault.CHANGE_SYNCHRONOUS_MODE)
                : EnumSet.noneOf(TortureFault.class);
    }

    @Override
    public String toString() {
        return "%s-%s-%s-%d".formatted(product.name().toLowerCase(Locale.ROOT), store, mode, seed);
    }
}
