package io.grape.vectors.id;

import io.grape.platform.AddressSpace;
import io.grape.platform.HotPath;
import io.grape.platform.NativeMemory;
import java.lang.foreign.ValueLayout;

/**
 * Finds the latest row of an id among those that a store had when it was opened. The table never changes, so it needs neither locks nor
 * copies of the ids, and is built several times as fast as a Chronicle Map. It uses linear probing and six bytes per row.
 *
 * <p>A slot holds a row number plus one, or 0. Its spare bits are taken from the hash, so that a probe seldom reads the wrong row.
 *
 * <p>Thread-safe until it is closed.
 */
final class InitialRows implements AutoCloseable {
    private static final int PREFETCHED_ROWS = 64;

    private final RowIds rows;
    private final long slotCount;
    private final int rowMask;
    private long address;

    @SuppressWarnings("UnusedVariable") // the store keeps the JIT from eliminating the loads
    private long prefetchSink;

    private InitialRows(RowIds rows, int rowCount) {
        this.rows = rows;
        this.slotCount = rowCount * 3L / 2 + 1;
        this.rowMask = Integer.highestOneBit(rowCount | 1) * 2 - 1;
        this.address = NativeMemory.allocateZeroed(slotCount * Integer.BYTES);
    }

    /** Reads, and so verifies, every row. */
    static InitialRows of(RowIds rows) {
        int rowCount = Math.toIntExact(rows.rowCount());
        InitialRows table = new InitialRows(rows, rowCount);
        try {
            table.fill(rowCount);
        } catch (RuntimeException e) {
            table.close();
            throw e;
        }
        return table;
    }

    private void fill(int rowCount) {
        PointKey key = new PointKey();
        RowEntry entry = new RowEntry();
        long[] addresses = new long[PREFETCHED_ROWS];
        for (int first = 0, count; first < rowCount; first += count) {
            count = Math.min(PREFETCHED_ROWS, rowCount - first);
            for (int i = 0; i < count; i++) {
                rows.read(first + i, key, entry);
                addresses[i] = address + Math.unsignedMultiplyHigh(key.hash(), slotCount) * Integer.BYTES;
            }
            prefetchSink = AddressSpace.prefetch(addresses, count, 0, 1);
            for (int row = first; row < first + count; row++) {
                rows.read(row, key, entry);
                int value = ((int) key.hash() & ~rowMask) | (row + 1);
                AddressSpace.ALL.set(ValueLayout.JAVA_INT, slotOf(key, entry), value);
            }
        }
    }

    /** Returns whether an id has a row, and fills {@code entry} if it does. */
    @HotPath
    boolean get(PointKey key, RowEntry entry) {
        return AddressSpace.ALL.get(ValueLayout.JAVA_INT, slotOf(key, entry)) != 0;
    }

    /** Returns the address of an id's slot, or of the empty one that it would take. */
    @HotPath
    private long slotOf(PointKey key, RowEntry entry) {
        long hash = key.hash();
        for (long slot = Math.unsignedMultiplyHigh(hash, slotCount); ; slot = slot + 1 < slotCount ? slot + 1 : 0) {
            long slotAddress = address + slot * Integer.BYTES;
            int value = AddressSpace.ALL.get(ValueLayout.JAVA_INT, slotAddress);
            if (value == 0 || (((value ^ (int) hash) & ~rowMask) == 0 && hasId((value & rowMask) - 1, key, entry))) {
                return slotAddress;
            }
        }
    }

    /** Reads the row into the key and restores that, because concurrent readers cannot share a scratch object. */
    @HotPath
    private boolean hasId(int row, PointKey key, RowEntry entry) {
        long high = key.idHigh();
        long low = key.idLow();
        rows.read(row, key, entry);
        boolean matches = key.idHigh() == high && key.idLow() == low;
        key.set(high, low);
        return matches;
    }

    @Override
    public void close() {
        NativeMemory.free(address);
        address = 0;
    }
}
