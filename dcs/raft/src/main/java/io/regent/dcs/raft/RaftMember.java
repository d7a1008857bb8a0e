package io.regent.dcs.raft;

import io.regent.dcs.HostPort;
import io.regent.dcs.InvalidDcsSettings;
import io.regent.dcs.StoreMember;
import io.regent.dcs.raft.link.MemberConnections;
import io.regent.dcs.raft.link.MemberListener;
import io.regent.dcs.raft.link.Protection;
import io.regent.dcs.raft.link.Security;
import io.regent.dcs.raft.member.MemberLifecycle;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One member of the store, inside an agent or a witness. */
public final class RaftMember implements StoreMember {

    private static final Logger LOG = LoggerFactory.getLogger(RaftMember.class);

    private final MemberListener memberListener;
    private final MemberLifecycle memberLifecycle;
    private final MemberConnections memberConnections;

    private RaftMember(
            MemberListener memberListener, MemberLifecycle memberLifecycle, MemberConnections memberConnections) {
        this.memberListener = memberListener;
        this.memberLifecycle = memberLifecycle;
        this.memberConnections = memberConnections;
    }

    /**
     * Starts the member; the others may still be missing.
     *
     * @throws InvalidDcsSettings when it has no address, or its address or directory cannot be used
     */
    public static RaftMember start(RaftSettings settings) {
        HostPort self = settings.self()
                .orElseThrow(() -> new InvalidDcsSettings(
                        "raft.self_addr",
                        "is missing, it must be the address at which the other members reach this member"));
        Security security = Security.of(settings.tls(), settings.password());
        if (security.protection() == Protection.NONE) {
            LOG.warn(
                    "The embedded DCS has no authentication: anyone who can connect to {} can change the cluster. Set raft.password or certificates, see docs/embedded-dcs.md",
                    self.text());
        }
        var memberConnections = new MemberConnections(security);
        MemberLifecycle memberLifecycle = MemberLifecycle.open(
                self, settings.partners(), settings.directory(), settings.elections(), memberConnections);
        HostPort address = settings.bind().orElse(self);
        try {
            var memberListener = new MemberListener(address, security, memberLifecycle::answer);
            memberLifecycle.start();
            return new RaftMember(memberListener, memberLifecycle, memberConnections);
        } catch (IOException e) {
            memberConnections.close();
            throw new InvalidDcsSettings(
                    "raft.bind_addr", "cannot listen on %s: %s".formatted(address.text(), e.getMessage()));
        }
    }

    @Override
    public void close() {
        memberLifecycle.close();
        memberListener.close();
        memberConnections.close();
    }
}
