package io.regent.agent.simulation;

import io.regent.agent.decision.Rule;
import java.util.Map;
import java.util.TreeMap;

/**
 * The rules that the random histories of the known seeds do not reach, or not always, and why. The decision table reaches all of
 * them ({@code DecisionTableTest}); some have a scenario of their own.
 */
final class SilentRules {

    private static final String RARE = "takes a coincidence that some seeds have and others do not";
    private static final String PEACE = "the first minute, in which the cluster is born, is peaceful";
    private static final String ONE_CLUSTER = "no simulated node has data of another cluster";
    private static final String READABLE = "no simulated data directory vanishes or becomes unreadable";
    private static final String EMPTY_STORE = "the store is emptied in scenarios only";
    private static final String SAME_TAGS = "all simulated members have the same tags";
    private static final String ONE_SITE =
            "a cluster that replicates another one has scenarios, and no random histories";
    private static final String ARCHIVED =
            "history files are archived here, so no two promotions choose the same timeline (ScenariosTest,"
                    + " FollowingTest)";
    private static final String DEFAULTS = "the simulated cluster has the default settings, in which this is off";

    private static final String NO_FAILSAFE = "the failsafe mode is off; it is on in FailsafeSimulationTest";
    private static final String NO_WATCHDOG = "these machines have no watchdog; those of WatchdogSimulationTest have";

    private static final String NEVER_ILL_FOR_LONG =
            "a postmaster must stand still for a third of the lease, or a standby's disk for a minute while nobody leads"
                    + " (AilingTest)";
    private static final String ASYNCHRONOUS =
            "commits of these clusters wait for nobody; those of SynchronousSimulationTest do";

    static final Map<Rule, String> REASONS = new TreeMap<>();

