package io.regent.cluster.finding;

import io.regent.dcs.Cluster;
import io.regent.dcs.Quorum;
import io.regent.dcs.Quorum.Absence;
import java.util.Optional;
import java.util.stream.Collectors;

/** The findings about the DCS itself. They apply to every cluster that uses this DCS. */
public final class DcsFindings {

    private DcsFindings() {}

    public static Finding outage(FindingInputs.Outage outage) {
        String consequence = outage.failsafe()
                ? "Failsafe mode keeps the primary writable while it reaches all members."
                : "If the primary has lost the DCS too, it accepts no writes until the DCS is back.";
        return new Finding(
                        Check.DCS_SILENT,
                        outage.cause() + ". " + consequence,
                        new Remedy("Check the DCS servers and the network to them."))
                .withSeverityIf(outage.failsafe(), Severity.WARNING);
    }

    /**
     * The finding about missing voters of the embedded DCS; empty if all voters are up.
     *
     * @param program as in {@link RemedyCommands}
     */
    public static Optional<Finding> voters(Quorum quorum, String program) {
        if (quorum.missing().isEmpty()) {
            return Optional.empty();
        }
        String missingVoters = quorum.missing().entrySet().stream()
                .map(voter -> "Voter %s of the embedded DCS %s. "
                        .formatted(voter.getKey(), describeAbsence(voter.getValue())))
                .collect(Collectors.joining());
        String count = "%d of %d voters are"
                .formatted(quorum.healthyCount(), quorum.voters().size());
        if (!quorum.isKnown()) {
            return Optional.of(new Finding(
                    Check.DCS_VOTER_UNKNOWN,
                    missingVoters + count + " known to be up.",
                    new Remedy("Check again with a longer timeout:", program + " raft status")));
        }
        return Optional.of(new Finding(
                        Check.DCS_VOTER_MISSING,
                        "%s%s %s: %s."
                                .formatted(
                                        missingVoters,
                                        count,
                                        quorum.mayExistElsewhere() ? "known to be up" : "up",
                                        consequence(quorum)),
                        remedy(quorum, program))
                .withSeverityIf(quorum.isLost(), Severity.CRITICAL));
    }

    /** The finding about an embedded DCS with a single voter. It applies only if there is a standby, because the operator then expects a failover. */
    public static Optional<Finding> singleVoter(Cluster cluster, Quorum quorum, String program) {
        return quorum.voters().size() == 1 && cluster.members().size() > 1
                ? Optional.of(new Finding(
                        Check.DCS_SINGLE,
                        "The embedded DCS has only the voter %s: if its host is lost, there is no automatic failover."
                                .formatted(quorum.voters().getFirst()),
                        new Remedy(
                                "Add hosts or a witness until there are three voters. To list them:",
                                program + " raft status")))
                : Optional.empty();
    }

    private static String describeAbsence(Absence absence) {
        return switch (absence) {
            case Absence.Unreachable _ -> "is unreachable";
            case Absence.NotVoting(String cause) -> "does not vote (%s)".formatted(cause);
            case Absence.DiskTrouble(String cause) ->
                "still stores entries, but is not counted as up (%s)".formatted(cause);
            case Absence.Unknown(String cause) -> "could not be checked (%s)".formatted(cause);
        };
    }

    private static String consequence(Quorum quorum) {
        if (quorum.mayExistElsewhere()) {
            return "either this host is cut off from a working cluster, or the quorum is lost and no failover is possible";
        }
        if (quorum.isLost()) {
            return "the quorum is lost, and no failover is possible";
        }
        return switch (quorum.toleratedFailures()) {
            case 0 -> "the DCS survives no further loss, so no failover is possible if one more voter fails";
            case 1 -> "the DCS survives 1 further loss";
            default -> "the DCS survives %d further losses".formatted(quorum.toleratedFailures());
        };
    }

    /** The remedy for missing voters. A voter that is running needs neither a start nor a removal, and repairing it may restore the quorum. */
    private static Remedy remedy(Quorum quorum, String program) {
        if (quorum.hasImpairedVoter()) {
            return new Remedy(
                    "Fix the cause on the host of each of these voters, then check:", program + " raft status");
        }
        String start = quorum.mayExistElsewhere()
                ? "Check from another host first. If the missing voters are down, start them."
                : "Start the missing voters.";
        return quorum.isLost()
                ? new Remedy(
                        start + " Only if they are permanently lost and powered off, run:", program + " raft recover")
                : new Remedy(
                        "Wait for the voter, or start its host or its agent. If the host is lost permanently, see \"Replace a host\" in docs/replicas.md. To check the voters:",
                        program + " raft status");
    }
}
