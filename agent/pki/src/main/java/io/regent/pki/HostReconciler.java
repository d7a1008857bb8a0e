package io.regent.pki;

import io.regent.dcs.Cluster;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Brings this host's files and services in line with the {@link PkiState}, and reports there how far they are. For one thread. */
public final class HostReconciler {
    private static final Logger LOG = LoggerFactory.getLogger(HostReconciler.class);

    private final PkiKey key;
    private final Renewal renewal;
    private final PkiDirectory directory;
    private final Services services;
    private final Runnable onNewAddress;
    private Optional<Loaded> requested = Optional.empty();
    private BooleanSupplier reloaded = () -> false;
    private String failure = "";

    /** Whatever uses the files on this host. */
    @FunctionalInterface
    public interface Services {
        /** Begins a reload. The result says whether it has finished. */
        BooleanSupplier reload();
    }

    private record Loaded(long epoch, List<X509Certificate> chain, List<String> revoked) {}

    /** @param onNewAddress runs before a new address of this host is recorded, and again if it throws */
    public HostReconciler(PkiKey key, Renewal renewal, Services services, Runnable onNewAddress) {
        this.onNewAddress = onNewAddress;
        this.key = key;
        this.renewal = renewal;
        this.directory = renewal.directory();
        this.services = services;
    }

    /**
     * One round. It uses the DCS only when something has changed.
     *
     * @param seen the latest reading of the DCS; empty without one
     * @throws PkiFailure when the local copy or the DCS cannot be used
     */
    public void reconcile(Optional<Cluster> seen) {
        PkiState state = copy(seen);
        try {
            if (seen.isPresent()
                    && !PkiState.in(seen.get())
                            .map(stored -> stored.withTokens(List.of()))
                            .equals(Optional.of(state))) {
                state = key.read();
            }
        } finally {
            // renewal goes on without the DCS
            apply(state, seen);
        }
        if (seen.isPresent() && !reported(state).equals(state)) {
            if (state.owner(directory.publicKey())
                    .filter(self -> !renewal.current(self).equals(self.applicant()))
                    .isPresent()) {
                onNewAddress.run();
            }
            key.update(this::reported);
        }
    }

    /** A damaged copy is restored from the DCS, unless that holds the state of a cluster without this host. */
    private PkiState copy(Optional<Cluster> seen) {
        try {
            return directory.state();
        } catch (PkiFailure e) {
            PkiState stored = seen.flatMap(PkiState::in)
                    .filter(state -> state.owner(directory.publicKey()).isPresent())
                    .orElseThrow(() -> e)
                    .withTokens(List.of());
            LOG.warn("{}; restoring it from the DCS", e.getMessage());
            directory.save(stored);
            return stored;
        }
    }

    private void apply(PkiState state, Optional<Cluster> seen) {
        try {
            directory.save(state);
            if (state.owner(directory.publicKey()).isEmpty()) {
                directory.checkKeys(state);
            }
            if (state.requiredOwner(directory.publicKey()).applicant().witness()) {
                seen.ifPresent(cluster -> directory.save(directory.contacts().updated(cluster, state)));
            }
            renewal.renewIfDue(state);
            var files = Optional.of(new Loaded(state.trust().epoch(), directory.chain(), state.revoked()));
            if (!files.equals(requested)) {
                reloaded = services.reload();
                requested = files;
            }
            failure = "";
        } catch (PkiFailure e) {
            String cause = "%.400s".formatted(e.getMessage());
            if (!cause.equals(failure)) {
                LOG.error(
                        "Cannot renew the TLS certificate of this host: {}. Connections fail when it expires; see regentctl ca status",
                        cause);
            }
            failure = cause;
        }
    }

    private PkiState reported(PkiState state) {
        Optional<Loaded> loaded = requested.filter(files -> reloaded.getAsBoolean()
                && files.chain().contains(state.trust().issuer().certificate()));
        return Rotation.advanced(state.owner(directory.publicKey())
                .map(self -> state.with(new EnrolledHost(
                        renewal.current(self),
                        self.publicKey(),
                        loaded.map(Loaded::epoch).orElse(self.epoch()),
                        loaded.map(files -> Authority.expiry(files.chain())).orElse(self.expires()),
                        failure)))
                .orElse(state));
    }
}
