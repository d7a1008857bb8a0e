package io.regent.ctl.command;

import io.regent.ctl.rollout.RestartOrder;
import io.regent.ctl.rollout.RolloutRun;
import io.regent.ctl.session.RecordedCluster;
import io.regent.dcs.Cluster;
import io.regent.dcs.ClusterModes;
import io.regent.dcs.DynamicConfig;
import io.regent.dcs.Member;
import io.regent.dcs.MemberName;
import io.regent.dcs.SynchronousMode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Makes all standbys synchronous for a moment. With {@code synchronous_mode: on} only those that the leader has chosen may take over, it keeps them
 * for as long as they are well, and a former leader comes back too late to be one of them. What is changed is noted in the roll-out first, so that
 * whoever comes next can take it back.
 */
record AllSynchronous(RecordedCluster recorded) {

    private static final String COUNT = "synchronous_node_count";
    private static final String BEFORE = "before";
    private static final String MEANWHILE = "meanwhile";

    /** Whether the member does not come to be a synchronous standby without it. */
    static boolean isNeededFor(MemberName member, Cluster cluster) {
        return ClusterModes.of(cluster).synchronous() == SynchronousMode.ON
                && !cluster.isLedBy(member)
                && !RestartOrder.isSynchronous(cluster, member)
                && eligible(cluster).size() > 1;
    }

    private static List<Member> eligible(Cluster cluster) {
        return cluster.members().stream()
                .filter(member ->
                        !cluster.isLedBy(member.name()) && !member.tags().nosync())
                .toList();
    }

    /**
     * Raises the number of synchronous standbys.
     *
     * @param journal changes the record of the roll-out
     */
    void begin(Consumer<UnaryOperator<RolloutRun>> journal) {
        Cluster cluster = recorded.read();
        cluster.config().ifPresent(config -> {
            var document = new LinkedHashMap<>(EditConfigCommand.readable(config.value()));
            int all = eligible(cluster).size();
            Object before = document.put(COUNT, all);
            journal.accept(run ->
                    run.with(COUNT, before == null ? Map.of(MEANWHILE, all) : Map.of(MEANWHILE, all, BEFORE, before)));
            EditConfigCommand.write(new DynamicConfig(document), config.revision(), recorded);
        });
    }

    /** Takes back what the last roll-out has left of it. A number that somebody else has set since stays. */
    void end() {
        Cluster cluster = recorded.read();
        Object noted = RolloutJournal.in(cluster)
                .last()
                .map(run -> run.data().get(COUNT))
                .orElse(Map.of());
        if (!(noted instanceof Map<?, ?> note) || note.isEmpty()) {
            return;
        }
        cluster.config().ifPresent(config -> {
            var document = new LinkedHashMap<>(config.value().document());
            if (String.valueOf(note.get(MEANWHILE)).equals(String.valueOf(document.get(COUNT)))) {
                document.compute(COUNT, (_, _) -> note.get(BEFORE));
                EditConfigCommand.write(new DynamicConfig(document), config.revision(), recorded);
            }
        });
        new RolloutJournal(recorded)
                .write(rollouts -> rollouts.last().orElseThrow().with(COUNT, Map.of()));
    }
}
