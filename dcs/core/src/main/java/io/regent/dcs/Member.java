package io.regent.dcs;

import io.regent.postgres.wal.Lsn;
import io.regent.postgres.wal.Timeline;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A member as it published itself. Whatever it wrote is kept, what it did not write is absent, and a field of the
 * wrong type counts as absent.
 *
 * @param data the fields of the record, in the writer's order
 */
public record Member(MemberName name, Map<String, Object> data) {

    public Member {
        data = Collections.unmodifiableMap(new LinkedHashMap<>(data));
    }

    /** {@code postgres://host:port/dbname}, without credentials. */
    public Optional<String> connUrl() {
        return text("conn_url");
    }

    /** Where the member's server listens, from {@link #connUrl()}. */
    public Optional<HostPort> address() {
        return connUrl().flatMap(HostPort::ofUrl);
    }

    /** Where the member answers {@code GET} with its status; ends in {@code /patroni}. */
    public Optional<String> apiUrl() {
        return text("api_url");
    }

    /** The data centre, availability zone or other failure domain that the member runs in. */
    public Optional<String> site() {
        return text("site");
    }

    /** Whether the member is in the site; true of every member if none is asked for. */
    public boolean matchesSite(Optional<String> wanted) {
        return wanted.isEmpty() || wanted.equals(site());
    }

    /** Where the console of the PgBouncer beside the member is, as {@code host:port}; absent when it does not look after poolers. */
    public Optional<String> pgbouncer() {
        return text("pgbouncer");
    }

    /** Why a PgBouncer that the member looks after does not lead its clients to the primary; empty when all do. */
    public Optional<String> pgbouncerProblem() {
        return text("pgbouncer_problem");
    }

    /** The words of {@link MemberState}, or whatever another product wrote. */
    public Optional<String> state() {
        return text("state");
    }

    /** Whether the member says that its server runs. */
    public boolean isRunning() {
        return isIn(MemberState.RUNNING);
    }

    /** Whether the member has published one of these states. */
    public boolean isIn(MemberState... states) {
        Optional<String> published = state();
        return Stream.of(states).anyMatch(state -> published.equals(Optional.of(state.words())));
    }

    public Optional<MemberRole> role() {
        return text("role").flatMap(MemberRole::of);
    }

    /** Whether it looks for the leader's position in {@code optime/leader}, as Patroni did before 2.1.0. */
    public boolean readsLegacyOptime() {
        return text("version")
                .filter(version -> version.matches("(0|1|2\\.0)(\\..*)?"))
                .isPresent();
    }

    /** The end of the member's log. */
    public Optional<Lsn> walPosition() {
        return lsn("xlog_location");
    }

    public Optional<Lsn> receiveLsn() {
        return lsn("receive_lsn");
    }

    public Optional<Lsn> replayLsn() {
        return lsn("replay_lsn");
    }

    /** How an operator holds its replay back, in words that follow its name; empty when nobody does. */
    public Optional<String> replayHold() {
        return isTrue("replay_paused")
                ? Optional.of("has its replay paused")
                : text("replay_delay").map("has recovery_min_apply_delay = "::concat);
    }

    public Optional<Timeline> timeline() {
        return number("timeline").filter(number -> number > 0).map(number -> new Timeline(number.intValue()));
    }

    /** {@code streaming} or {@code in archive recovery}. */
    public Optional<String> replicationState() {
        return text("replication_state");
    }

    /** Whether its standby receives WAL by streaming replication. */
    public boolean isStreaming() {
        return replicationState().filter("streaming"::equals).isPresent();
    }

    /** How far long work is, field by field: what keeps its server away, else a restore or a backup beside it. Empty when there is none. */
    public Map<String, Object> progress() {
        Object ofBackup = data.get("backup") instanceof Map<?, ?> note ? note.get("progress") : null;
        return data.getOrDefault("progress", data.getOrDefault("restore", ofBackup)) instanceof Map<?, ?> map
                ? named(map)
                : Map.of();
    }

    /** Whether it runs {@code pg_rewind} with that member as the source. */
    public boolean rewindsFrom(MemberName source) {
        Map<String, Object> progress = progress();
        return "rewind".equals(progress.get("work")) && source.value().equals(progress.get("source"));
    }

    /** Why its server, a standby that runs, does not get on by itself; empty when it does. */
    public Optional<String> stuck() {
        return text("stuck");
    }

    /** What is wrong with its server, or with work on it that is tried again; empty when nothing is. */
    public Optional<String> problem() {
        return text("problem");
    }

