package io.regent.ctl.patroni;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Where programs are that get an environment of their own. Java by itself would look in its own, whatever they are given.
 *
 * @param text directories with colons between them
 */
record SearchPath(String text) {

    static SearchPath of(Map<String, String> environment) {
        return new SearchPath(environment.getOrDefault("PATH", "/usr/local/bin:/usr/bin:/bin"));
    }

    /**
     * The first of the programs that is there.
     *
     * @throws IOException when none is
     */
    Path find(String... names) throws IOException {
        return Stream.of(names)
                .flatMap(name -> Arrays.stream(text.split(":")).map(place -> Path.of(place, name)))
                .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
                .findFirst()
                .orElseThrow(() -> new IOException(
                        "there is no %s on the PATH, %s".formatted(String.join(" and no ", names), text)));
    }
}
