package io.regent.dcs;

import io.regent.transport.json.JsonBinding;
import java.util.List;
import java.util.Optional;

/**
 * A member or witness that has a managed certificate. Unlike a member key, its entry in the DCS key {@code pki} remains while the host is down.
 *
 * @param addresses the DNS names and IP addresses in its certificate
 */
public record CertifiedHost(String name, boolean witness, List<String> addresses) {

    private record Stored(List<StoredHost> hosts) {}

    private record StoredHost(CertifiedHost host) {}

    /** The hosts of a cluster; none if it has no managed certificates. */
    public static List<CertifiedHost> in(Cluster cluster) {
        return Optional.ofNullable(cluster.others().get(ClusterKey.PKI))
                .flatMap(key -> JsonBinding.bindLenient(key.value(), Stored.class))
                .stream()
                .flatMap(stored -> stored.hosts().stream())
                .map(StoredHost::host)
                .toList();
    }
}
