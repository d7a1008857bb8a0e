package io.regent.operation.conversion;

import static io.regent.operation.conversion.ConversionStep.BACKUPS;
import static io.regent.operation.conversion.ConversionStep.CERTIFICATES;
import static io.regent.operation.conversion.ConversionStep.DCS;
import static io.regent.operation.conversion.ConversionStep.DEFAULTS;
import static io.regent.operation.conversion.ConversionStep.ROLES;

import io.regent.dcs.Cluster;
import io.regent.dcs.ClusterKey;
import io.regent.dcs.ClusterModes;
import io.regent.dcs.DataMembers;
import io.regent.dcs.DcsSide;
import io.regent.dcs.Defaults;
import io.regent.dcs.DynamicConfig;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.dcs.operation.ConversionRecord;
import io.regent.dcs.operation.ConversionRecord.Change;
import io.regent.dcs.operation.ConversionStage;
import io.regent.dcs.operation.ConvertedHost;
import io.regent.dcs.operation.OperationKind;
import io.regent.operation.model.AbsentMembers;
import io.regent.operation.model.Exclusion;
import io.regent.operation.model.Facts;
import io.regent.operation.model.MemberTaskReply;
import io.regent.operation.model.OperationFailure;
import io.regent.operation.model.OperationRequest;
import io.regent.settings.ConfigReview;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Which steps a conversion makes, what they change, and what prevents them. */
public final class ConversionPlan {

    private static final int RELOADS_SSL_MIN_VERSION = 10;
    private static final int RELOADS_CONNINFO_MIN_VERSION = 13;

    private final Facts facts;
    private final OperationRequest.StartConversion request;
    private final ConversionRecord open;
    private final Map<MemberName, HostReport> reports = new TreeMap<>();

    private ConversionPlan(Facts facts, OperationRequest.StartConversion request) {
        this.facts = facts;
        this.request = request;
        this.open = Optional.of(ConversionRecord.in(facts.cluster()))
                .filter(ConversionRecord::isOpen)
                .orElse(ConversionRecord.NONE);
    }

    /**
     * Makes the plan.
     *
     * @param examination asks each member for its {@link HostReport}
     * @throws OperationFailure if the cluster is in no state to be converted
     */
    public static ConversionPlan of(
            Facts facts,
            OperationRequest.StartConversion request,
            Supplier<Map<MemberName, MemberTaskReply>> examination) {
        request.only().stream()
                .filter(step -> !ConversionStep.words().contains(step))
                .findFirst()
                .ifPresent(step -> {
                    throw OperationFailure.invalid("only: %s is not allowed, it must be one of %s"
                            .formatted(step, String.join(", ", ConversionStep.words())));
                });
        var plan = new ConversionPlan(facts, request);
        plan.refuse(plan.clusterObstacles());
        var failures = new ArrayList<String>();
        examination.get().forEach((member, reply) -> {
            switch (reply) {
                case MemberTaskReply.Done done -> plan.reports.put(member, done.as(HostReport.class));
                case MemberTaskReply.Failed(String reason) -> failures.add(member + ": " + reason);
                case MemberTaskReply.Refused(String reason) -> failures.add(member + ": " + reason);
                case MemberTaskReply.Unavailable(String reason) -> failures.add(member + ": " + reason);
                case MemberTaskReply.Running _ -> failures.add(member + " is busy");
            }
        });
        plan.refuse(failures);
        return plan;
    }

