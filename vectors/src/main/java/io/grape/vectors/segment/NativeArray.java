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

    /** Capacity doubles, so that writes rarely allocate. This limit bounds the pause for zeroing new memory. */
    private static final int MAX_GROWTH_CHUNKS = 64;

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
        long chunkBytes = (long) width * CHUNK_ENTRIES;
        while (capacity < entries) {
            int count = (int) (capacity >>> CHUNK_SHIFT);
            int added = Math.clamp(count, 1, MAX_GROWTH_CHUNKS);
            long address = arena.allocate(added * chunkBytes, Long.BYTES).address();
            long[] grown = count + added <= chunks.length ? chunks : Arrays.copyOf(chunks, 2 * count);
            for (int i = 0; i < added; i++) {
                grown[count + i] = address + i * chunkBytes;
            }
            chunks = grown;
            capacity = (long) (count + added) << CHUNK_SHIFT;
        }
    }

    /** Returns the address of an entry in {@code AddressSpace.ALL}. */
    @HotPath
    public long address(int entry) {
        Objects.checkIndex(entry, capacity);
        return chunks[entry >>> CHUNK_SHIFT] + (long) width * (entry & (CHUNK_ENTRIES - 1));
    }
}
