package io.regent.agent.operation;

import io.regent.agent.configuration.Backends;
import io.regent.agent.configuration.LiveSettings;
import io.regent.agent.cycle.FailsafeVoter;
import io.regent.agent.cycle.FailsafeVoter.Vote;
import io.regent.agent.execution.AgentComponents;
import io.regent.agent.execution.Leadership;
import io.regent.agent.execution.PeerPoll;
import io.regent.agent.feature.ActiveFeatures;
import io.regent.agent.hook.Poolers;
import io.regent.agent.successor.CandidatePrewarming;
import io.regent.agent.successor.ReverseReplicationCheck;
import io.regent.agent.view.FailsafeLeader;
import io.regent.dcs.Cluster;
import io.regent.dcs.ClusterKey;
import io.regent.dcs.ClusterPath;
import io.regent.dcs.DcsKeys;
import io.regent.dcs.DynamicConfig;
import io.regent.dcs.FailoverRequest;
import io.regent.dcs.Fitness;
import io.regent.dcs.HostPort;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.dcs.Precondition;
import io.regent.dcs.ReadAnswer;
import io.regent.dcs.ScopesAnswer;
import io.regent.dcs.WriteAnswer;
import io.regent.dcs.wire.DcsValueFormat;
import io.regent.postgres.LoginRole;
import io.regent.postgres.Outcome;
import io.regent.postgres.Postgres;
import io.regent.postgres.ReplicationSlot;
import io.regent.postgres.Role;
import io.regent.postgres.RolePassword;
import io.regent.postgres.ScramVerifier;
import io.regent.postgres.Upstream;
import io.regent.postgres.wal.Lsn;
import io.regent.restapi.CandidateAnswer;
import io.regent.restapi.ConfigAnswer;
import io.regent.restapi.FailoverAnswer;
import io.regent.restapi.FailsafeReply;
import io.regent.restapi.OperationAnswer;
import io.regent.restapi.Operations;
import io.regent.restapi.Prewarming;
import io.regent.restapi.ReinitializeAnswer;
import io.regent.restapi.ReinitializeRequest;
import io.regent.restapi.RestartAnswer;
import io.regent.restapi.RestartConditions;
import io.regent.restapi.Route;
import io.regent.restapi.ScheduleAnswer;
import io.regent.restapi.ScheduledRestart;
import io.regent.restapi.StatusSnapshot;
import io.regent.restapi.StatusSource;
import io.regent.restapi.YamlAnswer;
import io.regent.restapi.client.FailsafeCaller;
import io.regent.restapi.client.MemberRequest;
import io.regent.restapi.client.RestAnswer;
import io.regent.settings.AgentSettings;
import io.regent.settings.SharedSections;
import io.regent.settings.yaml.Yaml;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements the operations of the REST API. Any thread may call them, and each blocks for a bounded time. */
public final class NodeOperations implements Operations {

    private static final Logger LOG = LoggerFactory.getLogger(NodeOperations.class);

    private final DcsKeys dcs;
    private final FailsafeVoter voter;
    private final StatusSource status;
    private final Runnable wakeLoop;
    private final ChangeSignal changes;
    private final ConfigDocument config;
    private final ServerRequests server;
    private final Postgres postgres;
    private final PeerPoll peers;
    private final ActiveFeatures features;
    private final Poolers poolers;
    private final ReverseReplicationCheck reverseReplicationCheck;
    private final Prewarming prewarming;
    private final HostedOperations hosted;
    private final Runnable reload;
    private final LiveSettings settings;