    private List<String> clusterObstacles() {
        Cluster cluster = facts.cluster();
        var obstacles = new ArrayList<>(
                AbsentMembers.warnings(cluster, "Start its agent, or remove it with regentctl member remove NAME"));
        Exclusion.obstacle(OperationKind.CONVERT, facts.name(), cluster).ifPresent(obstacles::add);
        if (open.isOpen() && open.phase() != ConversionRecord.Phase.CONVERTED) {
            obstacles.add("The open conversion is not complete. See regentctl operation status " + facts.name());
        }
        if (cluster.leaderMember().isEmpty()) {
            obstacles.add("The cluster has no leader. See why: regentctl explain");
        }
        if (facts.isPaused()) {
            obstacles.add("The cluster is paused. Run: regentctl resume " + facts.name());
        }
        Stream.concat(
                        DataMembers.in(cluster).stream(),
                        open.remainingHosts(cluster).stream().map(ConvertedHost::name))
                .distinct()
                .filter(name -> cluster.member(name).isEmpty())
                .forEach(name ->
                        obstacles.add("%s is absent. Start its agent, or remove it with regentctl member remove %s"
                                .formatted(name, name)));
        for (Member member : cluster.members()) {
            if (!member.isRegent()) {
                obstacles.add("%s runs Patroni. See docs/migration.md".formatted(member.name()));
            } else if (open.isOpen() && open.host(member.name()).isEmpty()) {
                obstacles.add("%s has joined since the conversion began. Finish or abort that first"
                        .formatted(member.name()));
            }
        }
        return obstacles;
    }

    private void refuse(List<String> obstacles) {
        if (!obstacles.isEmpty()) {
            throw OperationFailure.refused("%s cannot be converted, and nothing was changed:\n  %s"
                    .formatted(facts.name(), String.join("\n  ", obstacles)));
        }
    }

    /** The chosen steps that the cluster lacks. */
    public List<ConversionStep> steps() {
        return Stream.of(ConversionStep.values()).filter(this::makes).toList();
    }

    private boolean makes(ConversionStep step) {
        boolean isChosen = request.only().isEmpty()
                ? reasonsToLeaveOut(step).isEmpty()
                : request.only().contains(step.word());
        return isChosen && lacks(step);
    }

    /** Why a step is made only on request. */
    private List<String> reasonsToLeaveOut(ConversionStep step) {
        return switch (step) {
            case CERTIFICATES, DEFAULTS -> List.of();
            case DCS ->
                wouldLoseFailover() ? List.of(twoHostsNote() + ". To move all the same, use --only dcs") : List.of();
            case ROLES -> roles().obstacles();
            case BACKUPS -> backups().obstacles();
        };
    }

    private boolean lacks(ConversionStep step) {
        return switch (step) {
            case CERTIFICATES -> !all(report -> report.security().managedCertificates());
            case ROLES -> roles().isNeeded();
            case DCS -> !all(report -> DcsSide.ofSection(report.dcs()) == DcsSide.EMBEDDED);
            case DEFAULTS ->
                !open.has(ConversionStage.DEFAULTS)
                        && (config().defaults() != Defaults.REGENT
                                || (request.resetExplicit()
                                        && !defaults().changes().isEmpty()));
            case BACKUPS -> backups().hasRepository();
        };
    }

    /** The embedded DCS of two hosts has one voter. */
    private boolean wouldLoseFailover() {
        return reports.size() == 2;
    }

    private boolean all(Predicate<HostReport> condition) {
        return reports.values().stream().allMatch(condition);
    }

    private boolean any(Predicate<HostReport> condition) {
        return reports.values().stream().anyMatch(condition);
    }

    private HostReport anyReport() {
        return reports.values().iterator().next();
    }

    /** The configuration when the stage {@code DEFAULTS} begins. */
    private DynamicConfig config() {
        return Change.applied(certificateChanges(), new DynamicConfig(facts.config()));
    }

    private List<Change> certificateChanges() {
        return makes(CERTIFICATES)
                ? List.of(DefaultsChange.explicitChoice(new DynamicConfig(facts.config())))
                : List.of();
    }

    private RolesChange roles() {
        return new RolesChange(reports, isStandbyCluster());
    }

    private boolean changesFiles() {
        return makes(CERTIFICATES) || makes(ROLES) || makes(DCS);
    }

