package io.regent.postgres;

import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * How a new database cluster is made.
 *
 * @param hbaLines {@code bootstrap.pg_hba}: appended when neither {@code postgresql.pg_hba} nor {@code hba_file} is set
 * @param postBootstrap the operator's program that runs once on the new primary
 */
public record BootstrapPlan(Method method, List<String> hbaLines, Optional<List<String>> postBootstrap) {

    /** What makes the data directory. */
    public sealed interface Method {}

    /**
     * PostgreSQL's own program.
     *
     * @param options those of {@code bootstrap.initdb}
     * @param superuser empty for the agent's own role
     */
    public record Initdb(List<ProgramOption> options, Optional<Superuser> superuser) implements Method {

        public Initdb {
            options = List.copyOf(options);
        }

        /** With the agent's own role as the bootstrap superuser. */
        public Initdb(List<ProgramOption> options) {
            this(options, Optional.empty());
        }
    }

    /**
     * The bootstrap superuser: the role that {@code initdb} creates, and that owns the system catalogs.
     *
     * @param passwordFile read only by {@code initdb}; empty for no password
     */
    public record Superuser(String name, Optional<Path> passwordFile) {}

    /**
     * The operator's program, which leaves a data directory that recovers when it is started, or is whole.
     *
     * @param name what the operator calls the method
     * @param command with its arguments
     * @param keepsRecovery what the program itself has said of recovery stays
     * @param recovery recovery parameters, which go before what the program has said; without any, and if nothing stays, the server starts as
     *     a primary
     */
    public record Custom(String name, List<String> command, boolean keepsRecovery, Map<String, Object> recovery)
            implements Method {

        public Custom {
            command = List.copyOf(command);
            recovery = Collections.unmodifiableMap(new LinkedHashMap<>(recovery));
        }

        /** Whether the server leaves recovery by a promotion, and nobody need look at it before. */
        public boolean endsByPromotion() {
            return "promote".equals(recovery.get("recovery_target_action"));
        }
    }

    public BootstrapPlan {
        hbaLines = List.copyOf(hbaLines);
        postBootstrap = postBootstrap.map(List::copyOf);
    }
}
