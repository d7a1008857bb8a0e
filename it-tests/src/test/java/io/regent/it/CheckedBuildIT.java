package io.regent.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.it.harness.Distribution;
import io.regent.it.harness.Shell;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code ./test check} can fail, also after a build without checks, whose classes Maven could take for current. */
class CheckedBuildIT {

    private static final String FAULTY = """
            @org.jspecify.annotations.NullMarked
            final class Planted {
                String name() {
                    return null;
                }

                boolean same(String name) {
                    return name.equals(name);
                }
            }
            """;

    /** The project's root POM as a module with one class. */
    private static final String BUILDS = """
            cd "$0" && mkdir -p .ci src/main/java && cp "$PROJECT/.ci/KeptPlugins.java" .ci || exit
            sed '/<modules>/,/<.modules>/d; /<packaging>/d' "$PROJECT/pom.xml" >pom.xml
            printf %s "$FAULTY" >src/main/java/Planted.java
            . "$PROJECT/.ci/tools.sh"
            maven -q compile && echo "compiled without checks" && checked_build
            """;

    @Test
    void error_prone_and_nullaway_find_what_the_plain_build_accepts(@TempDir Path checkout) {
        var result = Shell.run(
                List.of("bash", "-c", BUILDS, checkout.toString()),
                Map.of(
                        "PROJECT", Distribution.top().toString(),
                        "FAULTY", FAULTY,
                        "JAVA_HOME", System.getProperty("java.home")));

        assertThat(result.output()).contains("compiled without checks", "[NullAway]", "[SelfEquals]");
        assertThat(result.code()).isOne();
    }
}