    static {
        because(ONE_SITE, Rule.START_FOR_NEW_TIMELINE);
        because(
                "self_repair is off; it is on in SelfRepairSimulationTest",
                Rule.FETCH_WAL,
                Rule.RESTART_STUCK,
                Rule.CANCEL_FETCH,
                Rule.AUTO_REINITIALIZE_LATER,
                Rule.AUTO_REINITIALIZE);
        because(
                "the leader's agent must be away when a pause ends (PauseScenariosTest)",
                Rule.PROBE_UPSTREAMS,
                Rule.UNFENCED_PRIMARY,
                Rule.DETACH_FROM_UNFENCED,
                Rule.AWAIT_DETACHED);
        because("a standby must be starting while the leader changes (RewindScenariosTest)", Rule.STOP_TO_FOLLOW);
        because("logins are refused in scenarios only (LoginScenariosTest)", Rule.RELEASE_WITHOUT_LOGIN);
        because(PEACE, Rule.ABORT_BOOTSTRAP_AT_SHUTDOWN, Rule.BOOTSTRAP_WITHOUT_DCS, Rule.BOOTSTRAP_FAILED);
        because(
                ONE_CLUSTER,
                Rule.FOREIGN_DATA_PAUSED,
                Rule.RELEASE_FOREIGN_DATA,
                Rule.STOP_FOREIGN_PRIMARY,
                Rule.RELEASE_BEFORE_EXIT,
                Rule.FOREIGN_DATA);
        because(READABLE, Rule.STOP_WITHOUT_DATA, Rule.RELEASE_WITHOUT_DATA, Rule.DATA_UNREADABLE);
        because(
                EMPTY_STORE,
                Rule.STANDBY_OF_UNKNOWN_CLUSTER,
                Rule.ADOPT_SYSTEM_ID,
                Rule.RESTORE_SYSTEM_ID,
                Rule.RESTORE_CONFIG,
                Rule.SYSTEM_ID_UNKNOWN);
        because(
                "these members have no site; those of SiteSimulationTest have",
                Rule.PEER_IN_SITE,
                Rule.CROSS_SITE_DELAYED,
                Rule.CROSS_SITE_MANUAL);
        because(SAME_TAGS, Rule.NOFAILOVER, Rule.PEER_PREFERRED, Rule.CATCH_UP, Rule.CATCHING_UP);
        because(
                NO_WATCHDOG,
                Rule.ARM_WATCHDOG,
                Rule.DEMOTE_WITHOUT_WATCHDOG,
                Rule.RELEASE_WITHOUT_WATCHDOG,
                Rule.STOP_WITHOUT_WATCHDOG,
                Rule.WITHOUT_WATCHDOG,
                Rule.CLAIM_WITHOUT_WATCHDOG,
                Rule.BOOTSTRAP_WITHOUT_WATCHDOG);
        because(
                NO_FAILSAFE,
                Rule.CHECK_FAILSAFE,
                Rule.LEAD_IN_FAILSAFE_MODE,
                Rule.RENEWED_AFTER_FAILSAFE,
                Rule.FAILSAFE_REFUSED,
                Rule.RELEASE_TO_FAILSAFE_PRIMARY,
                Rule.NOT_IN_FAILSAFE_TOPOLOGY,
                Rule.UNLISTED_PRIMARY,
                Rule.FAILSAFE_RESTART_DELAY,
                Rule.RELEASE_UNLISTED);
        because(
                ASYNCHRONOUS,
                Rule.WRITE_SYNC,
                Rule.SET_SYNC_NAMES,
                Rule.AWAIT_STANDBYS,
                Rule.AWAIT_SYNC_NAMES,
                Rule.SYNC_BYPASSED,
                Rule.SYNC_PENDING,
                Rule.SYNC_PENDING_STRICT,
                Rule.CHECK_DISCONNECTED_STANDBYS,
                Rule.AWAIT_RECONNECT,
                Rule.LEAD_BLOCKED,
                Rule.LEAD_UNCONFIRMED,
                Rule.SYNC_BEFORE_WRITING,
                Rule.SYNC_BEFORE_RELEASE,
                Rule.SYNC_POSTPONED,
                Rule.RELEASE_NOT_SYNC,
                Rule.AWAIT_SYNC_REMOVAL,
                Rule.NOT_SYNC,
                Rule.TOO_FEW_VOTES,
                Rule.FIND_WAL_END,
                Rule.ASK_WHO_HAS_WAL,
                Rule.WAL_IN_DOUBT,
                Rule.START_WAL_IN_DOUBT,
                Rule.STOP_WAL_IN_DOUBT,
                Rule.DIVERGED_STAYS_STOPPED,
                Rule.DCS_UNREACHABLE_WAL_IN_DOUBT,
                Rule.DCS_UNREACHABLE_START);
        because(
                "a full disk ends the server here; it keeps running in FullDiskScenariosTest",
                Rule.SWITCHOVER_DISK_FULL);
        because(
                "the cluster has no logical slots (SlotScenariosTest)",
                Rule.COPY_SLOTS,
                Rule.RESTART_FOR_SLOTS,
                Rule.ANNOUNCE_RESTART,
                Rule.AWAIT_RESTART,
                Rule.NEXT_RESTART,
                Rule.PEER_HAS_SLOTS);
        because("the simulated store has always room to forget (RowsOfRequests)", Rule.SUCCESSOR_KEPT);
        because("operators write times that can be read (SwitchoverRequestTest)", Rule.REQUEST_UNREADABLE);
        because("sessions fail in OneHostSimulationTest only", Rule.RESTART_REJECTING);
        because("PostgreSQL is updated in scenarios only (StandbyScenariosTest)", Rule.RESTART_UPDATED_STANDBY);
        because(
                "clients write too little for a large replay lag (StandbyScenariosTest)",
                Rule.AWAIT_REPLAY,
                Rule.PEER_REPLAYED,
                Rule.REQUEST_UNREPLAYED);
        because(
                "a switchover seldom meets a rewind (RewindScenariosTest)",
                Rule.AWAIT_REWIND,
                Rule.REQUEST_DURING_REWIND);
        because("all hosts have the same libraries (FitnessScenariosTest)", Rule.PEER_FITTER, Rule.OUTDATED_INDEXES);
        because("nobody keeps a backup", Rule.CLONE_WITHOUT_LEADER, Rule.BACKUP_MAY_LACK_COMMITS);
        because("servers are killed here, and not told to stop (AilingTest)", Rule.FINISH_STOP);
        because(
                DEFAULTS,
                Rule.RELEASE_INSTEAD_OF_START,
                Rule.START_DIVERGED,
                Rule.START_UNREWOUND,
                Rule.RACE_LATER,
                Rule.RACE_DESPITE_LAG,
                Rule.DIVERGED_STANDBY);
        because(NEVER_ILL_FOR_LONG, Rule.RESTART_HUNG_STANDBY, Rule.UNHEALTHY_STANDBY);
        because(
                "a simulated cluster begins with an empty repository (DisasterRecoveryIT)",
                Rule.CHECKING_BACKUPS,
                Rule.BACKUPS_EXIST,
                Rule.BACKUPS_UNKNOWN);
        because(
                ONE_SITE,
                Rule.BOOTSTRAP_STANDBY_CLUSTER,
                Rule.REWIND_REMOTE,
                Rule.START_AS_STANDBY_LEADER,
                Rule.DEMOTE_ON_REQUEST_STANDBY_LEADER,
                Rule.FOLLOW_REMOTE,
                Rule.FOLLOW_ARCHIVE,
                Rule.DIVERGED_STANDBY_LEADER,
                Rule.BECOME_STANDBY_CLUSTER,
                Rule.BECOMING_STANDBY_CLUSTER,
                Rule.LEAD_STANDBY_CLUSTER,
                Rule.STANDBY_LEADER,
                Rule.STANDBY_LEADER_UNRESPONSIVE);
        because(
                "only a restore or a linked cluster holds writes (WriteHoldScenariosTest, LinkedClusterScenariosTest)",
                Rule.HOLD_DEMOTE,
                Rule.HOLD_START,
                Rule.HOLD_DETACH,
                Rule.HOLD_SWITCHOVER,
                Rule.HOLD,
                Rule.HOLD_SUPERSEDED,
                Rule.ASK_LINKED_CLUSTER,
                Rule.HOLD_UNRESPONSIVE);
        because(
                "only an operator begins a major upgrade (UpgradeSimulationTest)",
                Rule.UPGRADE_STOP,
                Rule.UPGRADE_REPLAY,
                Rule.UPGRADE_STOPPED,
                Rule.UPGRADE_KEPT,
                Rule.UPGRADE_REPLACED_DATA,
                Rule.UPGRADE_MISSED,
                Rule.UPGRADE_RELEASE,
                Rule.UPGRADE_START);
        because(
                "only a rewind that cannot be done ends in a new copy here (DivergenceScenariosTest)",
                Rule.CHECK_REINITIALIZE,
                Rule.ANNOUNCE_REINITIALIZE,
                Rule.REINITIALIZE_DIVERGED,
                Rule.AWAIT_HEALTHY_STANDBY,
                Rule.REINITIALIZE_QUEUED,
                Rule.REINITIALIZE_NEXT);
        because(
                "an asynchronous cluster with Patroni's defaults records no promotion (FormerPrimaryScenariosTest)",
                Rule.RECORD_ABANDONED,
                Rule.RECORD_ABANDONED_LATER);
        because(ARCHIVED, Rule.TIMELINE_CONFLICT, Rule.DETACH_TIMELINE_CONFLICT);
        because(
                RARE,
                Rule.DATA_KEPT,
                Rule.REACQUIRE_LEASE_PAUSED,
                Rule.AWAIT_STREAMING_CANDIDATE,
                Rule.REQUEST_NOT_STREAMING,
                Rule.RACE_AS_OLD_LEADER,
                Rule.WITHDRAW_SUCCESSOR,
                Rule.DEMOTE_FASTER,
                Rule.LEAD_UNHEALTHY,
                Rule.RESTART_CRASHED_LATER,
                Rule.FAIL_OVER,
                Rule.DEFER_AFTER_OUTAGES,
                Rule.RELEASE_PRIMARY_ALIVE,
                Rule.REQUEST_REDUCED,
                Rule.CANCEL_PROMOTION,
                Rule.STARTING_LEASE_LOST,
                Rule.STARTING_WITHOUT_LOCK,
                Rule.OLD_PRIMARY,
                Rule.PAUSED_SUPERSEDED,
                Rule.ANOTHER_PRIMARY,
                Rule.PROMOTION_FAILED,
                Rule.LAGGING,
                Rule.PRIMARY_WITHOUT_LEASE_PAUSED,
                Rule.STOP_UNRESPONSIVE_STANDBY,
                Rule.RELEASE_BEHIND_TIMELINE,
                Rule.RELEASE_PEER_AHEAD,
                Rule.LEASE_WITHOUT_RACE,
                Rule.LEASE_LOST_PAUSED,
                Rule.UNVERIFIED_PRIMARY,
                Rule.RELEASE_AFTER_FAILED_PROMOTION);
    }

    private SilentRules() {}

    private static void because(String reason, Rule... rules) {
        for (Rule rule : rules) {
            REASONS.put(rule, reason);
        }
    }
}
