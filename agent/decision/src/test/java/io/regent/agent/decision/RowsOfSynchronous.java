package io.regent.agent.decision;

import io.regent.agent.decision.Situations.Word;
import io.regent.agent.view.Answers;
import io.regent.agent.view.Outage;
import io.regent.agent.view.PeerAnswer;
import io.regent.agent.view.RewindMemory;
import io.regent.agent.view.SyncProgress;
import io.regent.agent.view.Task;
import io.regent.agent.view.UnconfirmedWal;
import io.regent.agent.view.WalEnd;
import io.regent.dcs.SynchronousMode;
import io.regent.dcs.Tags;
import io.regent.postgres.ControlData;
import io.regent.postgres.Divergence;
import io.regent.postgres.Role;
import io.regent.postgres.wal.Lsn;
import io.regent.postgres.wal.Timeline;
import io.regent.postgres.wal.WalPosition;
import io.regent.settings.SynchronousSettings;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Commits wait for standbys: what the leader does about it, who may race, and what comes before the first commit (T12a). */
public final class RowsOfSynchronous {

    private static final String HERE = "0/3000000";

    private RowsOfSynchronous() {}

    static void addTo(DecisionTable table) {
        table.add(
                "Synchronous leader: mode, what is", views -> views.asPrimary().whileLeaseIsMine(), modes(), duties());
        table.add(
                "Commits wait for pg-1: mode, who has proved its readiness, who answers",
                views -> unconfirmed(views.asPrimary().whileLeaseIsMine())
                        .remembering(past -> past.suffering(Outage.UNCONFIRMED, Duration.ofSeconds(20))),
                modes(),
                proofs(),
                answers());
        table.add("Synchronous race: mode, promise", views -> views.asStandby().withoutAnswers(), modes(), promises());
        table.add(
                "Synchronous winner: mode, promise",
                views -> views.asStandby().whileLeaseIsMine().withoutAnswers(),
                modes(),
                winners());
        table.add(
                "Synchronous winner whose promotion does not end, pg-3 has all of its log: mode, what is",
                views -> stuck(views.asStandby().whileLeaseIsMine().withPeer("pg-3", 3, HERE)),
                modes(),
                lettingIn());
        table.add(
                "Synchronous former primary, its WAL is in doubt: lease, server, what is known",
                views -> views.synchronous(new SynchronousSettings(SynchronousMode.QUORUM, false, 1, -1))
                        .promising("pg-2", 1, "pg-1", "pg-3")
                        .remembering(past -> past.walInDoubt = true),
                leasesOfFormerPrimary(),
                formerPrimaries(),
                evidence());
        table.add(
                "Synchronous race beside a primary that was left in a pause: sync key, this standby, pg-3",
                Situations::leftInPause,
                keysOfUnfenced(),
                attachments(),
                otherStandbys());
        table.add(
                "The same for an agent that has started since, without a leader for ttl: its upstream, pg-3",
                views -> views.asStandbyOf("pg-1")
                        .withoutMember("pg-1")
                        .synchronous(new SynchronousSettings(SynchronousMode.QUORUM, false, 1, -1))
                        .promising("pg-1", 1, "pg-2", "pg-3")
                        .remembering(past -> past.leaderlessFor = Optional.of(Views.TTL)),
                probes(),
                otherStandbys());
        table.add(
                "Synchronous standby that is to stop",
                views -> views.asStandbyOf("pg-1").whileLeaseIsHeldBy("pg-1").stopping(),
                modes(),
                promises());
    }

    private static Map<String, Word> modes() {
        var modes = new LinkedHashMap<String, Word>();
        modes.put("off", Situations.NOTHING);
        modes.put("on", views -> views.synchronous(new SynchronousSettings(SynchronousMode.ON, false, 1, -1)));
        modes.put("on, strict", views -> views.synchronous(new SynchronousSettings(SynchronousMode.ON, true, 1, -1)));
        modes.put("quorum", views -> views.synchronous(new SynchronousSettings(SynchronousMode.QUORUM, false, 1, -1)));
        return modes;
    }

