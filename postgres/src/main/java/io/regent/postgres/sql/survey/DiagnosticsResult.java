package io.regent.postgres.sql.survey;

/** The result of an attempt to read a server's configuration. */
public sealed interface DiagnosticsResult {

    /** The queries succeeded. */
    record Collected(ServerDiagnostics survey) implements DiagnosticsResult {}

    /** The server was unreachable, the login was refused, or a query failed or timed out. */
    record NotCollected(String cause, boolean isLoginRejected) implements DiagnosticsResult {}
}
