package io.regent.dcs.raft;

import io.regent.dcs.HostPort;
import io.regent.dcs.adapter.Budget;
import io.regent.dcs.adapter.StoreUnavailable;
import io.regent.dcs.raft.keys.Backup;
import io.regent.dcs.raft.keys.CommandText;
import io.regent.dcs.raft.keys.KeyCommand;
import io.regent.dcs.raft.keys.KeyListing;
import io.regent.dcs.raft.link.MemberConnections;
import io.regent.dcs.raft.link.RaftReply;
import io.regent.dcs.raft.link.RaftRequest;
import io.regent.dcs.raft.link.RequestKind;
import io.regent.dcs.raft.link.Security;
import io.regent.dcs.raft.member.Membership;
import io.regent.dcs.raft.member.PartnerViews;
import io.regent.dcs.raft.voters.Participant;
import io.regent.dcs.raft.voters.VoterPlan;
import io.regent.postgres.error.ErrorText;
import io.regent.postgres.os.PrivateFile;
import io.regent.postgres.os.Privileges;
import io.regent.transport.net.ConnectionFailure;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** What operators do with the store itself. */
public final class RaftAdmin implements AutoCloseable {

    private final List<HostPort> configured;
    private final MemberConnections memberConnections;
    private final RaftMembers raftMembers;
    private final Duration deadline;

    private RaftAdmin(RaftSettings settings, Duration deadline) {
        this.configured = settings.members();
        this.memberConnections = new MemberConnections(Security.of(settings.tls(), settings.password()));
        this.raftMembers = new RaftMembers(configured, memberConnections);
        this.deadline = deadline;
    }

    /**
     * Connects with the first request.
     *
     * @param deadline the longest time that a request may take
     */
    public static RaftAdmin open(RaftSettings settings, Duration deadline) {
        return new RaftAdmin(settings, deadline);
    }

    /**
     * Asks every member, and whoever else is configured here.
     *
     * @throws RaftFailure when none answers
     */
    public RaftStatus status() throws RaftFailure {
        return present().status();
    }

    /** The same with another timeout for each member. */
    public RaftStatus status(Duration atMost) throws RaftFailure {
        return present(members -> PartnerViews.ask(members, memberConnections, atMost))
                .status();
    }

    /**
     * Asks every member, and whoever else is configured here, for somebody who has no time for those that are away.
     *
     * @param atMost how long each may take; a timeout does not show that a member is down
     * @throws RaftFailure when none answers
     */
    public RaftStatus glance(Duration atMost) throws RaftFailure {
        return present(members -> PartnerViews.ask(members, memberConnections, atMost))
                .status(cause -> cause.startsWith("timed out"));
    }

    /**
     * Makes a member that runs, and does not vote, a voter. One that has lost its disk is taken for a new one.
     *
     * @throws RaftFailure when that is not possible, with the reason
     */
    public void add(HostPort member) throws RaftFailure {
        PresentMembers presentMembers = present();
        if (presentMembers.status().isAutomatic() && mark(member, false)) {
            if (awaitVoters(member).voters().stream()
                    .noneMatch(voter -> voter.address().equals(member))) {
                throw new RaftFailure(
                        member.text()
                                + " has no vote now: raft.auto_voters keeps one, three or five voters, and gives it one when it is needed");
            }
            return;
        }
        if (presentMembers.isVoter(member)) {
            if (!presentMembers.isEmpty(member)) {
                throw new RaftFailure(member.text() + " is already a voter");
            }
            change(member, Membership.remove(member));
        }
        change(member, Membership.add(member));
    }

    /**
     * Takes the vote from a member, which may be dead. With {@code raft.auto_voters} it gets none again, and the others are adjusted.
     *
     * @throws RaftFailure when that is not possible, with the reason
     */
    public void remove(HostPort member) throws RaftFailure {
        PresentMembers presentMembers = present();
        if (presentMembers.status().isAutomatic()) {
            if (presentMembers.status().members().stream()
                    .noneMatch(other -> other.isReachable() && !other.address().equals(member))) {
                throw new RaftFailure(member.text() + ": the last voter cannot be removed");
            }
            if (mark(member, true)) {
                await(participants -> !participants.voters().contains(member));
                return;
            }
        }
        if (!presentMembers.isVoter(member)) {
            throw new RaftFailure(member.text() + " is not a voter");
        }
        change(member, Membership.remove(member));
    }

    /**
     * Goes on without the majority, which is lost for good. Of the members that are left the one that is furthest founds a store with all keys
     * that it has, and the others get a vote in that.
     *
     * @return what it could not do for the others, by address; the store is there all the same
     * @throws RaftFailure when nothing is lost, or no member can go on; nothing was changed then
     */
    public Map<String, String> recover() throws RaftFailure {
        PresentMembers presentMembers = present();
        HostPort heir = presentMembers.heir();
        try {
            RaftReply raftReply =
                    memberConnections.ask(heir, RaftRequest.of(RequestKind.SUCCESSION, deadline, new byte[0]));
            String refusal = raftReply.text();
            if (!refusal.isEmpty()) {
                throw new RaftFailure(heir.text() + ": " + refusal);
            }
        } catch (IOException e) {
            throw new RaftFailure(heir.text() + ": " + ConnectionFailure.describe(e));
        }
        var failures = new TreeMap<String, String>();
        if (presentMembers.status().isAutomatic()) {
            return failures;
        }
        for (HostPort other : presentMembers.others(heir)) {
            try {
                change(other, Membership.add(other));
            } catch (RaftFailure e) {
                failures.put(other.text(), e.problem());
            }
        }
        return failures;
    }

