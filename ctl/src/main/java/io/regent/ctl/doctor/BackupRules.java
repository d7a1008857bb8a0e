package io.regent.ctl.doctor;

import static io.regent.cluster.finding.Check.ARCHIVE_FOREIGN_TIMELINE;
import static io.regent.cluster.finding.Check.ARCHIVE_GAP;
import static io.regent.cluster.finding.Check.ARCHIVE_STUCK;
import static io.regent.cluster.finding.Check.BACKUPS_UNKNOWN;
import static io.regent.cluster.finding.Check.BACKUP_FAILED;
import static io.regent.cluster.finding.Check.BACKUP_OLD;
import static io.regent.cluster.finding.Check.RESTORE_IMPOSSIBLE;
import static io.regent.cluster.finding.Check.RESTORE_UNSUPPORTED;

import io.regent.cluster.doctor.DoctorFinding;
import io.regent.cluster.doctor.RemedyStep;
import io.regent.cluster.finding.Check;
import io.regent.ctl.doctor.observation.Observations;
import io.regent.ctl.output.BackupText;
import io.regent.dcs.Catalogue;
import io.regent.dcs.Cluster;
import io.regent.dcs.Member;
import io.regent.dcs.backup.ClusterBackups;
import io.regent.postgres.wal.Timeline;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Whether the cluster could be restored, as its members tell. */
final class BackupRules {

    static final List<Function<Observations, Optional<DoctorFinding>>> RULES = List.of(
            BackupRules::impossible,
            BackupRules::stuck,
            BackupRules::unsupported,
            BackupRules::foreignTimeline,
            BackupRules::old,
            BackupRules::failed,
            BackupRules::unknown,
            BackupRules::none,
            BackupRules::gap);

    private BackupRules() {}

    private static Optional<ClusterBackups> backups(Observations seen) {
        return seen.cluster()
                .seen()
                .map(ClusterBackups::of)
                .filter(backups -> !backups.notes().isEmpty());
    }

    private static Optional<Catalogue> catalogue(Observations seen) {
        return backups(seen).flatMap(ClusterBackups::catalogue);
    }

    private static RemedyStep takeOne(Observations seen) {
        return new RemedyStep(
                "take a base backup with the backup tool, or wait for backup.schedule; then check",
                new Remedies(seen).run("list", "-e").change());
    }

    /** Only for clusters from {@code regent init}: others often have backups that Regent does not know of. */
    private static Optional<DoctorFinding> none(Observations seen) {
        return seen.file().has("tls.directory")
                        && !seen.file().has("backup")
                        && backups(seen).isEmpty()
                ? Optional.of(new DoctorFinding(
                        Check.NO_BACKUP,
                        "no member has a backup section; replication does not protect against DROP TABLE",
                        new RemedyStep(
                                "add the section backup on each member, then run",
                                new Remedies(seen).run("reload", "--force").change())))
                : Optional.empty();
    }

    private static Optional<DoctorFinding> impossible(Observations seen) {
        return catalogue(seen)
                .flatMap(Catalogue::lack)
                .map(lack -> new DoctorFinding(RESTORE_IMPOSSIBLE, lack, takeOne(seen)));
    }

    private static Optional<DoctorFinding> stuck(Observations seen) {
        return backups(seen)
                .flatMap(ClusterBackups::archive)
                .flatMap(archive -> archive.stuckSince()
                        .map(since -> new DoctorFinding(
                                ARCHIVE_STUCK,
                                "since %s: %s"
                                        .formatted(
                                                BackupText.time(since),
                                                archive.words().orElse("")),
                                new RemedyStep(
                                        "on the primary, fix archive_command; PostgreSQL retries automatically",
                                        "psql -c 'SHOW archive_command'"))));
    }

