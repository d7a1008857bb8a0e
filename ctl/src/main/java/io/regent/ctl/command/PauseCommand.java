package io.regent.ctl.command;

import io.regent.ctl.output.Roles;
import io.regent.ctl.session.CommandContext;
import io.regent.ctl.session.DcsCluster;
import io.regent.ctl.session.MemberApis;
import io.regent.ctl.session.Refusal;
import io.regent.ctl.session.Terminal;
import io.regent.ctl.session.Terminal.Audience;
import io.regent.ctl.usage.ParsedArguments;
import io.regent.ctl.usage.Syntax;
import io.regent.dcs.Cluster;
import io.regent.dcs.ClusterModes;
import io.regent.dcs.Deadline;
import io.regent.dcs.HistoryEntry;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.dcs.SynchronousMode;
import io.regent.dcs.operation.RestoreRecord;
import io.regent.restapi.client.MemberRequest.Method;
import io.regent.restapi.client.MemberStatus;
import io.regent.restapi.client.RestAnswer;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** {@code pause} and {@code resume}: switch the maintenance mode on or off. */
public final class PauseCommand implements Command {

    /** Which of the two commands this is. */
    public enum Direction {
        PAUSE("pause", "paused"),
        RESUME("resume", "resumed");

        private final String word;
        private final String pastParticiple;

        Direction(String word, String pastParticiple) {
            this.word = word;
            this.pastParticiple = pastParticiple;
        }
    }

    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final Duration EXTRA_TIMEOUT = Duration.ofSeconds(1);

    private final Direction direction;

    public PauseCommand(Direction direction) {
        this.direction = direction;
    }

    @Override
    public String name() {
        return direction.word;
    }

    @Override
    public String summary() {
        return isPausing()
                ? "Disable automatic failover (maintenance mode)"
                : "Resume automatic failover (end maintenance mode)";
    }

    @Override
    public void declareSyntax(Syntax syntax) {
        CommonArguments.optionalCluster(syntax);
        CommonArguments.group(syntax);
        syntax.flag("Wait until pause is %s on all nodes".formatted(isPausing() ? "applied" : "cleared"), "--wait");
    }

    @Override
    public void run(ParsedArguments arguments, CommandContext commandContext) {
        try (var dcsCluster = ClusterOpener.openSingleGroup(arguments, commandContext)) {
            Cluster cluster = dcsCluster.read();
            boolean paused = new Roles(cluster).isPaused();
            if (paused == isPausing()) {
                throw new Refusal(paused ? "Cluster is already paused" : "Cluster is not paused");
            }
            OpenRestore.refuseIfConflicting(dcsCluster.name(), cluster, RestoreRecord::ownsPause);
            if (direction == Direction.RESUME) {
                refuseSecondPrimary(dcsCluster, cluster, commandContext);
            }
            RestAnswer.Replied reply = request(dcsCluster, cluster, commandContext);
            if (reply.status() != 200) {
                commandContext
                        .terminal()
                        .printLine("Failed: %s cluster management status code=%d, (%s)"
                                .formatted(direction.word, reply.status(), reply.body()));
                return;
            }
            if (arguments.has("--wait")) {
                await(dcsCluster, cluster, commandContext.terminal());
            }
            commandContext.terminal().printLine("Success: cluster management is " + direction.pastParticiple);
        }
    }

    /** Refuses to resume while a primary runs without its agent, unless the standbys can fence it. No agent would demote that primary. */
    private static void refuseSecondPrimary(DcsCluster dcsCluster, Cluster cluster, CommandContext commandContext) {
        if (cluster.leader().isPresent()
                || !cluster.hasUpstreamWithoutMemberKey()
                || ClusterModes.of(cluster).standbyCluster()) {
            return;
        }
        String former = lastLeader(cluster).map(MemberName::value).orElse("the former leader");
        if (!standbysCanFence(cluster, commandContext.memberApis())) {
            throw new Refusal(
                    "The standbys stream from a primary whose agent is not running, so resuming could promote a second primary",
                    "Start the agent on %s, or stop PostgreSQL there. If the host is down, resume with: regentctl edit-config %s -s pause=null"
                            .formatted(former, dcsCluster.name()));
        }
        Terminal terminal = commandContext.terminal();
        terminal.warn(
                ("PostgreSQL on %s may run without its agent. The standbys will disconnect from it, and one that has all acknowledged commits will be promoted."
                                + " Commits on %<s would then hang: start its agent, or stop PostgreSQL there")
                        .formatted(former));
        if (terminal.audience() == Audience.PERSON && !terminal.confirm("Resume anyway?")) {
            throw new Refusal("Aborted; the cluster stays paused");
        }
    }

