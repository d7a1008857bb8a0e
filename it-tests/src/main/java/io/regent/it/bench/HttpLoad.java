package io.regent.it.bench;

import io.regent.it.harness.Node;
import io.regent.it.harness.Shell;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Asks one endpoint with ApacheBench, so many clients at a time. It shares the processors with the agent that it asks, so it must cost
 * little itself, and unlike other programs of its kind it also takes answers that end with their connection, as Patroni's do.
 */
final class HttpLoad {

    private static final Duration WARM_UP = Duration.ofSeconds(5);
    private static final Duration MEASURED = Duration.ofSeconds(8);
    private static final int MOST_REQUESTS = 1_000_000;

    /** A host's own configuration may prefer P-384 to X25519, which triples the cost of a handshake. */
    private static final Map<String, String> OPENSSL_DEFAULTS = Map.of("OPENSSL_CONF", "/dev/null");

    private final String url;

    HttpLoad(Node node, String endpoint) {
        this.url = "%s://127.0.0.1:%d%s".formatted(URI.create(node.url("")).getScheme(), node.restPort(), endpoint);
    }

    /** How the clients use their connections. */
    enum Connections {
        /** One for each request, as load balancers do. With TLS, each has a full handshake. */
        NEW,
        /** They ask to keep theirs, and open another one if it is closed all the same. */
        KEPT
    }

    /**
     * What so many clients at a time got.
     *
     * @param answers of any kind
     * @param perSecond answers in a second, all clients together
     * @param p99Millis 99 of 100 answers took no longer, from the call to connect to the last byte; not a number without answers
     * @param failures requests without an answer or without the status 200
     */
    record Result(long answers, double perSecond, double p99Millis, double longestMillis, long failures) {}

    void warmUp(int clients, Connections connections) {
        ask(clients, connections, WARM_UP);
    }

    Result measure(int clients, Connections connections) {
        return ask(clients, connections, MEASURED);
    }

    private Result ask(int clients, Connections connections, Duration duration) {
        Stream<String> command = Stream.of(
                "ab", "-q", "-l", "-c", "" + clients, "-t", "" + duration.toSeconds(), "-n", "" + MOST_REQUESTS);
        Stream<String> last = connections == Connections.KEPT ? Stream.of("-k", url) : Stream.of(url);
        // it fails when nobody answers any more, and says how many did before
        String report = Shell.run(Stream.concat(command, last).toList(), OPENSSL_DEFAULTS)
                .output();
        return new Result(
                (long) number(report, "Complete requests: +", 0),
                number(report, "Requests per second: +", 0),
                number(report, " 99% +", Double.NaN),
                number(report, " 100% +", Double.NaN),
                (long) (number(report, "Failed requests: +", 0) + number(report, "Non-2xx responses: +", 0)));
    }

    /** The number behind some words. */
    private static double number(String report, String words, double otherwise) {
        return Pattern.compile(words + "([0-9.]+)")
                .matcher(report)
                .results()
                .map(found -> Double.parseDouble(found.group(1)))
                .findFirst()
                .orElse(otherwise);
    }
}
