package io.regent.restapi.client;

import java.time.Duration;

/** What one agent asks another. Each call blocks its caller for at most its timeout. */
public interface MemberApi {

    /**
     * Asks a member for its status.
     *
     * @param apiUrl as the member published it
     * @param timeout for everything, name look-up included; more than zero
     */
    PeerStatus ask(String apiUrl, Duration timeout);

    /** Sends a GET that the caller repeats within seconds, so that a connection is worth keeping. */
    default RestAnswer poll(MemberRequest request, Duration timeout) {
        return send(request, timeout, timeout);
    }

    /**
     * Whether the host of a member accepts a connection for it. Nothing is said on that.
     *
     * @param apiUrl as the member published it
     * @param promptly how long the host may take, when its address is known
     * @param timeout for the look-up of its name
     */
    boolean accepts(String apiUrl, Duration promptly, Duration timeout);

    /**
     * Sends a request of an operator.
     *
     * @param connecting for the connection alone, name look-up included; more than zero
     * @param timeout for everything; more than zero
     */
    RestAnswer send(MemberRequest request, Duration connecting, Duration timeout);

    /**
     * Asks a member to consent that the caller leads on without the DCS.
     *
     * @param apiUrl as the member published it
     * @param timeout for everything, name look-up included; more than zero
     */
    ConsentAnswer askConsent(String apiUrl, FailsafeCaller caller, Duration timeout);
}
