package io.regent.agent.simulation.oracle;

import io.regent.agent.simulation.server.BackupRepository;
import io.regent.agent.simulation.world.World;
import java.util.Optional;

/** O18: no file is archived twice with different content, and the repository gets nothing of a copy that is unconfirmed or aborted. */
public final class CleanArchive implements Oracle {

    private int judged;

    @Override
    public Optional<String> complaint(World world) {
        BackupRepository repository = world.repository();
        if (repository.conflict().isPresent()) {
            return repository.conflict().map(file -> "O18: " + file + " is archived a second time, with other content");
        }
        int changes = repository.restored().size()
                + repository.backups().size()
                + world.operations().endedRestores().size();
        if (changes == judged) {
            return Optional.empty();
        }
        judged = changes;
        return world.ledger().copies().stream()
                .filter(copy -> !world.operations().allowsServing(copy))
                .filter(copy -> repository.restored().contains(copy)
                        || repository.backups().stream()
                                .anyMatch(
                                        backup -> copy.isOriginOf(backup.data().wal())))
                .findFirst()
                .map(copy -> "O18: the repository has data of restore %s, which is unconfirmed or aborted"
                        .formatted(copy.restore()));
    }
}
