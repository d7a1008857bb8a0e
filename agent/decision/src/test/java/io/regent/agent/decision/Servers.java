package io.regent.agent.decision;

import io.regent.Altered;
import io.regent.agent.view.PeerAnswer;
import io.regent.dcs.MemberName;
import io.regent.dcs.Tags;
import io.regent.postgres.CommitLevel;
import io.regent.postgres.ControlData;
import io.regent.postgres.PendingRestart;
import io.regent.postgres.PostgresState;
import io.regent.postgres.ReplayProgress;
import io.regent.postgres.ReplicationSlot;
import io.regent.postgres.Role;
import io.regent.postgres.SampleFacts;
import io.regent.postgres.ServerFacts;
import io.regent.postgres.ShutdownCheckpoint;
import io.regent.postgres.SlotName;
import io.regent.postgres.SyncFacts;
import io.regent.postgres.SyncNames;
import io.regent.postgres.Upstream;
import io.regent.postgres.WalSender;
import io.regent.postgres.wal.Lsn;
import io.regent.postgres.wal.SystemIdentifier;
import io.regent.postgres.wal.Timeline;
import io.regent.postgres.wal.WalPosition;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Local servers and other members' answers, as they are seen. */
public final class Servers {

    /** When the postmaster of every server here was started. */
    public static final OffsetDateTime START = OffsetDateTime.parse("2026-03-01T00:00:00+00:00");

    public static final String REMOTE = "remote.example";

    private Servers() {}

    /** A primary from which the other members stream. */
    public static PostgresState primary(SystemIdentifier system, int timeline, String lsn, ReplicationSlot... slots) {
        Lsn end = Lsn.parse(lsn);
        ServerFacts facts = withSlots(SampleFacts.primary(system, START, timeline, end), slots);
        return new PostgresState.Running(
                Altered.with(facts, "senders", List.of(sender("pg-1", "async", end), sender("pg-3", "async", end))));
    }

    public static PostgresState standby(SystemIdentifier system, int timeline, String lsn) {
        return standby(system, timeline, lsn, false, Optional.empty());
    }

    public static PostgresState streaming(
            SystemIdentifier system, int timeline, String lsn, String from, MemberName me) {
        var upstream = new Upstream(from, from, 5432, Optional.of(SlotName.of(me.value())));
        return standby(system, timeline, lsn, true, Optional.of(upstream));
    }

    public static PostgresState streaming(SystemIdentifier system, int timeline, String lsn, Upstream upstream) {
        return standby(system, timeline, lsn, true, Optional.of(upstream));
    }

    public static PostgresState streamingFromRemote(SystemIdentifier system, int timeline, String lsn) {
        var upstream = new Upstream(REMOTE, REMOTE, 5432, Optional.of("remote_slot"));
        return standby(system, timeline, lsn, true, Optional.of(upstream));
    }

    private static PostgresState standby(
            SystemIdentifier system, int timeline, String lsn, boolean streaming, Optional<Upstream> upstream) {
        return standby(system, timeline, lsn, lsn, streaming, upstream);
    }

    /** A standby on timeline 3 that has received more than it has replayed, and has lost its upstream. */
    public static PostgresState withReplayLag(String received, String replayed) {
        return standby(Views.SYSTEM, 3, received, replayed, false, Optional.empty());
    }

    private static PostgresState standby(
            SystemIdentifier system,
            int timeline,
            String received,
            String replayed,
            boolean streaming,
            Optional<Upstream> upstream) {
        ReplayProgress replay =
                Altered.with(SampleFacts.replay(Lsn.parse(received), Lsn.parse(replayed)), "streaming", streaming);
        return new PostgresState.Running(
                Altered.with(SampleFacts.standby(system, START, timeline, replay), "upstream", upstream));
    }

    /** A standby whose replay stands still. */
    public static PostgresState withStoppedReplay(SystemIdentifier system, int version) {
        var position = Lsn.parse("0/3000000");
        ReplayProgress replay = Altered.with(SampleFacts.replay(position, position), "paused", true);
        return new PostgresState.Running(SampleFacts.ofVersion(SampleFacts.standby(system, START, 3, replay), version));
    }

