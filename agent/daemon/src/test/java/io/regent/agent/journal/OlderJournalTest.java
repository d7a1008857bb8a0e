package io.regent.agent.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.agent.trace.Cycle;
import io.regent.agent.trace.CycleRecording;
import io.regent.agent.trace.DecisionStep;
import io.regent.restapi.summary.DecisionEntry;
import io.regent.transport.json.Json;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** What an agent of a past release has written into its journal opens whole. The file holds one cycle a line, of random values. */
class OlderJournalTest {

    @Test
    void the_journal_of_the_first_release_opens_whole() throws IOException {
        List<String> lines = lines("release-1.jsonl");

        assertThat(lines).isNotEmpty().allSatisfy(line -> {
            List<DecisionStep> steps = CycleRecording.read(line);

            assertThat(steps).hasSize(1);
            assertKept(Json.parseObject(line).orElseThrow(), reread(steps), "");
        });
    }

    /** The lines are those that agents of f7a8a057 wrote, without their traces. */
    @Test
    void the_entries_of_an_older_release_are_read_and_written_unchanged() throws IOException {
        assertThat(lines("f7a8a057-entries.jsonl")).isNotEmpty().allSatisfy(line -> {
            var entries = new ArrayDeque<DecisionEntry>();

            JournalLine.read(line, entries);

            assertThat(JournalLine.repeated(entries.getLast())).isEqualTo(line.replace("{\"entry\":", "{\"again\":"));
        });
    }

    private static Map<String, Object> reread(List<DecisionStep> steps) {
        return Json.parseObject(Json.compact(CycleRecording.of(
                        new Cycle(steps, steps.getFirst().view().wallClock().toInstant()))))
                .orElseThrow();
    }

    /** Newer releases may say more, and nothing else. */
    private static void assertKept(Object old, Object now, String place) {
        switch (old) {
            case Map<?, ?> map ->
                map.forEach((key, value) -> {
                    if (value != null) {
                        assertThat(now).as(place).isInstanceOf(Map.class);
                        assertKept(
                                value,
                                Objects.requireNonNullElse(((Map<?, ?>) now).get(key), "nothing"),
                                place + "/" + key);
                    }
                });
            case List<?> list
            when list.stream().allMatch(Map.class::isInstance) -> {
                assertThat((List<?>) now).as(place).hasSameSizeAs(list);
                for (int i = 0; i < list.size(); i++) {
                    assertKept(list.get(i), ((List<?>) now).get(i), place + "/" + i);
                }
            }
            default -> assertThat(now).as(place).isEqualTo(old);
        }
    }

    private static List<String> lines(String file) throws IOException {
        try (InputStream stream = Objects.requireNonNull(OlderJournalTest.class.getResourceAsStream(file))) {
            return new String(stream.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
        }
    }
}
