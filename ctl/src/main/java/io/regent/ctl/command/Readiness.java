package io.regent.ctl.command;

import io.regent.ctl.output.Roles;
import io.regent.ctl.session.CommandContext;
import io.regent.ctl.session.MemberApis;
import io.regent.ctl.session.MemberApis.Patience;
import io.regent.ctl.session.RecordedCluster;
import io.regent.ctl.session.Refusal;
import io.regent.dcs.Cluster;
import io.regent.dcs.Deadline;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.dcs.MemberState;
import io.regent.restapi.client.RestAnswer.Replied;
import io.regent.transport.json.Json;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Waits until the members of a cluster are well: one leads, and the others stream from it and have what it had. They are asked themselves, for what
 * they have recorded is as old as their last cycle. While the store is silent, nobody is well.
 */
final class Readiness {

    private static final Duration POLL = Duration.ofMillis(300);

    private static final String REPLAYED = "replayed_location";
    /** After so long it is told what is waited for. */
    private static final Duration SOON = Duration.ofSeconds(10);

    private final RecordedCluster recorded;
    private final CommandContext commandContext;
    private final List<MemberName> expected;
    private final Duration patience;

    /**
     * @param before the cluster whose members are all to be there
     * @param patience how long members may take
     */
    Readiness(RecordedCluster recorded, Cluster before, Duration patience, CommandContext commandContext) {
        this.recorded = recorded;
        this.commandContext = commandContext;
        this.expected = before.members().stream().map(Member::name).toList();
        this.patience = patience;
    }

    /**
     * Waits until all members are well, and nothing else stands in the way.
     *
     * @param besides what else does, told with the member's name before it
     * @return the cluster as it was read last
     * @throws Refusal when that takes too long
     */
    Cluster await(Function<Cluster, Optional<String>> besides) {
        return await("received_location", besides);
    }

    /**
     * The same, and the standbys must have replayed what they have: then they know what their primary runs with. That goes for the leader of a
     * standby cluster, too, which takes some seconds to find a primary again that has restarted.
     */
    void awaitReplay() {
        await(REPLAYED, _ -> Optional.empty());
    }

    private Cluster await(String reached, Function<Cluster, Optional<String>> besides) {
        long began = System.nanoTime();
        var deadline = Deadline.after(began, patience);
        var marks = new Marks(commandContext.members(Patience.SHORT), reached);
        String told = "";
        while (true) {
            Cluster cluster = Cluster.EMPTY;
            Optional<String> trouble;
            try {
                cluster = recorded.read();
                Cluster read = cluster;
                trouble = marks.trouble(read).or(() -> besides.apply(read));
            } catch (Refusal silence) {
                trouble = Optional.of(String.valueOf(silence.getMessage()));
            }
            if (trouble.isEmpty()) {
                return cluster;
            }
            long now = System.nanoTime();
            if (deadline.passedAt(now)) {
                throw new Refusal("%s, after %d seconds".formatted(trouble.get(), patience.toSeconds()));
            }
            if (!trouble.get().equals(told) && Deadline.after(began, SOON).passedAt(now)) {
                told = trouble.get();
                commandContext.terminal().say("     Waiting: " + told);
            }
            commandContext.terminal().pause(POLL);
        }
    }

    /** Where the log of each leader ended when this waiting first saw it lead. Who writes on is always a little ahead. */
    private final class Marks {

        private final MemberApis members;
        private final String reached;
        private final Map<MemberName, Long> ends = new HashMap<>();

        Marks(MemberApis members, String reached) {
            this.members = members;
            this.reached = reached;
        }

        Optional<String> trouble(Cluster cluster) {
            Optional<MemberName> missing = expected.stream()
                    .filter(name -> cluster.member(name).isEmpty())
                    .findFirst();
            if (missing.isPresent()) {
                return Optional.of(missing.get() + " has no living agent");
            }
            Optional<Member> leader = cluster.leaderMember();
            if (leader.isEmpty()) {
                return Optional.of("nobody leads");
            }
            Map<String, Object> leading = status(leader.get());
            if (!isRunning(leading)) {
                return Optional.of(unfit(leader.get(), leading));
            }
            boolean replays = reached.equals(REPLAYED) && new Roles(cluster).isStandbyCluster();
            if (replays && !leading.containsKey("replication_state")) {
                return Optional.of(leader.get().name() + " gets no log from the other site");
            }
            long end =
                    ends.computeIfAbsent(leader.get().name(), _ -> position(leading, "location", "received_location"));
            if (replays && position(leading, REPLAYED) < end) {
                return Optional.of(leader.get().name() + " has not caught up");
            }
            return cluster.members().stream()
                    .filter(member -> !cluster.isLedBy(member.name()))
                    .flatMap(member -> trouble(member, leading, end))
                    .findFirst();
        }

        private Stream<String> trouble(Member member, Map<String, Object> leading, long end) {
            Map<String, Object> status = status(member);
            if (!isRunning(status) || status.containsKey("stuck")) {
                return Stream.of(unfit(member, status));
            }
            if (!member.tags().nostream()
                    && !"streaming".equals(status.getOrDefault("replication_state", "streaming"))) {
                return Stream.of(member.name() + " does not stream");
            }
            boolean isOnTimeline = leading.getOrDefault("timeline", 0).equals(status.getOrDefault("timeline", 0));
            return isOnTimeline && position(status, reached, REPLAYED) >= end
                    ? Stream.empty()
                    : Stream.of(member.name() + " has not caught up");
        }

        private Map<String, Object> status(Member member) {
            return members.status(member) instanceof Replied(int _, String body, var _)
                    ? Json.parseObject(body).orElse(Map.of())
                    : Map.of();
        }
    }

    private static boolean isRunning(Map<String, Object> status) {
        return MemberState.RUNNING.words().equals(status.get("state"));
    }

    private static String unfit(Member member, Map<String, Object> status) {
        Object reason = Optional.ofNullable(status.get("stuck"))
                .or(() -> Optional.ofNullable(status.get("problem")))
                .map(": %s"::formatted)
                .orElse("");
        return status.isEmpty()
                ? member.name() + " does not answer"
                : "%s is not well (%s)%s".formatted(member.name(), status.get("state"), reason);
    }

    private static long position(Map<String, Object> status, String... fields) {
        Map<?, ?> log = status.get("xlog") instanceof Map<?, ?> map ? map : Map.of();
        return Stream.of(fields)
                .map(log::get)
                .filter(Number.class::isInstance)
                .mapToLong(number -> ((Number) number).longValue())
                .findFirst()
                .orElse(0);
    }
}
