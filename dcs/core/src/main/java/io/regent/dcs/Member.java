package io.regent.dcs;

import io.regent.postgres.wal.Lsn;
import io.regent.postgres.wal.Timeline;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** A member and its member key. Methods without a comment are shorthands for the fields that {@link MemberData} describes. */
public record Member(MemberName name, MemberData data) {

    /** From the fields of a JSON object. */
    public Member(MemberName name, Map<String, ?> json) {
        this(name, MemberData.read(json));
    }

    public Optional<String> connUrl() {
        return data.connUrl();
    }

    /** Where the member's server listens, from {@link #connUrl()}. */
    public Optional<HostPort> address() {
        return connUrl().flatMap(HostPort::ofUrl);
    }

    public Optional<String> apiUrl() {
        return data.apiUrl();
    }

    public Optional<String> site() {
        return data.site();
    }

    /** Whether the member is in the site; true of every member if none is asked for. */
    public boolean matchesSite(Optional<String> wanted) {
        return wanted.isEmpty() || wanted.equals(site());
    }

    public Optional<String> pgbouncer() {
        return data.pgbouncer();
    }

    public Optional<String> pgbouncerProblem() {
        return data.pgbouncerProblem();
    }

    public Optional<String> state() {
        return data.state();
    }

    /** Whether the member reports that its server runs. */
    public boolean isRunning() {
        return isIn(MemberState.RUNNING);
    }

    /** Whether the member reports that its server runs as a primary. */
    public boolean isRunningPrimary() {
        return isRunning() && role().equals(Optional.of(MemberRole.PRIMARY));
    }

    /** Whether the member has published one of these states. */
    public boolean isIn(MemberState... states) {
        Optional<String> published = state();
        return Stream.of(states).anyMatch(state -> published.equals(Optional.of(state.text())));
    }

    public Optional<MemberRole> role() {
        return data.role().flatMap(MemberRole::of);
    }

    /** Whether the member reads the leader's LSN from {@code optime/leader}, as Patroni did before 2.1.0. */
    public boolean readsLegacyOptime() {
        return data.version()
                .filter(version -> version.matches("(0|1|2\\.0)(\\..*)?"))
                .isPresent();
    }

    /** The end of the member's WAL. */
    public Optional<Lsn> walLsn() {
        return data.xlogLocation();
    }

    public Optional<Lsn> receiveLsn() {
        return data.receiveLsn();
    }

    public Optional<Lsn> replayLsn() {
        return data.replayLsn();
    }

    /** How an operator has paused or delayed WAL replay, as a phrase that follows the member's name; empty if replay is neither paused nor delayed. */
    public Optional<String> replayPauseOrDelay() {
        return data.replayPaused()
                ? Optional.of("has its replay paused")
                : data.replayDelay().map("has recovery_min_apply_delay = "::concat);
    }

    public Optional<Timeline> timeline() {
        return data.timeline();
    }

    public Optional<String> replicationState() {
        return data.replicationState();
    }

    /** Whether the member receives WAL by streaming replication. */
    public boolean isStreaming() {
        return replicationState().filter("streaming"::equals).isPresent();
    }

    /** The progress of the member's clone, rewind or similar work; otherwise that of a restore or base backup that runs alongside its server. */
    public Optional<Progress> progress() {
        return data.progress().or(data::restore).or(() -> data.backup().flatMap(BackupStatus::progress));
    }

    /** Whether this member is running {@code pg_rewind} with the given member as the source. */
    public boolean rewindsFrom(MemberName source) {
        return progress()
                .filter(progress -> progress.work().equals("rewind"))
                .flatMap(Progress::source)
                .equals(Optional.of(source.value()));
    }

    public Optional<String> stuck() {
        return data.stuck();
    }

    public Optional<String> problem() {
        return data.problem();
    }

    public Optional<String> vipProblem() {
        return data.vipProblem();
    }

    /** Why the member could not hold the leader's virtual IP. A problem with the readers' virtual IP alone does not count. */
    public Optional<String> leaderVipProblem() {
        return vipProblem().filter(_ -> data.cannotHoldVip());
    }

