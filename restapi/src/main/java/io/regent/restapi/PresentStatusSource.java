package io.regent.restapi;

import io.regent.restapi.client.RenewalDelay;
import java.util.Map;

/** A source that can ask the server, too. */
public interface PresentStatusSource extends StatusSource {

    /**
     * What was last published, with what PostgreSQL says at this moment: members compare positions before one of them takes over. Returns within two seconds; the server's state is unknown then if it said nothing. Never throws.
     */
    StatusSnapshot present();

    /** The addresses of the section {@code vip} that this host has at this moment, each with the role that it is for. Returns at once. */
    Map<String, String> addresses();

    /** How late this member has been for its store. Returns at once. */
    RenewalDelay renewalDelay();
}
