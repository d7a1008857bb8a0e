import io.debezium.embedded.Connect;
import io.debezium.engine.DebeziumEngine;
import io.debezium.engine.RecordChangeEvent;
import io.debezium.engine.format.ChangeEventFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * An application of Debezium's engine, which the torture starts from this source file. It prints {@code row CLIENT NUMBER} for each row that it
 * receives. Its argument is the file with Debezium's settings. Each line of its input is a pace: {@code running}, {@code slow} or {@code stopped}.
 * It prints {@code started}, {@code failed} and {@code stopped} as the engine does so.
 */
public final class RowPrinter {

    private static final Duration PER_SLOW_ROW = Duration.ofMillis(30);
    private static final Duration BETWEEN_CHECKS = Duration.ofMillis(100);
    private static final Duration BEFORE_RESTART = Duration.ofSeconds(1);

    private static volatile String pace = "stopped";

    private RowPrinter() {}

    public static void main(String[] arguments) throws IOException {
        var settings = new Properties();
        try (var file = Files.newBufferedReader(Path.of(arguments[0]))) {
            settings.load(file);
        }
        Thread.ofPlatform().start(RowPrinter::readPaces);
        while (true) {
            if (isStopped()) {
                LockSupport.parkNanos(BETWEEN_CHECKS.toNanos());
            } else {
                runEngine(settings);
            }
        }
    }

    private static void readPaces() {
        for (String line = IO.readln(); line != null; line = IO.readln()) {
            pace = line;
        }
        System.exit(0);
    }

    private static boolean isStopped() {
        return pace.equals("stopped");
    }

    /** An engine that has failed is started again, as a service manager would do. */
    private static void runEngine(Properties settings) {
        var engine = DebeziumEngine.create(ChangeEventFormat.of(Connect.class))
                .using(settings)
                .notifying(RowPrinter::print)
                .build();
        var running = Thread.ofPlatform().start(engine);
        IO.println("started");
        while (running.isAlive()) {
            LockSupport.parkNanos(BETWEEN_CHECKS.toNanos());
            if (isStopped()) {
                stop(engine);
            }
        }
        if (!isStopped()) {
            IO.println("failed");
            LockSupport.parkNanos(BEFORE_RESTART.toNanos());
        }
        IO.println("stopped");
    }

    private static void stop(DebeziumEngine<?> engine) {
        try {
            engine.close();
        } catch (IOException | IllegalStateException e) {
            // The engine refuses while its tasks start, and when it has ended already.
            System.err.println("cannot stop the engine now: " + e.getMessage());
        }
    }

    private static void print(
            List<RecordChangeEvent<SourceRecord>> events,
            DebeziumEngine.RecordCommitter<RecordChangeEvent<SourceRecord>> committer)
            throws InterruptedException {
        for (var event : events) {
            if (event.record().value() instanceof Struct change && change.get("after") instanceof Struct row) {
                IO.println("row %d %d".formatted(row.getInt32("client"), row.getInt32("number")));
            }
            committer.markProcessed(event);
            if (pace.equals("slow")) {
                LockSupport.parkNanos(PER_SLOW_ROW.toNanos());
            }
        }
        committer.markBatchFinished();
    }
}
