package io.regent.operation.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.dcs.Cluster;
import io.regent.dcs.ClusterKey;
import io.regent.dcs.DynamicConfig;
import io.regent.dcs.MemberName;
import io.regent.dcs.Versioned;
import io.regent.dcs.wire.ClusterReader;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ResumeWaitTest {

    private static final Map<String, Object> TIMEOUT = Map.of("commit_wait_timeout", 20);
    private static final Map<String, Object> RESUMED = Map.of("loop_wait", 2, "regent", TIMEOUT);
    private static final String PAUSED_PRIMARY = """
            {"regent": "0.5.0", "role": "primary", "state": "running", "pause": true}""";

    private Duration waited = Duration.ZERO;

    @ParameterizedTest
    @ValueSource(strings = {"a", ""})
    void a_resume_succeeds_when_the_primary_has_applied_it_with_or_without_the_lease(String leader) {
        Duration reload = Duration.ofSeconds(3);
        Cluster paused = cluster(leader, PAUSED_PRIMARY);
        Cluster resumed = cluster(leader, PAUSED_PRIMARY.replace("true", "false"));

        assertThat(await(paused, RESUMED, () -> Optional.of(waited.compareTo(reload) < 0 ? paused : resumed)))
                .isEmpty();
        assertThat(waited).isEqualTo(reload);
    }

    @Test
    void a_dcs_that_cannot_be_read_confirms_nothing() {
        assertThat(await(cluster("a", PAUSED_PRIMARY), RESUMED, Optional::empty).orElseThrow())
                .startsWith("The change is saved, but a has not applied the end of the pause within 12 s");
        assertThat(waited).isEqualTo(Duration.ofSeconds(12));
    }

    @Test
    void nor_do_the_expired_keys_of_a_frozen_agent() {
        assertThat(await(cluster("a", PAUSED_PRIMARY), RESUMED, () -> Optional.of(Cluster.EMPTY)))
                .isPresent();
    }

    @Test
    void nothing_waits_in_a_pause_or_without_the_timeout() {
        Cluster paused = cluster("a", PAUSED_PRIMARY);

        assertThat(await(paused, Map.of("pause", true, "regent", TIMEOUT), Optional::empty))
                .isEmpty();
        assertThat(await(paused, Map.of(), Optional::empty)).isEmpty();
        assertThat(waited).isZero();
    }

    @Test
    void nothing_waits_for_a_standby_a_former_primary_or_patroni() {
        assertThat(await(cluster("", PAUSED_PRIMARY.replace("primary", "replica")), RESUMED, Optional::empty))
                .isEmpty();
        assertThat(await(cluster("b", PAUSED_PRIMARY), RESUMED, Optional::empty))
                .isEmpty();
        assertThat(await(cluster("a", PAUSED_PRIMARY.replace("regent", "version")), RESUMED, Optional::empty))
                .isEmpty();
        assertThat(waited).isZero();
    }

    private Optional<String> await(Cluster before, Map<String, Object> saved, Supplier<Optional<Cluster>> read) {
        return new ResumeWait(read, () -> waited.toNanos(), time -> waited = waited.plus(time))
                .await(before, new DynamicConfig(saved));
    }

    private static Cluster cluster(String leader, String keyOfA) {
        var keys = new HashMap<ClusterKey, Versioned<String>>();
        keys.put(ClusterKey.member(new MemberName("a")), new Versioned<>(keyOfA, 1));
        if (!leader.isEmpty()) {
            keys.put(ClusterKey.LEADER, new Versioned<>(leader, 1));
        }
        return ClusterReader.read(keys, 1);
    }
}
