package io.regent.agent.simulation.world;

import io.regent.postgres.Role;
import io.regent.postgres.wal.WalPosition;
import io.regent.restapi.client.MemberRequest;
import io.regent.restapi.client.RestAnswer;
import io.regent.transport.json.Json;
import java.net.URI;
import java.util.List;
import java.util.Map;

/** The REST API of the {@link RemoteSite}, as far as a cluster switch uses it. */
final class RemoteApi {

    private RemoteApi() {}

    static RestAnswer answer(RemoteSite site, MemberRequest request) {
        boolean standby = site.front().runsAs(Role.STANDBY);
        WalPosition end = site.front().data().orElseThrow().wal().position();
        Map<String, Object> document = switch (URI.create(request.url()).getPath()) {
            case "/cluster" ->
                Map.of(
                        "members",
                        List.of(Map.of(
                                "name",
                                RemoteSite.ADDRESS,
                                "role",
                                standby ? "standby_leader" : "leader",
                                "state",
                                "running",
                                "api_url",
                                RemoteSite.API,
                                "host",
                                RemoteSite.ADDRESS,
                                "port",
                                5432)));
            case "/patroni" ->
                Map.of(
                        "state",
                        "running",
                        "replication_state",
                        "streaming",
                        "replication",
                        site.receivers().stream()
                                .map(name -> Map.of("application_name", name, "state", "streaming"))
                                .toList(),
                        "timeline",
                        end.timeline().number(),
                        "xlog",
                        Map.of(
                                standby ? "replayed_location" : "location",
                                end.lsn().position()));
            default -> Map.of();
        };
        if (standby
                && request.body()
                        .flatMap(Json::parseObject)
                        .filter(order -> "promote".equals(order.get("order")))
                        .isPresent()) {
            site.promote();
        }
        return new RestAnswer.Replied(200, Json.compact(document));
    }
}
