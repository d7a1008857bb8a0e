package io.regent.dcs.raft;

import io.regent.dcs.DcsHost;
import io.regent.dcs.HostPort;
import io.regent.dcs.MemberName;
import io.regent.dcs.raft.link.RaftReply;
import io.regent.dcs.raft.link.RaftRequest;
import io.regent.dcs.raft.link.RequestKind;
import io.regent.postgres.os.TcpPort;
import io.regent.transport.json.JsonBinding;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

/** Two members that cannot connect to each other's PostgreSQL cannot tell which of them is cut off. So a third host of the DCS tries both ports. */
final class WitnessCheck {

    /** One second more than a connection to a port may take. */
    private static final Duration TIMEOUT = Duration.ofMillis(2_500);

    private static final int MAX_SERVERS = 2;

    record Server(String member, String host, int port) {}

    /** The body of a request, and that of the reply, which has the servers that were reached. */
    record Servers(List<Server> servers) {

        static Optional<List<Server>> in(byte[] body) {
            return JsonBinding.bindLenient(new String(body, StandardCharsets.UTF_8), Servers.class)
                    .map(Servers::servers);
        }

        byte[] body() {
            return JsonBinding.compact(this).getBytes(StandardCharsets.UTF_8);
        }
    }

    private WitnessCheck() {}

    static RaftRequest request(Map<MemberName, HostPort> addresses) {
        List<Server> servers = addresses.entrySet().stream()
                .map(server -> new Server(
                        server.getKey().value(),
                        server.getValue().host(),
                        server.getValue().port()))
                .toList();
        return RaftRequest.of(RequestKind.CONNECT, TIMEOUT, new Servers(servers).body());
    }

    /** The host of one of the servers refuses, because its connection to itself passes no firewall. */
    static RaftReply run(DcsHost self, RaftRequest request) {
        List<Server> servers = Servers.in(request.body()).orElse(List.of());
        if (servers.size() > MAX_SERVERS
                || servers.stream().anyMatch(server -> self.name().equals(Optional.of(server.member())))) {
            return new RaftReply.Failed("a host checks at most two servers, and only those of other hosts");
        }
        return new RaftReply.Done(new Servers(servers.stream()
                        .gather(Gatherers.mapConcurrent(
                                MAX_SERVERS, server -> Optional.of(server).filter(WitnessCheck::isListening)))
                        .flatMap(Optional::stream)
                        .toList())
                .body());
    }

    static List<Set<MemberName>> results(List<byte[]> replies) {
        return replies.stream()
                .flatMap(reply -> Servers.in(reply).stream())
                .map(reached -> reached.stream()
                        .map(server -> new MemberName(server.member()))
                        .collect(Collectors.toSet()))
                .toList();
    }

    private static boolean isListening(Server server) {
        return TcpPort.isOpen(server.host(), server.port());
    }
}
