package io.regent.agent.member;

import io.regent.agent.configuration.LiveSettings;
import io.regent.agent.view.View;
import io.regent.dcs.HostPort;
import io.regent.dcs.Member;
import io.regent.postgres.ListenAddresses;
import io.regent.settings.PostgresqlSettings;
import java.util.Optional;

/**
 * Where other members and clients find the server. A changed {@code listen} acts only after a restart, and until then a new
 * {@code connect_address} would send every standby to where nobody listens.
 */
public final class ServerAddress {

    private static final String ALL_ADDRESSES = "*";

    private ServerAddress() {}

    /**
     * The address as a URL.
     *
     * @param listens where the running server accepts connections; empty when none runs
     */
    public static String url(View view, LiveSettings settings, Optional<ListenAddresses> listens) {
        PostgresqlSettings local = settings.file().postgresql();
        HostPort written = hostPort(local.connectAddress());
        HostPort now = listens.filter(running -> !acceptsAt(running, wanted(local)))
                .map(running -> beforeRestart(published(view).orElse(written), wanted(local), running))
                .orElse(written);
        return "postgres://%s/%s".formatted(now.text(), local.database());
    }

    private static boolean acceptsAt(ListenAddresses running, ListenAddresses wanted) {
        boolean everywhere = running.addresses().contains(ALL_ADDRESSES);
        return running.equals(wanted) || (everywhere && running.port() == wanted.port());
    }

    /** What was published of the server holds. Who was told the new port, which is the server's own and no forwarded one, was told too early. */
    private static HostPort beforeRestart(HostPort told, ListenAddresses wanted, ListenAddresses running) {
        return told.port() == wanted.port() ? new HostPort(told.host(), running.port()) : told;
    }

    private static Optional<HostPort> published(View view) {
        return view.cluster().member(view.me()).flatMap(Member::address);
    }

    private static ListenAddresses wanted(PostgresqlSettings local) {
        return new ListenAddresses(local.listen().hosts(), local.listen().port());
    }

    private static HostPort hostPort(HostPort address) {
        return new HostPort(address.host(), address.port());
    }
}
