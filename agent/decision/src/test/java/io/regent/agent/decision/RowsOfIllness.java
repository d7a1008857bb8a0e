package io.regent.agent.decision;

import io.regent.Altered;
import io.regent.agent.decision.Situations.Word;
import io.regent.agent.view.Crashes;
import io.regent.agent.view.Demotion;
import io.regent.agent.view.DiskSpace;
import io.regent.agent.view.FailedSessions;
import io.regent.agent.view.Outage;
import io.regent.agent.view.PeerAnswer;
import io.regent.agent.view.ServerHealth;
import io.regent.agent.view.Task;
import io.regent.agent.view.WriteCheck;
import io.regent.dcs.Defaults;
import io.regent.dcs.Tags;
import io.regent.postgres.PendingRestart;
import io.regent.postgres.PostgresState;
import io.regent.postgres.Role;
import io.regent.postgres.SampleFacts;
import io.regent.postgres.ServerFacts;
import io.regent.postgres.VolumeSpace;
import io.regent.settings.FencingSettings;
import io.regent.settings.LeaseTiming;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** The server runs or crashed, and is not well. */
final class RowsOfIllness {

    private static final ServerHealth DISK_STALLED = Vitals.with("diskUnresponsiveFor", Duration.ofSeconds(60));
    private static final ServerHealth CLOSED = Vitals.with("failedConnections", 6);
    private static final ServerHealth HUNG = postmaster(Optional.of(Duration.ofSeconds(10)));
    private static final ServerHealth JUST_STOPPED = postmaster(Optional.empty());

    private RowsOfIllness() {}

    static void addTo(DecisionTable table) {
        var roles = new LinkedHashMap<String, Word>();
        roles.put("Primary", views -> views.refusingLogin(Role.PRIMARY));
        roles.put("Standby", views -> views.refusingLogin(Role.STANDBY));
        table.add("The agent cannot log in: lease, server", Views::withoutAnswers, Situations.leases(), roles);
        table.add(
                "Not well: lease, illness, peers",
                Situations.NOTHING,
                Situations.some(Situations.leases(), "Claimed", "Held", "Vacant"),
                illnesses(),
                Situations.some(Situations.peers(), "not asked", "no answer", "equal"));
        table.add(
                "The primary's disk is full: lease, free space, peers",
                Situations.NOTHING,
                Situations.some(Situations.leases(), "Held"),
                fullDisks(),
                Situations.some(Situations.peers(), "not asked", "no answer", "equal"));
        table.add(
                "New sessions fail on the primary: what else is known",
                views -> views.asPrimary().whileLeaseIsMine(),
                failingSessions());
        table.add(
                "The link to the DCS keeps failing: lease, what else is known",
                Situations.NOTHING,
                Situations.some(Situations.leases(), "Claimed", "Vacant"),
                unstableLinks());
        table.add(
                "A standby does not stream: what else is known", views -> views.whileLeaseIsHeldBy("pg-1"), updates());
        table.add(
                "A standby rejects new sessions: what else is known",
                views -> views.whileLeaseIsHeldBy("pg-1")
                        .with(settings -> settings.defaults = Defaults.REGENT)
                        .with(Servers.disconnected("pg-1", views.me))
                        .withMember("pg-2", Map.of("restart_announced", true))
                        .with(rejectingFor(3)),
                rejections());
    }

    private static Map<String, Word> rejections() {
        var words = new LinkedHashMap<String, Word>();
        words.put("for 3 s", _ -> {});
        words.put("for 2 s", views -> views.with(rejectingFor(2)));
        words.put("since its start", views -> views.with(rejectingFor(12 * 3600)));
        words.put("by timeouts", views -> views.with(Vitals.sessionsFailFor(60)));
        words.put("paused", Views::paused);
        words.put("Patroni's defaults", views -> views.with(settings -> settings.defaults = Defaults.PATRONI));
        words.put("pg-3 is stopped", views -> views.withMember("pg-3", Map.of("state", "stopped")));
        return words;
    }

    private static ServerHealth rejectingFor(int seconds) {
        return Vitals.with(
                "failedSessions",
                Optional.of(new FailedSessions(false, true, "out of memory", Duration.ofSeconds(seconds))));
    }

