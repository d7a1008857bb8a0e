package io.regent.ctl.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.Spec;
import io.regent.ctl.session.Terminal.Audience;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which programs of the operator are started. */
class EditorAndPagerTest {

    @TempDir
    private Path folder;

    @Spec("CTL-059")
    @Test
    void the_operators_own_pager_is_given_the_text() throws Exception {
        Path pager = Files.createFile(
                folder.resolve("pager"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        Files.writeString(pager, "#!/bin/sh\ncat > %s/shown\n".formatted(folder));

        with(Map.of("PAGER", pager.toString())).page("grün\n");

        assertThat(folder.resolve("shown")).hasContent("grün");
    }

    @Spec({"CTL-054", "CTL-059"})
    @Test
    void without_any_editor_or_pager_it_is_said_what_to_set() {
        EditorAndPager none = with(Map.of("PATH", folder.toString(), "PAGER", "nosuch"));

        assertThatThrownBy(() -> none.page("text"))
                .isInstanceOf(Refusal.class)
                .hasMessage(
                        "No pager could be found. Either set PAGER environment variable with your pager or install either \"less\" or \"more\" in the host.\nWith --quiet the changes are not shown, and no pager is needed");
        assertThatThrownBy(() -> none.edit("demo", "text", _ -> {}))
                .isInstanceOf(Refusal.class)
                .hasMessage(
                        "EDITOR environment variable is not set. editor or vi are not available\nSet EDITOR, or change settings with -s"
                                + " NAME=VALUE");
    }

    private static EditorAndPager with(Map<String, String> environment) {
        var nowhere = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
        var terminal = new Terminal(
                InputStream.nullInputStream(), nowhere, nowhere, () -> Audience.PERSON, () -> 80, LogLevel.WARNING);
        var options = new GlobalOptions(Optional.empty(), Optional.empty(), false);
        return new EditorAndPager(new CommandContext(
                terminal,
                CtlConfig.load(options, Map.of(), terminal),
                environment,
                List.of(),
                new CommandAudit(List.of(), InstantSource.system()),
                System::nanoTime));
    }
}
