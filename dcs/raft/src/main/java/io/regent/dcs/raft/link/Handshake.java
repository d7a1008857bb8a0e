package io.regent.dcs.raft.link;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;

/**
 * The first bytes on a connection, from both sides, before anything is encrypted: who we are and how we want to go on. So each side can say
 * what is wrong with the other.
 *
 * <p>It begins as a message of four bytes in the protocol of Patroni's own raft would. A member of that cannot make sense of the message and
 * hangs up, where it would wait for more otherwise.
 */
final class Handshake {

    private static final byte[] HELLO = {4, 0, 0, 0, 'R', 'g', 't'};

    private Handshake() {}

    static void write(DataOutputStream out, Security security) throws IOException {
        out.write(HELLO);
        out.writeByte(security.protection().number());
        out.flush();
    }

    /**
     * Reads the other side's greeting.
     *
     * @throws ProtocolMismatch when it is none, or the other side protects its connections in another way
     */
    static void check(DataInputStream in, Security security) throws IOException {
        byte[] hello = in.readNBytes(HELLO.length + 1);
        if (hello.length <= HELLO.length) {
            throw new EOFException(
                    "the peer closed the connection during the handshake: it is shutting down, or runs Patroni's Raft, which cannot be"
                            + " mixed with Regent's. See docs/embedded-dcs.md");
        }
        Optional<Protection> theirs = Arrays.equals(hello, 0, HELLO.length, HELLO, 0, HELLO.length)
                ? Protection.of(hello[HELLO.length])
                : Optional.empty();
        if (theirs.isEmpty()) {
            throw new ProtocolMismatch("the peer does not use Regent's Raft protocol. Patroni's Raft cannot be"
                    + " mixed with Regent's. See docs/embedded-dcs.md");
        }
        if (theirs.get() != security.protection()) {
            throw new ProtocolMismatch(
                    "authentication failed: the peer uses %s, but this host uses %s. Configure raft.password, or cacert, cert and key, consistently on all members"
                            .formatted(
                                    theirs.get().text(), security.protection().text()));
        }
    }
}