    private BackupsChange backups() {
        return new BackupsChange(reports, isStandbyCluster());
    }

    private boolean isStandbyCluster() {
        return ClusterModes.of(facts.cluster()).standbyCluster();
    }

    /** A standby cluster uses the same logins for its source, whose certificates are from another CA. */
    private boolean verifiesMembers() {
        return !isStandbyCluster()
                && anyReport().majorVersion() >= RELOADS_CONNINFO_MIN_VERSION
                && all(report -> !report.security().serverCertificate()
                        && report.security().keptSslMode().isEmpty());
    }

    private DefaultsChange defaults() {
        return DefaultsChange.of(
                config(),
                request,
                makes(DCS) ? DcsSide.EMBEDDED_SECTION : anyReport().dcs(),
                anyReport().majorVersion());
    }

    /** Throws {@link OperationFailure} if something prevents a step. */
    public void requireNoObstacle() {
        var obstacles = new ArrayList<String>();
        reports.forEach((member, report) -> {
            HostReport.Obstacles found = report.obstacles();
            Stream.of(
                            changesFiles() ? found.files() : List.<String>of(),
                            makes(CERTIFICATES) && request.replaceApiCertificates()
                                    ? found.apiCertificate()
                                    : List.<String>of(),
                            makes(DCS) ? found.dcs() : List.<String>of())
                    .flatMap(List::stream)
                    .forEach(obstacle -> obstacles.add(member + ": " + obstacle));
        });
        if (makes(CERTIFICATES)) {
            if (facts.cluster().others().containsKey(ClusterKey.PKI)) {
                obstacles.add(
                        "The cluster has a CA, but not every member has the section tls. Replace those members with regentctl member replace");
            }
            if (differs(report -> report.security().apiLogin())
                    || differs(report -> report.security().apiCertificate())) {
                obstacles.add("Set restapi.authentication on all members or on none, and restapi.certfile too");
            }
        }
        if (changesFiles() && lacks(CERTIFICATES) && !makes(CERTIFICATES)) {
            obstacles.add("The steps roles and dcs need the managed certificates. Add --only certificates");
        }
        if (makes(ROLES)) {
            obstacles.addAll(roles().obstacles());
        }
        if (makes(DEFAULTS)) {
            obstacles.addAll(ConfigReview.of(config(), defaults().applied()).faults());
        }
        if (makes(BACKUPS)) {
            obstacles.addAll(backups().obstacles());
        }
        refuse(obstacles);
    }

    private boolean differs(Predicate<HostReport> condition) {
        return any(condition) && !all(condition);
    }

    /** The record with which the steps begin. */
    ConversionRecord record() {
        var changes = new ArrayList<>(certificateChanges());
        if (makes(DEFAULTS)) {
            changes.addAll(defaults().changes());
        }
        if (makes(BACKUPS)) {
            changes.add(backups().change(config()));
        }
        return open.planning(
                steps().stream().flatMap(step -> step.stages().stream()).toList(), hosts(), changes);
    }

    private List<ConvertedHost> hosts() {
        var taken = new HashSet<String>();
        var hosts = new ArrayList<ConvertedHost>();
        reports.forEach((name, report) -> {
            HostReport.Security has = report.security();
            ConvertedHost known = open.host(name)
                    .filter(_ -> !makes(CERTIFICATES))
                    .orElseGet(() -> new ConvertedHost(
                            name,
                            report.addresses(),
                            has.apiCertificate(),
                            !has.apiCertificate() || request.replaceApiCertificates(),
                            !has.serverCertificate(),
                            !has.apiLogin(),
                            verifiesMembers(),
                            List.of(),
                            List.of(),
                            Optional.empty(),
                            Optional.empty(),
                            Map.of()));
            ConvertedHost host = makes(ROLES)
                    ? known.withNewRoles(
                            report.roles().missing().keySet().stream().sorted().toList(),
                            report.roles().hbaLines())
                    : known;
            // Members on one host report the same free ports.
            hosts.add(report.freeRaftAddresses().stream()
                    .filter(address -> makes(DCS) && taken.add(address))
                    .findFirst()
                    .map(host::withRaftAddress)
                    .orElse(host));
        });
        return hosts;
    }

