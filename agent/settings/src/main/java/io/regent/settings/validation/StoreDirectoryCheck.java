package io.regent.settings.validation;

import io.regent.dcs.StoreSetting.Kind;
import io.regent.settings.DcsSection;
import io.regent.settings.ExaminedConfiguration;
import io.regent.settings.Problems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Whether a store that keeps something on this host can do so where it shall. */
final class StoreDirectoryCheck {

    /** The {@code StateDirectory} of the units in config-samples, which systemd makes when it starts one of them. */
    private static final Path MADE_BY_SYSTEMD = Path.of("/var/lib/regent");

    private StoreDirectoryCheck() {}

    static void of(ExaminedConfiguration examinedConfiguration) {
        Problems problems = examinedConfiguration.problems();
        for (DcsSection.Given directory : examinedConfiguration.settings().dcs().given(Kind.DIRECTORY)) {
            if (!problems.isFaulty(directory.setting())
                    && !canBeWritten(Path.of(directory.value()).toAbsolutePath(), Files::isWritable)) {
                problems.notAllowed(
                        directory.setting(), directory.value(), "a directory that this user can create and write to");
            }
        }
    }

    /** A directory that is missing is made in the nearest one that is there. */
    static boolean canBeWritten(Path directory, Predicate<Path> isWritable) {
        if (directory.startsWith(MADE_BY_SYSTEMD) && !Files.exists(MADE_BY_SYSTEMD)) {
            return true;
        }
        return Stream.iterate(directory, Objects::nonNull, Path::getParent)
                .filter(Files::exists)
                .findFirst()
                .filter(Files::isDirectory)
                .filter(isWritable)
                .isPresent();
    }
}
