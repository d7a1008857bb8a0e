package io.regent.ctl.command;

import io.regent.cluster.FaultTolerance;
import io.regent.cluster.RunningBackupWarning;
import io.regent.ctl.pki.PkiKeys;
import io.regent.ctl.session.CommandContext;
import io.regent.ctl.session.DcsCluster;
import io.regent.ctl.session.EmbeddedDcs;
import io.regent.ctl.session.Refusal;
import io.regent.ctl.session.Terminal;
import io.regent.dcs.Cluster;
import io.regent.dcs.ClusterKey;
import io.regent.dcs.Deadline;
import io.regent.dcs.MemberName;
import io.regent.dcs.RemovedMembers;
import io.regent.dcs.WriteAnswer;
import io.regent.dcs.raft.RaftAdmin;
import io.regent.dcs.raft.RaftStatus;
import io.regent.operation.model.Exclusion;
import io.regent.pki.Revocation;
import io.regent.pki.Tokens;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Removes or replaces a member or a witness. Every step can be repeated, so an interrupted command is simply run again. */
final class MemberRemoval {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final Duration STOP_TIMEOUT = Duration.ofMinutes(5);

    private final DcsCluster dcsCluster;
    private final CommandContext context;
    private final Terminal terminal;
    private final MemberName member;
    private final Optional<MemberName> candidate;

    /**
     * Prepares the removal of a member.
     *
     * @param candidate the member to switch over to, if this one is the leader
     */
    MemberRemoval(DcsCluster dcsCluster, CommandContext context, MemberName member, Optional<MemberName> candidate) {
        this.dcsCluster = dcsCluster;
        this.context = context;
        this.terminal = context.terminal();
        this.member = member;
        this.candidate = candidate;
    }

    void remove(boolean forced) {
        RemovalEffects effects = effects();
        refuse(effects.refusalReason(dcsCluster.commandArguments()).or(effects::drainRefusalReason));
        effects.warnings(candidate).forEach(terminal::warn);
        confirm("remove", effects, forced);
        performRemoval(effects);
    }

    /**
     * Replaces the member. A running host stays until its replacement has joined, so that fault tolerance never drops. A failed host is removed first, to free
     * its name and address.
     */
    void replace(boolean forced) {
        RemovalEffects before = effects();
        refuse(before.refusalReason(dcsCluster.commandArguments()));
        confirm("replace", before, forced);
        if (!before.isUp()) {
            performRemoval(before);
            printJoinInstructions(before);
            return;
        }
        printJoinInstructions(before);
        terminal.printLine("Waiting for the new host. If you interrupt this, finish with: regentctl member remove %s %s"
                .formatted(dcsCluster.commandArguments(), member));
        await(() -> effects().hasReplacementSince(before), Tokens.DEFAULT_TTL, "no new host has joined");
        remove(true);
    }

    private RemovalEffects effects() {
        return new RemovalEffects(
                dcsCluster.read(),
                EmbeddedDcs.status(context.config()),
                EmbeddedDcs.send(context.config(), RaftAdmin::participants).orElse(List.of()),
                member);
    }

    private void refuse(Optional<String> reason) {
        if (reason.isPresent()) {
            throw new Refusal("Cannot remove %s: %s".formatted(member, reason.get()));
        }
    }

    private void confirm(String action, RemovalEffects effects, boolean forced) {
        effects.onlyCopyWarning().ifPresent(terminal::warn);
        if (effects.cluster().isLedBy(member)) {
            RunningBackupWarning.of(effects.cluster()).ifPresent(terminal::warn);
            context.warnOfUnloggedTables(effects.cluster(), forced);
        }
        if (!forced && !terminal.confirm("Are you sure you want to %s %s?".formatted(action, member))) {
            throw new Refusal("Aborted, nothing was changed");
        }
        context.audit();
    }

    /**
     * Removes the member. Its vote is removed while its agent still runs, because the DCS could lose its quorum otherwise. Its certificate is revoked last,
     * because this command may run on that host.
     */
    private void performRemoval(RemovalEffects effects) {
        var drain = new MemberDrain(dcsCluster, context, member);
        if (effects.needsDrain()) {
            drain.giveUpRoles(readWithoutOperation(), candidate);
        }
        readWithoutOperation();
        effects.raftAddress().ifPresent(address -> {
            EmbeddedDcs.send(context.config(), admin -> {
                admin.remove(address);
                return address;
            });
            terminal.printLine("%s has no vote in the embedded DCS any more".formatted(member));
        });
        if (effects.hasPostgres()) {
            recordRemoval();
            terminal.printLine("Waiting for %s to stop, and for its replication slot to be released".formatted(member));
            await(
                    () -> RemovalEffects.isGone(dcsCluster.read(), member),
                    STOP_TIMEOUT,
                    "it has not stopped. Stop its agent by hand");
            drain.setDrained(dcsCluster.read(), false);
        }
        String tolerance = FaultTolerance.of(
                        dcsCluster.read(), EmbeddedDcs.status(context.config()).flatMap(RaftStatus::quorum))
                .describe();
        new Revocation(PkiKeys.of(dcsCluster)).revoke(member.value()).ifPresent(terminal::printLine);
        terminal.printLine(
                "Success: %s is removed, and no file of it was deleted. Unless its host runs another member, run there: systemctl disable --now %s"
                        .formatted(member, effects.hasPostgres() ? "regent" : "regent-witness"));
        if (effects.cluster().others().containsKey(ClusterKey.PKI)) {
            terminal.printLine("To also remove Regent's files from that host, run there: regent leave --offline");
        }
        terminal.printLine(tolerance);
    }

    /** Reads the cluster, and refuses if an operation has started during the confirmation prompt or the drain. */
    private Cluster readWithoutOperation() {
        Cluster cluster = dcsCluster.read();
        refuse(Exclusion.obstacleToRemoval(dcsCluster.commandArguments(), cluster));
        return cluster;
    }

    private void recordRemoval() {
        await(
                () -> {
                    RemovedMembers removed = RemovedMembers.in(dcsCluster.read());
                    return dcsCluster.write(ClusterKey.REMOVED, removed.with(member), removed.precondition())
                            instanceof WriteAnswer.Done;
                },
                STOP_TIMEOUT,
                "other writes to the DCS keep conflicting");
    }

    private void printJoinInstructions(RemovalEffects effects) {
        terminal.printLine(
                effects.cluster().others().containsKey(ClusterKey.PKI)
                        ? "On the new host, run:\n    "
                                + TokenCommand.createJoinCommand(dcsCluster, !effects.hasPostgres())
                        : "Set up the new host and start its agent: see docs/replicas.md");
    }

    private void await(BooleanSupplier condition, Duration timeout, String timeoutReason) {
        var deadline = Deadline.after(System.nanoTime(), timeout);
        while (!condition.getAsBoolean()) {
            if (deadline.passedAt(System.nanoTime())) {
                throw new Refusal(
                        "The removal of %s is not complete after %d minutes: %s. Run the command again to continue"
                                .formatted(member, timeout.toMinutes(), timeoutReason));
            }
            terminal.sleep(POLL_INTERVAL);
        }
    }
}
