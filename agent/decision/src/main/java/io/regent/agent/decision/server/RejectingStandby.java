package io.regent.agent.decision.server;

import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.Decisions;
import io.regent.agent.decision.Rule;
import io.regent.agent.decision.sync.Synchronous;
import io.regent.agent.view.FailedSessions;
import io.regent.agent.view.View;
import io.regent.dcs.Member;
import io.regent.postgres.ServerFacts;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Restarts a standby that rejects new sessions. libpq tries no further host after such an error, so its clients never get to the primary. */
final class RejectingStandby {

    /** Gives the leader, whose sessions are probed more often, time to report a fault that all members share. */
    private static final Duration LIMIT = Duration.ofSeconds(3);

    /** Sessions that fail so soon after a start have a cause that outlasts a restart. */
    private static final Duration SINCE_START = Duration.ofSeconds(30);

    private RejectingStandby() {}

    static Optional<Decision> decide(View view, ServerFacts facts) {
        boolean rejects = view.health()
                .failedSessions()
                .filter(FailedSessions::rejected)
                .filter(series -> series.lasting().compareTo(LIMIT) >= 0
                        && view.wallClock()
                                .minus(series.lasting())
                                .isAfter(facts.postmasterStart().plus(SINCE_START)))
                .isPresent();
        return rejects && view.settings().boundsOutages() && !view.paused() && isDispensable(view)
                ? Decisions.of(new Action.RestartStandby(), Rule.RESTART_REJECTING)
                : Decisions.none();
    }

    /** The standby still confirms commits, and its start may fail. */
    private static boolean isDispensable(View view) {
        List<Member> others = view.otherMembers().toList();
        return view.cluster().leaderMember().filter(others::contains).isPresent()
                && others.stream()
                        .allMatch(
                                member -> member.isRunning() && member.problem().isEmpty())
                && (!Synchronous.settings(view).strict()
                        || others.stream().filter(Member::isStreaming).count()
                                >= Synchronous.settings(view).count());
    }
}
