package io.regent.agent.restore.tool;

import io.regent.agent.restore.tool.BinaryWalRecord.Block;
import io.regent.agent.restore.tool.BinaryWalRecord.Page;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Replays heap records in memory, to learn which row a record deletes or updates: the record itself has only the row's position. The first change of a page
 * after a base backup has the whole page, so the WAL since then has every row that it changes. The layouts are those of {@code heapam_xlog.h}.
 */
final class CatalogRows {

    private static final int MAX_PAGES = 512;

    private static final int HEAP = 10;
    private static final int OPERATION_MASK = 0x70;
    private static final int INSERT = 0x00;
    private static final int DELETE = 0x10;
    private static final int UPDATE = 0x20;
    private static final int HOT_UPDATE = 0x40;
    private static final int PREFIX_FROM_OLD = 0x20;
    private static final int SUFFIX_FROM_OLD = 0x40;

    private static final int PAGE_HEADER_BYTES = 24;
    private static final int TUPLE_HEADER_BYTES = 23;
    private static final int LINE_POINTER_NORMAL = 1;

    /** The rows without their headers, by line pointer. The page that was used last comes last. */
    private final LinkedHashMap<Page, Map<Integer, ByteBuffer>> pages = new LinkedHashMap<>(16, 0.75f, true);

    /**
     * A row that is deleted or updated.
     *
     * @param after empty for a deletion
     */
    record Change(Page page, ByteBuffer before, Optional<ByteBuffer> after) {}

    /** Applies a record. Returns its deletion or update, if the rows are known. */
    Optional<Change> replay(BinaryWalRecord record) {
        for (Block block : record.blocks()) {
            block.image().ifPresent(image -> pages.put(block.page(), rowsIn(image)));
        }
        Optional<Change> change =
                record.block(0).filter(_ -> record.resourceManager() == HEAP).flatMap(block -> apply(record, block));
        while (pages.size() > MAX_PAGES) {
            pages.pollFirstEntry();
        }
        return change;
    }

    private Optional<Change> apply(BinaryWalRecord record, Block block) {
        ByteBuffer main = record.mainData();
        return switch (record.info() & OPERATION_MASK) {
            case INSERT -> {
                store(block, main.getShort(0), 0, Optional.empty());
                yield Optional.empty();
            }
            case DELETE -> row(block, main.getShort(4)).map(row -> new Change(block.page(), row, Optional.empty()));
            case UPDATE, HOT_UPDATE -> {
                Optional<ByteBuffer> before = row(record.block(1).orElse(block), main.getShort(4));
                store(block, main.getShort(12), main.get(7), before);
                yield row(block, main.getShort(12))
                        .flatMap(after -> before.map(old -> new Change(block.page(), old, Optional.of(after))));
            }
            default -> Optional.empty();
        };
    }

    private Optional<ByteBuffer> row(Block block, int linePointer) {
        return Optional.ofNullable(pages.getOrDefault(block.page(), Map.of()).get(linePointer));
    }

    /** Stores a new row. If it cannot be read, the former row of its line pointer is forgotten, so that it is never mistaken for the new one. */
    private void store(Block block, int linePointer, int flags, Optional<ByteBuffer> old) {
        if (block.image().isPresent()) {
            return;
        }
        Map<Integer, ByteBuffer> rows = pages.computeIfAbsent(block.page(), _ -> new HashMap<>());
        rows.remove(linePointer);
        ByteBuffer data = block.data();
        if (!data.hasRemaining() || (old.isEmpty() && (flags & (PREFIX_FROM_OLD | SUFFIX_FROM_OLD)) != 0)) {
            return;
        }
        // An update leaves out the first and last bytes that it does not change.
        int prefix = (flags & PREFIX_FROM_OLD) == 0 ? 0 : data.getShort();
        int suffix = (flags & SUFFIX_FROM_OLD) == 0 ? 0 : data.getShort();
        int headerBytes = Byte.toUnsignedInt(data.get(data.position() + 4));
        data.position(data.position() + 5 + headerBytes - TUPLE_HEADER_BYTES);
        ByteBuffer row =
                newRow(prefix + data.remaining() + suffix).put(prefix, data, data.position(), data.remaining());
        old.ifPresent(before ->
                row.put(0, before, 0, prefix).put(row.limit() - suffix, before, before.limit() - suffix, suffix));
        rows.put(linePointer, row);
    }

    private static Map<Integer, ByteBuffer> rowsIn(ByteBuffer page) {
        var rows = new HashMap<Integer, ByteBuffer>();
        int linePointers = (page.getShort(12) - PAGE_HEADER_BYTES) / Integer.BYTES;
        for (int i = 0; i < linePointers; i++) {
            int pointer = page.getInt(PAGE_HEADER_BYTES + i * Integer.BYTES);
            if (((pointer >> 15) & 3) == LINE_POINTER_NORMAL) {
                int start = pointer & 0x7FFF;
                int headerBytes = Byte.toUnsignedInt(page.get(start + TUPLE_HEADER_BYTES - 1));
                int bytes = (pointer >>> 17) - headerBytes;
                rows.put(i + 1, newRow(bytes).put(0, page, start + headerBytes, bytes));
            }
        }
        return rows;
    }

    private static ByteBuffer newRow(int bytes) {
        return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }
}
