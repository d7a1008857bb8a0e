package io.regent.agent.restore.tool;

import io.regent.postgres.wal.Lsn;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;

/** Reads the bytes of a WAL record from the segments that {@code pg_waldump} has just verified. */
record WalRecordReader(WalDump dump) {

    private static final int PAGE_BYTES = 8192;
    private static final int SHORT_PAGE_HEADER_BYTES = 24;
    private static final int LONG_PAGE_HEADER_BYTES = 40;

    /** A record has at most 33 page images. */
    private static final int MAX_RECORD_BYTES = 1 << 20;

    /** Passes on the record at this LSN. In WAL with another page size or byte order, the record is unreadable, and only names are lost. */
    void passTo(RemovedObjects objects, Lsn lsn) throws IOException {
        long start = lsn.position();
        try {
            int magic = Short.toUnsignedInt(
                    read(start - start % PAGE_BYTES, Short.BYTES).getShort());
            objects.processCatalogRecord(
                    magic, read(start, Math.clamp(read(start, Integer.BYTES).getInt(), 0, MAX_RECORD_BYTES)));
        } catch (NoSuchFileException _) {
            objects.forgetCatalogRows();
        }
    }

    /** Reads bytes from a position on, without the headers of the following pages. */
    private ByteBuffer read(long from, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
        long position = from;
        while (bytes.hasRemaining()) {
            int inPage = (int) Math.min(bytes.remaining(), PAGE_BYTES - position % PAGE_BYTES);
            try (var segment = FileChannel.open(dump.file(position / dump.segmentBytes()))) {
                segment.read(bytes.slice(bytes.position(), inPage), position % dump.segmentBytes());
            }
            bytes.position(bytes.position() + inPage);
            position += inPage;
            position += position % dump.segmentBytes() == 0 ? LONG_PAGE_HEADER_BYTES : SHORT_PAGE_HEADER_BYTES;
        }
        return bytes.flip();
    }
}
