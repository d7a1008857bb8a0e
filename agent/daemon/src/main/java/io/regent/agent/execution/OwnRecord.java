package io.regent.agent.execution;

import io.regent.agent.member.MemberRecord;
import io.regent.agent.member.PublishedTags;
import io.regent.agent.view.BackgroundWork;
import io.regent.agent.view.Task;
import io.regent.agent.view.View;
import io.regent.dcs.MemberName;
import io.regent.dcs.Tags;
import io.regent.postgres.PostgresState;
import io.regent.postgres.WorkProgress;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Collects this member's record from the parts of the agent that contribute to it. */
final class OwnRecord {

    private final AgentComponents agentComponents;
    private final EndOfTurnWrites writes;
    private final PromotionCheckpoint checkpoint;
    private final Supplier<Map<String, Object>> beside;

    /**
     * @param beside the fields of work beside the loop: backups, and a restore
     */
    OwnRecord(
            AgentComponents agentComponents,
            EndOfTurnWrites writes,
            PromotionCheckpoint checkpoint,
            Supplier<Map<String, Object>> beside) {
        this.agentComponents = agentComponents;
        this.writes = writes;
        this.checkpoint = checkpoint;
        this.beside = beside;
    }

    /** Writes the record to the DCS before the end of the cycle. */
    void announce(View view, boolean replacesData) {
        Tags tags = PublishedTags.of(agentComponents.settings().tags(), false);
        writes.announce(view, fields(view, tags, progress(view), replacesData));
    }

    Map<String, Object> fields(View view, Tags tags, Optional<WorkProgress> progress, boolean replacesData) {
        var record = new LinkedHashMap<>(MemberRecord.of(
                view,
                agentComponents.settings(),
                tags,
                agentComponents.settings().file().restapi().apiUrl(),
                new MemberRecord.Besides(
                        checkpoint.isPending(),
                        agentComponents.requests().scheduled(),
                        progress,
                        replacesData,
                        agentComponents.postgres().listen(),
                        agentComponents.addresses().now())));
        agentComponents.addresses().problem().ifPresent(problem -> record.put("vip_problem", problem));
        if (agentComponents.addresses().hasLeaderProblem()) {
            record.put("cannot_hold_vip", true);
        }
        record.putAll(beside.get());
        agentComponents.poolers().problem().ifPresent(problem -> record.put("pgbouncer_problem", problem));
        return record;
    }

    /** A rewind is published from the cycle that starts it, because the leader postpones planned stops for it. */
    Optional<WorkProgress> progress(View view) {
        if (!(view.work() instanceof BackgroundWork.Running running && running.task() == Task.REWIND)) {
            return progressOfServer(view);
        }
        Optional<String> source = view.cluster()
                .leader()
                .filter(leader -> !leader.equals(view.me()))
                .map(MemberName::value);
        return agentComponents
                .postgres()
                .progress()
                .filter(progress -> progress.work() == WorkProgress.Work.REWIND)
                .or(() ->
                        Optional.of(new WorkProgress(WorkProgress.Work.REWIND, source, "preparing", Optional.empty())));
    }

    /** A standby that runs replays all the time, whether or not it can be asked, and that is nothing to wait for. */
    private Optional<WorkProgress> progressOfServer(View view) {
        return switch (view.postgres()) {
            case PostgresState.Running _, PostgresState.Unresponsive _, PostgresState.UnreadableData _ ->
                Optional.empty();
            case PostgresState.Starting _, PostgresState.Stopped _, PostgresState.NoData _, PostgresState.HalfDone _ ->
                agentComponents.postgres().progress();
        };
    }
}