    /**
     * Whether the standbys can fence a primary that runs without its agent. In synchronous mode they do so by
     * disconnecting from it, which blocks its commits. That is not enough if the cluster has a virtual IP, which would
     * stay on that primary, or if a member runs Patroni, which does not disconnect.
     */
    private static boolean standbysCanFence(Cluster cluster, MemberApis memberApis) {
        return ClusterModes.of(cluster).synchronous() != SynchronousMode.OFF
                && cluster.sync().isPresent()
                && cluster.config().filter(config -> config.value().hasVip()).isEmpty()
                && cluster.members().stream()
                        .filter(Member::isRunning)
                        .allMatch(member -> MemberStatus.in(memberApis.status(member))
                                .flatMap(MemberStatus::detached)
                                .isPresent());
    }

    /**
     * Returns the last leader, from the sync key or else the timeline history. The leader key no longer names it,
     * because its lease has expired.
     */
    private static Optional<MemberName> lastLeader(Cluster cluster) {
        return cluster.sync()
                .map(sync -> sync.value().leader())
                .or(() -> cluster.history().entries().reversed().stream()
                        .findFirst()
                        .flatMap(HistoryEntry::newLeader)
                        .filter(name -> !name.isBlank())
                        .map(MemberName::new));
    }

    private boolean isPausing() {
        return direction == Direction.PAUSE;
    }

    /** Sends the change to the leader first, then to the other members, and returns the first response. */
    private RestAnswer.Replied request(DcsCluster dcsCluster, Cluster cluster, CommandContext commandContext) {
        MemberApis memberApis = commandContext.memberApis();
        List<Member> members = membersWithApiUrl(cluster).stream()
                .sorted(Comparator.comparing(member -> !cluster.isLedBy(member.name())))
                .toList();
        for (Member member : members) {
            RestAnswer answer = memberApis.requestAction(member, Method.PATCH, "config", patch());
            if (answer instanceof RestAnswer.Replied reply) {
                return reply;
            }
            commandContext.terminal().warn("Member " + member.name() + " is not accessible");
        }
        throw new Refusal(
                "Can not find accessible cluster member",
                members.isEmpty()
                        ? new SelectedMembers(dcsCluster.named(cluster), dcsCluster.keyPrefix(), RoleFilter.ANY)
                                .noMemberReason()
                        : "No member of %1$s is reachable. Write to the DCS instead: regentctl edit-config %1$s -s pause=%2$s"
                                .formatted(dcsCluster.name(), isPausing() ? "true" : "null"));
    }

    /**
     * The change to the dynamic configuration. Resuming removes the setting {@code pause}, because it is off by
     * default.
     */
    private Map<String, @Nullable Object> patch() {
        return Collections.singletonMap("pause", isPausing() ? true : null);
    }

    private void await(DcsCluster dcsCluster, Cluster before, Terminal terminal) {
        terminal.printLine("'" + direction.word + "' request sent, waiting until it is recognized by all nodes");
        Duration timeout = LoopWait.of(before).plus(EXTRA_TIMEOUT);
        var deadline = Deadline.after(System.nanoTime(), timeout);
        List<Member> remaining = membersInOldMode(dcsCluster.read(), before);
        while (!remaining.isEmpty() && !deadline.passedAt(System.nanoTime())) {
            terminal.sleep(POLL_INTERVAL);
            remaining = membersInOldMode(dcsCluster.read(), before);
        }
        if (!remaining.isEmpty()) {
            terminal.printLine("Not recognized within %d seconds by: %s"
                    .formatted(timeout.toSeconds(), SelectedMembers.names(remaining)));
        }
    }

    /** The members that had a REST API address before the change, are still present, and still publish the old mode. */
    private List<Member> membersInOldMode(Cluster cluster, Cluster before) {
        return membersWithApiUrl(before).stream()
                .flatMap(member -> cluster.member(member.name()).stream())
                .filter(member -> member.pause() != isPausing())
                .toList();
    }

    private static List<Member> membersWithApiUrl(Cluster cluster) {
        return cluster.members().stream()
                .filter(member -> member.apiUrl().isPresent())
                .toList();
    }
}
