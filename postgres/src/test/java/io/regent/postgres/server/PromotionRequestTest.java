package io.regent.postgres.server;

import static io.regent.postgres.local.Watching.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.postgres.control.DataDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A shell stands in for the postmaster, and creates the file {@code signalled} for each SIGUSR1. */
class PromotionRequestTest {

    @TempDir
    Path data;

    private Process postmaster;
    private PromotionRequest request;

    @BeforeEach
    void start() throws IOException {
        postmaster = new ProcessBuilder(
                        "bash",
                        "-c",
                        "trap ': >signalled' USR1; : >ready; while read -t 0.02; (($? > 128)); do :; done")
                .directory(data.toFile())
                .start();
        until(() -> Files.exists(data.resolve("ready")));
        request = new PromotionRequest(new DataDirectory(data), postmaster.pid());
    }

    @AfterEach
    void stop() throws InterruptedException {
        postmaster.destroyForcibly().waitFor();
    }

    @Test
    void a_promotion_that_a_demotion_has_replaced_makes_no_request() {
        Thread.currentThread().interrupt();
        boolean stillInterrupted;
        try {
            request.makeIfDue();
        } finally {
            stillInterrupted = Thread.interrupted();
        }

        assertThat(data.resolve("promote")).doesNotExist();
        assertThat(stillInterrupted).isTrue();
    }

    @Test
    void the_promotion_fails_if_the_first_request_cannot_be_written() throws IOException {
        Files.createDirectory(data.resolve("promote"));

        assertThatThrownBy(request::makeIfDue).isInstanceOf(UncheckedIOException.class);
    }

    /** A failure would release the leader lease, although PostgreSQL is about to accept writes. */
    @Test
    void the_promotion_goes_on_if_a_repeated_request_cannot_be_written() throws IOException {
        request.makeIfDue();
        until(() -> Files.exists(data.resolve("signalled")));
        Files.delete(data.resolve("signalled"));
        Files.delete(data.resolve("promote"));
        Files.createDirectory(data.resolve("promote"));

        until(() -> {
            request.makeIfDue();
            return Files.exists(data.resolve("signalled"));
        });
    }
}
