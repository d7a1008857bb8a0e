package io.regent.transport.http;

import java.util.Map;

/**
 * A complete response, whatever its status.
 *
 * @param headers the first value of each, by its name in lower case; one character for each byte
 * @param body decoded from UTF-8
 */
public record HttpResponse(int status, Map<String, String> headers, String body) {

    public HttpResponse {
        headers = Map.copyOf(headers);
    }
}
