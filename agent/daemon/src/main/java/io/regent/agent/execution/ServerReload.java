package io.regent.agent.execution;

import io.regent.agent.configuration.LiveSettings;
import io.regent.agent.configuration.ServerConfiguration;
import io.regent.postgres.Outcome;
import io.regent.postgres.Postgres;
import io.regent.postgres.PostgresSettings;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies the current settings to PostgreSQL. It remembers the settings of the last successful reload, so that an interrupted or failed reload is retried. */
public final class ServerReload {

    private static final Logger LOG = LoggerFactory.getLogger(ServerReload.class);

    private final LiveSettings settings;
    private final Postgres postgres;
    private final Runnable whenReloaded;
    private volatile PostgresSettings appliedSettings;
    private volatile boolean operatorRequested;
    private volatile boolean adoptionRequested;
    private final AtomicLong requestCounter = new AtomicLong();
    private volatile long lastCompletedRequest;

    /**
     * Assumes that {@code postgres} was created with the current settings.
     *
     * @param whenReloaded called on the reloading thread after a successful reload that changed settings or an operator caused
     */
    public ServerReload(LiveSettings settings, Postgres postgres, Runnable whenReloaded) {
        this.settings = settings;
        this.whenReloaded = whenReloaded;
        this.postgres = postgres;
        this.appliedSettings = ServerConfiguration.of(settings);
    }

    /** Requests a reload for an operator, even if nothing has changed. Thread-safe. */
    public void requestByOperator() {
        operatorRequested = true;
    }

    /** Requests a reload of a server that this agent has not started, which may have other settings. Thread-safe. */
    public void requestForAdoption() {
        adoptionRequested = true;
    }

    /** Requests a reload because a file that the settings name has changed. The result reports whether that reload is done. Thread-safe. */
    public BooleanSupplier request() {
        long request = requestCounter.incrementAndGet();
        return () -> lastCompletedRequest >= request;
    }

    /** Whether the settings have changed since the last reload, or a reload was requested. */
    public boolean isDue() {
        return operatorRequested
                || adoptionRequested
                || lastCompletedRequest < requestCounter.get()
                || !ServerConfiguration.of(settings).equals(appliedSettings);
    }

    /** Reloads PostgreSQL if that is due. Call it only from a task or maintenance job of the {@link BackgroundTaskRunner}. */
    public Outcome run() {
        if (!isDue()) {
            return new Outcome.Done();
        }
        long requested = requestCounter.get();
        boolean wasOperatorRequested = operatorRequested;
        boolean wasAdoptionRequested = adoptionRequested;
        operatorRequested = false;
        adoptionRequested = false;
        PostgresSettings wanted = ServerConfiguration.of(settings);
        boolean changed = wasOperatorRequested || !wanted.equals(appliedSettings);
        Outcome outcome = postgres.reload(wanted);
        if (outcome instanceof Outcome.Done) {
            appliedSettings = wanted;
            lastCompletedRequest = requested;
            checkConfigFiles();
            if (changed) {
                whenReloaded.run();
            }
        } else {
            operatorRequested = operatorRequested || wasOperatorRequested;
            adoptionRequested = adoptionRequested || wasAdoptionRequested;
            LOG.error(
                    "Cannot reload PostgreSQL: {}. Changed settings may not be in effect until a retry succeeds",
                    OutcomeText.of(outcome));
        }
        return outcome;
    }

    /** Checks the configuration files. PostgreSQL ignores a reload if they have a syntax error, and reports that only in the server log. */
    private void checkConfigFiles() {
        Optional<String> refusal = postgres.checkFiles() instanceof Outcome.Failed(String lines)
                ? Optional.of("PostgreSQL rejects its configuration files and would fail to start: " + lines)
                : Optional.empty();
        refusal.ifPresent(LOG::error);
        settings.recordConfigFileError(refusal);
    }
}