    /** The steps, and all that applications and operators notice of them. */
    public String text() {
        var text = new StringBuilder();
        for (ConversionStep step : ConversionStep.values()) {
            text.append(step.word())
                    .append(makes(step) ? ":" : lacks(step) ? ": left out" : ": nothing to do")
                    .append('\n');
            details(step).forEach(line -> text.append("  ").append(line).append('\n'));
        }
        if (changesFiles() && any(HostReport::usesDebianScripts)) {
            text.append("finish:\n  pg_basebackup and initdb replace the scripts of Debian's package patroni\n");
        }
        return text.toString();
    }

    private List<String> details(ConversionStep step) {
        if (!makes(step)) {
            return lacks(step) && request.only().isEmpty() ? reasonsToLeaveOut(step) : List.of();
        }
        return switch (step) {
            case CERTIFICATES -> certificateDetails();
            case ROLES -> roles().description();
            case DCS -> dcsDetails();
            case DEFAULTS -> defaults().description();
            case BACKUPS -> backups().obstacles().isEmpty() ? backups().description() : List.of();
        };
    }

    private static String twoHostsNote() {
        return "With two hosts, the embedded DCS fails over only after a witness has joined";
    }

    private List<String> certificateDetails() {
        HostReport.Security has = anyReport().security();
        var lines =
                new ArrayList<>(List.of("Regent creates a CA, and issues and renews a certificate for each member"));
        if (!has.apiCertificate()) {
            lines.add(
                    "The REST API gets HTTPS. It keeps serving HTTP on the same port, so health checks and metrics keep working");
        } else if (request.replaceApiCertificates()) {
            lines.add(
                    "The REST API gets the new certificates and CA. Clients that verify it, or log in with a certificate of your CA, fail until you change them");
        } else {
            lines.add(
                    "The REST API keeps your certificates, so a host that joins needs one too. --replace-api-certificates replaces them");
        }
        if (!has.apiLogin()) {
            lines.add("Changes through the REST API need a login. Scripts that send them without one get status 401");
        }
        if (any(report -> !report.security().serverCertificate())) {
            lines.add(
                    anyReport().majorVersion() < RELOADS_SSL_MIN_VERSION
                            ? "PostgreSQL needs a restart for its certificate. Restart it after the conversion, with regentctl rollout run"
                            : "PostgreSQL gets the certificate without a restart. New sessions with sslmode=prefer use TLS");
        }
        if (any(report -> report.security().serverCertificate())) {
            lines.add("PostgreSQL keeps your certificates"
                    + (any(report -> report.security().keptSslMode().orElse("").startsWith("verify"))
                            ? ". Replication verifies them, so a host that joins needs one too, and your sslrootcert"
                            : ""));
        }
        lines.add(
                verifiesMembers()
                        ? "The members verify each other with sslmode=verify-full. Each standby reconnects once"
                        : "Replication keeps sslmode="
                                + anyReport().security().keptSslMode().orElse("prefer"));
        return lines;
    }

    private List<String> dcsDetails() {
        var lines = new ArrayList<>(List.of(
                "The leader lease, the configuration and the history move from %s to the embedded DCS. Writes and failover continue"
                        .formatted(anyReport().dcs()),
                "The members must reach each other at "
                        + hosts().stream()
                                .flatMap(host -> host.raftAddress().stream())
                                .collect(Collectors.joining(", ")),
                "Programs that read the cluster from %s, such as vip-manager, confd or patronictl on other hosts, stop working"
                        .formatted(anyReport().dcs())));
        if (wouldLoseFailover()) {
            lines.add(twoHostsNote());
        }
        return lines;
    }
}