    /**
     * @param status the status that this member last published
     * @param changes signals the DCS changes that a switchover or failover causes
     * @param reload reloads the configuration; may block
     */
    public NodeOperations(
            AgentComponents agentComponents,
            Leadership leadership,
            StatusSource status,
            ChangeSignal changes,
            PeerPoll peers,
            ActiveFeatures features,
            HostedOperations hosted,
            Runnable reload) {
        this.dcs = agentComponents.dcs();
        this.voter = agentComponents.failsafeVoter();
        this.status = status;
        this.wakeLoop = agentComponents.cycleTimer()::observeNow;
        this.changes = changes;
        this.config = new ConfigDocument(
                dcs, wakeLoop, () -> agentComponents.settings().file().postgresql());
        this.server = new ServerRequests(agentComponents, leadership, status);
        this.postgres = agentComponents.postgres();
        this.peers = peers;
        this.features = features;
        this.prewarming = new CandidatePrewarming(agentComponents, status, peers);
        this.reverseReplicationCheck = new ReverseReplicationCheck(
                postgres, peers, agentComponents.clocks().monotonic());
        this.poolers = agentComponents.poolers();
        this.hosted = hosted;
        this.reload = reload;
        this.settings = agentComponents.settings();
    }

    @Override
    public ReadAnswer readCluster() {
        return dcs.read();
    }

    @Override
    public ReadAnswer readClusterAfterChange(Duration timeout) {
        changes.await(timeout);
        return dcs.read();
    }

    @Override
    public ConfigAnswer patchConfig(Map<String, Object> patch) {
        return config.patch(patch);
    }

    @Override
    public ConfigAnswer saveConfig(Map<String, Object> patch, long revision) {
        return config.save(patch, revision, peers::send);
    }

    @Override
    public ConfigAnswer replaceConfig(Map<String, Object> document) {
        return config.replace(document);
    }

    @Override
    public FailoverAnswer requestFailover(FailoverRequest request) {
        WriteAnswer answer =
                dcs.write(ClusterKey.FAILOVER, DcsValueFormat.failover(request), new Precondition.Anything());
        wakeLoop.run();
        return switch (answer) {
            case WriteAnswer.Done _ -> new FailoverAnswer.Requested();
            case WriteAnswer.Conflict _ -> new FailoverAnswer.NotWritten("the failover key was changed concurrently");
            case WriteAnswer.Rejected(String cause) -> new FailoverAnswer.NotWritten(cause);
            case WriteAnswer.Unreachable(String cause) -> new FailoverAnswer.NotWritten(cause);
        };
    }

    @Override
    public WriteAnswer clearFailover(long revision) {
        WriteAnswer answer = dcs.clear(ClusterKey.FAILOVER, new Precondition.Unchanged(revision));
        wakeLoop.run();
        return answer;
    }

    @Override
    public Map<MemberName, CandidateAnswer> queryCandidates(List<Member> members) {
        return peers.askCandidates(members);
    }

    @Override
    public Optional<String> replicationLoginFailure(HostPort server) {
        return postgres.replicationLoginFailure(
                new Upstream(server.host(), server.host(), server.port(), Optional.empty()));
    }

    @Override
    public Map<MemberName, String> findReplicationFailures(List<Member> standbys) {
        MemberName me = status.snapshot().node().name();
        var found = new TreeMap<>(reverseReplicationCheck.obstacles(
                standbys.stream().filter(member -> !member.name().equals(me)).toList()));
        // This member cannot test its own port, because a local connection bypasses the firewall. So the result of the
        // leader's last check is used for it.
        standbys.stream()
                .filter(member -> member.name().equals(me))
                .flatMap(member ->
                        Stream.ofNullable(Fitness.of(member).findings().get(Fitness.Cause.REPLICATION)))
                .forEach(cause -> found.put(me, cause));
        return found;
    }

    @Override
    public List<String> logicalSlotsOfPrimary() {
        return postgres.queryFacts().filter(facts -> facts.role() == Role.PRIMARY).stream()
                .flatMap(facts -> facts.slots().stream())
                .filter(ReplicationSlot::isUsable)
                .map(ReplicationSlot::name)
                .toList();
    }

    @Override
    public Optional<Integer> countUnloggedTables() {
        return postgres.contents()
                .inventory()
                .map(found -> found.unloggedTables().count());
    }

    @Override
    public RestAnswer send(MemberRequest request, Duration timeout) {
        return peers.send(request, timeout);
    }

