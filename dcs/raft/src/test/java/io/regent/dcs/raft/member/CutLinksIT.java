package io.regent.dcs.raft.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.FullRun;
import io.regent.Seeds;
import io.regent.Spec;
import io.regent.dcs.HostPort;
import io.regent.dcs.raft.link.RaftReply;
import io.regent.dcs.raft.link.RequestKind;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Goal: whatever happens to the links between members, what the store confirmed stays, and who comes back catches up. Several stores at once,
 * because each of them waits for elections most of the time; every cut hits whoever leads just then, with writes under way.
 */
class CutLinksIT {

    private static final int STORES = 4;
    private static final int CUTS = FullRun.count(60, 1000);
    private static final int ROUNDS = Integer.getInteger("regent.raft.rounds", 20);
    private static final int SNAPSHOT_EVERY = 30;
    private static final Duration TO_COMMIT = Duration.ofMinutes(3);
    private static final Duration TO_CATCH_UP = Duration.ofMinutes(3);

    @TempDir
    Path folder;

    @Test
    @Spec("HA-054")
    void nothing_that_was_confirmed_is_lost_when_links_are_cut_and_every_member_catches_up() throws Exception {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var stores = IntStream.range(0, STORES)
                    .mapToObj(store -> threads.submit(() -> cutLinks(store, store % 2 == 0 ? 3 : 5)))
                    .toList();
            for (Future<?> store : stores) {
                store.get();
            }
        }
    }

    /** Its commits are late, but do not stall for long enough to make it step down for that. */
    @Test
    void a_leader_with_a_slow_disk_gives_way() throws Exception {
        try (var store = new PartitionableDcs(folder, 3, new Random(Seeds.current()))) {
            store.awaitFirstEntries(TO_COMMIT);
            HostPort slow = store.leader();
            Runnable heal = store.slowDown(slow, Duration.ofMillis(700));

            store.awaitStepDown(slow, TO_COMMIT);
            store.awaitCommits(10, TO_COMMIT);

            heal.run();
            store.awaitLevel(TO_CATCH_UP);
            assertThat(store.lost()).isEmpty();
        }
    }

    @Test
    void a_leader_whose_disk_hangs_gives_way_and_is_listed_as_lagging_until_the_disk_returns() throws Exception {
        try (var store = new PartitionableDcs(folder, 3, new Random(Seeds.current()))) {
            store.awaitFirstEntries(TO_COMMIT);
            HostPort hung = store.leader();
            Runnable heal = store.slowDown(hung, Duration.ofHours(1));
            try {
                store.awaitLagging(List.of(hung), TO_COMMIT);
                store.awaitCommits(10, TO_COMMIT);
            } finally {
                heal.run();
            }

            store.awaitLagging(List.of(), TO_CATCH_UP);
            store.awaitLevel(TO_CATCH_UP);
            assertThat(store.lost()).isEmpty();
        }
    }

    /** Its own connections to the followers still work. */
    @Test
    void a_leader_whose_port_is_closed_gives_way() throws Exception {
        try (var store = new PartitionableDcs(folder, 3, new Random(Seeds.current()))) {
            store.awaitFirstEntries(TO_COMMIT);
            HostPort closed = store.leader();

            store.closePort(closed);

            store.awaitReadFromAnotherVoter(closed, Duration.ofMinutes(1));
            store.awaitCommits(10, TO_COMMIT);
        }
    }

    @Test
    void a_follower_in_which_a_request_hangs_asks_for_a_restart() throws Exception {
        try (var store = new PartitionableDcs(folder, 3, new Random(Seeds.current()))) {
            store.awaitFirstEntries(TO_COMMIT);

            store.awaitRestartOfHungFollower(TO_COMMIT);

            store.awaitLevel(TO_CATCH_UP);
            assertThat(store.lost()).isEmpty();
        }
    }

    /** The voter that was cut off needs entries or a snapshot, and is needed for the quorum before or after it has caught up. */
    @Test
    void two_of_three_voters_commit_although_one_of_them_was_behind() throws Exception {
        var random = new Random(Seeds.current());
        try (var store = new PartitionableDcs(folder, 3, random, SNAPSHOT_EVERY)) {
            store.awaitFirstEntries(TO_COMMIT);
            for (int round = 0; round < ROUNDS; round++) {
                store.isolate(store.any());
                store.awaitCommits(1 + random.nextInt(SNAPSHOT_EVERY), TO_COMMIT);
                store.heal();
                store.awaitCommits(random.nextInt(3), TO_COMMIT);
            }
            store.awaitLevel(TO_CATCH_UP);

            assertThat(store.lost()).isEmpty();
        }
    }

    @Test
    void a_leader_without_a_quorum_demotes_itself_although_writes_keep_arriving() throws Exception {
        try (var store = new PartitionableDcs(folder, 3, new Random(Seeds.current()))) {
            store.awaitFirstEntries(TO_COMMIT);
            HostPort leader = store.leader();

            store.isolate(leader);

            store.awaitStepDown(leader, TO_COMMIT);
        }
    }

    /** A member discards its Raft log once the leader has answered that it is no voter. */
    @Test
    void a_leader_that_is_cut_off_confirms_no_removal_although_it_has_just_confirmed_a_read() throws Exception {
        try (var store = new PartitionableDcs(folder, 3, new Random(Seeds.current()))) {
            store.awaitFirstEntries(TO_COMMIT);
            store.awaitLevel(TO_CATCH_UP);
            byte[] removal = Membership.remove(new HostPort("127.0.0.1", 1));
            HostPort leader = store.leader();
            while (!(store.ask(leader, RequestKind.MEMBERSHIP, removal) instanceof RaftReply.Done)) {
                leader = store.leader();
            }

            store.cutOff(leader);

            assertThat(store.ask(leader, RequestKind.MEMBERSHIP, removal)).isNotInstanceOf(RaftReply.Done.class);
        }
    }

    private Void cutLinks(int number, int members) throws Exception {
        try (var store = new PartitionableDcs(
                folder.resolve("store-" + number), members, new Random(Seeds.current() + number))) {
            for (int cut = 0; cut < CUTS / STORES; cut++) {
                store.cut();
            }
            store.heal();
            store.awaitLevel(TO_CATCH_UP);
            assertThat(store.lost()).isEmpty();
        }
        return null;
    }
}
