package io.regent.cluster.finding;

import io.regent.dcs.CertifiedHost;
import io.regent.dcs.Cluster;
import io.regent.dcs.MemberName;
import io.regent.dcs.RemovedMembers;
import io.regent.postgres.SlotName;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A member whose key has expired, because its agent or host is down or cut off.
 *
 * @param name empty if only its replication slot is known
 * @param since when it was last seen; only an agent knows that
 * @param isLongAbsent whether it has been missing for much longer than a reboot takes
 */
public record MissingMember(Optional<MemberName> name, String slot, Optional<Instant> since, boolean isLongAbsent) {

    /** The default of {@code member_slots_ttl}, so that an agent and {@code regentctl}, which sees only the slot expire, give the same advice. */
    private static final Duration LONG_ABSENCE = Duration.ofMinutes(30);

    /** The missing members that the observer has seen earlier, that still have a replication slot, or that are voters of the embedded DCS. */
    public static List<MissingMember> in(FindingInputs inputs) {
        Cluster cluster = inputs.cluster();
        List<String> retained = cluster.status().retainSlots();
        var bySlot = new TreeMap<String, MissingMember>();
        if (!cluster.members().isEmpty()) {
            missingVoters(inputs)
                    .forEach(name -> bySlot.put(
                            slotOf(name),
                            new MissingMember(Optional.of(name), slotOf(name), Optional.empty(), !retained.isEmpty())));
            retained.forEach(
                    slot -> bySlot.put(slot, new MissingMember(nameOf(slot, cluster), slot, Optional.empty(), false)));
        }
        inputs.missing()
                .forEach((name, since) -> bySlot.put(
                        SlotName.of(name),
                        new MissingMember(
                                Optional.of(new MemberName(name)),
                                SlotName.of(name),
                                Optional.of(since),
                                !inputs.now().isBefore(since.plus(LONG_ABSENCE)))));
        cluster.members().forEach(member -> bySlot.remove(slotOf(member.name())));
        RemovedMembers.in(cluster).names().forEach(removed -> bySlot.remove(slotOf(removed)));
        return List.copyOf(bySlot.values());
    }

    private static Stream<MemberName> missingVoters(FindingInputs inputs) {
        return inputs.quorum().filter(quorum -> inputs.isCurrent() && !quorum.hasImpairedVoter()).stream()
                .flatMap(quorum -> quorum.missing().keySet().stream())
                .flatMap(voter -> LostHosts.memberAt(voter, inputs.cluster()).stream());
    }

    /** Looks for the member's name in the keys that outlast its member key. The name of a slot cannot be converted back. */
    private static Optional<MemberName> nameOf(String slot, Cluster cluster) {
        return Stream.of(
                        CertifiedHost.in(cluster).stream().map(host -> new MemberName(host.name())),
                        NetworkFindings.losingLargePackets(cluster).stream(),
                        cluster.sync().stream().flatMap(sync -> sync.value().standbys().stream()),
                        cluster.history().entries().reversed().stream()
                                .flatMap(entry -> entry.newLeader().stream())
                                .filter(name -> !name.isBlank())
                                .map(MemberName::new))
                .flatMap(names -> names)
                .filter(name -> slotOf(name).equals(slot))
                .findFirst();
    }

    private static String slotOf(MemberName member) {
        return SlotName.of(member.value());
    }
}
