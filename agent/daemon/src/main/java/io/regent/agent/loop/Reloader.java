package io.regent.agent.loop;

import io.regent.agent.configuration.LiveSettings;
import io.regent.agent.execution.AgentComponents;
import io.regent.agent.execution.ServerReload;
import io.regent.agent.hook.Citus;
import io.regent.agent.logging.Logging;
import io.regent.dcs.InvalidDcsSettings;
import io.regent.restapi.server.ListenFailed;
import io.regent.restapi.server.RestApiServer;
import io.regent.transport.tls.InvalidTls;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies changed settings and secrets to logging, the REST API, the DCS client and PostgreSQL. */
public final class Reloader {

    private static final Logger LOG = LoggerFactory.getLogger(Reloader.class);

    private static final Duration SECRETS_RELOAD_INTERVAL = Duration.ofSeconds(5);

    private final AgentComponents agentComponents;
    private final LiveSettings settings;
    private final ServerReload server;
    private final Citus citus;
    private final Semaphore reloads = new Semaphore(0);

    public Reloader(AgentComponents agentComponents, ServerReload server, Citus citus) {
        this.agentComponents = agentComponents;
        this.settings = agentComponents.settings();
        this.server = server;
        this.citus = citus;
    }

    /**
     * Reloads the configuration file at an operator's request. It blocks on file I/O, so the HA loop must not call it. PostgreSQL is reloaded after the next HA
     * cycle, even if nothing has changed.
     */
    public synchronized void reload(RestApiServer api) {
        LOG.info("Reloading the configuration");
        if (settings.reload()) {
            Logging.configure(settings.file().log());
            applyToApiAndDcs(api);
            reloads.release();
        }
        server.requestByOperator();
        agentComponents.cycleTimer().wake();
    }

    /**
     * Starts a thread that applies changed secret files, and a replication password that has changed on this standby's upstream. If no secret can change, the
     * thread sleeps until the next reload.
     *
     * @param whenChanged called after each change of a secret file
     */
    public void watchSecrets(RestApiServer api, Runnable whenChanged) {
        Thread.ofVirtual().name("secrets").start(() -> {
            try {
                while (true) {
                    while (!settings.file().secretsMayChange()) {
                        reloads.acquire();
                    }
                    agentComponents.clocks().monotonic().sleep(SECRETS_RELOAD_INTERVAL);
                    if (reloadSecrets(api)) {
                        whenChanged.run();
                    }
                    if (settings.file().hasNextReplicationPassword()
                            && agentComponents.postgres().passwords().isPasswordFileOutdated()) {
                        LOG.info("Updating the replication password of this standby");
                        server.requestForAdoption();
                        agentComponents.cycleTimer().wake();
                    }
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    /** Has PostgreSQL load its certificate again, after the next HA cycle. The result says whether that has happened. */
    public BooleanSupplier reloadServer() {
        BooleanSupplier done = server.request();
        agentComponents.cycleTimer().wake();
        return done;
    }

    private synchronized boolean reloadSecrets(RestApiServer api) {
        boolean changed = settings.reloadSecrets();
        if (changed) {
            applyToApiAndDcs(api);
            agentComponents.cycleTimer().wake();
        }
        return changed;
    }

    /** Applies the settings to the REST API and the DCS clients. PostgreSQL gets them after the next HA cycle. */
    private void applyToApiAndDcs(RestApiServer api) {
        try {
            api.reload(settings.file().restapi());
        } catch (ListenFailed | InvalidTls e) {
            LOG.error("Cannot reload the REST API, keeping its previous settings: {}", e.getMessage());
        }
        try {
            agentComponents.dcs().reloadCredentials(settings.file().dcs().settings());
            citus.credentials(settings.file().dcs().settings());
        } catch (InvalidDcsSettings e) {
            LOG.error("Cannot reload the DCS credentials, keeping the previous ones: {}", e.getMessage());
        }
    }

    /**
     * Applies changes of the local and the dynamic configuration. Runs on the HA loop's thread, and queues the reload
     * of PostgreSQL as a maintenance job.
     */
    public void apply() {
        agentComponents.dcs().setTimeout(settings.lease().retryTimeout());
        if (server.isDue()) {
            agentComponents.taskRunner().queueMaintenance("reload", server::run);
        }
    }
}
