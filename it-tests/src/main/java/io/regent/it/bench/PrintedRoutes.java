package io.regent.it.bench;

import io.regent.it.harness.ChildProcess;
import io.regent.it.harness.ProcessCluster;
import io.regent.it.harness.Product;
import io.regent.it.harness.Sql;
import io.regent.it.harness.Workspace;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Connection strings that are exactly what {@code regentctl dsn} prints, with a login added. */
public record PrintedRoutes(String libpq, String jdbc) {

    private static final int PROXY_PORT = 5000;

    /** Takes the strings from a function that returns the command's output for a format. */
    public static PrintedRoutes of(UnaryOperator<String> dsn, String user, String password) {
        return new PrintedRoutes(
                firstLine(dsn.apply("libpq")) + " dbname=postgres user=%s password=%s".formatted(user, password),
                firstLine(dsn.apply("jdbc")) + "&user=%s&password=%s".formatted(user, password));
    }

    /** The same strings with one address in place of the members'. */
    public PrintedRoutes at(String host, int port) {
        return new PrintedRoutes(
                libpq.replaceFirst("host=\\S+ port=\\S+", "host=%s port=%d".formatted(host, port)),
                jdbc.replaceFirst("//[^/]+/", "//%s:%d/".formatted(host, port)));
    }

    static PrintedRoutes direct(ProcessCluster cluster) {
        return of(format -> dsn(cluster, format), Sql.USER, Sql.PASSWORD);
    }

    /** Starts HAProxy with the printed file, and returns the strings with its address in place of the members'. */
    static PrintedRoutes throughHaproxy(Workspace workspace, ProcessCluster cluster) {
        Path file = workspace.write("haproxy.cfg", dsn(cluster, "haproxy"));
        workspace.closeAtEnd(ChildProcess.start(
                List.of("haproxy", "-db", "-f", file.toString()),
                Map.of(),
                workspace.path("."),
                workspace.log("haproxy")));
        return direct(cluster).at("localhost", PROXY_PORT);
    }

    private static String dsn(ProcessCluster cluster, String format) {
        return cluster.ctl(Product.REGENT, "dsn", "--format", format).orFail();
    }

    private static String firstLine(String output) {
        return output.lines().findFirst().orElseThrow();
    }
}