    /** The same server, whose commits wait for the names, and from which these stream: {@code name/state/position}. */
    public static ServerFacts waiting(ServerFacts facts, String names, String... streaming) {
        List<WalSender> senders = Stream.of(streaming)
                .map(text -> text.split("/", 3))
                .map(words -> sender(words[0], words[1], Lsn.parse(words[2])))
                .toList();
        var sync = new SyncFacts(SyncNames.parse(names), true, CommitLevel.FLUSHED);
        return Altered.with(Altered.with(facts, "sync", sync), "senders", senders);
    }

    /** The same server with other replication slots. */
    public static ServerFacts withSlots(ServerFacts facts, ReplicationSlot... slots) {
        return SampleFacts.withSlots(facts, List.of(slots));
    }

    private static WalSender sender(String name, String state, Lsn reached) {
        Optional<Lsn> position = Optional.of(reached);
        return new WalSender("rep", name, Optional.empty(), "streaming", state, 1, position, position, position);
    }

    /** The same server, started so many hours later. */
    public static PostgresState startedLater(PostgresState state, int hours) {
        ServerFacts facts = ((PostgresState.Running) state).facts();
        return new PostgresState.Running(
                Altered.with(facts, "postmasterStart", facts.postmasterStart().plusHours(hours)));
    }

    public static PostgresState unresponsive(SystemIdentifier system, Role lastKnown, boolean stopRequested) {
        var state = lastKnown == Role.PRIMARY ? ControlData.State.IN_PRODUCTION : ControlData.State.IN_ARCHIVE_RECOVERY;
        return new PostgresState.Unresponsive(lastKnown, START, control(system, state), "it hangs", stopRequested);
    }

    public static ControlData control(SystemIdentifier system, ControlData.State state) {
        var timeline = new Timeline(3);
        return new ControlData(
                state,
                system,
                timeline,
                Lsn.parse("0/3000028"),
                new WalPosition(timeline, Lsn.NONE),
                Map.of("max_connections", 100));
    }

    /** The last record of a server that was stopped cleanly on timeline 3: it ends at {@code 0/3000000}. */
    public static ShutdownCheckpoint shutdown() {
        return new ShutdownCheckpoint(new Timeline(3), Lsn.parse("0/2FFFF88"), Lsn.parse("0/3000000"));
    }

    /** A standby that answers. */
    public static PeerAnswer peer(int timeline, String lsn, Tags tags) {
        return new PeerAnswer.Reached(
                false,
                Lsn.parse(lsn),
                Optional.of(new Timeline(timeline)),
                tags,
                false,
                Optional.empty(),
                false,
                Optional.empty(),
                Optional.empty());
    }

    /** A member that accepts writes. */
    public static PeerAnswer primaryPeer(int timeline, String lsn) {
        return new PeerAnswer.Reached(
                true,
                Lsn.parse(lsn),
                Optional.of(new Timeline(timeline)),
                Tags.NONE,
                false,
                Optional.empty(),
                false,
                Optional.empty(),
                Optional.empty());
    }

    /** The same standby, which tells how far it has replayed, and nobody finds the end of its log. */
    public static PostgresState withoutEndOfLog(PostgresState state) {
        ServerFacts facts = ((PostgresState.Running) state).facts();
        ReplayProgress replay = Altered.with(facts.replay().orElseThrow(), "complete", false);
        return new PostgresState.Running(Altered.with(facts, "replay", Optional.of(replay)));
    }

    /** A standby that should stream from the member and does not, with these pending restarts. */
    public static PostgresState disconnected(String from, MemberName me, PendingRestart... pending) {
        var upstream = new Upstream(from, from, 5432, Optional.of(SlotName.of(me.value())));
        ServerFacts facts =
                ((PostgresState.Running) standby(Views.SYSTEM, 3, "0/3000000", false, Optional.of(upstream))).facts();
        return new PostgresState.Running(Altered.with(facts, "pendingRestart", List.of(pending)));
    }

    /** A standby on timeline 3 that has received more than it has replayed. */
    public static PeerAnswer replaying(String received, String replayed, Tags tags) {
        return new PeerAnswer.Reached(
                false,
                Lsn.parse(received),
                Optional.of(new Timeline(3)),
                tags,
                false,
                Optional.of(Lsn.parse(replayed)),
                false,
                Optional.empty(),
                Optional.empty());
    }
}
