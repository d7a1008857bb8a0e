package io.regent.dcs.raft.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class StoreIdentityTest {

    private final StoreIdentity lost = after();
    private final StoreIdentity forced = after(StoreIdentity.FORGOTTEN);
    private final StoreIdentity rival = after(StoreIdentity.FORGOTTEN);
    private final StoreIdentity recoveredAgain = forced.successor("db1:5010", "disk");
    private final List<StoreIdentity> all = List.of(lost, forced, rival, recoveredAgain);

    @Test
    void two_restored_hosts_that_were_recovered_by_force_supersede_only_the_lost_dcs() {
        assertThat(all).filteredOn(forced::supersedes).containsExactly(lost);
        assertThat(all).filteredOn(rival::supersedes).containsExactly(lost);
    }

    @Test
    void the_lost_dcs_stays_superseded_after_another_recovery() {
        assertThat(all).filteredOn(recoveredAgain::supersedes).containsExactly(lost, forced);
        assertThat(all).noneMatch(lost::supersedes);
    }

    private static StoreIdentity after(UUID... predecessors) {
        return new StoreIdentity(UUID.randomUUID(), Map.of(), List.of(predecessors));
    }
}
