package io.regent.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.FullRun;
import io.regent.it.harness.Shell;
import io.regent.postgres.Prerequisite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The version that a build gets from its sources, in a small repository with the project's scripts. */
class BuildVersionTest {

    private static final String SCRIPT = "agent/distribution/src/main/dist/version";

    private final Path repository;

    BuildVersionTest(@TempDir Path repository) {
        this.repository = repository;
    }

    @BeforeEach
    void commitTheSources() {
        run("""
                (cd "$PROJECT" && cp --parents .gitattributes .gitignore .ci/tools.sh .ci/archived-commit $SCRIPT "$OLDPWD")
                # In a source archive of the project, the placeholder is already replaced.
                sed -i 's/^[0-9].*/$Format:%ct %H$/' .ci/archived-commit
                echo '  <version>0.3.0</version>' >pom.xml
                mkdir -p target/regent/share target/copy
                git init -q && git config user.name test && git config user.email test@localhost""");
        commit("2026-03-01T12:00:00+02:00");
    }

    @Test
    void it_names_the_release_and_the_commit_with_its_time_in_utc() {
        assertThat(version()).isEqualTo("0.3.0+20260301100000.g" + run("git rev-parse --short=8 HEAD"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "git tag v0.3.0 && git clone -q . target/copy",
                "git clone -q --depth 1 file://$PWD target/copy",
                "git worktree add -q target/copy",
                "git archive HEAD | tar -x -C target/copy"
            })
    void every_copy_of_a_commit_has_the_same_version(String copy) {
        String original = commit("2026-03-02T00:00:00Z");
        run(copy);
        commit("2026-03-03T00:00:00Z");

        assertThat(run("$SCRIPT target/copy")).isEqualTo(original);
    }

    @ParameterizedTest
    @ValueSource(strings = {"echo >>pom.xml", "touch New.java", "git rm -q .gitattributes"})
    void uncommitted_changes_are_marked(String change) {
        String clean = version();
        run(change);

        assertThat(version()).matches("\\Q" + clean + "\\E\\.dirty\\.\\d{14}");
    }

    @Test
    void copied_files_name_no_commit() {
        assertThat(versionOfCopiedFiles()).matches("0\\.3\\.0\\+0\\.unknown\\.\\d{14}");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "dpkg --compare-versions OLD lt NEW",
                "rpm --eval '%{lua: print(rpm.vercmp(\"OLD\", \"NEW\"))}' | grep -x -- -1"
            })
    void package_managers_take_each_later_build_for_an_update(String isOlder) {
        String tool = isOlder.split(" ", 2)[0];
        FullRun.onlyUnless(tool.equals("dpkg") && Files.exists(Path.of("/etc/debian_version")));
        Prerequisite.require(shell("command -v " + tool).code() == 0, tool, "apt install " + tool);
        List<String> versions = List.of(
                "0.2.0",
                "0.3.0",
                versionOfCopiedFiles(),
                version(),
                run("touch New.java && $SCRIPT ."),
                commit("2026-03-01T10:00:01Z"),
                commit("2026-10-01T00:00:00Z"),
                run("sed -i s/0.3.0/0.3.1/ pom.xml && $SCRIPT ."));

        for (int i = 1; i < versions.size(); i++) {
            String comparison = isOlder.replace("OLD", versions.get(i - 1)).replace("NEW", versions.get(i));
            assertThat(shell(comparison).code()).as(comparison).isZero();
        }
    }

    @Test
    void a_build_is_outdated_by_a_commit_but_not_by_time() {
        run("touch New.java && echo " + version() + ".dirty.20260301110000 >target/regent/share/version");
        run("mkdir -p it-tests/target && touch it-tests/target/test.classpath");
        assertThat(shell(". .ci/tools.sh; is_built").code()).isZero();

        commit("2026-03-02T00:00:00Z");

        assertThat(shell(". .ci/tools.sh; is_built").code()).isOne();
    }

    private String commit(String time) {
        run("git add . && GIT_COMMITTER_DATE=" + time + " git commit -q --allow-empty -m change");
        return version();
    }

    private String version() {
        return run("$SCRIPT .");
    }

    private String versionOfCopiedFiles() {
        return run("cp -r pom.xml .ci target/copy && $SCRIPT target/copy");
    }

    private String run(String script) {
        return shell(script).orFail().strip();
    }

    /** A Git hook that runs the tests sets variables which name the project's own repository. */
    private Shell.Result shell(String script) {
        return Shell.run(
                List.of(
                        "bash",
                        "-ec",
                        "unset $(git rev-parse --local-env-vars); cd \"$0\"\n" + script,
                        repository.toString()),
                Map.of(
                        "PROJECT",
                        SourceTree.TOP.toString(),
                        "SCRIPT",
                        SCRIPT,
                        "TZ",
                        "JST-9",
                        "GIT_CONFIG_GLOBAL",
                        "/dev/null"));
    }
}