    @Override
    public SortedMap<MemberName, RestAnswer> queryOtherMembers(String endpoint) {
        StatusSnapshot snapshot = status.snapshot();
        List<Member> others = snapshot.dcs().lastRead().map(Cluster::members).orElse(List.of()).stream()
                .filter(member -> !member.name().equals(snapshot.node().name()))
                .toList();
        return peers.askAll(others, endpoint);
    }

    @Override
    public String toYaml(Map<String, Object> document) {
        return SharedSections.of(new DynamicConfig(document)).withArchivingComment(Yaml.write(document));
    }

    @Override
    public YamlAnswer parseYaml(String yaml) {
        return ConfigYaml.parse(yaml);
    }

    @Override
    public ScopesAnswer listScopes(Duration timeout) {
        return Backends.scopes(settings.file(), timeout);
    }

    @Override
    public ReadAnswer readScope(String scope, Duration timeout) {
        AgentSettings file = settings.file();
        return Backends.readOnce(file, new ClusterPath(file.path().namespace(), scope), timeout);
    }

    @Override
    public OperationAnswer submitOperation(Map<String, Object> body) {
        return hosted.handleRequest(body);
    }

    @Override
    public RestartAnswer restart(RestartConditions conditions) {
        return server.restart(conditions);
    }

    @Override
    public ScheduleAnswer scheduleRestart(ScheduledRestart restart) {
        return server.schedule(restart);
    }

    @Override
    public boolean deleteScheduledRestart() {
        return server.unschedule();
    }

    /** Answers {@code POST /failsafe}. For a newly accepted leader it wakes the HA loop, which must follow that leader. */
    @Override
    public FailsafeReply answerFailsafe(FailsafeCaller caller) {
        var leader = new FailsafeLeader(caller.name(), caller.connUrl(), caller.apiUrl(), caller.slots());
        boolean alreadyAccepted = voter.activePromise()
                .filter(promise -> promise.leader().name().equals(caller.name()))
                .isPresent();
        return switch (voter.answer(leader, caller.successors())) {
            case Vote.Accepted(Duration promiseDuration) -> {
                if (!alreadyAccepted) {
                    LOG.info(
                            "Failsafe mode: accepted {} as the leader while it cannot reach the DCS; this member will not promote meanwhile",
                            caller.name());
                    wakeLoop.run();
                }
                yield new FailsafeReply.Accepted(localLsn(), promiseDuration);
            }
            case Vote.Leading _ -> new FailsafeReply.Leading();
            case Vote.Refused(String why) -> new FailsafeReply.Refused(why);
            case Vote.Off _ -> new FailsafeReply.Off();
        };
    }

    private Lsn localLsn() {
        return status.snapshot()
                .server()
                .facts()
                .map(facts -> facts.position().lsn())
                .orElse(Lsn.NONE);
    }

    @Override
    public List<Member> workers() {
        return features.citus().workers();
    }

    @Override
    public Prewarming prewarming() {
        return prewarming;
    }

    @Override
    public Optional<String> checkPoolers() {
        return poolers.switchoverObstacle();
    }

    @Override
    public Optional<String> lastPoolerReport() {
        return poolers.report();
    }

    @Override
    public void reload() {
        Thread.ofVirtual().name("reload").start(reload);
    }

    @Override
    public List<RolePassword> comparePassword(LoginRole role, ScramVerifier wanted) {
        return postgres.passwords().compare(role, wanted);
    }

    @Override
    public Outcome changePassword(LoginRole role, ScramVerifier wanted) {
        return postgres.passwords().change(role, wanted);
    }

    @Override
    public Outcome storePassword(LoginRole role, String password) {
        return NextPasswordFile.of(settings.file().configuration(), role, file -> file.store(password));
    }

    @Override
    public Outcome finishPassword(LoginRole role, ScramVerifier wanted) {
        return NextPasswordFile.of(
                settings.file().configuration(),
                role,
                file -> file.finish(
                        wanted, () -> comparePassword(role, wanted).stream().anyMatch(RolePassword::isAtServer)));
    }

    @Override
    public ReinitializeAnswer reinitialize(ReinitializeRequest request) {
        return server.reinitialize(request);
    }

    @Override
    public Map<String, Route> routes() {
        return features.routes();
    }
}