    private static Map<String, Word> duties() {
        var duties = new LinkedHashMap<String, Word>();
        duties.put("nothing promised", views -> views.waitingFor("", "pg-1/async/" + HERE));
        duties.put("nobody promised", views -> views.promising("pg-2", 0).waitingFor("", "pg-1/async/" + HERE));
        duties.put("behind", views -> views.promising("pg-2", 0).waitingFor("\"pg-1\"", "pg-1/sync/0/2000000"));
        duties.put("caught up", views -> views.promising("pg-2", 0).waitingFor("\"pg-1\"", "pg-1/sync/" + HERE));
        duties.put(
                "names pending",
                views -> views.promising("pg-2", 0)
                        .waitingFor("\"pg-1\"", "pg-1/sync/" + HERE)
                        .withPendingNames());
        duties.put(
                "names bypassed",
                views -> views.promising("pg-2", 0, "pg-1")
                        .waitingFor("\"pg-1\"", "pg-1/sync/" + HERE)
                        .withBypassedNames());
        duties.put("settled", views -> views.promising("pg-2", 0, "pg-1").waitingFor("\"pg-1\"", "pg-1/sync/" + HERE));
        duties.put("standby gone", views -> views.promising("pg-2", 0, "pg-1").waitingFor("\"pg-1\""));
        duties.put(
                "standby gone, its agent too",
                views -> views.promising("pg-2", 0, "pg-1")
                        .waitingFor("\"pg-1\"")
                        .withoutAnswers());
        duties.put(
                "standby reconnects",
                views -> views.promising("pg-2", 0, "pg-1")
                        .waitingFor("\"pg-1\"")
                        .withPeer("pg-1", 3, HERE));
        duties.put("not kept", views -> views.promising("pg-2", 0, "pg-1").waitingFor("", "pg-1/async/" + HERE));
        duties.put("unconfirmed", RowsOfSynchronous::unconfirmed);
        return duties;
    }

    private static Map<String, Word> leasesOfFormerPrimary() {
        var leases = new LinkedHashMap<String, Word>();
        leases.put("DCS unreachable", Views::whileDcsIsSilent);
        leases.put("vacant", Views::whileLeaseIsVacant);
        leases.put(
                "vacant for ttl",
                views -> views.whileLeaseIsVacant().remembering(past -> past.leaderlessFor = Optional.of(Views.TTL)));
        leases.put("mine", Views::whileLeaseIsMine);
        leases.put("of pg-1", views -> views.whileLeaseIsHeldBy("pg-1"));
        leases.put("lost race", Views::whileLeaseIsLost);
        return leases;
    }

    private static Map<String, Word> formerPrimaries() {
        var servers = new LinkedHashMap<String, Word>();
        servers.put(
                "shut down",
                views -> views.stopped(ControlData.State.SHUT_DOWN)
                        .remembering(past -> past.lastRole = Optional.of(Role.PRIMARY)));
        servers.put("stopped as a standby", views -> views.stopped(ControlData.State.SHUT_DOWN_IN_RECOVERY));
        servers.put("standby", views -> views.asStandbyAt(3, HERE));
        return servers;
    }

    private static Map<String, Word> evidence() {
        var end = new WalEnd.Found(new WalPosition(new Timeline(3), Lsn.parse(HERE)));
        var evidence = new LinkedHashMap<String, Word>();
        evidence.put("nothing", Situations.NOTHING);
        evidence.put(
                "pg-1 lacks WAL",
                views -> views.answered(known -> known.with(end))
                        .withPeer("pg-1", 3, "0/2FFFF00")
                        .withDivergence(new Divergence.Inconclusive("timed out")));
        evidence.put(
                "pg-1 has all WAL",
                views -> views.answered(known -> known.with(end))
                        .withPeer("pg-1", 3, HERE)
                        .withDivergence(new Divergence.Inconclusive("timed out")));
        evidence.put(
                "diverged for good",
                views -> views.answered(known -> known.with(end))
                        .withPeer("pg-1", 4, "0/4000000")
                        .withDivergence(new Divergence.Diverged("0/2FFFF00"))
                        .remembering(past -> past.rewind = RewindMemory.INEFFECTIVE));
        return evidence;
    }

