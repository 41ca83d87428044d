package io.grape.vectors.segment;

import io.grape.platform.HotPath;
import java.lang.foreign.Arena;
import java.util.Arrays;
import java.util.Objects;

/**
 * A growable, zero-initialized array in native memory, for per-row data that is derived from the files. Entries never
 * move. Thread-safe; users must hold a pin.
 */
public final class NativeArray {
    private static final int CHUNK_SHIFT = 12;
    private static final int CHUNK_ENTRIES = 1 << CHUNK_SHIFT;

    private final Arena arena;
    private final int width;
    private volatile long[] chunks = new long[1];
    private volatile long capacity;

    /** Creates an empty array of entries of {@code width} bytes, which is freed with the arena. */
    public NativeArray(Arena arena, int width) {
        this.arena = arena;
        this.width = width;
    }

    /** Makes at least the given number of entries addressable. */
    @HotPath
    public void ensureCapacity(int entries) {
        if (entries > capacity) {
            grow(entries);
        }
    }

    private synchronized void grow(int entries) {
        for (long size = capacity; size < entries; size += CHUNK_ENTRIES) {
            int index = (int) (size >>> CHUNK_SHIFT);
            long[] grown = index < chunks.length ? chunks : Arrays.copyOf(chunks, 2 * index);
            grown[index] =
                    arena.allocate((long) width * CHUNK_ENTRIES, Long.BYTES).address();
            chunks = grown;
            capacity = size + CHUNK_ENTRIES;
        }
    }

    /** Returns the address of an entry in {@code AddressSpace.ALL}. */
    @HotPath
    public long address(int entry) {
        Objects.checkIndex(entry, capacity);
        return chunks[entry >>> CHUNK_SHIFT] + (long) width * (entry & (CHUNK_ENTRIES - 1));
    }
}
