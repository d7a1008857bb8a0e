package io.regent.agent.view;

/**
 * What the turns before have left behind.
 *
 * @param failsafe what the failsafe mode has to remember
 * @param paused the cluster was paused in the last turn
 * @param slots what is remembered of replication slots
 * @param sync what concerns synchronous replication
 */
public record Memory(
        LeadershipMemory leadership,
        ServerMemory server,
        LogMemory log,
        FailsafeMemory failsafe,
        boolean paused,
        SlotMemory slots,
        SyncMemory sync) {

    /** An agent that has just started: it has seen nothing, and must compare histories before it trusts its own. */
    public static final Memory NEW = begun(FailsafeMemory.UNKNOWN);

    /** The same, if the previous agent process recorded that no accepted failsafe check is in effect. */
    public static final Memory NEW_AND_FREE = begun(FailsafeMemory.FREE);

    private static Memory begun(FailsafeMemory failsafe) {
        return new Memory(
                LeadershipMemory.NEW,
                ServerMemory.NEW,
                LogMemory.NEW,
                failsafe,
                false,
                SlotMemory.NONE,
                SyncMemory.NONE);
    }
}