    private static Map<String, Word> keysOfUnfenced() {
        var on = new SynchronousSettings(SynchronousMode.ON, false, 1, -1);
        var quorum = new SynchronousSettings(SynchronousMode.QUORUM, false, 1, -1);
        var keys = new LinkedHashMap<String, Word>();
        keys.put("names me", views -> views.synchronous(on).promising("pg-1", 0, "pg-2"));
        keys.put("names nobody", views -> views.synchronous(on).promising("pg-1", 0));
        keys.put("one vote needed", views -> views.synchronous(quorum).promising("pg-1", 1, "pg-2", "pg-3"));
        keys.put(
                "the leader has a VIP",
                views -> views.synchronous(on)
                        .promising("pg-1", 0, "pg-2")
                        .remembering(past -> past.lastWithLeader = Optional.of(Views.seenBy("pg-2")
                                .withMember("pg-1", Map.of("pause", true, "vip", Map.of("10.0.0.10", "leader")))
                                .whileLeaseIsHeldBy("pg-1")
                                .view()
                                .cluster())));
        return keys;
    }

    private static Map<String, Word> attachments() {
        var attachments = new LinkedHashMap<String, Word>();
        attachments.put("streams", Situations.NOTHING);
        attachments.put("detached", views -> views.asStandbyAt(3, HERE));
        return attachments;
    }

    private static Map<String, Word> probes() {
        var probes = new LinkedHashMap<String, Word>();
        probes.put("not probed", views -> views.answered(_ -> Answers.NONE));
        probes.put("no primary", Situations.NOTHING);
        probes.put("a primary", views -> views.answered(known -> known.withFoundPrimary(true)));
        return probes;
    }

    private static Map<String, Word> otherStandbys() {
        var others = new LinkedHashMap<String, Word>();
        others.put("unreachable", Views::withoutAnswers);
        others.put("streams", views -> views.withPeer("pg-3", standby(HERE, false)));
        others.put("detached", views -> views.withPeer("pg-3", standby(HERE, true)));
        others.put("detached and ahead", views -> views.withPeer("pg-3", standby("0/3000100", true)));
        others.put("does not say", views -> views.withPeer("pg-3", 3, HERE));
        others.put(
                "its key says streams",
                views -> views.withMember("pg-3", Map.of("replication_state", "streaming"))
                        .withPeer("pg-3", 3, HERE));
        return others;
    }

    private static PeerAnswer standby(String lsn, boolean detached) {
        return new PeerAnswer.Reached(
                false,
                Lsn.parse(lsn),
                Optional.of(new Timeline(3)),
                Tags.NONE,
                false,
                Optional.empty(),
                true,
                Optional.of(detached),
                Optional.empty());
    }

    private static Map<String, Word> proofs() {
        var proofs = new LinkedHashMap<String, Word>();
        proofs.put("none", Situations.NOTHING);
        proofs.put("only pg-1", views -> views.withMember("pg-1", readyToLead("pg-3")));
        proofs.put(
                "both", views -> views.withMember("pg-1", readyToLead("pg-3")).withMember("pg-3", readyToLead("pg-1")));
        proofs.put(
                "both, pg-3 connects",
                views -> views.withMember("pg-1", readyToLead("pg-3"))
                        .withMember(
                                "pg-3",
                                Map.of(
                                        "conditions",
                                        List.of(Map.of("type", "can_follow", "about", "pg-1", "detail", "x")))));
        return proofs;
    }

