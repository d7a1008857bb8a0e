package io.regent;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/** What a failing disk does to a file. */
public enum FileDamage {
    TRUNCATION,
    ZEROED_TAIL,
    FLIPPED_BIT;

    /** Damages the file in the middle of its content. */
    public void apply(Path file) throws IOException {
        apply(file, contentLength(file) / 2);
    }

    /** Damages the file at an offset, or from there on. */
    public void apply(Path file, int offset) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        switch (this) {
            case TRUNCATION -> bytes = Arrays.copyOf(bytes, offset);
            case ZEROED_TAIL -> Arrays.fill(bytes, offset, bytes.length, (byte) 0);
            case FLIPPED_BIT -> bytes[offset] ^= (byte) (1 << (offset % Byte.SIZE));
        }
        Files.write(file, bytes);
    }

    /** The length without preallocated zeros. */
    public static int contentLength(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        int length = bytes.length;
        while (length > 0 && bytes[length - 1] == 0) {
            length--;
        }
        return length;
    }
}
