package io.regent.agent.restore;

import io.regent.agent.backup.ConfiguredTool;
import io.regent.agent.backup.RestoreObstacle;
import io.regent.agent.clock.MachineClock;
import io.regent.agent.configuration.ServerConfiguration;
import io.regent.agent.execution.AgentComponents;
import io.regent.dcs.Cluster;
import io.regent.dcs.Initialization;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.dcs.wire.RestoreRecord;
import io.regent.postgres.Outcome;
import io.regent.postgres.PostgresSettings;
import io.regent.postgres.StopMode;
import io.regent.postgres.Upstream;
import io.regent.postgres.WorkProgress;
import io.regent.postgres.backup.BackupFailure;
import io.regent.postgres.backup.BackupTool;
import io.regent.postgres.progress.ProgressMeter;
import io.regent.postgres.restore.DataExchange;
import io.regent.postgres.restore.Restoration;
import io.regent.postgres.restore.RestoreFailure;
import io.regent.postgres.restore.RestoreWish;
import io.regent.postgres.restore.plan.RestoreOrder;
import io.regent.postgres.restore.plan.RestoreTarget;
import io.regent.postgres.wal.ByteCount;
import io.regent.postgres.wal.Timeline;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out the orders of a restore with this member's settings, and words their results. */
record RestoreWork(AgentComponents components, ProgressMeter meter) {

    private static final Duration NO_LIMIT = Duration.ofDays(365);
    private static final Duration BETWEEN_LOOKS = Duration.ofMillis(100);
    private static final String NO_TOOL =
            "No backup tool is known: there is no section backup, and none follows from bootstrap or create_replica_methods";

    Map<String, Object> survey() throws IOException {
        var data = new DataExchange(live());
        var survey = new LinkedHashMap<String, Object>();
        RestoreObstacle.of(components.settings()).ifPresent(obstacle -> survey.put("obstacle", obstacle));
        ConfiguredTool.of(components.settings()).ifPresent(tool -> survey.put("tool", tool.name()));
        survey.put("room", data.room());
        survey.put("size", data.size());
        survey.put("kept", data.kept().stream().map(Path::toString).toList());
        return survey;
    }

    Map<String, Object> carryOut(RestoreOrder order, RestoreRecord record, Cluster cluster)
            throws IOException, InterruptedException, RestoreFailure, BackupFailure {
        var data = new DataExchange(live());
        switch (order) {
            case SURVEY -> {
                return survey();
            }
            case CHECK, RESTORE, SEAL -> {
                return onTheCopy(order, record, cluster);
            }
            case SET_ASIDE -> {
                stopServer();
                data.setAside(id(record.id()));
            }
            case SWAP -> data.swap(id(record.id()));
            case FINISH -> {
                components.poolers().afterPromotion();
                Restoration.discard(live());
            }
            case PUT_BACK -> {
                return Map.of("too_late", !putBack(data, id(record.id())));
            }
            case DISCARD -> Restoration.discard(live());
            case REMOVE -> data.remove(id(record.field("remove")));
        }
        components.turnTimer().wake();
        return Map.of();
    }

    /** It becomes part of a path. */
    private static String id(String text) throws RestoreFailure {
        if (!text.matches("[0-9]{8}-[0-9]{6}")) {
            throw new RestoreFailure("'%s' is not the name of a restore, like 20270103-140500".formatted(text));
        }
        return text;
    }

    private Map<String, Object> onTheCopy(RestoreOrder order, RestoreRecord record, Cluster cluster)
            throws IOException, InterruptedException, RestoreFailure, BackupFailure {
        Optional<String> obstacle = RestoreObstacle.of(components.settings());
        if (obstacle.isPresent()) {
            throw new RestoreFailure(obstacle.get());
        }
        RestoreTarget target = RestoreTarget.parse(record.target())
                .orElseThrow(() -> new RestoreFailure("'%s' is no target".formatted(record.target())));
        RestoreWish wish = wish(target, record.timeline(), cluster);
        try (var run = meter.begin(WorkProgress.Work.RESTORE, Optional.empty())) {
            Restoration restoration = Restoration.of(id(record.id()), live(), tool(), run);
            return withRoom(
                    () -> switch (order) {
                        case CHECK -> Map.of("plan", restoration.check(wish).fields());
                        case RESTORE -> told(restoration.restore(wish));
                        default -> Map.of("timeline", restoration.seal(wish).number());
                    },
                    () -> {
                        restoration.makeRoom();
                        return Map.of();
                    });
        }
    }

    private Map<String, Object> told(Restoration.Ready ready) {
        PostgresSettings live = live();
        return Map.of(
                "plan", ready.plan().fields(),
                "socket", ready.socket().toString(),
                "port", live.listen().port(),
                "user", live.authentication().superuser().username().orElse(System.getProperty("user.name")),
                "os_user", System.getProperty("user.name"),
                "goes_on", ready.goesOn());
    }

