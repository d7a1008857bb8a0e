package io.regent.dcs.raft.member;

import io.regent.dcs.HostPort;
import io.regent.dcs.raft.link.Addresses;
import io.regent.dcs.raft.link.MemberConnections;
import java.util.List;
import java.util.stream.Stream;

/** The other members that this one knows: those that it lists, and those that have contacted it. Thread-safe. */
final class Partners {

    private final HostPort self;
    private final MemberConnections memberConnections;
    private final UnknownPartners unknownPartners = new UnknownPartners();
    private volatile List<HostPort> addresses;

    Partners(HostPort self, List<HostPort> configured, MemberConnections memberConnections) {
        this.self = self;
        this.addresses = List.copyOf(configured);
        this.memberConnections = memberConnections;
    }

    List<HostPort> addresses() {
        return addresses;
    }

    void replace(List<HostPort> members) {
        addresses = members.stream().filter(member -> !member.equals(self)).toList();
    }

    UnknownPartners unknown() {
        return unknownPartners;
    }

    /** The partners, and any other members that have recently contacted this one. */
    List<HostPort> knownPeers() {
        return Stream.concat(
                        addresses.stream(),
                        unknownPartners.otherThan(List.of()).keySet().stream()
                                .flatMap(caller -> Addresses.parse(caller).stream()))
                .toList();
    }

    List<String> configured() {
        return texts(Stream.concat(Stream.of(self), addresses.stream()).toList());
    }

    static List<String> texts(List<HostPort> members) {
        return members.stream().map(HostPort::text).sorted().toList();
    }

    /** Asks the partners for their state, and introduces this member to them. */
    PartnerStates query() {
        return query(addresses);
    }

    PartnerStates query(List<HostPort> members) {
        return PartnerStates.query(members, memberConnections, UnknownPartners.introduction(self.text(), configured()));
    }
}
