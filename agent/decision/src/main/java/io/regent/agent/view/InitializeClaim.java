package io.regent.agent.view;

/** Whether this member may initialise the cluster. */
public enum InitializeClaim {
    NOT_MADE,
    WON,
    LOST,
    /** Put off until the backup tool has answered. */
    CHECKING_BACKUPS,
    /** Withheld: the cluster has base backups, so its data are lost rather than new. */
    BACKUPS_EXIST,
    /** Withheld: the backup repository cannot be read. */
    BACKUPS_UNKNOWN
}
