package io.regent.it;

import io.regent.it.harness.Product;
import io.regent.postgres.PostgresVersions;
import io.regent.postgres.Prerequisite;
import java.nio.file.Path;

/** The tools that several cluster tests need. A test whose tool is missing fails. */
public final class Needs {

    private Needs() {}

    public static void patroni() {
        Prerequisite.require(Product.PATRONI.installed(), "Patroni", "apt install patroni, then run .ci/patroni");
    }

    /** Returns the directory of its programs. */
    public static Path postgres(int version) {
        Prerequisite.require(
                PostgresVersions.present().containsKey(version), "PostgreSQL " + version, "run .ci/postgres-versions");
        return PostgresVersions.server(version);
    }
}
