package io.regent.agent.journal;

import io.regent.agent.cycle.Journal;
import io.regent.agent.decision.Action;
import io.regent.agent.decision.Decision;
import io.regent.agent.decision.explanation.Explainer;
import io.regent.agent.trace.Cycle;
import io.regent.agent.trace.CycleRecording;
import io.regent.agent.trace.DecisionStep;
import io.regent.agent.view.View;
import io.regent.restapi.DcsStatus;
import io.regent.restapi.DecisionSource;
import io.regent.restapi.DecisionTrail;
import io.regent.restapi.history.ClusterHistory;
import io.regent.restapi.summary.DecisionEntry;
import io.regent.settings.AgentSettings;
import io.regent.settings.LogFile;
import io.regent.transport.json.JsonBinding;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Keeps every cycle and its explanation: the last few hundred that tell something new in memory, and more of them in a file, whole,
 * so that they can be decided again.
 *
 * <p>The loop only hands a finished cycle over. One thread explains and publishes it, another writes, so that a disk that stands
 * still holds up neither the loop nor who asks.
 */
public final class DecisionJournal implements Journal, DecisionSource, AutoCloseable {

    /** The agent's heap is small, and each holds what a cycle saw. */
    private static final int CYCLES_WAITING = 64;

    private static final int LINES_WAITING = 64;

    /** How often a run of repetitions is written down while it lasts: about every ten minutes. */
    private static final int REPETITIONS = 60;

    /** An agent that is killed forgets no more of its curves. */
    private static final Duration SAVED_EVERY = Duration.ofMinutes(5);

    /** A hung disk must not delay the agent's exit. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    private static final String STATE_DIRECTORY = "STATE_DIRECTORY";

    private final InstantSource clock;
    private final BackgroundQueue explaining;
    private final BackgroundQueue writing;
    private final Optional<JournalFile> file;
    private final Optional<HistoryFile> historyFile;
    private final RecentDecisions recentDecisions = new RecentDecisions();
    private volatile ClusterHistory history = new ClusterHistory();
    private Instant lastRead = Instant.EPOCH;
    private Instant lastSaved = Instant.EPOCH;
    private List<DecisionStep> steps = new ArrayList<>();
    private Optional<DecisionEntry> current = Optional.empty();
    private volatile Optional<Cycle> last = Optional.empty();

    /**
     * A journal that goes on where its file ends.
     *
     * @param path of the file; empty for memory only
     */
    public DecisionJournal(Optional<Path> path, InstantSource clock) {
        this(path, clock, CLOSE_TIMEOUT);
    }

    DecisionJournal(Optional<Path> path, InstantSource clock, Duration closeTimeout) {
        this.clock = clock;
        this.explaining = new BackgroundQueue("journal", CYCLES_WAITING, closeTimeout);
        this.writing = new BackgroundQueue("journal-file", LINES_WAITING, closeTimeout);
        this.file = path.map(place -> new JournalFile(place, JournalFile.LIMIT));
        this.historyFile = path.map(HistoryFile::beside);
        historyFile.ifPresent(known -> explaining.offer(() -> known.read().ifPresent(kept -> history = kept)));
        file.ifPresent(known -> explaining.offer(() -> recentDecisions.begin(known.entries(RecentDecisions.ENTRIES))));
    }

    /** The loop's thread calls it. A command ends a cycle; so does a view of another time, when a turn was broken off. */
    @Override
    public void append(View view, Decision decision) {
        if (!steps.isEmpty() && steps.getFirst().view().now() != view.now()) {
            handOver();
        }
        steps.add(new DecisionStep(view, decision));
        if (decision.action() instanceof Action.Command) {
            handOver();
        }
    }

    /** Keeps how far the cluster has come. The loop's thread calls it after each turn; what it is told twice counts once. */
    public void turned(DcsStatus dcs) {
        Instant read = dcs.lastContact();
        if (read.equals(lastRead)) {
            return;
        }
        lastRead = read;
        dcs.lastRead().ifPresent(cluster -> history.add(cluster, read));
        if (lastSaved.equals(Instant.EPOCH)) {
            // what the file holds may not have been read yet
            lastSaved = read;
        } else if (Duration.between(lastSaved, read).abs().compareTo(SAVED_EVERY) > 0) {
            lastSaved = read;
            save();
        }
    }

    private void save() {
        historyFile.ifPresent(known -> writing.offer(() -> known.write(history)));
    }

    @Override
    public ClusterHistory history() {
        return history;
    }

    @Override
    public DecisionTrail trail() {
        return recentDecisions.published();
    }

    @Override
    public long dropped() {
        return explaining.dropped() + writing.dropped();
    }

    @Override
    public Optional<Map<String, Object>> lastInFull() {
        return last.map(cycle -> {
            var entry = CycleEntry.of(
                    cycle, Explainer.explain(cycle.end().view(), cycle.end().decision()));
            var document = new LinkedHashMap<>(JsonBinding.plain(entry));
            document.putAll(CycleRecording.of(cycle));
            return document;
        });
    }

    /** Writes what is still waiting. */
    @Override
    public void close() {
        explaining.offer(() -> current.filter(entry -> entry.cycles() > 1).ifPresent(this::writeAgain));
        explaining.close();
        save();
        writing.close();
    }

    private void handOver() {
        var cycle = new Cycle(steps, clock.instant());
        steps = new ArrayList<>();
        last = Optional.of(cycle);
        explaining.offer(() -> keep(cycle));
    }

    private void keep(Cycle cycle) {
        DecisionEntry entry = recentDecisions.add(
                cycle, Explainer.explain(cycle.end().view(), cycle.end().decision()));
        if (entry.cycles() == 1) {
            current.filter(ended -> ended.cycles() > 1).ifPresent(this::writeAgain);
            file.ifPresent(known -> {
                String line = JournalLine.begun(entry, cycle);
                writing.offer(() -> known.append(line));
            });
        } else if (entry.cycles() % REPETITIONS == 0) {
            writeAgain(entry);
        }
        current = Optional.of(entry);
    }

    private void writeAgain(DecisionEntry entry) {
        file.ifPresent(known -> {
            String line = JournalLine.repeated(entry);
            writing.offer(() -> known.append(line));
        });
    }

    /**
     * The path of the journal file: beside the agent log when that is a file, else in the state directory that systemd provides. Empty without
     * either; decisions are then kept in memory only.
     *
     * @param environment of the process
     */
    public static Optional<Path> file(AgentSettings settings, Map<String, String> environment) {
        String name = "%s-%s.decisions.jsonl".formatted(settings.path().scope(), settings.name());
        return settings.log()
                .file()
                .map(LogFile::directory)
                .or(() -> Optional.ofNullable(environment.get(STATE_DIRECTORY))
                        .map(directories -> directories.replaceFirst(":.*", ""))
                        .filter(directory -> !directory.isBlank())
                        .map(Path::of))
                .map(directory -> directory.resolve(name.replaceAll("[^A-Za-z0-9._-]", "_")));
    }
}
