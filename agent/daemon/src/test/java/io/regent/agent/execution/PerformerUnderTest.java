package io.regent.agent.execution;

import io.regent.agent.fake.FakeNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A performer on a node of a cluster that exists, new for each test. */
abstract class PerformerUnderTest {

    @TempDir
    Path data;

    PerformerFixture given;
    FakeNode node;

    @BeforeEach
    final void beginPerformer() throws IOException {
        Files.writeString(data.resolve("PG_VERSION"), "17\n");
        given = new PerformerFixture(data);
        node = given.node.initialized();
    }

    @AfterEach
    final void endPerformer() {
        given.close();
    }
}
