package io.regent.agent.decision.sync;

import io.regent.dcs.Fitness;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.postgres.ServerFacts;
import io.regent.postgres.SyncNames;
import io.regent.postgres.WalSender;
import io.regent.postgres.wal.Lsn;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A member that streams from this server and may be a synchronous standby.
 *
 * @param priority {@code sync_priority}, or the lowest for an unfit member
 * @param isElectable whether its tags allow promotion
 * @param isInSyncKey whether the sync key lists it
 * @param rank its {@code sync_state}: 0 for sync, 1 for quorum, 2 for potential, 3 for async
 * @param lsn its write, flush or replay LSN, according to {@code synchronous_commit}
 */
public record StreamingStandby(
        MemberName name, int priority, boolean isElectable, boolean isInSyncKey, int rank, Lsn lsn) {

    private static final Comparator<StreamingStandby> BEST_FIRST = Comparator.comparing(
                    StreamingStandby::isElectable, Comparator.reverseOrder())
            .thenComparing(Comparator.comparingInt(StreamingStandby::priority).reversed())
            .thenComparing(StreamingStandby::isInSyncKey, Comparator.reverseOrder())
            .thenComparingInt(StreamingStandby::rank)
            .thenComparing(StreamingStandby::lsn, Comparator.reverseOrder())
            .thenComparing(StreamingStandby::name);

    /**
     * The candidates for synchronous standby, best first. Being synchronous already outweighs the LSN, so that the
     * choice is stable under load.
     *
     * @param me the leader, which is never its own standby
     * @param inSyncKey the standbys in the sync key
     * @param maximumLag {@code maximum_lag_on_syncnode}, in bytes; zero or less for no limit
     */
    public static List<StreamingStandby> of(
            MemberName me, ServerFacts facts, List<Member> members, Set<MemberName> inSyncKey, long maximumLag) {
        List<StreamingStandby> streaming = members.stream()
                .filter(member -> mayBeSynchronous(member, me, members))
                .filter(member -> !streamsFromAnother(member, me, facts))
                .flatMap(member -> ifStreaming(member, facts, inSyncKey).stream())
                .toList();
        Lsn reference = streaming.size() > 1
                ? streaming.stream().map(StreamingStandby::lsn).reduce(Lsn.NONE, Lsn::max)
                : facts.flushed();
        return streaming.stream()
                .filter(streamingStandby ->
                        maximumLag <= 0 || streamingStandby.lsn().bytesBehind(reference) <= maximumLag)
                .sorted(BEST_FIRST)
                .toList();
    }

    /** All members that stream from this server and that PostgreSQL can tell apart, whatever their tags and lag; best first. */
    static List<StreamingStandby> all(
            MemberName me, ServerFacts facts, List<Member> members, Set<MemberName> inSyncKey) {
        return members.stream()
                .filter(member -> mayServeAsLastResort(member, me, members))
                .flatMap(member -> ifStreaming(member, facts, inSyncKey).stream())
                .sorted(BEST_FIRST)
                .toList();
    }

    /** Whether the member can be a synchronous standby if its tag {@code nosync} is ignored. */
    public static boolean mayServeAsLastResort(Member member, MemberName me, List<Member> members) {
        return member.isRunning() && canConfirm(member, me, members);
    }

    /** Whether the member may appear in {@code synchronous_standby_names}, regardless of its current upstream. */
    public static boolean mayBeSynchronous(Member member, MemberName me, List<Member> members) {
        return member.isRunning() && mayBeSynchronousOnceRunning(member, me, members);
    }

    /** Whether the member may appear in {@code synchronous_standby_names} once it is running, regardless of its current state. */
    static boolean mayBeSynchronousOnceRunning(Member member, MemberName me, List<Member> members) {
        return !member.tags().nosync() && canConfirm(member, me, members);
    }

    /**
     * The other members with the same standby name in PostgreSQL. None of them may be synchronous, because one's
     * acknowledgement would count for the other.
     */
    public static SortedSet<MemberName> membersWithSameStandbyName(
            MemberName name, MemberName me, List<Member> members) {
        return Stream.concat(Stream.of(me), members.stream().map(Member::name))
                .filter(other -> !other.equals(name)
                        && CommitGuarantee.caseFolded(other).equals(CommitGuarantee.caseFolded(name)))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * The streaming standbys in state sync or quorum that have acknowledged WAL up to an LSN.
     *
     * @param since that LSN, usually the flush LSN when {@code synchronous_standby_names} took effect
     */
    public static Set<String> confirmed(ServerFacts facts, Lsn since) {
        CommitGuarantee inForce = CommitGuarantee.of(facts.sync().names());
        return facts.senders().stream()
                .filter(StreamingStandby::isSynchronous)
                .filter(sender -> inForce.names().contains(SyncNames.lowerCase(sender.applicationName())))
                .filter(sender -> sender.confirmedLsn(facts.sync().level())
                        .filter(acknowledgedLsn -> acknowledgedLsn.compareTo(since) >= 0)
                        .isPresent())
                .map(sender -> SyncNames.lowerCase(sender.applicationName()))
                .collect(Collectors.toSet());
    }

    /** Whether the sender streams, in state sync or quorum. */
    static boolean isSynchronous(WalSender sender) {
        return sender.isStreaming() && rank(sender) <= 1;
    }

    private static Optional<StreamingStandby> ifStreaming(Member member, ServerFacts facts, Set<MemberName> inSyncKey) {
        return sender(facts, member.name())
                .filter(WalSender::isStreaming)
                .map(sender -> new StreamingStandby(
                        member.name(),
                        Fitness.isUnfit(member)
                                ? Integer.MIN_VALUE
                                : member.tags().syncPriority(),
                        member.tags().allowsPromotion(),
                        CommitGuarantee.caseFolded(inSyncKey).contains(CommitGuarantee.caseFolded(member.name())),
                        rank(sender),
                        sender.confirmedLsn(facts.sync().level()).orElse(Lsn.NONE)));
    }

    /**
     * Whether the member can confirm commits under a name of its own. A member named "*" is excluded, because that name
     * matches any standby in {@code synchronous_standby_names}.
     */
    private static boolean canConfirm(Member member, MemberName me, List<Member> members) {
        return !isSame(member.name(), me)
                && !member.tags().nostream()
                && !member.name().value().equals("*")
                && membersWithSameStandbyName(member.name(), me, members).isEmpty();
    }

    /**
     * Whether the member's {@code replicatefrom} upstream is streaming, so that the member is about to become a
     * cascading standby.
     */
    private static boolean streamsFromAnother(Member member, MemberName me, ServerFacts facts) {
        return member.tags()
                .replicatefrom()
                .filter(upstream -> !isSame(upstream, me))
                .flatMap(upstream -> sender(facts, upstream))
                .filter(WalSender::isStreaming)
                .isPresent();
    }

    private static Optional<WalSender> sender(ServerFacts facts, MemberName name) {
        return facts.senders().stream()
                .filter(sender -> sender.servesMember(name.value()))
                .max(Comparator.comparing(WalSender::isStreaming));
    }

    private static int rank(WalSender sender) {
        return switch (sender.syncState()) {
            case "sync" -> 0;
            case "quorum" -> 1;
            case "potential" -> 2;
            default -> 3;
        };
    }

    private static boolean isSame(MemberName one, MemberName other) {
        return one.value().equalsIgnoreCase(other.value());
    }
}