    /** Whether an empty list of conditions means that nothing is wrong. It means nothing for Patroni, and for Regent 0.4.0. */
    public boolean publishesConditions() {
        return data.conditions().isPresent();
    }

    public List<Condition> conditions() {
        return data.conditions().orElse(List.of());
    }

    /** The condition of this type that concerns the member itself. */
    public Optional<Condition> condition(ConditionType type) {
        return conditionsAbout(Optional.empty())
                .filter(found -> found.type() == type)
                .findFirst();
    }

    /** The condition of this type that the member has found on another one. */
    public Optional<Condition> condition(ConditionType type, MemberName about) {
        return conditionsAbout(Optional.of(about))
                .filter(found -> found.type() == type)
                .findFirst();
    }

    public boolean has(ConditionType type) {
        return condition(type).isPresent();
    }

    public boolean has(ConditionType type, MemberName about) {
        return condition(type, about).isPresent();
    }

    /** The other members on which this one has found a condition of this type. */
    public List<MemberName> subjectsOf(ConditionType type) {
        return conditions().stream()
                .filter(found -> found.type() == type)
                .flatMap(found -> found.about().stream())
                .toList();
    }

    /** Whether the member is the leader, and commits wait for standbys that do not confirm them. */
    public boolean commitsWait() {
        return has(ConditionType.SYNC_STANDBY);
    }

    public List<MemberName> stalledStandbys() {
        return subjectsOf(ConditionType.STREAM_STALLED);
    }

    public List<MemberName> largePacketLoss() {
        return subjectsOf(ConditionType.LARGE_PACKETS_LOST);
    }

    /** Why clients cannot commit, if the member is the leader and its state and role do not show that. */
    public Optional<WritesBlocked> writesBlocked() {
        return firstThatBlocksWrites(conditionsAbout(Optional.empty()));
    }

    /** Why writes are blocked on the given leader, as this standby has learned from the leader's REST API or PostgreSQL. */
    public Optional<WritesBlocked> writesBlockedOn(MemberName leader) {
        return firstThatBlocksWrites(conditionsAbout(Optional.of(leader))
                .filter(found -> found.type() != ConditionType.PRIMARY_UNREACHABLE));
    }

    /** Whether this member is a standby that receives no WAL, and reaches neither the REST API nor the PostgreSQL of the given leader. */
    public boolean cannotReach(MemberName leader) {
        return has(ConditionType.PRIMARY_UNREACHABLE, leader) || has(ConditionType.LEADER_UNREACHABLE, leader);
    }

    /** Whether this member cannot connect to the PostgreSQL port of the given leader. */
    public boolean findsPortBlocked(MemberName leader) {
        return has(ConditionType.PORT_BLOCKED, leader);
    }

    public Optional<Long> spareBytes() {
        return condition(ConditionType.HAS_SPACE).flatMap(Condition::count);
    }

    /** Whether the member's agent is Regent, and not Patroni. */
    public boolean isRegent() {
        return data.regent().isPresent();
    }

    public Optional<List<String>> failoverObstacles() {
        return data.failoverObstacles();
    }

    public boolean replacesData() {
        return data.replacesData();
    }

    public boolean keepsShortLease() {
        return data.shortLease();
    }

    public boolean knowsSurvive() {
        return data.knowsSurvive();
    }

    public Tags tags() {
        return data.tags().isEmpty() ? Tags.NONE : new Tags(data.tags());
    }

    public boolean pause() {
        return data.pause();
    }

    public boolean pendingRestart() {
        return data.pendingRestart();
    }

    /** Whether the leader has not yet completed the checkpoint after its promotion. Until it has, {@code pg_rewind} must not use it as a source. */
    public boolean needsCheckpoint() {
        return !data.checkpointAfterPromote().orElse(true);
    }

    private Stream<Condition> conditionsAbout(Optional<MemberName> subject) {
        return conditions().stream().filter(found -> found.about().equals(subject));
    }

    private static Optional<WritesBlocked> firstThatBlocksWrites(Stream<Condition> conditions) {
        return conditions
                .filter(found -> found.type().blocksWrites())
                .map(found -> new WritesBlocked(found.type(), found.detail()))
                .findFirst();
    }
}
