package io.regent.agent.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.agent.simulation.fault.Kind;
import io.regent.agent.simulation.oracle.CleanArchive;
import io.regent.agent.simulation.oracle.OldOrRestored;
import io.regent.agent.simulation.oracle.Oracle;
import io.regent.agent.simulation.oracle.PromisedOutcome;
import io.regent.postgres.Role;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Goal: the oracles of restores are not blind. Method: a restore that leaves out or misplaces one step, under the one oracle that must notice. */
class RestoreOraclesTest {

    @Test
    void a_primary_that_goes_on_beside_the_restored_one_is_noticed() {
        assertNoticed(new OldOrRestored(), "commits on old data", restore -> {
            restore.configure(false, true);
            swapAlone(restore);
            start(restore, "starting");
        });
    }

    /** The scripted record is that of an older release, which names no timeline. */
    @Test
    void a_standby_that_offers_old_data_beside_the_restored_primary_is_noticed() {
        assertNoticed(new OldOrRestored(), "offers readers old data", restore -> {
            restore.holdAndPause();
            swapAlone(restore);
            start(restore, "starting");
        });
    }

    @Test
    void restored_data_that_serve_before_their_step_are_noticed() {
        assertNoticed(new OldOrRestored(), "serves restored data", restore -> {
            restore.holdAndPause();
            swapAlone(restore);
            start(restore, "swapping");
        });
    }

    @Test
    void an_abort_after_the_restored_server_has_archived_is_noticed() {
        assertNoticed(new CleanArchive(), "unconfirmed or aborted", restore -> {
            restore.holdAndPause();
            swapAlone(restore);
            start(restore, "starting");
            assertThat(restore.stage.complaint()).isEmpty();
            restore.reach("aborted");
            restore.stage.runFor(Play.TURN);
        });
    }

    @Test
    void a_timeline_that_a_promotion_has_taken_since_the_seal_is_noticed() {
        assertNoticed(new CleanArchive(), "history file of timeline 2", restore -> {
            restore.seal();
            restore.stage.happen(Kind.FAILOVER, restore.restoring.name(), Duration.ZERO);
            restore.stage.runFor(Play.TTL);
            restore.holdAndPause();
            restore.swap(restore.world.nodes());
            start(restore, "starting");
        });
    }

    @Test
    void an_outcome_that_differs_from_the_journal_is_noticed() {
        try (var restore = new ScriptedRestore(List.of())) {
            var outcome = new PromisedOutcome(restore.world);
            restore.holdAndPause();
            assertThat(outcome.complaint(restore.world).orElse("")).contains("has left the configuration");

            restore.seal();
            restore.swap(restore.world.nodes());
            restore.configure(false, true);
            start(restore, "starting");
            restore.configure(false, false);
            restore.awaitHealth();
            restore.reach("aborted");
            assertThat(outcome.complaint(restore.world).orElse("")).contains("lacks the old data");
        }
    }

    private static void swapAlone(ScriptedRestore restore) {
        restore.seal();
        restore.swap(List.of(restore.restoring));
    }

    /** Past the agent, as with {@code pg_ctl}. */
    private static void start(ScriptedRestore restore, String step) {
        restore.reach(step);
        restore.restoring.server().launch(Role.PRIMARY, Optional.empty());
        restore.stage.runFor(Play.TTL);
    }

    private static void assertNoticed(Oracle oracle, String complaint, Consumer<ScriptedRestore> mistake) {
        try (var restore = new ScriptedRestore(List.of(oracle))) {
            mistake.accept(restore);

            assertThat(restore.stage.complaint().orElse(""))
                    .describedAs(restore.stage::story)
                    .contains(complaint);
        }
    }
}