    private static Map<String, Word> failingSessions() {
        var words = new LinkedHashMap<String, Word>();
        words.put("for 4 s", views -> sessionsFail(views, 4));
        words.put("for 5 s", views -> sessionsFail(views, 5));
        words.put("for 5 s, paused", views -> sessionsFail(views, 5).paused());
        words.put(
                "for 5 s, no proof",
                views -> sessionsFail(views, 5).withMember("pg-1", Map.of("conditions", List.of())));
        words.put(
                "for 5 s, after pg-3",
                views -> sessionsFail(views, 5)
                        .withMember(
                                "pg-3",
                                Map.of(
                                        "conditions",
                                        List.of(Map.of("type", "recent_session_failures", "detail", "x")))));
        words.put(
                "for 60 s, ttl 30",
                views -> sessionsFail(views, 60).with(settings -> settings.timing = LeaseTiming.DEFAULT));
        return words;
    }

    private static Views sessionsFail(Views views, int seconds) {
        return views.with(settings -> settings.timing =
                        new LeaseTiming(Duration.ofSeconds(5), Duration.ofSeconds(1), Duration.ofSeconds(1)))
                .with(Vitals.sessionsFailFor(seconds))
                .withMember("pg-1", RowsOfSynchronous.readyToLead("pg-3"));
    }

    private static Map<String, Word> updates() {
        var unloadable = Vitals.with("receiverFault", Optional.of("could not load library"));
        var update = new PendingRestart(PendingRestart.RELEASE, "15.18", "15.20");
        var updates = new LinkedHashMap<String, Word>();
        updates.put("updated", views -> views.with(Servers.disconnected("pg-1", views.me, update)));
        updates.put(
                "no library",
                views -> views.with(Servers.disconnected("pg-1", views.me)).with(unloadable));
        updates.put(
                "both",
                views -> views.with(Servers.disconnected("pg-1", views.me, update))
                        .with(unloadable));
        Map<String, Object> announced = Map.of("restart_announced", true);
        Function<Views, Views> ready = views -> views.with(Servers.disconnected("pg-1", views.me, update))
                .with(unloadable)
                .withMember("pg-2", announced);
        updates.put("announced", views -> ready.apply(views).withMember("pg-3", Map.of("restart_announced", false)));
        updates.put("pg-3 too", views -> ready.apply(views).withMember("pg-3", announced));
        updates.put("pg-0 too", views -> ready.apply(views).withMember("pg-0", announced));
        updates.put(
                "both, paused",
                views -> views.with(Servers.disconnected("pg-1", views.me, update))
                        .with(unloadable)
                        .paused());
        return updates;
    }

    private static Map<String, Word> illnesses() {
        var illnesses = new LinkedHashMap<String, Word>();
        illnesses.put("disk stalled", views -> views.asPrimary().with(DISK_STALLED));
        illnesses.put(
                "stalled, demoting",
                views -> views.asPrimary().with(DISK_STALLED).busyWith(Task.DEMOTE));
        illnesses.put(
                "stalled, paused", views -> views.asPrimary().with(DISK_STALLED).paused());
        illnesses.put("lets nobody in", views -> views.asPrimary().with(CLOSED));
        illnesses.put("told to stop", views -> views.with(Servers.unresponsive(Views.SYSTEM, Role.PRIMARY, true)));
        illnesses.put("stalled standby", views -> views.asStandby().with(DISK_STALLED));
        illnesses.put("standby just stopped", views -> views.asStandby().with(JUST_STOPPED));
        illnesses.put("hung standby", views -> views.asStandby().with(HUNG));
        illnesses.put("hung, paused", views -> views.asStandby().with(HUNG).paused());
        illnesses.put("hung, promoting", views -> views.asStandby().with(HUNG).busyWith(Task.PROMOTE));
        illnesses.put(
                "hung standby leader",
                views -> views.asStandbyOfRemote().inStandbyCluster().with(HUNG));
        illnesses.put("hung, restarting", views -> views.asPrimary().with(HUNG).busyWith(Task.RESTART));
        illnesses.put(
                "hung in switchover",
                views -> views.asPrimary()
                        .with(HUNG)
                        .busyWith(Task.DEMOTE)
                        .remembering(past -> past.demoting = Optional.of(Demotion.GRACEFUL)));
        illnesses.put("crashed again", views -> crashed(views, 5));
        illnesses.put("never comes up", views -> crashed(views, 9, 8, 7, 6, 5, 4, 3, 2, 1, 0));
        illnesses.put("crashed too often", views -> crashed(views, 400, 300, 200));
        illnesses.put(
                "gave up",
                views -> views.asStandby()
                        .remembering(past -> past.crashes = new Crashes(List.of(), Optional.of(Views.NOW))));
        return illnesses;
    }