    Map<String, Object> rehearse(Cluster cluster)
            throws IOException, InterruptedException, RestoreFailure, BackupFailure {
        try (var run = meter.begin(WorkProgress.Work.RESTORE, Optional.empty())) {
            RestoreWish wish = wish(new RestoreTarget.Latest(), Optional.empty(), cluster);
            return withRoom(() -> told(Restoration.rehearse(live(), tool(), wish, run)), Map::of);
        }
    }

    private static Map<String, Object> told(Restoration.Trial trial) {
        return Map.of(
                "plan",
                trial.plan().fields(),
                "databases",
                trial.databases().stream()
                        .map(found -> Map.of("name", found.database(), "tables", found.tables(), "rows", found.rows()))
                        .toList());
    }

    /** @param makeRoom is done when the work was ended for want of room */
    private Map<String, Object> withRoom(RestoreJob.Work work, RestoreJob.Work makeRoom)
            throws IOException, InterruptedException, RestoreFailure, BackupFailure {
        var data = new DataExchange(live());
        var watch = new RoomWatch(data, components.clocks().monotonic());
        try (watch) {
            return work.run();
        } catch (IOException | InterruptedException | RestoreFailure | BackupFailure e) {
            if (!watch.hasTripped()) {
                throw e;
            }
            Thread.interrupted();
            makeRoom.run();
            throw new RestoreFailure("The volume of %s was about to be full, so the copy is removed; %s are free now"
                    .formatted(live().dataDir(), ByteCount.words(data.room())));
        }
    }

    private static RestoreWish wish(RestoreTarget target, Optional<Timeline> timeline, Cluster cluster) {
        return new RestoreWish(
                target,
                timeline,
                cluster.initialization() instanceof Initialization.Done(var system)
                        ? Optional.of(system)
                        : Optional.empty(),
                Stream.concat(
                                cluster.history().current().stream(),
                                cluster.members().stream().flatMap(member -> member.timeline().stream()))
                        .max(Comparator.naturalOrder()),
                cluster.status().optime(),
                cluster.members().stream()
                        .filter(Member::isRunning)
                        .flatMap(member -> server(member).stream())
                        .toList(),
                cluster.leader().map(MemberName::value));
    }

    private static Optional<Upstream> server(Member member) {
        return member.address()
                .map(address -> new Upstream(member.name().value(), address.host(), address.port(), Optional.empty()));
    }

    /** In a pause the loop begins nothing anew, but lets a copy or a start go on. */
    private void stopServer() throws InterruptedException, RestoreFailure {
        while (components.slot().running().isPresent()) {
            components.slot().cancel();
            components.clocks().monotonic().sleep(BETWEEN_LOOKS);
        }
        components.postgres().endSessions();
        Outcome stopped = components.postgres().stop(StopMode.FAST, NO_LIMIT, _ -> {});
        if (!(stopped instanceof Outcome.Done)) {
            throw new RestoreFailure("PostgreSQL cannot be stopped: " + stopped);
        }
    }

    /** A start that was asked for before has to come to its end first. A server that still runs on the old data has nothing to get back. */
    private boolean putBack(DataExchange data, String id) throws IOException, InterruptedException, RestoreFailure {
        if (data.isSwapped(id)) {
            while (components.requests().waiting().isPresent()
                    || components.slot().running().isPresent()) {
                components.clocks().monotonic().sleep(BETWEEN_LOOKS);
            }
            if (components.postgres().process().isAlive()) {
                return false;
            }
        }
        return data.putBack(id);
    }

    private BackupTool tool() throws RestoreFailure {
        return ConfiguredTool.of(components.settings()).orElseThrow(() -> new RestoreFailure(NO_TOOL));
    }

    private PostgresSettings live() {
        return ServerConfiguration.of(components.settings());
    }

    /** Interrupts the thread that fills the live server's volume before that is full: a primary that cannot write its log ends. */
    private static final class RoomWatch implements AutoCloseable {

        private static final Logger LOG = LoggerFactory.getLogger(RestoreWork.class);
        private static final Duration BETWEEN_LOOKS = Duration.ofMillis(50);

        private final Thread worker = Thread.currentThread();
        private boolean closed;
        private boolean tripped;

        /** Watches on behalf of the calling thread. */
        RoomWatch(DataExchange data, MachineClock clock) {
            Thread.ofVirtual().name("room for a restore").start(() -> {
                try {
                    while (goesOn(data.isNearlyFull())) {
                        clock.park(BETWEEN_LOOKS);
                    }
                } catch (IOException e) {
                    LOG.warn("Restore: how much room is left cannot be told: {}", e.toString());
                }
            });
        }

        private synchronized boolean goesOn(boolean full) {
            if (full && !closed) {
                tripped = true;
                worker.interrupt();
            }
            return !full && !closed;
        }

        /** Whether it has interrupted. */
        synchronized boolean hasTripped() {
            return tripped;
        }

        @Override
        public synchronized void close() {
            closed = true;
        }
    }
}
