package io.regent.ctl.doctor;

import static io.regent.ctl.doctor.finding.Check.COMMITS_WAIT;
import static io.regent.ctl.doctor.finding.Check.FAILSAFE_OFF;
import static io.regent.ctl.doctor.finding.Check.LAG_LIMIT;
import static io.regent.ctl.doctor.finding.Check.NO_CANDIDATE;
import static io.regent.ctl.doctor.finding.Check.NO_LEADER;
import static io.regent.ctl.doctor.finding.Check.PAUSED;
import static io.regent.ctl.doctor.finding.Check.RESTORE_OPEN;
import static io.regent.ctl.doctor.finding.Check.ROLLOUT_OPEN;
import static io.regent.ctl.doctor.finding.Check.STANDBY_UNFIT;
import static io.regent.ctl.doctor.finding.Check.UPGRADE_OPEN;
import static io.regent.settings.ClusterSettings.DEFAULT_MAXIMUM_LAG_ON_FAILOVER;

import io.regent.ctl.doctor.finding.Finding;
import io.regent.ctl.doctor.finding.RemedyStep;
import io.regent.ctl.doctor.observation.Observations;
import io.regent.dcs.Cluster;
import io.regent.dcs.Drain;
import io.regent.dcs.Fitness;
import io.regent.dcs.Member;
import io.regent.dcs.SynchronousMode;
import io.regent.dcs.TakeoverObstacle;
import io.regent.dcs.operation.RestoreRecord;
import io.regent.dcs.operation.RolloutRun;
import io.regent.dcs.operation.UpgradeRecord;
import io.regent.postgres.wal.ByteCount;
import io.regent.settings.ShortLease;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Whether the cluster gets over the loss of its leader, and of its DCS. */
final class FailoverRules {

    static final List<Function<Observations, Optional<Finding>>> RULES = List.of(
            FailoverRules::leader,
            FailoverRules::candidate,
            FailoverRules::unfit,
            FailoverRules::waitingCommits,
            FailoverRules::restore,
            FailoverRules::rollout,
            FailoverRules::upgrade,
            FailoverRules::paused,
            FailoverRules::failsafe,
            FailoverRules::lagLimit);

    private FailoverRules() {}

    private static Optional<Finding> leader(Observations seen) {
        return seen.cluster()
                .seen()
                .filter(cluster -> cluster.leaderMember().isEmpty())
                .map(cluster -> new Finding(
                        NO_LEADER,
                        cluster.members().isEmpty()
                                ? "the DCS has no member at "
                                        + seen.site().path().prefix()
                                : cluster.leader()
                                        .map(name -> name + " holds the leader lease but has no member key in the DCS")
                                        .orElse("no member holds the leader lease"),
                        new RemedyStep("see why", seen.site().program() + " explain --since 15m")));
    }

    private static Optional<Finding> candidate(Observations seen) {
        Optional<Cluster> led =
                seen.cluster().seen().filter(cluster -> cluster.leaderMember().isPresent());
        if (led.isEmpty()) {
            return Optional.empty();
        }
        var evidence = new ArrayList<String>();
        var remedy = new ArrayList<RemedyStep>();
        long limit = seen.settings().maximumLagOnFailover();
        for (Member member : led.get().members()) {
            if (led.get().isLedBy(member.name())) {
                continue;
            }
            Optional<TakeoverObstacle> obstacle = TakeoverObstacle.inRecord(
                            member, led.get().failoverReference(), limit)
                    .findFirst();
            if (obstacle.isEmpty()) {
                return Optional.empty();
            }
            evidence.add(member.name() + ": " + obstacle.get().words());
            remedy.add(remedy(member, obstacle.get(), seen));
        }
        if (evidence.isEmpty()) {
            evidence.add(led.get().leader().orElseThrow() + " is the only member");
            remedy.add(new RemedyStep(
                    "add a replica on another host, with the same scope and a different name",
                    "systemctl enable --now regent"));
        }
        return Optional.of(new Finding(NO_CANDIDATE, evidence, remedy));
    }

    private static RemedyStep remedy(Member member, TakeoverObstacle obstacle, Observations seen) {
        if (Drain.isOnlyObstacle(member.tags())) {
            return new RemedyStep(
                    "end its drain",
                    "%s member undrain %s".formatted(seen.site().program(), member.name()));
        }
        return obstacle instanceof TakeoverObstacle.Tagged(String _, String instead)
                ? new RemedyStep(
                        new Remedies(seen).on(member.name(), "tags." + instead.replaceFirst(":.*", "")),
                        "tags:\n  " + instead)
                : new RemedyStep(
                        "see why", "%s explain %s".formatted(seen.site().program(), member.name()));
    }

    private static Optional<Finding> unfit(Observations seen) {
        var evidence = new ArrayList<String>();
        var remedy = new ArrayList<RemedyStep>();
        for (Member member : seen.cluster().seen().map(Cluster::members).orElse(List.of())) {
            Fitness.sentence(member).ifPresent(evidence::add);
            Fitness.of(member).findings().keySet().forEach(cause -> remedy.add(makeFit(member, cause, seen)));
            Fitness.missingSlots(member)
                    .ifPresent(_ -> remedy.add(new RemedyStep(
                            "on the host of %s, see why".formatted(member.name()),
                            "journalctl -u regent | grep 'logical slots'")));
        }
        return Finding.ifAny(STANDBY_UNFIT, evidence, remedy);
    }