    /** Why its host lacks a virtual IP that it should have, could not hold one, or has one that it should not. */
    public Optional<String> vipProblem() {
        return text("vip_problem");
    }

    /** Why it could not hold the leader's virtual IP. A problem with the readers' virtual IP alone does not count. */
    public Optional<String> leaderVipProblem() {
        return vipProblem().filter(_ -> isTrue("cannot_hold_vip"));
    }

    /** Why its server refuses new connections of applications: they have used up {@code max_connections}. */
    public Optional<String> connectionsProblem() {
        return text("connections_problem");
    }

    /** Whether it leads, and its clients wait for standbys that do not confirm their commits. */
    public boolean commitsWait() {
        return isTrue("commits_wait");
    }

    /** Why clients cannot commit, where it leads and its state and role do not show that. */
    public Optional<WritesBlocked> writesBlocked() {
        return WritesBlocked.read(data.get(WritesBlocked.FIELD));
    }

    /** The cause that it, as a standby, has learned from that leader's REST API or PostgreSQL. */
    public Optional<WritesBlocked> writesBlockedOn(MemberName leader) {
        return data.get(WritesBlocked.PROBED_FIELD) instanceof Map<?, ?> byLeader
                ? WritesBlocked.read(byLeader.get(leader.value()))
                : Optional.empty();
    }

    /** Whether it is a standby that gets no WAL, and reaches neither the REST API nor the PostgreSQL of that leader. */
    public boolean cannotReach(MemberName leader) {
        return text("unreachable_leader").filter(leader.value()::equals).isPresent();
    }

    /** Whether it reaches the REST API of that leader, but cannot connect to its PostgreSQL port. Published only while commits wait there. */
    public boolean findsPortBlocked(MemberName leader) {
        return text("blocked_port_of").filter(leader.value()::equals).isPresent();
    }

    /** The free bytes on its fullest volume, which a standby publishes only while the leader's disk is full. */
    public Optional<Long> spareBytes() {
        return number("spare_bytes");
    }

    /** Whether its agent is Regent, and not Patroni. */
    public boolean isRegent() {
        return text("regent").isPresent();
    }

    /** The other standbys that it reaches, which it says when commits wait on the leader. */
    public List<MemberName> reaches() {
        return data.get("reaches") instanceof List<?> names
                ? names.stream()
                        .map(String::valueOf)
                        .filter(name -> !name.isBlank())
                        .map(MemberName::new)
                        .toList()
                : List.of();
    }

    /** Why its own agent would not enter the leader race, one word for each cause. Absent if it does not check that, as with Patroni. */
    public Optional<List<String>> failoverObstacles() {
        return data.get("failover_obstacles") instanceof List<?> causes
                ? Optional.of(causes.stream().map(String::valueOf).toList())
                : Optional.empty();
    }

    /** Whether its data are being replaced by a new copy, or are about to be, so that it has none that count. */
    public boolean replacesData() {
        return isTrue("replaces_data");
    }

    /** Whether it knows that the cluster's {@code ttl} is below Patroni's least, and can keep such a lease. */
    public boolean keepsShortLease() {
        return isTrue("short_lease");
    }

    /** Whether its agent applies the setting {@code survive}; published only while that is set. */
    public boolean knowsSurvive() {
        return isTrue("knows_survive");
    }

    public Tags tags() {
        return data.get("tags") instanceof Map<?, ?> map ? new Tags(named(map)) : Tags.NONE;
    }

    public boolean pause() {
        return isTrue("pause");
    }

    public boolean pendingRestart() {
        return isTrue("pending_restart");
    }

    /** Whether the leader still owes the checkpoint after its promotion, before which no rewind from it may start. */
    public boolean owesCheckpoint() {
        return Boolean.FALSE.equals(data.get("checkpoint_after_promote"));
    }

    private Optional<String> text(String field) {
        return data.get(field) instanceof String text && !text.isEmpty() ? Optional.of(text) : Optional.empty();
    }

    private Optional<Long> number(String field) {
        return data.get(field) instanceof Number number ? Optional.of(number.longValue()) : Optional.empty();
    }

    private Optional<Lsn> lsn(String field) {
        return number(field).map(Lsn::new);
    }

    private boolean isTrue(String field) {
        return Boolean.TRUE.equals(data.get(field));
    }

    private static Map<String, Object> named(Map<?, ?> map) {
        var named = new LinkedHashMap<String, Object>();
        map.forEach((key, value) -> named.put(String.valueOf(key), value));
        return named;
    }
}