    private static Map<String, Word> fullDisks() {
        long enough = 1L << 30;
        var disks = new LinkedHashMap<String, Word>();
        disks.put("standbys have space", views -> full(views, 10, enough));
        disks.put("standbys have little", views -> full(views, 10, enough - 1));
        disks.put("only just full", views -> full(views, 9, enough));
        disks.put("paused", views -> full(views, 10, enough).paused());
        disks.put(
                "turned off",
                views -> full(views, 10, enough)
                        .with(with -> with.fencing = new FencingSettings(
                                with.fencing.diskProbeTimeout(),
                                with.fencing.connectionFailures(),
                                with.fencing.crashes(),
                                false,
                                false)));
        return disks;
    }

    private static Views full(Views views, int seconds, long spareBytes) {
        var space = new DiskSpace(
                List.of(new VolumeSpace(VolumeSpace.DATA, 0, 1L << 40)),
                Optional.of(Duration.ofSeconds(seconds)),
                Optional.of(Duration.ZERO));
        Map<String, Object> room =
                Map.of("conditions", List.of(Map.of("type", "has_space", "detail", "x", "count", spareBytes)));
        var primary = (PostgresState.Running) views.asPrimary().view().postgres();
        ServerFacts sending = Servers.waiting(primary.facts(), "", "pg-1/async/0/3000000", "pg-3/async/0/3000000");
        return views.with(new PostgresState.Running(sending.with(SampleFacts.NO_SYNC)))
                .answered(given -> given.with(new WriteCheck.NotMade()))
                .withMember("pg-1", room)
                .withMember("pg-3", room)
                .with(Vitals.with("space", Optional.of(space)));
    }

    private static void crashed(Views views, int... secondsAgo) {
        Situations.crashedPrimary(views);
        var attempts = Arrays.stream(secondsAgo)
                .mapToObj(ago -> Views.NOW - Duration.ofSeconds(ago).toNanos())
                .toList();
        views.remembering(past -> past.crashes = new Crashes(attempts, Optional.empty()));
    }

    private static ServerHealth postmaster(Optional<Duration> hungFor) {
        return Altered.with(Vitals.with("postmasterHungFor", hungFor), "postmasterStopped", true);
    }

    private static Map<String, Word> unstableLinks() {
        var links = new LinkedHashMap<String, Word>();
        links.put("not asked", views -> outages(views, 4));
        links.put("stable standby", views -> outages(views, 4).withPeer("pg-1", stable("0/3000000")));
        links.put("within the budget", views -> outages(views, 3).withPeer("pg-1", stable("0/3000000")));
        links.put("standby lacks WAL", views -> outages(views, 4).withPeer("pg-1", stable("0/2FFFF00")));
        links.put("failed for all", views -> outages(views, 4).withPeer("pg-1", 3, "0/3000000"));
        links.put(
                "paused",
                views -> outages(views, 4).withPeer("pg-1", stable("0/3000000")).paused());
        links.put(
                "promoting",
                views -> outages(views, 4).withPeer("pg-1", stable("0/3000000")).busyWith(Task.PROMOTE));
        links.put(
                "primary",
                views -> outages(views, 4).withPeer("pg-1", stable("0/3000000")).asPrimary());
        return links;
    }

    private static Views outages(Views views, int count) {
        return views.asStandby()
                .remembering(past -> Collections.nCopies(count, Duration.ZERO)
                        .forEach(ago -> past.suffered(Outage.DEMOTED_REPEATEDLY, ago)));
    }

    private static PeerAnswer stable(String lsn) {
        return Altered.with((PeerAnswer.Reached) Servers.peer(3, lsn, Tags.NONE), "dcsStable", true);
    }
}
