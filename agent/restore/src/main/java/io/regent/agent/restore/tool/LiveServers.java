package io.regent.agent.restore.tool;

import io.regent.postgres.PostgresSettings;
import io.regent.postgres.Upstream;
import io.regent.postgres.directory.FileMoves;
import io.regent.postgres.sql.LeaderProbe;
import io.regent.postgres.wal.Lsn;
import io.regent.postgres.wal.Timeline;
import io.regent.postgres.wal.TimelineHistory;
import io.regent.postgres.wal.WalPosition;
import io.regent.postgres.wal.WalSegment;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The running servers of the cluster, asked over the replication protocol. They know where the WAL ends, and have what is not archived yet.
 *
 * @param servers the reachable servers, the leader's first
 * @param failures why the other members' servers could not be asked
 */
record LiveServers(List<Server> servers, List<String> failures) {

    /** One server, with the extent of its WAL when it was asked. */
    record Server(LeaderProbe probe, Upstream address, boolean isLeader, LeaderProbe.WalState wal) {

        /** Writes as much of the segment as the server has, padded with zeros; false when it has none of it. */
        boolean fetch(WalSegment segment, int segmentBytes, Path file) throws IOException, SQLException {
            var start = new Lsn(segment.number() * segmentBytes);
            long bytes = Math.min(
                    segmentBytes,
                    wal.endOf(segment.timeline()).map(start::bytesBehind).orElse(0L));
            if (bytes == 0) {
                return false;
            }
            try (OutputStream stream = Files.newOutputStream(file)) {
                if (!probe.walOf(address).copy(new WalPosition(segment.timeline(), start), (int) bytes, stream)) {
                    return false;
                }
            }
            FileMoves.resize(file, segmentBytes);
            return true;
        }
    }

    static LiveServers query(PostgresSettings settings, RestoreRequest request) {
        var probe = new LeaderProbe(settings);
        var servers = new ArrayList<Server>();
        var failures = new ArrayList<String>();
        for (Upstream address : request.servers()) {
            try {
                LeaderProbe.WalState wal = probe.inspectWal(address);
                if (request.system().orElse(wal.system()).equals(wal.system())) {
                    servers.add(new Server(probe, address, request.leader().equals(Optional.of(address.name())), wal));
                }
            } catch (SQLException e) {
                failures.add("%s: %s".formatted(address.name(), e.getMessage()));
            }
        }
        servers.sort(Comparator.comparing(server -> !server.isLeader()));
        return new LiveServers(servers, failures);
    }

    /** The timeline that the leader's server reports. After a promotion, the DCS has it only one HA cycle later. */
    Optional<Timeline> timelineOfLeader() {
        return servers.stream()
                .filter(Server::isLeader)
                .map(server -> server.wal().history().current())
                .findFirst();
    }

    Optional<TimelineHistory> history(Timeline timeline) {
        return servers.stream()
                .flatMap(server -> server.wal().history().upTo(timeline).stream())
                .findFirst();
    }

    /** Leaves out servers that have used a timeline number of this history for other WAL. */
    List<Server> serversInHistory(TimelineHistory history) {
        return servers.stream()
                .filter(server -> {
                    TimelineHistory serverHistory = server.wal().history();
                    return history.upTo(serverHistory.current())
                            .map(wantedHistory -> wantedHistory.sharesSwitchPointsWith(serverHistory))
                            .orElse(true);
                })
                .toList();
    }

    /** The furthest LSN that any server has on the last timeline of the history. */
    Lsn furthestLsn(TimelineHistory history) {
        return serversInHistory(history).stream()
                .flatMap(server -> server.wal().endOf(history.current()).stream())
                .reduce(Lsn.NONE, Lsn::max);
    }
}
