package io.regent.dcs.raft.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SlowLeaderDiskTest {

    private final SlowLeaderDisk disk = new SlowLeaderDisk();

    @Test
    void a_leader_gives_way_when_its_disk_stays_behind_a_follower() {
        assertThat(everGivesWay(last -> disk.check(last - 2, last))).isTrue();
    }

    @Test
    void not_when_it_stores_each_entry_before_the_next_check() {
        assertThat(everGivesWay(last -> disk.check(last - 1, last))).isFalse();
    }

    @Test
    void not_when_the_followers_are_as_slow() {
        assertThat(everGivesWay(last -> disk.check(last - 2, last - 2))).isFalse();
    }

    @Test
    void not_when_a_slow_follower_is_only_a_little_ahead() {
        assertThat(everGivesWay(last -> disk.check(last - 3, last - 2))).isFalse();
    }

    @Test
    void not_for_an_occasional_slow_write() {
        assertThat(everGivesWay(last -> disk.check(last % 5 == 0 ? last - 2 : last, last)))
                .isFalse();
    }

    private static boolean everGivesWay(LongPredicate check) {
        return LongStream.range(10, 100).anyMatch(check);
    }
}
