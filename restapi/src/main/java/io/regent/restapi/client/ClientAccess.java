package io.regent.restapi.client;

import java.util.Optional;

/**
 * What a client presents to members and what it asks of them.
 *
 * @param credentials for HTTP basic authentication, sent with every request
 */
public record ClientAccess(Optional<BasicCredentials> credentials, ClientTls tls) {

    /** No credentials; certificates are checked against the authorities that Java trusts. */
    public static final ClientAccess ANONYMOUS = new ClientAccess(Optional.empty(), ClientTls.DEFAULT);
}
