package io.regent.postgres.server;

import io.regent.postgres.Upstream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Notices that the server is gone from which a program copies. The program itself may wait for it for hours, because a host that lost its
 * power does not say goodbye. A source may be as slow as it likes: while it sends data, or still answers whoever knocks, it is not gone.
 */
public final class SourceWatch {

    private static final Duration LIMIT = Duration.ofSeconds(40);
    private static final Duration PAUSE = Duration.ofSeconds(5);
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(5);
    /** A machine that stood still itself has heard nothing for long, and knows nothing yet. */
    private static final int LEAST_LOOKS = 3;

    private final Upstream source;
    private final Duration limit;
    private final Duration pause;
    private final Duration answerLimit;
    private final List<InetSocketAddress> places;
    private volatile long lastSign = System.nanoTime();
    private int looksInVain;

    /** A watch over a source that answered just now. */
    public SourceWatch(Upstream source) {
        this(source, LIMIT, PAUSE, ANSWER_LIMIT);
    }

    SourceWatch(Upstream source, Duration limit, Duration pause, Duration answerLimit) {
        this.source = source;
        this.limit = limit;
        this.pause = pause;
        this.answerLimit = answerLimit;
        // a name may stand for another host once this one is gone
        this.places = source.addresses().stream().flatMap(SourceWatch::places).toList();
    }

    private static Stream<InetSocketAddress> places(Upstream.Address address) {
        try {
            return Arrays.stream(InetAddress.getAllByName(address.host()))
                    .map(host -> new InetSocketAddress(host, address.port()));
        } catch (UnknownHostException e) {
            return Stream.empty();
        }
    }

    /** The program, ended with a reason when its source is gone. */
    public Program over(Program program, Predicate<String> hears) {
        return program.heardBy(line -> {
                    lastSign = System.nanoTime();
                    return hears.test(line);
                })
                .unless(pause, this::silence);
    }

    /** Why nothing more is to be expected; empty while something is. */
    Optional<String> silence() {
        if (System.nanoTime() - lastSign < pause.toNanos()) {
            looksInVain = 0;
            return Optional.empty();
        }
        if (answers()) {
            looksInVain = 0;
            return Optional.empty();
        }
        looksInVain++;
        return looksInVain >= LEAST_LOOKS && System.nanoTime() - lastSign >= limit.toNanos()
                ? Optional.of("timed out: %s has sent no data and answered no connection attempt for %d seconds"
                        .formatted(source.name(), limit.toSeconds()))
                : Optional.empty();
    }

    /** Whether somebody is there: a server that closes the connection of who says nothing, or a host that refuses it. */
    public boolean answers() {
        boolean somebody = places.isEmpty() || places.stream().anyMatch(this::answers);
        if (somebody) {
            lastSign = System.nanoTime();
        }
        return somebody;
    }

    private boolean answers(InetSocketAddress place) {
        int millis = Math.toIntExact(answerLimit.toMillis());
        try (var socket = new Socket()) {
            return connects(socket, place, millis) && says(socket, millis);
        } catch (IOException e) {
            return false;
        }
    }

    private static boolean connects(Socket socket, InetSocketAddress place, int millis) throws IOException {
        try {
            socket.connect(place, millis);
            return true;
        } catch (ConnectException refused) {
            return true;
        }
    }

    /** Hanging up and breaking the connection are answers, too. */
    private static boolean says(Socket socket, int millis) {
        try {
            socket.setSoTimeout(millis);
            socket.shutdownOutput();
            socket.getInputStream().readNBytes(1);
            return true;
        } catch (SocketTimeoutException e) {
            return false;
        } catch (IOException e) {
            return true;
        }
    }
}
