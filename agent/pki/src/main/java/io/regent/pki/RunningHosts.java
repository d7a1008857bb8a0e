package io.regent.pki;

import io.regent.dcs.ClusterKey;
import io.regent.dcs.DcsKeys;
import io.regent.dcs.Precondition;
import io.regent.dcs.WriteAnswer;
import io.regent.postgres.GeneratedPassword;
import io.regent.postgres.os.DurableFile;
import io.regent.transport.json.JsonBinding;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import javax.crypto.KDF;
import javax.crypto.spec.HKDFParameterSpec;

/** Gives managed certificates to the members of a cluster that runs already. Each step is safe to repeat, and durable when it returns. */
public final class RunningHosts {

    private RunningHosts() {}

    /** Creates this member's key pair, and returns the public key. */
    public static String createKey(PkiDirectory directory) throws IOException {
        directory.createKey();
        DurableFile.syncParent(directory.key());
        return directory.publicKey();
    }

    /**
     * Stores a new CA for the members in the DCS, unless there is one.
     *
     * @param keys the public key of each member
     */
    public static WriteAnswer createAuthority(
            DcsKeys dcs, String scope, Map<CertificateSubject, String> keys, Instant now) {
        List<EnrolledHost> hosts = keys.entrySet().stream()
                .map(host -> new EnrolledHost(
                        host.getKey(), host.getValue(), 1, now.plus(FirstHost.CERTIFICATE_LIFETIME), ""))
                .sorted(Comparator.comparing(EnrolledHost::name))
                .toList();
        PkiState state = FirstHost.initialState(Authority.generate(scope, now), hosts, FirstHost.CERTIFICATE_LIFETIME);
        return dcs.write(ClusterKey.PKI, JsonBinding.compact(state), new Precondition.Absent());
    }

    /** Writes this member's certificate and the CA's. */
    public static void enroll(PkiDirectory directory, PkiState state, InstantSource time) throws IOException {
        directory.save(state);
        new Renewal(directory, List::of, time).renewIfDue(state);
        DurableFile.syncParent(directory.key());
    }

    /** A password that every member derives from the CA key, so that none is sent or stored in the DCS. */
    public static String sharedPassword(PkiDirectory directory, String purpose) {
        try {
            var parameters = HKDFParameterSpec.ofExtract()
                    .addIKM(directory.authority(directory.state()).key().getEncoded())
                    .thenExpand(purpose.getBytes(StandardCharsets.UTF_8), GeneratedPassword.BYTES);
            return HexFormat.of().formatHex(KDF.getInstance("HKDF-SHA256").deriveData(parameters));
        } catch (GeneralSecurityException e) {
            throw new PkiFailure("Cannot derive a password from the CA key", e);
        }
    }
}
