package io.regent.agent.forecast;

import io.regent.agent.decision.Decision;
import io.regent.agent.decision.table.NextMemory;
import io.regent.agent.trace.DecisionStep;
import io.regent.agent.view.Answers;
import io.regent.agent.view.Lease;
import io.regent.agent.view.View;
import io.regent.dcs.MemberName;
import io.regent.postgres.wal.Lsn;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The members' views, as their next HA cycles would begin. */
record MemberViews(View leader, List<View> views) {

    static Optional<MemberViews> of(List<DecisionStep> cycles) {
        List<View> views = cycles.stream()
                .map(step -> next(step.view(), step.decision(), Duration.ZERO))
                .sorted(Comparator.comparing(View::me))
                .toList();
        return views.stream()
                .filter(view ->
                        view.lease() instanceof Lease.Held && view.facts().isPresent())
                .findFirst()
                .map(leader -> new MemberViews(leader, views));
    }

    /** The view of a later HA cycle in which nothing has changed. */
    static View next(View view, Decision decision, Duration later) {
        return new View(
                view.now() + later.toNanos(),
                view.wallClock().plus(later),
                view.me(),
                view.settings(),
                view.dcs(),
                view.lease(),
                view.postgres(),
                view.work(),
                view.watchdog(),
                Answers.NONE,
                view.notice(),
                view.health(),
                Optional.empty(),
                view.stopping(),
                NextMemory.after(view, decision));
    }

    /** The end of the leader's WAL. */
    Lsn leaderLsn() {
        return leader.facts().orElseThrow().position().lsn();
    }

    /**
     * The LSN of each running member at the moment of the leader's view. The views were taken up to {@code loop_wait}
     * apart, so under load their own LSNs cannot be compared. Instead, a standby's LSN is computed from its upstream's
     * LSN and the replication lag that the upstream reports.
     */
    Map<MemberName, Lsn> lsnByMember() {
        var lsns = new HashMap<MemberName, Lsn>();
        addDownstream(leader, leaderLsn(), lsns);
        views.forEach(view -> view.facts()
                .ifPresent(facts -> lsns.putIfAbsent(view.me(), facts.position().lsn())));
        return lsns;
    }

    private void addDownstream(View upstream, Lsn lsn, Map<MemberName, Lsn> lsns) {
        lsns.put(upstream.me(), lsn);
        upstream.facts()
                .ifPresent(server -> views.forEach(standby -> server.senders().stream()
                        .filter(sender -> sender.servesMember(standby.me().value()) && !lsns.containsKey(standby.me()))
                        .flatMap(sender -> sender.flushed().stream())
                        .findFirst()
                        .ifPresent(flushed -> addDownstream(
                                standby,
                                new Lsn(Math.max(
                                        0,
                                        lsn.position()
                                                - flushed.bytesBehind(
                                                        server.position().lsn()))),
                                lsns))));
    }

    static long replayLag(View view) {
        return view.replay()
                .map(replay -> replay.replayed().bytesBehind(replay.received()))
                .orElse(0L);
    }
}
