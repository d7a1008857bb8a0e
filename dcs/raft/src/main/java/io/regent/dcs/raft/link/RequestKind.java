package io.regent.dcs.raft.link;

/** The type of a request. The numbers are part of the protocol. */
public enum RequestKind {
    /** Queries the member's own state. */
    STATE(0),
    /** A linearizable read of the keys below a prefix. */
    READ(1),
    /** Appends a command to the Raft log. */
    WRITE(2),
    /** Waits for the next change below a prefix. */
    WATCH(3),
    /** Adds or removes a voter. */
    MEMBERSHIP(4),
    /** Between members: the Raft leader asks a member without a vote to start a Raft server with an empty Raft log, so that it can be added. */
    ADMISSION(5),
    /** Between members: a candidate asks for a vote. */
    VOTE(6),
    /** Between members: Raft log entries, or a heartbeat. */
    APPEND(7),
    /** Between members: a part of a snapshot. */
    SNAPSHOT(8),
    /** Between members: the Raft leader transfers its leadership. */
    ELECTION(9),
    /** The quorum is lost: asks a member to recover the DCS alone, from its own data. */
    RECOVERY(10),
    /** Reads all keys with their leases, in the format of a snapshot. */
    IMAGE(11),
    /** Asks a member to connect to the PostgreSQL ports of other hosts. */
    CONNECT(12);

    private final int number;

    RequestKind(int number) {
        this.number = number;
    }

    int number() {
        return number;
    }

    static RequestKind of(int number) throws ProtocolMismatch {
        for (RequestKind requestKind : values()) {
            if (requestKind.number == number) {
                return requestKind;
            }
        }
        throw new ProtocolMismatch("the peer sent a request that this version of Regent does not support");
    }
}