    private static Optional<DoctorFinding> unsupported(Observations seen) {
        return backups(seen)
                .flatMap(_ -> seen.cluster().seen())
                .map(ClusterBackups::restoreObstacles)
                .filter(obstacles -> !obstacles.isEmpty())
                .map(obstacles -> new DoctorFinding(
                        RESTORE_UNSUPPORTED,
                        obstacles,
                        List.of(new RemedyStep(
                                "rehearse a manual restore with bootstrap.method, or remove the cause and check",
                                new Remedies(seen)
                                        .run("restore", "--to latest --check")
                                        .change()))));
    }

    /** The archive may have been listed between a promotion and its publication. */
    private static Optional<DoctorFinding> foreignTimeline(Observations seen) {
        Optional<Timeline> own =
                seen.cluster().seen().flatMap(Cluster::leaderMember).flatMap(Member::timeline);
        return catalogue(seen)
                .flatMap(Catalogue::foreignTimeline)
                .filter(foreign ->
                        own.filter(timeline -> timeline.number() >= foreign).isEmpty())
                .map(foreign -> new DoctorFinding(
                        ARCHIVE_FOREIGN_TIMELINE,
                        "a clone, a test restore or a manually promoted standby has archived timeline %d. WAL archiving can fail when this cluster reaches the same timeline"
                                .formatted(foreign),
                        new RemedyStep(
                                "find that server and give it an archive of its own, then move the files %08X* out of this archive"
                                        .formatted(foreign),
                                "psql -c 'SHOW archive_command'")));
    }

    private static Optional<DoctorFinding> old(Observations seen) {
        return catalogue(seen)
                .filter(Catalogue::tooOld)
                .flatMap(Catalogue::newest)
                .map(finished -> new DoctorFinding(
                        BACKUP_OLD,
                        "the newest base backup finished at %s, longer ago than backup.maximum_age"
                                .formatted(BackupText.time(finished)),
                        takeOne(seen)));
    }

    private static Optional<DoctorFinding> failed(Observations seen) {
        return backups(seen)
                .map(ClusterBackups::failures)
                .filter(failures -> !failures.isEmpty())
                .map(failures -> new DoctorFinding(
                        BACKUP_FAILED,
                        failures.entrySet().stream()
                                .map(failure -> "on %s at %s: %s"
                                        .formatted(
                                                failure.getKey(),
                                                BackupText.time(
                                                        failure.getValue().at()),
                                                failure.getValue().words()))
                                .toList(),
                        List.of(agentsLog("on the host of " + failures.firstKey()))));
    }

    private static RemedyStep agentsLog(String where) {
        return new RemedyStep(
                where + ", fix the error that the backup tool reports; the agent retries automatically",
                "journalctl -u regent | grep -i backup");
    }

    private static Optional<DoctorFinding> unknown(Observations seen) {
        Optional<DoctorFinding> unanswered = catalogue(seen)
                .flatMap(Catalogue::error)
                .map(words ->
                        new DoctorFinding(BACKUPS_UNKNOWN, words, agentsLog("on the member that manages backups")));
        return unanswered.or(() -> backups(seen)
                .filter(backups -> backups.entitled().isEmpty())
                .flatMap(ClusterBackups::leader)
                .map(leader -> new DoctorFinding(
                        BACKUPS_UNKNOWN,
                        "no standby manages backups, and the leader %s has no backup section".formatted(leader),
                        new RemedyStep(
                                "copy the backup section of the other members to %s, then run".formatted(leader),
                                new Remedies(seen).run("reload", "").change()))));
    }

    private static Optional<DoctorFinding> gap(Observations seen) {
        return catalogue(seen)
                .flatMap(catalogue -> catalogue
                        .olderGap()
                        .map(gap -> new DoctorFinding(
                                ARCHIVE_GAP,
                                "the WAL archive lacks " + gap,
                                new RemedyStep(
                                        "put the missing WAL back if you have a copy; then check the recovery window",
                                        new Remedies(seen).run("list", "-e").change()))));
    }
}