    /** The fields of a standby that cannot connect to pg-2, and could succeed it or follow the other standby. */
    public static Map<String, Object> readyToLead(String other) {
        return Map.of(
                "failover_obstacles",
                List.of(),
                "conditions",
                List.of(
                        Map.of("type", "port_blocked", "about", "pg-2", "detail", "x"),
                        Map.of("type", "ready_to_lead", "about", "pg-2", "detail", "x"),
                        Map.of("type", "can_follow", "about", other, "detail", "x")));
    }

    private static Map<String, Word> answers() {
        var answers = new LinkedHashMap<String, Word>();
        answers.put("not asked", Situations.NOTHING);
        var silent = new PeerAnswer.Unreached("timed out");
        answers.put("nobody", views -> views.withPeer("pg-1", silent).withPeer("pg-3", silent));
        answers.put("pg-1", views -> views.withPeer("pg-1", 3, "0/2000000").withPeer("pg-3", silent));
        answers.put("pg-3", views -> views.withPeer("pg-3", 3, "0/2000000").withPeer("pg-1", silent));
        answers.put("pg-3 not asked", views -> views.withPeer("pg-1", silent));
        return answers;
    }

    /** The line to the standby that commits wait for has been cut for ten seconds. */
    private static Views unconfirmed(Views views) {
        long since = Views.NOW - Duration.ofSeconds(10).toNanos();
        return views.promising("pg-2", 0, "pg-1")
                .waitingFor("\"pg-1\"", "pg-1/sync/0/2000000")
                .remembering(past -> past.waitingCommits = Optional.of(new UnconfirmedWal(Lsn.parse(HERE), since)));
    }

    private static Map<String, Word> promises() {
        var promises = new LinkedHashMap<String, Word>();
        promises.put("none", Situations.NOTHING);
        promises.put("mine", views -> views.promising("pg-2", 0));
        promises.put("names me", views -> views.promising("pg-1", 0, "pg-2"));
        promises.put("names another", views -> views.promising("pg-1", 0, "pg-3"));
        promises.put("one vote needed", views -> views.promising("pg-1", 1, "pg-2", "pg-3"));
        return promises;
    }

    private static Views stuck(Views views) {
        return views.with(Situations.running(Task.PROMOTE, 300, true, Optional.empty()))
                .remembering(past -> past.suffering(Outage.NOT_PRIMARY, Duration.ofMinutes(5)));
    }

    private static Map<String, Word> lettingIn() {
        var steps = new LinkedHashMap<String, Word>();
        steps.put("nobody promised", views -> views.promising("pg-2", 0).waitingFor(""));
        steps.put("pg-1 promised", views -> views.promising("pg-2", 0, "pg-1").waitingFor("\"pg-1\""));
        steps.put("names set", views -> views.promising("pg-2", 0).waitingFor("\"pg-3\""));
        steps.put(
                "names pending",
                views -> views.promising("pg-2", 0).waitingFor("\"pg-3\"").withPendingNames());
        steps.put("pg-3 promised", views -> views.promising("pg-2", 0, "pg-3").waitingFor("\"pg-3\""));
        steps.put(
                "end not found",
                views -> views.promising("pg-2", 0)
                        .with(Servers.withoutEndOfLog(views.view().postgres())));
        return steps;
    }

    private static Map<String, Word> winners() {
        Map<String, Word> winners = promises();
        winners.put("mine, names set", views -> views.promising("pg-2", 0).waitingFor(""));
        winners.put(
                "names pending",
                views -> views.promising("pg-2", 0, "pg-1")
                        .waitingFor("\"pg-1\"")
                        .withPendingNames());
        winners.put("write lost", views -> views.promising("pg-1", 0, "pg-2").after(SyncProgress.NONE.afterFailure()));
        winners.put(
                "given",
                views -> views.promising("pg-2", 0, "pg-1")
                        .waitingFor("\"pg-1\"")
                        .after(SyncProgress.NONE.with(Optional.empty())));
        return winners;
    }
}
