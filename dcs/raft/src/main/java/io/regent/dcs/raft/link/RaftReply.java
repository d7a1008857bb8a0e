package io.regent.dcs.raft.link;

import io.regent.dcs.HostPort;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** A member's reply to a request. */
public sealed interface RaftReply {

    /** The request succeeded. The content of the body depends on the kind of request. */
    @SuppressWarnings("ArrayRecordComponent") // replies are never compared
    record Done(byte[] body) implements RaftReply {}

    /** The member is not the Raft leader. It names the leader if it knows one. As a reply to the Raft leader, it asks for the leadership. */
    record NotLeader(Optional<HostPort> leader) implements RaftReply {}

    /** The request failed or timed out. A write may still be applied. */
    record Failed(String cause) implements RaftReply {}

    /** A successful reply with a text as its body. */
    static RaftReply done(String text) {
        return new Done(text.getBytes(StandardCharsets.UTF_8));
    }

    /** The reply as a message for the operator. */
    default String text() {
        return switch (this) {
            case Done(byte[] body) -> new String(body, StandardCharsets.UTF_8);
            case NotLeader _ -> "the member is not the Raft leader";
            case Failed(String cause) -> "the request failed: " + cause;
        };
    }

    /** Writes the reply to a connection. */
    default void write(DataOutputStream out) throws IOException {
        switch (this) {
            case Done(byte[] body) -> send(out, 0, body);
            case NotLeader(Optional<HostPort> leader) ->
                send(out, 1, leader.map(HostPort::text).orElse("").getBytes(StandardCharsets.UTF_8));
            case Failed(String cause) -> send(out, 2, cause.getBytes(StandardCharsets.UTF_8));
        }
    }

    /** Reads what {@link #write} wrote. */
    static RaftReply read(DataInputStream in) throws IOException {
        byte form = in.readByte();
        byte[] body = SizedBody.read(in);
        String text = form == 0 ? "" : new String(body, StandardCharsets.UTF_8);
        return switch (form) {
            case 0 -> new Done(body);
            case 1 -> new NotLeader(Addresses.parse(text));
            case 2 -> new Failed(text);
            default -> throw new ProtocolMismatch("the peer sent a reply that this version of Regent does not support");
        };
    }

    private static void send(DataOutputStream out, int form, byte[] body) throws IOException {
        out.writeByte(form);
        SizedBody.write(out, body);
        out.flush();
    }
}
