package io.regent.it.torture;

import io.regent.it.harness.Product;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** How an application finds the primary. */
enum Route {
    /** A connection string with all members. */
    LIBPQ(0),
    /** The sample configuration, which marks a server down after two checks that take up to 6 s each. */
    HAPROXY(12),
    /** One beside each member, all in the connection string. An agent points its pooler to a new primary within an HA cycle. */
    PGBOUNCER(5),
    VIP(0);

    private final int delay;

    Route(int delay) {
        this.delay = delay;
    }

    /** In seconds: how much later than a direct connection it may lead to a new primary. */
    int delay() {
        return delay;
    }

    /** Patroni manages neither poolers nor a virtual IP. */
    boolean worksWith(Product product) {
        return product == Product.REGENT || this == LIBPQ || this == HAPROXY;
    }

    /** The hosts and the port, as libpq reads them. */
    String target(List<Host> members, Host gateway) {
        String all = members.stream().map(Host::address).collect(Collectors.joining(","));
        return switch (this) {
            case LIBPQ -> "host=%s port=5432".formatted(all);
            case HAPROXY -> "host=%s port=5000".formatted(gateway.address());
            case PGBOUNCER -> "host=%s port=6432".formatted(all);
            case VIP -> "host=%s port=5432".formatted(Network.LEADER);
        };
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
