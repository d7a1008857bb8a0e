package io.regent.dcs.raft;

import io.regent.dcs.DcsHost;
import io.regent.dcs.EmbeddedDcsMember;
import io.regent.dcs.HostPort;
import io.regent.dcs.InvalidDcsSettings;
import io.regent.dcs.RegentVersion;
import io.regent.dcs.raft.link.ConnectionSecurity;
import io.regent.dcs.raft.link.MemberConnections;
import io.regent.dcs.raft.link.MemberListener;
import io.regent.dcs.raft.link.PeerAuthentication;
import io.regent.dcs.raft.link.RequestKind;
import io.regent.dcs.raft.member.MemberLifecycle;
import io.regent.dcs.raft.member.ParticipantFiles;
import io.regent.dcs.raft.member.RaftMemberState;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One server of the embedded DCS, inside an agent or a witness. */
public final class RaftMember implements EmbeddedDcsMember {

    private static final Logger LOG = LoggerFactory.getLogger(RaftMember.class);

    private final MemberListener memberListener;
    private final MemberLifecycle memberLifecycle;
    private final MemberConnections memberConnections;
    private final Optional<AutoVoters> autoVoters;

    private RaftMember(
            MemberListener memberListener,
            MemberLifecycle memberLifecycle,
            MemberConnections memberConnections,
            Optional<AutoVoters> autoVoters) {
        this.autoVoters = autoVoters;
        this.memberListener = memberListener;
        this.memberLifecycle = memberLifecycle;
        this.memberConnections = memberConnections;
    }

    /**
     * Starts the member, whether or not its peers are running.
     *
     * @throws InvalidDcsSettings if it has no address, or its address or directory cannot be used
     */
    public static RaftMember start(RaftSettings settings, DcsHost host) {
        HostPort self = settings.self()
                .orElseThrow(() -> new InvalidDcsSettings(
                        "raft.self_addr",
                        "is missing, it must be the address at which the other members reach this member"));
        ConnectionSecurity security = ConnectionSecurity.of(settings.tls(), settings.password());
        if (security.authentication() == PeerAuthentication.NONE) {
            LOG.warn(
                    "The embedded DCS has no authentication: anyone who can connect to {} can change the cluster. Set raft.password or certificates, see docs/embedded-dcs.md",
                    self.text());
        }
        var memberConnections = new MemberConnections(security);
        MemberLifecycle memberLifecycle = MemberLifecycle.open(
                self,
                settings.partners(),
                settings.directory(),
                new RaftMemberState.Placement(host, settings.autoVoters(), Optional.of(RegentVersion.current())),
                settings.elections(),
                memberConnections);
        HostPort address = settings.bind().orElse(self);
        try {
            var memberListener = new MemberListener(
                    address,
                    security,
                    request -> request.kind() == RequestKind.CONNECT
                            ? WitnessCheck.run(host, request)
                            : memberLifecycle.handle(request));
            memberLifecycle.start();
            Optional<AutoVoters> autoVoters = settings.autoVoters()
                    ? Optional.of(new AutoVoters(settings, host, memberLifecycle, memberConnections))
                    : Optional.empty();
            autoVoters.ifPresent(AutoVoters::start);
            return new RaftMember(memberListener, memberLifecycle, memberConnections, autoVoters);
        } catch (IOException e) {
            memberConnections.close();
            throw new InvalidDcsSettings(
                    "raft.bind_addr",
                    "cannot listen on %s: %s. If this host has a new address, see docs/replicas.md#change-the-address-of-a-host"
                            .formatted(address.text(), e.getMessage()));
        }
    }

    /** Lets the first host of a new cluster with {@code raft.auto_voters} initialize the DCS at its next start. */
    public static void permitBootstrap(Path dataDirectory) throws IOException {
        permitBootstrap(dataDirectory, List.of());
    }

    /** Lets a restored host initialize the DCS, but only after the named other hosts have confirmed that they have lost the DCS too. */
    public static void permitBootstrap(Path dataDirectory, List<String> otherHosts) throws IOException {
        new ParticipantFiles(dataDirectory).permitBootstrap(otherHosts);
    }

    /** Whether a host with {@code raft.auto_voters} has been part of a DCS since this directory was empty. */
    public static boolean hasParticipated(Path dataDirectory) {
        return new ParticipantFiles(dataDirectory).peers().isPresent();
    }

    @Override
    public void close() {
        autoVoters.ifPresent(AutoVoters::close);
        memberLifecycle.close();
        memberListener.close();
        memberConnections.close();
    }

    /** Whether a running process uses this data directory. Ratis locks a file in it, and the lock ends with that process. */
    public static boolean isInUse(Path dataDir) throws IOException {
        if (!Files.isDirectory(dataDir)) {
            return false;
        }
        try (var files = Files.find(dataDir, 3, (file, _) -> file.endsWith("in_use.lock"))) {
            for (Path file : files.toList()) {
                try (var channel = FileChannel.open(file)) {
                    if (channel.tryLock(0, Long.MAX_VALUE, true) == null) {
                        return true;
                    }
                }
            }
        }
        return false;
    }
}