    /**
     * Writes what lasts of all clusters to a new file, as JSON.
     *
     * @throws RaftFailure when the file exists or cannot be written, or no majority answers
     */
    public void backup(Path file) throws RaftFailure {
        String backup = Backup.write(KeyListing.read(text(ask(RequestKind.READ, new byte[0]))));
        try {
            // settings may hold passwords
            PrivateFile.create(file, backup);
        } catch (FileAlreadyExistsException e) {
            throw new RaftFailure(file + " already exists");
        } catch (IOException e) {
            throw new RaftFailure(file + " cannot be written: " + ErrorText.of(e));
        }
    }

    /**
     * Replaces what lasts of all clusters by what a backup holds, at once or not at all.
     *
     * @throws RaftFailure when the file is no backup, or no majority answers
     */
    public void restore(Path file) throws RaftFailure {
        try {
            Map<String, String> keys = Backup.read(Privileges.asRoot(() -> Files.readString(file)))
                    .orElseThrow(() -> new RaftFailure(file + " is not a file written by regentctl raft backup"));
            ask(
                    RequestKind.WRITE,
                    CommandText.write(new KeyCommand.Restore(keys)).getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new RaftFailure(file + " cannot be read: " + ErrorText.of(e));
        }
    }

    /** The agents and witnesses with {@code raft.auto_voters}, also the unreachable and the removed ones. */
    public List<Participant> participants() throws RaftFailure {
        return readParticipants().all().toList();
    }

    /**
     * Waits until a host with {@code raft.auto_voters} is registered, and the voters are adjusted to it.
     *
     * @throws RaftFailure when that takes longer than the deadline
     */
    public RaftStatus awaitVoters(HostPort joiner) throws RaftFailure {
        await(participants ->
                participants.at(joiner).filter(found -> !found.isRemoved()).isPresent());
        return status();
    }

    @Override
    public void close() {
        raftMembers.close();
    }

    /** Waits for the condition, and until no change of the voters is pending. */
    private void await(Predicate<Participants> condition) throws RaftFailure {
        Budget budget = Budget.of(deadline);
        for (int round = 1; !budget.isSpent(); round++) {
            Participants participants = readParticipants();
            if (condition.test(participants)) {
                var present = new PresentMembers(PartnerViews.ask(participants.addresses(), memberConnections));
                if (participants
                        .plan(address -> present.isUp(address, participants.voters())
                                ? VoterPlan.Health.UP
                                : VoterPlan.Health.DOWN)
                        .next()
                        .isEmpty()) {
                    return;
                }
            }
            budget.rest(round);
        }
        throw new RaftFailure(
                "the voters of the embedded DCS were not adjusted within %d s; the Raft leader keeps trying. See regentctl raft status, and the agent log of the Raft leader"
                        .formatted(deadline.toSeconds()));
    }

    /** Records whether a participant is removed; false if there is none at the address. */
    private boolean mark(HostPort member, boolean isRemoved) throws RaftFailure {
        try {
            while (true) {
                Participants participants = readParticipants();
                Optional<Participant> found = participants.at(member);
                if (found.isEmpty()
                        || participants.write(raftMembers, found.get().withRemoved(isRemoved), deadline)) {
                    return found.isPresent();
                }
            }
        } catch (StoreUnavailable e) {
            throw new RaftFailure(e.cause());
        }
    }

    private Participants readParticipants() throws RaftFailure {
        try {
            Participants participants = Participants.read(raftMembers, deadline);
            raftMembers.learn(participants.addresses());
            return participants;
        } catch (StoreUnavailable e) {
            throw new RaftFailure(e.cause());
        }
    }

    private PresentMembers present() throws RaftFailure {
        return present(members -> PartnerViews.ask(members, memberConnections));
    }

    private PresentMembers present(Function<List<HostPort>, PartnerViews> question) throws RaftFailure {
        PartnerViews first = question.apply(configured);
        if (first.answers().isEmpty()) {
            throw new RaftFailure("cannot connect to any member of the embedded DCS: " + first.failures()
                    + ". See docs/embedded-dcs.md");
        }
        List<HostPort> all = Stream.concat(new PresentMembers(first).named(), configured.stream())
                .distinct()
                .toList();
        return new PresentMembers(configured.containsAll(all) ? first : question.apply(all));
    }

    private void change(HostPort member, byte[] request) throws RaftFailure {
        String refusal = text(ask(RequestKind.MEMBERSHIP, request));
        if (!refusal.isEmpty()) {
            throw new RaftFailure(member.text() + ": " + refusal);
        }
    }

    private byte[] ask(RequestKind requestKind, byte[] body) throws RaftFailure {
        try {
            return raftMembers.ask(requestKind, body, deadline, deadline);
        } catch (StoreUnavailable e) {
            throw new RaftFailure(e.cause());
        }
    }

    private static String text(byte[] answer) {
        return new String(answer, StandardCharsets.UTF_8);
    }
}
