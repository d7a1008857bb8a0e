package io.regent.agent.conversion;

import io.regent.agent.execution.AgentComponents;
import io.regent.agent.feature.Feature;
import io.regent.agent.task.TaskAnswer;
import io.regent.agent.view.DcsView;
import io.regent.agent.view.View;
import io.regent.dcs.Cluster;
import io.regent.dcs.ClusterKey;
import io.regent.dcs.DcsSide;
import io.regent.dcs.Deadline;
import io.regent.dcs.InvalidDcsSettings;
import io.regent.dcs.Precondition;
import io.regent.dcs.ReadAnswer;
import io.regent.dcs.WriteAnswer;
import io.regent.dcs.move.DcsClients;
import io.regent.dcs.move.DcsMove;
import io.regent.dcs.operation.ConversionRecord;
import io.regent.dcs.operation.ConversionStage;
import io.regent.dcs.operation.ConvertedHost;
import io.regent.operation.conversion.Conversion;
import io.regent.operation.conversion.StageResult;
import io.regent.pki.CertificateSubject;
import io.regent.pki.PkiFailure;
import io.regent.pki.RunningHosts;
import io.regent.postgres.error.ErrorText;
import io.regent.postgres.sql.Sessions;
import io.regent.restapi.Route;
import io.regent.settings.InvalidSettings;
import io.regent.transport.tls.InvalidTls;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/** Makes the stage that the record of a conversion names, when its runner asks. */
public final class ConversionFeature implements Feature {

    private static final Duration DCS_TIMEOUT = Duration.ofSeconds(5);

    /** A move takes a few HA cycles, during which no key can be written. */
    private static final Duration CYCLE_INTERVAL_WHILE_MOVING = Duration.ofSeconds(1);

    /** Delays a refusal, which keeps the runner from repeating a stage several times a second. */
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

    private final AgentComponents components;
    private final ConversionHost host;
    private final AtomicBoolean isBusy = new AtomicBoolean();

    public ConversionFeature(AgentComponents components, ConversionHost host) {
        this.components = components;
        this.host = host;
    }

    @Override
    public Map<String, Route> routes() {
        return new ConversionRoutes(this::answer).all();
    }

    @Override
    public void beforeDecision(View view) {
        if (view.dcs() instanceof DcsView.Seen(Cluster cluster) && isMoving(ConversionRecord.in(cluster))) {
            components
                    .cycleTimer()
                    .observeAt(Deadline.after(components.clocks().monotonic().nanos(), CYCLE_INTERVAL_WHILE_MOVING));
        }
    }

    private static boolean isMoving(ConversionRecord state) {
        return state.hasWork() && state.stage().equals(Optional.of(ConversionStage.MOVE));
    }

    private TaskAnswer answer(String ticket) {
        if (!isBusy.compareAndSet(false, true)) {
            return new TaskAnswer.Refused("it is busy with an earlier request");
        }
        try {
            if (!(components.dcs().read() instanceof ReadAnswer.Seen(Cluster cluster))) {
                return new TaskAnswer.Refused("it cannot read the DCS");
            }
            return ticket.equals(Conversion.EXAMINE)
                    ? new TaskAnswer.Done(host.examine(cluster))
                    : perform(ticket, cluster);
        } catch (IOException | PkiFailure | InvalidSettings | InvalidDcsSettings | InvalidTls e) {
            if (e instanceof ConversionHost.Pending || Sessions.isQueryFailure(e)) {
                // After a power cut, the agent answers before PostgreSQL does.
                components.clocks().monotonic().park(RETRY_INTERVAL);
                return new TaskAnswer.Refused(ErrorText.of(e));
            }
            return new TaskAnswer.Failed(ErrorText.of(e));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return new TaskAnswer.Refused("its agent is stopping");
        } finally {
            isBusy.set(false);
        }
    }

    private TaskAnswer perform(String task, Cluster cluster) throws IOException, InterruptedException {
        ConversionRecord state = ConversionRecord.in(cluster);
        if (!asksFor(task, cluster) || state.stage().isEmpty()) {
            return new TaskAnswer.Refused("the conversion in the DCS is not at that stage");
        }
        ConversionStage stage = state.stage().get();
        return switch (stage) {
            case AUTHORITY -> changeAuthority(state, cluster);
            case MOVE -> move(state.has(stage) ? DcsSide.EMBEDDED : DcsSide.EXTERNAL, task);
            case KEYS, TRUST, SERVE, REQUIRE, HBA, ROLES, LOGINS, VOTERS, DEFAULTS, REPOSITORY, BACKUPS, FINISH ->
                new TaskAnswer.Done(host.perform(stage, state, cluster));
        };
    }

    private static boolean asksFor(String task, Cluster cluster) {
        ConversionRecord state = ConversionRecord.in(cluster);
        return state.hasWork() && state.task().equals(task);
    }

    private TaskAnswer changeAuthority(ConversionRecord state, Cluster cluster) {
        var keys = new HashMap<CertificateSubject, String>();
        for (ConvertedHost member : state.remainingHosts(cluster)) {
            member.key()
                    .ifPresent(key ->
                            keys.put(new CertificateSubject(member.name().value(), false, member.addresses()), key));
        }
        WriteAnswer answer = state.has(ConversionStage.AUTHORITY)
                ? RunningHosts.createAuthority(
                        components.dcs(),
                        components.settings().file().path().scope(),
                        keys,
                        components.clocks().wall().hostTime())
                : components.dcs().delete(ClusterKey.PKI, new Precondition.Anything());
        return switch (answer) {
            case WriteAnswer.Done _, WriteAnswer.Conflict _ -> new TaskAnswer.Done(StageResult.DONE);
            case WriteAnswer.Rejected(String cause) -> new TaskAnswer.Failed(cause);
            case WriteAnswer.Unreachable(String cause) -> new TaskAnswer.Refused(cause);
        };
    }

    private TaskAnswer move(DcsSide to, String task) {
        try (DcsClients clients = host.openDcsClients()) {
            clients.setTimeout(DCS_TIMEOUT);
            var move = new DcsMove(clients);
            Optional<String> waiting = move.advance(to, reading -> asksFor(task, reading));
            if (waiting.isPresent()) {
                components.clocks().monotonic().park(RETRY_INTERVAL);
                return new TaskAnswer.Refused(waiting.get());
            }
            // On the way back, the next stage deletes the embedded DCS.
            return new TaskAnswer.Done(StageResult.noting(Optional.of(to)
                    .filter(DcsSide.EMBEDDED::equals)
                    .flatMap(_ -> move.retire(DcsSide.EXTERNAL))
                    .map("The former DCS keeps outdated keys, so start no Patroni on it: "::concat)));
        }
    }
}
