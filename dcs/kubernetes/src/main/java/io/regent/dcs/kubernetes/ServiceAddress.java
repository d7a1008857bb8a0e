package io.regent.dcs.kubernetes;

import io.regent.dcs.MemberName;
import io.regent.dcs.adapter.Budget;
import io.regent.dcs.adapter.StoreUnavailable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Where the cluster's service sends its clients. With Endpoints that is part of the leader's object, so that it changes together with the
 * lease; with ConfigMaps the labels of the pods tell it.
 */
final class ServiceAddress {

    private static final String SUBSETS = "subsets";

    private final Optional<EndpointSettings> settings;
    private final ApiObjects pods;
    private Optional<Map<String, Object>> own = Optional.empty();

    /**
     * @param settings empty with ConfigMaps
     */
    ServiceAddress(Optional<EndpointSettings> settings, ApiObjects pods) {
        this.settings = settings;
        this.pods = pods;
    }

    /** The fields of the leader's object that send clients to this member, and to nobody else. */
    Map<String, ?> of(MemberName member, Budget budget) throws StoreUnavailable {
        if (settings.isEmpty()) {
            return Map.of();
        }
        EndpointSettings served = settings.get();
        String ip = served.podIp()
                .orElseThrow(
                        () -> new IllegalStateException(member + " is the leader, but kubernetes.pod_ip is not set"));
        return Map.of(
                SUBSETS, List.of(Map.of("addresses", List.of(address(ip, member, budget)), "ports", served.ports())));
    }

    /** Those that send clients to nobody. */
    Map<String, ?> nobody() {
        return settings.isEmpty() ? Map.of() : Map.of(SUBSETS, List.of());
    }

    /** A pod keeps its address, its node and its identity for as long as this agent can live in it. */
    private Map<String, Object> address(String ip, MemberName member, Budget budget) throws StoreUnavailable {
        if (own.isEmpty()) {
            own = pods.whole(member.value(), budget).map(pod -> described(ip, pod));
        }
        return own.orElseGet(() -> Map.of("ip", ip));
    }

    private static Map<String, Object> described(String ip, Map<String, Object> pod) {
        Map<?, ?> metadata = pod.get("metadata") instanceof Map<?, ?> map ? map : Map.of();
        Map<?, ?> spec = pod.get("spec") instanceof Map<?, ?> map ? map : Map.of();
        var target = new LinkedHashMap<String, Object>(Map.of("kind", "Pod"));
        copy(metadata, target, "name", "namespace", "uid");
        var address = new LinkedHashMap<String, Object>(Map.of("ip", ip));
        copy(spec, address, "hostname", "nodeName");
        address.put("targetRef", target);
        return address;
    }

    private static void copy(Map<?, ?> from, Map<String, Object> to, String... fields) {
        for (String field : fields) {
            Optional.ofNullable(from.get(field)).ifPresent(value -> to.put(field, value));
        }
    }
}
