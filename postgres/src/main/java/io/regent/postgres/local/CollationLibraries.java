package io.regent.postgres.local;

import io.regent.postgres.PostgresSettings;
import io.regent.postgres.server.Program;
import java.time.Duration;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The versions of glibc and ICU that the server's binary would load now. The agent's own process may still have an older glibc. */
public record CollationLibraries(String postgres) implements IndexCollations.Libraries {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Pattern LIBRARY = Pattern.compile("glibc \\S+|(?<=\\s)libicui18n\\.so\\S*");
    private static final String SCRIPT = "getconf GNU_LIBC_VERSION; ldd \"$(command -v \"$1\")\"";

    CollationLibraries(PostgresSettings settings) {
        this(settings.programs().command("postgres"));
    }

    @Override
    public String installed() throws InterruptedException {
        String output = Program.of(List.of("/bin/sh", "-c", SCRIPT, "sh", postgres))
                .withTimeout(TIMEOUT)
                .run()
                .output();
        return LIBRARY.matcher(output).results().map(MatchResult::group).collect(Collectors.joining(", "));
    }
}
