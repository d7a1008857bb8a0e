package io.regent.restapi.client;

import io.regent.transport.net.Dialer;
import io.regent.transport.tls.InvalidTls;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertPathBuilderException;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Asks members over HTTP, one connection a request, as they answer one request a connection.
 *
 * <p>Speaks HTTP over plain sockets: the JDK's light client knows no {@code PATCH} and repeats a {@code POST} on its own,
 * its full one takes longer to start than a command may. Redirections are not followed, nothing is retried. Safe for use
 * by several threads; each call blocks its caller for at most its timeout.
 */
public final class MemberClient implements MemberApi {

    private final Optional<String> authorization;
    private final MemberConnector memberConnector;

    /**
     * A client of members.
     *
     * @throws InvalidTls when a certificate, a key or an authority cannot be used
     */
    public MemberClient(ClientAccess access) {
        this.authorization = access.credentials().map(MemberClient::basic);
        this.memberConnector = new MemberConnector(access.tls());
    }

    @Override
    public PeerStatus ask(String apiUrl, Duration timeout) {
        return PeerStatus.of(send(MemberRequest.status(apiUrl), timeout));
    }

    @Override
    public boolean accepts(String apiUrl, Duration promptly, Duration timeout) {
        try {
            MemberAddress member = MemberAddress.of(apiUrl);
            return Dialer.isAccepted(member.host(), member.port(), promptly, timeout);
        } catch (IllegalArgumentException | IOException e) {
            return false;
        }
    }

    /**
     * Sends a request.
     *
     * @param timeout for everything, name look-up included; more than zero
     */
    public RestAnswer send(MemberRequest request, Duration timeout) {
        return send(request, timeout, timeout);
    }

    @Override
    public RestAnswer send(MemberRequest request, Duration connecting, Duration timeout) {
        return exchange(request, connecting, timeout).answer();
    }

    @Override
    public ConsentAnswer askConsent(String apiUrl, Map<String, ?> caller, Duration timeout) {
        var reply = exchange(
                MemberRequest.to(MemberRequest.Method.POST, apiUrl, "failsafe").with(caller), timeout, timeout);
        return ConsentAnswer.of(reply.answer(), reply.headers());
    }

    private ReplyReader.Reply exchange(MemberRequest request, Duration connecting, Duration timeout) {
        MemberAddress memberAddress;
        try {
            memberAddress = MemberAddress.of(request.url());
        } catch (IllegalArgumentException e) {
            return ReplyReader.Reply.none(new RestAnswer.Unreachable(String.valueOf(e.getMessage())));
        }
        var left = TimeLeft.of(timeout);
        Socket socket;
        try {
            socket = memberConnector.connect(memberAddress, TimeLeft.of(connecting));
        } catch (IOException e) {
            return ReplyReader.Reply.none(new RestAnswer.Unreachable(cause(e, connecting)));
        }
        try (socket) {
            socket.getOutputStream().write(bytes(request, memberAddress));
            return new ReplyReader(new TimedInput(socket, left)).read();
        } catch (IOException e) {
            return ReplyReader.Reply.none(new RestAnswer.Unanswered(cause(e, timeout)));
        }
    }

    private static String cause(IOException failure, Duration timeout) {
        if (failure instanceof SocketTimeoutException) {
            return "no answer within " + seconds(timeout) + " seconds";
        }
        return isOfUnknownAuthority(failure)
                ? "its certificate is of no authority that is known here (ctl.cacert, restapi.cafile)"
                : Optional.ofNullable(failure.getMessage())
                        .orElse(failure.getClass().getSimpleName());
    }

    private static boolean isOfUnknownAuthority(@Nullable Throwable failure) {
        return failure != null
                && (failure instanceof CertPathBuilderException || isOfUnknownAuthority(failure.getCause()));
    }

    private byte[] bytes(MemberRequest request, MemberAddress memberAddress) {
        byte[] body = request.body().orElse("").getBytes(StandardCharsets.UTF_8);
        var head = new StringBuilder();
        line(head, request.method() + " " + memberAddress.path() + " HTTP/1.1");
        line(head, "Host: " + memberAddress.authority());
        line(head, "User-Agent: regent");
        line(head, "Accept: */*");
        line(head, "Connection: close");
        authorization.ifPresent(value -> line(head, "Authorization: " + value));
        if (request.body().isPresent()) {
            line(head, "Content-Type: application/json");
            line(head, "Content-Length: " + body.length);
        }
        line(head, "");
        byte[] headBytes = head.toString().getBytes(StandardCharsets.UTF_8);
        byte[] all = new byte[headBytes.length + body.length];
        System.arraycopy(headBytes, 0, all, 0, headBytes.length);
        System.arraycopy(body, 0, all, headBytes.length, body.length);
        return all;
    }

    private static void line(StringBuilder head, String line) {
        head.append(line).append("\r\n");
    }

    private static String basic(BasicCredentials credentials) {
        String pair = credentials.username() + ":" + credentials.password();
        return "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8));
    }

    private static String seconds(Duration timeout) {
        double seconds = timeout.toMillis() / 1000.0;
        return seconds == Math.rint(seconds) ? Long.toString(timeout.toSeconds()) : Double.toString(seconds);
    }

    /** What a socket delivers until the time of the request is over, however slowly it trickles. */
    private static final class TimedInput extends InputStream {

        private final Socket socket;
        private final InputStream input;
        private final TimeLeft left;

        TimedInput(Socket socket, TimeLeft left) throws IOException {
            this.socket = socket;
            this.input = socket.getInputStream();
            this.left = left;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) == 1 ? one[0] & 0xFF : -1;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            socket.setSoTimeout(left.millis());
            return input.read(into, offset, length);
        }
    }
}
