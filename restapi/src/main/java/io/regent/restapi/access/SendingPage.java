package io.regent.restapi.access;

import io.regent.restapi.operations.ApiReply;
import io.regent.restapi.operations.ApiReply.Sentence;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The page for which a browser sends a request, as the browser tells. Browsers keep passwords, and send them along whoever makes them
 * ask.
 *
 * @param site the header {@code Sec-Fetch-Site}; browsers leave it out on plain HTTP
 * @param origin the header of that name
 * @param host that was asked
 * @param hasPassword whether the browser has sent one along
 */
public record SendingPage(Optional<String> site, Optional<String> origin, Optional<String> host, boolean hasPassword) {

    private static final int FORBIDDEN = 403;

    /**
     * Why the request is refused; empty for our own pages, and for programs, which send none of these headers.
     *
     * @param extraHeaders of every answer, by which an operator may have let other pages in
     */
    public Optional<ApiReply> refusal(Map<String, String> extraHeaders) {
        boolean ours = site.map(where -> where.equals("same-origin") || where.equals("none"))
                .orElseGet(() -> origin.isEmpty() || isOurs(origin.orElseThrow()));
        return ours || isLetIn(extraHeaders)
                ? Optional.empty()
                : Optional.of(new Sentence(
                        FORBIDDEN,
                        "Cross-origin request from %s is not allowed".formatted(origin.orElse("another site"))));
    }

    /** As browsers read it: who lets every page in does not mean those that send a password. */
    private boolean isLetIn(Map<String, String> extraHeaders) {
        return extraHeaders.entrySet().stream()
                .filter(header -> header.getKey().equalsIgnoreCase("Access-Control-Allow-Origin"))
                .anyMatch(header ->
                        header.getValue().equals("*") ? !hasPassword : origin.equals(Optional.of(header.getValue())));
    }

    private boolean isOurs(String page) {
        String address = page.replaceFirst("^https?://", "");
        return host.filter(asked -> asked.toLowerCase(Locale.ROOT).equals(address))
                .isPresent();
    }
}
