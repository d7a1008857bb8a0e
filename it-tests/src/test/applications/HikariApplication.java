import com.zaxxer.hikari.HikariDataSource;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** An application with pgjdbc and one HikariCP pool for each route, as docs/applications.md sets it up. The class Applications starts it. */
final class HikariApplication {

    private static final int VALIDATION_TIMEOUT_MILLIS = 1000;

    private HikariApplication() {}

    static void main(String[] arguments) throws IOException {
        int threads = Integer.parseInt(arguments[0]);
        var pause = Duration.ofMillis(Long.parseLong(arguments[3]));
        for (String route : List.of(arguments).subList(4, arguments.length)) {
            String[] nameAndUrl = route.split("=", 2);
            var pool = new HikariDataSource();
            pool.setPoolName(nameAndUrl[0]);
            pool.setJdbcUrl(nameAndUrl[1]);
            pool.setMaximumPoolSize(Integer.parseInt(arguments[1]));
            pool.setValidationTimeout(VALIDATION_TIMEOUT_MILLIS);
            pool.setAutoCommit(false);
            for (int thread = 0; thread < threads; thread++) {
                String name = pool.getPoolName() + " " + thread;
                Thread.ofPlatform().daemon().start(() -> {
                    while (true) {
                        System.out.println(name + " " + transact(pool, arguments[2]));
                        LockSupport.parkNanos(pause.toNanos());
                    }
                });
            }
        }
        var _ = System.in.readAllBytes();
    }

    private static String transact(HikariDataSource pool, String transaction) {
        try (var connection = pool.getConnection();
                var statement = connection.prepareStatement(transaction)) {
            statement.setString(1, pool.getPoolName());
            statement.execute();
            connection.commit();
            return "committed";
        } catch (SQLException e) {
            return "failed " + String.valueOf(e.getMessage()).replaceAll("\\s+", " ");
        }
    }
}
