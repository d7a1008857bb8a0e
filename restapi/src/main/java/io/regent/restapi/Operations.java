package io.regent.restapi;

import io.regent.dcs.FailoverRequest;
import io.regent.dcs.HostPort;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.dcs.ReadAnswer;
import io.regent.dcs.ScopesAnswer;
import io.regent.dcs.WriteAnswer;
import io.regent.postgres.LoginRole;
import io.regent.postgres.Outcome;
import io.regent.postgres.RolePassword;
import io.regent.postgres.ScramVerifier;
import io.regent.postgres.restore.plan.RestoreOrder;
import io.regent.postgres.restore.plan.RestoreTarget;
import io.regent.postgres.wal.Timeline;
import io.regent.restapi.client.FailsafeCaller;
import io.regent.restapi.client.MemberRequest;
import io.regent.restapi.client.RestAnswer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/**
 * What the node can be told; implemented by the agent.
 *
 * <p>Called on virtual threads, by several at once. Calls may block, each as long as its comment says, and do not throw
 * for trouble that can be expected. Formats, access and the conditions of a request are checked before a call.
 */
public interface Operations {

    /** Reads the cluster from the DCS, never from a cache. Blocks for {@code retry_timeout} at most. */
    ReadAnswer readCluster();

    /**
     * Waits until the leader, or the request for another one, has changed in the DCS or the time has passed, and reads the cluster. Blocks
     * for {@code atMost} plus {@code retry_timeout} at most. May return early, but not at once again and again.
     */
    ReadAnswer readClusterAfterChange(Duration atMost);

    /**
     * Merges the patch into the dynamic configuration as it is in the DCS, and wakes the loop. Blocks
     * for a few times {@code retry_timeout} at most.
     */
    ConfigAnswer patchConfig(Map<String, Object> patch);

    /** Replaces the dynamic configuration whole, creating it if need be. Blocks like {@link #patchConfig}. */
    ConfigAnswer replaceConfig(Map<String, Object> document);

    /** Formats a dynamic configuration as YAML. */
    String toYaml(Map<String, Object> document);

    /** Parses a dynamic configuration with the YAML rules of the configuration file. */
    YamlAnswer parseYaml(String yaml);

    /** Writes the {@code failover} key, whatever it holds, and wakes the loop. Blocks for {@code retry_timeout} at most. */
    FailoverAnswer requestFailover(FailoverRequest request);

    /** Clears the {@code failover} key if it still has the revision. Blocks for {@code retry_timeout} at most. */
    WriteAnswer clearFailover(long revision);

    /** Asks the members, all at once, whether they could take over. Blocks for a few seconds at most. */
    Map<MemberName, CandidateAnswer> askCandidates(List<Member> members);

    /** Tries a replication connection to each of the standbys, and returns the cause of each failure. Blocks for some ten seconds at most. */
    Map<MemberName, String> obstaclesToFollowing(List<Member> standbys);

    /** Why this member's replication login at a server of another cluster fails; empty when it works. Blocks for some ten seconds at most. */
    Optional<String> replicationLoginFailure(HostPort server);

    /** Restarts the server now and waits for the end of it, as long as the start may take. */
    RestartAnswer restart(RestartConditions conditions);

    /**
     * Sends a request to another member, with the credentials that members show each other. Blocks for {@code atMost}, and for a few seconds
     * when the member cannot be reached.
     */
    RestAnswer send(MemberRequest request, Duration atMost);

    /**
     * Asks all members for what is at an endpoint of theirs, all at once. Blocks for a few seconds at most.
     *
     * @return what each has answered, this node not among them
     */
    SortedMap<MemberName, RestAnswer> askOthers(String endpoint);

    /** The names in this member's namespace of the DCS, read over a connection of its own. */
    ScopesAnswer listScopes(Duration atMost);

    /** Reads a cluster of this member's namespace, with all its Citus groups, over a connection of its own. */
    ReadAnswer readScope(String scope, Duration atMost);

    /** Gives the body of {@code POST /operation} to the engine, which validates it. Blocks for the DCS and for a request to each member. */
    OperationAnswer operate(Map<String, Object> body);

    /** Keeps a restart for later; returns at once. */
    ScheduleAnswer scheduleRestart(ScheduledRestart restart);

    /** Forgets the scheduled restart; returns at once, {@code false} when there was none. */
    boolean deleteScheduledRestart();

    /**
     * Answers a leader that goes on without the DCS; a yes is a promise not to lead, which is in force when this returns. Returns at
     * once.
     */
    FailsafeReply consentTo(FailsafeCaller leader);

    /** The members of the worker groups of a Citus cluster, as its coordinator last saw them; returns at once. */
    List<Member> workers();

    /**
     * Does what is to be done about the primary of a worker group, if this member leads the coordinator's. May block for as long as the event
     * allows, until the statements for that group wait.
     */
    void take(CitusEvent event);

    /**
     * Has the PgBouncer beside this member connect to a new leader when it reads its configuration next. Where that is, and whether it leads,
     * the DCS says. Blocks for {@code retry_timeout} at most.
     *
     * @return why that cannot be
     */
    Optional<String> pointPoolerTo(MemberName leader);

    /** What forbids a switchover on the side of the poolers. May block for some seconds. */
    Optional<String> objectionOfPoolers();

    /** The prewarming of candidates; returns at once. */
    Prewarming prewarming();

    /** What became of the poolers when this member's primary was stopped last; returns at once. */
    Optional<String> reportOnPoolers();

    /**
     * Promises another member not to take the virtual IP for readers for so long; returns at once.
     *
     * @return why not
     */
    Optional<String> leaveReaderAddress(Duration time);

    /** An encrypted piece of the catalogs that a major upgrade has saved for the standbys; empty without an upgrade or the right signature. */
    Optional<String> upgradeFiles(long offset, String signature);

    /** Has the configuration read again soon, like SIGHUP; returns at once. */
    void reload();

    /** How far this member is with a new password of a role. Blocks for some ten seconds for each server that is silent. */
    List<RolePassword> comparePassword(LoginRole role, ScramVerifier wanted);

    /** Gives a role the new password at the server here, if this member has it as the next one. Blocks like {@link #comparePassword}. */
    Outcome changePassword(LoginRole role, ScramVerifier wanted);

    /** Writes the role's {@code next_password_file}, unless it has another password. */
    Outcome storePassword(LoginRole role, String password);

    /** Renames the role's {@code next_password_file} to its {@code password_file}, if the local server has that password. */
    Outcome finishPassword(LoginRole role, ScramVerifier wanted);

    /**
     * Begins what a restore asks of this member, or tells how far that is. Blocks for {@code retry_timeout}, and to tell how large the data are.
     *
     * @param ticket the same one for as long as the caller asks about the same order
     */
    RestoreAnswer restore(RestoreOrder order, String ticket);

    /** The same for restoring the newest backup into a scratch folder, and counting what is in it. */
    RestoreAnswer testRestore(String ticket);

    /** The same for a call of {@code regentctl backup}. Returns at once. */
    RestoreAnswer backup(BackupCall call, String ticket);

    /** Work for a major upgrade. Blocks for about a second. */
    RestoreAnswer upgrade(UpgradeRequest request);

    /** The same for checking a recovery target while a restore is open. */
    RestoreAnswer checkRestore(RestoreTarget target, Optional<Timeline> timeline, String ticket);

    /** Begins to throw the local data away and to clone again; returns when that has begun. */
    ReinitializeAnswer reinitialize(ReinitializeRequest request);
}
