package io.regent.agent.restore.tool;

import java.nio.ByteBuffer;
import java.util.Optional;

/** The methods of {@code wal_compression}. */
enum PageCompression {
    NONE,
    PGLZ,
    LZ4,
    ZSTD;

    /** The method in the flags of a full-page image. PostgreSQL 15 has renumbered them. */
    static PageCompression of(int flags, boolean isAtLeast15) {
        if (!isAtLeast15) {
            return (flags & 0x02) == 0 ? NONE : PGLZ;
        }
        return switch (flags & 0x1C) {
            case 0 -> NONE;
            case 0x04 -> PGLZ;
            case 0x08 -> LZ4;
            default -> ZSTD;
        };
    }

    /** The uncompressed bytes; empty for zstd, which Java cannot read without a library. */
    Optional<ByteBuffer> expand(ByteBuffer stored, int bytes) {
        return switch (this) {
            case NONE -> Optional.of(stored);
            case PGLZ -> Optional.of(pglz(stored, ByteBuffer.allocate(bytes)));
            case LZ4 -> Optional.of(lz4(stored, ByteBuffer.allocate(bytes)));
            case ZSTD -> Optional.empty();
        };
    }

    /** Each bit of a control byte says whether a literal byte or a back reference follows; see {@code pg_lzcompress.c}. */
    private static ByteBuffer pglz(ByteBuffer from, ByteBuffer into) {
        while (from.hasRemaining()) {
            int control = next(from);
            for (int bit = 0; bit < Byte.SIZE && from.hasRemaining(); bit++) {
                if (((control >> bit) & 1) == 0) {
                    into.put(from.get());
                } else {
                    int first = next(from);
                    int distance = ((first & 0xF0) << 4) | next(from);
                    repeat(into, distance, 3 + (first & 0x0F) + ((first & 0x0F) == 0x0F ? next(from) : 0));
                }
            }
        }
        return into;
    }

    /** In LZ4's block format, each token has the lengths of some literal bytes and of the back reference after them. */
    private static ByteBuffer lz4(ByteBuffer from, ByteBuffer into) {
        while (from.hasRemaining()) {
            int token = next(from);
            for (int left = lz4Length(token >> 4, from); left > 0; left--) {
                into.put(from.get());
            }
            if (from.hasRemaining()) {
                int distance = next(from) | (next(from) << Byte.SIZE);
                repeat(into, distance, 4 + lz4Length(token & 0x0F, from));
            }
        }
        return into;
    }

    private static int lz4Length(int inToken, ByteBuffer from) {
        int length = inToken;
        boolean continues = inToken == 0x0F;
        while (continues) {
            int more = next(from);
            length += more;
            continues = more == 0xFF;
        }
        return length;
    }

    private static void repeat(ByteBuffer into, int distance, int length) {
        for (int i = 0; i < length; i++) {
            into.put(into.get(into.position() - distance));
        }
    }

    private static int next(ByteBuffer from) {
        return Byte.toUnsignedInt(from.get());
    }
}
