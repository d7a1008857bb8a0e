package io.regent.agent.decision.explanation;

import io.regent.agent.decision.sync.Synchronous;
import io.regent.agent.view.FailsafeVotes;
import io.regent.agent.view.Settings;
import io.regent.agent.view.View;
import io.regent.dcs.MemberName;
import io.regent.dcs.SyncState;
import io.regent.watchdog.WatchdogState;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Describes the modes of the cluster and the state of the watchdog for the explanation of a decision. Modes that are off are omitted. */
final class ModesSummary {

    private ModesSummary() {}

    static void facts(View view, Map<String, String> facts) {
        Synchronous.syncKey(view)
                .ifPresent(syncState -> facts.put("every commit is with", membersWithAllCommits(syncState)));
        failsafe(view).ifPresent(text -> facts.put("failsafe mode", text));
        view.settings().standbyCluster().ifPresent(remote -> facts.put("replicates", remote(remote)));
        if (view.hasWriteHold()) {
            facts.put("write hold", "no member is promoted until the restore is confirmed or aborted");
        }
        watchdog(view.watchdog()).ifPresent(text -> facts.put("watchdog", text));
    }

    /** Lists the members that have the acknowledged commits. */
    private static String membersWithAllCommits(SyncState syncState) {
        if (syncState.standbys().isEmpty()) {
            return syncState.leader().value();
        }
        String names = syncState.standbys().stream().map(MemberName::value).collect(Collectors.joining(", "));
        return syncState.quorum() == 0
                ? "%s, %s".formatted(syncState.leader(), names)
                : "%s, and at least %d of %s"
                        .formatted(syncState.leader(), syncState.standbys().size() - syncState.quorum(), names);
    }

    private static Optional<String> failsafe(View view) {
        return switch (view.answers().votes()) {
            case FailsafeVotes.Accepted _ -> Optional.of("active, all members accept this primary without the DCS");
            case FailsafeVotes.Refused(var reasons) ->
                Optional.of(reasons.entrySet().stream()
                        .map(reason -> reason.getKey() + " failed the check: " + reason.getValue())
                        .collect(Collectors.joining("; ")));
            case FailsafeVotes.Superseded _ -> Optional.of("not needed, the DCS has renewed the leader lease");
            case FailsafeVotes.NotAsked _ ->
                view.activeNotice()
                        .map(notice -> "active, this member accepts %s as the primary without the DCS"
                                .formatted(notice.leader().name()));
        };
    }

    private static String remote(Settings.StandbyCluster remote) {
        return remote.hosts().isEmpty()
                ? "another cluster, from its WAL archive"
                : remote.hosts().stream()
                        .map(address -> address.host() + ":" + address.port())
                        .collect(Collectors.joining(", "));
    }

    private static Optional<String> watchdog(WatchdogState state) {
        return switch (state) {
            case WatchdogState.Unusable(String reason) -> Optional.of("not usable: " + reason);
            case WatchdogState.Failed(String reason) -> Optional.of("failed: " + reason);
            case WatchdogState.Off _, WatchdogState.Ready _, WatchdogState.Armed _ -> Optional.empty();
        };
    }
}
