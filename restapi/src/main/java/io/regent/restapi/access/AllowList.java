package io.regent.restapi.access;

import io.regent.dcs.HostPort;
import io.regent.dcs.Member;
import io.regent.restapi.AccessRules;
import java.math.BigInteger;
import java.net.InetAddress;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** From where something unsafe may be asked. */
final class AllowList {

    private static final Logger LOG = LoggerFactory.getLogger(AllowList.class);
    private static final Pattern HOST_NAME = Pattern.compile("[A-Za-z0-9_.-]+");

    private final List<String> hosts;
    private final boolean listGiven;
    private final boolean membersAllowed;
    private final HostNames names;

    /** An entry that is neither a name nor an address nor a network lets nobody in, and is told of. */
    AllowList(AccessRules rules, HostNames names) {
        this.hosts = rules.allowlist().stream().filter(AllowList::canBeUsed).toList();
        this.listGiven = !rules.allowlist().isEmpty();
        this.membersAllowed = rules.membersAllowed();
        this.names = names;
    }

    /** Whether somebody may ask from there. May wait for the look-up of a name that is new. */
    boolean admits(InetAddress caller, Collection<Member> members) {
        return (!listGiven && !membersAllowed)
                || isListed(caller)
                || (membersAllowed
                        && members.stream()
                                .flatMap(member -> host(member).stream())
                                .anyMatch(host -> isAt(host, caller)));
    }

    /**
     * Whether a leader may ask for this member's consent from there. The members are not looked at: it asks because the DCS, which
     * knows them, is gone.
     */
    boolean admitsLeader(InetAddress caller) {
        return !listGiven || isListed(caller);
    }

    private boolean isListed(InetAddress caller) {
        return hosts.stream().anyMatch(host -> isAt(host, caller));
    }

    private boolean isAt(String host, InetAddress caller) {
        return Network.parse(host)
                .map(network -> network.contains(caller))
                .orElseGet(() -> names.addresses(host).contains(caller));
    }

    private static Optional<String> host(Member member) {
        return member.apiUrl().flatMap(HostPort::ofUrl).map(HostPort::host);
    }

    private static boolean canBeUsed(String entry) {
        boolean usable =
                Network.parse(entry).isPresent() || HOST_NAME.matcher(entry).matches();
        if (!usable) {
            LOG.warn(
                    "restapi.allowlist: '{}' is not allowed, it must be a host name, an address or a network such as"
                            + " 10.0.0.0/8; this entry matches no client",
                    entry);
        }
        return usable;
    }

    /**
     * An address, or all addresses that begin alike.
     *
     * @param prefix how many bits must be the same
     */
    private record Network(InetAddress address, int prefix) {

        /** Reads {@code 10.0.0.1}, {@code 10.0.0.0/8} and their like of IPv6; empty when the text is neither. */
        static Optional<Network> parse(String text) {
            int slash = text.indexOf('/');
            String host = slash < 0 ? text : text.substring(0, slash);
            try {
                InetAddress address = InetAddress.ofLiteral(host);
                int bits = address.getAddress().length * Byte.SIZE;
                int prefix = slash < 0 ? bits : Integer.parseInt(text.substring(slash + 1));
                return prefix < 0 || prefix > bits ? Optional.empty() : Optional.of(new Network(address, prefix));
            } catch (IllegalArgumentException e) {
                return Optional.empty();
            }
        }

        boolean contains(InetAddress other) {
            byte[] mine = address.getAddress();
            byte[] theirs = other.getAddress();
            return mine.length == theirs.length
                    && new BigInteger(1, mine)
                                    .xor(new BigInteger(1, theirs))
                                    .shiftRight(mine.length * Byte.SIZE - prefix)
                                    .signum()
                            == 0;
        }
    }
}
