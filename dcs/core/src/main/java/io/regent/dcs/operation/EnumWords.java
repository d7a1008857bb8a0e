package io.regent.dcs.operation;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The stored form of enum constants. The records hold the words, so that a word of a later release is written back. */
final class EnumWords {

    private EnumWords() {}

    static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    static <E extends Enum<E>> Optional<E> constant(String word, E[] constants) {
        return Stream.of(constants)
                .filter(constant -> word(constant).equals(word))
                .findFirst();
    }
}