    private static RemedyStep makeFit(Member member, Fitness.Cause cause, Observations seen) {
        UnaryOperator<String> command = word -> "%s %s %s %s"
                .formatted(seen.site().program(), word, seen.site().path().scope(), member.name());
        return switch (cause) {
            case COLLATION ->
                new RemedyStep(
                        "install the primary's locales and versions of glibc and ICU there, then",
                        command.apply("restart"));
            case LIBRARY -> new RemedyStep("install the extension's package there, then", command.apply("reload"));
            case CHECKSUM -> new RemedyStep("check the storage there, then replace the data", command.apply("reinit"));
            case DISK ->
                new RemedyStep(
                        "free or add disk space there; in the data directory", "df -h . pg_wal/ && df -i . pg_wal/");
            case REPLICATION ->
                new RemedyStep(
                        "let the other members reach its PostgreSQL port and log in for replication; the leader retries within seconds",
                        seen.site().program() + " list");
        };
    }

    private static Optional<Finding> waitingCommits(Observations seen) {
        return seen.cluster()
                .seen()
                .flatMap(Cluster::leaderMember)
                .filter(Member::commitsWait)
                .map(leader -> new Finding(
                        COMMITS_WAIT,
                        leader.name() + ": " + leader.problem().orElse("commits wait"),
                        new RemedyStep(
                                "check the state of the synchronous standbys",
                                seen.site().program() + " list")));
    }

    private static Optional<Finding> rollout(Observations seen) {
        return seen.cluster()
                .seen()
                .flatMap(cluster -> RolloutRun.in(cluster).underWay())
                .map(words -> new Finding(
                        ROLLOUT_OPEN,
                        words,
                        new RemedyStep("show its steps", seen.site().program() + " operation status")));
    }

    private static Optional<Finding> upgrade(Observations seen) {
        return seen.cluster()
                .seen()
                .flatMap(cluster -> UpgradeRecord.in(cluster).underWay())
                .map(words -> new Finding(
                        UPGRADE_OPEN,
                        words,
                        new RemedyStep(
                                "show its state and the next commands",
                                seen.site().program() + " upgrade status")));
    }

    private static Optional<Finding> restore(Observations seen) {
        return seen.cluster()
                .seen()
                .flatMap(cluster -> RestoreRecord.in(cluster).underWay())
                .map(words -> new Finding(
                        RESTORE_OPEN,
                        words,
                        new RemedyStep(
                                "show its state and the next command",
                                seen.site().program() + " restore")));
    }

    private static Optional<Finding> paused(Observations seen) {
        boolean restores = seen.cluster()
                .seen()
                .map(RestoreRecord::in)
                .filter(RestoreRecord::ownsPause)
                .isPresent();
        return seen.isLive() && !restores && seen.settings().paused()
                ? Optional.of(new Finding(PAUSED, "pause: true", new Remedies(seen).run("resume", "")))
                : Optional.empty();
    }

    private static Optional<Finding> failsafe(Observations seen) {
        if (!seen.knowsShared() || seen.settings().failsafe()) {
            return Optional.empty();
        }
        RemedyStep remedy = new Remedies(seen).share(new SuggestedSetting("failsafe_mode", true));
        Duration ttl = seen.settings().preferredTtl();
        String found = ShortLease.isShort(ttl)
                ? ("ttl is %d s and failsafe_mode is off: an election in the DCS, a slow disk there or a"
                                + " defragmentation of etcd can outlast the leader lease")
                        .formatted(ttl.toSeconds())
                : "failsafe_mode is off: without the DCS the primary becomes read-only, even if all members are healthy";
        return Optional.of(new Finding(FAILSAFE_OFF, found, remedy));
    }

    private static Optional<Finding> lagLimit(Observations seen) {
        return seen.settings().synchronous().mode() == SynchronousMode.OFF ? lowLagLimit(seen) : writtenLagLimit(seen);
    }

    private static Optional<Finding> writtenLagLimit(Observations seen) {
        return seen.cluster()
                .seen()
                .flatMap(Cluster::config)
                .filter(config ->
                        config.value().limitsLagOnFailover() && !config.value().isStandbyCluster())
                .map(_ -> new Finding(
                        LAG_LIMIT,
                        ("maximum_lag_on_failover is set to %s: after a stall of replication, standbys that have every acknowledged commit"
                                        + " can exceed it, and none is promoted. Without the setting, unacknowledged WAL does not count as lag")
                                .formatted(ByteCount.words(seen.settings().maximumLagOnFailover())),
                        new Remedies(seen).share(new SuggestedSetting("maximum_lag_on_failover", "null"))));
    }

    private static Optional<Finding> lowLagLimit(Observations seen) {
        long limit = seen.settings().maximumLagOnFailover();
        return limit < DEFAULT_MAXIMUM_LAG_ON_FAILOVER
                ? Optional.of(new Finding(
                        LAG_LIMIT,
                        "maximum_lag_on_failover is %s: a busy primary writes more WAL than that in one HA cycle"
                                .formatted(ByteCount.words(limit)),
                        new Remedies(seen)
                                .share(new SuggestedSetting(
                                        "maximum_lag_on_failover", DEFAULT_MAXIMUM_LAG_ON_FAILOVER))))
                : Optional.empty();
    }
}
