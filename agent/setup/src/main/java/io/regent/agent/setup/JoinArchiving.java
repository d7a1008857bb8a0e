package io.regent.agent.setup;

import io.regent.postgres.backup.ArchiveCheck;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** Lets a joining host archive WAL after its promotion, or says why it could not. */
record JoinArchiving(NewHost host, HostNeeds needs) {

    private interface Question<T> {
        Optional<T> ask(ArchiveCheck check) throws InterruptedException;
    }

    /**
     * pgBackRest archives only from its {@code pg1-path}. Where it is not configured yet, its configuration will be a copy of the member's.
     * Empty if that directory has files, as Debian's own cluster does.
     */
    Optional<Path> dataDirectory() throws IOException {
        if (needs.isGenerated()) {
            return Optional.empty();
        }
        Optional<Path> wanted = ask(check -> check.usesPgBackRest()
                ? check.pgBackRestPath().or(() -> Optional.of(Path.of(needs.dataDir())))
                : Optional.empty());
        return wanted.isPresent()
                        && OwnedFiles.isEmpty(wanted.get())
                        && TablespaceLocation.isSafe(wanted.get(), host.user())
                ? wanted
                : Optional.empty();
    }

    /** A generated command may need the secrets, so it is checked only once they are written. */
    Optional<String> warning(Path dataDir, boolean hasJoined) {
        if (needs.isGenerated() && !hasJoined) {
            return Optional.empty();
        }
        return ask(check -> check.obstacle(needs.isGenerated() ? Path.of(needs.dataDir()) : dataDir))
                .map(cause ->
                        "%s could not archive WAL as the primary: %s. Fix that on this host, then check: %s doctor"
                                .formatted(host.name(), cause, host.layout().regentctl()));
    }

    private <T> Optional<T> ask(Question<T> question) {
        try {
            return needs.archiveCommand().isEmpty()
                    ? Optional.empty()
                    : question.ask(new ArchiveCheck(
                            needs.archiveCommand().get(),
                            words -> HostCommand.result(host.user().command(words.toArray(String[]::new)))));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SetupFailure("interrupted");
        }
    }
}
