package io.grape.vectors.segment;

import io.grape.platform.HotPath;
import io.grape.platform.NativeMemory;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLongArray;
import org.agrona.BitUtil;

/**
 * A growable, zero-initialized array in native memory, for per-row data that is derived from the files. Entries never
 * move. Growth neither locks nor allocates on the heap. Thread-safe; users must hold a pin.
 */
public final class NativeArray {
    private static final int FIRST_CHUNK_SHIFT = 8;
    private static final int FIRST_CHUNK_ENTRIES = 1 << FIRST_CHUNK_SHIFT;

    private static final int CACHE_LINE_BYTES = 64;
    private static final long MAX_PAGE_BYTES = 1 << 16;

    /** Scattered reads of a larger chunk would miss the TLB. */
    private static final long MIN_HUGE_CHUNK_BYTES = 1 << 23;

    private final int width;

    /** Addresses of the chunks, or 0. Each is twice as long as the previous one, and is allocated after it. */
    private final AtomicLongArray chunks = new AtomicLongArray(Integer.SIZE - FIRST_CHUNK_SHIFT);

    /** Creates an empty array of entries of {@code width} bytes, which is freed with the arena. */
    @SuppressWarnings("restricted")
    public NativeArray(Arena arena, int width) {
        this.width = width;
        MemorySegment _ = MemorySegment.NULL.reinterpret(arena, _ -> free());
    }

    /** Makes at least the given number of entries addressable. */
    @HotPath
    public void ensureCapacity(int entries) {
        int last = chunkOf(entries - 1);
        for (int chunk = 0; chunk <= last && chunks.get(last) == 0; chunk++) {
            if (chunks.get(chunk) == 0) {
                long bytes = (((long) width * FIRST_CHUNK_ENTRIES) << chunk) + CACHE_LINE_BYTES;
                long address = NativeMemory.allocateZeroed(bytes);
                if (bytes >= MIN_HUGE_CHUNK_BYTES) {
                    NativeMemory.advise(address, bytes, NativeMemory.Advice.HUGE_PAGES);
                }
                if (!chunks.compareAndSet(chunk, 0, address)) {
                    NativeMemory.free(address);
                }
            }
        }
    }

    /** Returns the address of an entry in {@code AddressSpace.ALL}. */
    @HotPath
    public long address(int entry) {
        int chunk = chunkOf(entry);
        long start = chunks.getAcquire(chunk);
        Objects.checkIndex(entry, start == 0 ? 0 : Integer.MAX_VALUE);
        return BitUtil.align(start, CACHE_LINE_BYTES)
                + (long) width * (entry + FIRST_CHUNK_ENTRIES - (FIRST_CHUNK_ENTRIES << chunk));
    }

    /** Returns the first entry, from the given one on, at which a number of entries are adjacent in memory. */
    public static int nextRun(int entry, int length) {
        int first = entry;
        while (chunkOf(first) < chunkOf(first + length - 1)) {
            first = (FIRST_CHUNK_ENTRIES << (chunkOf(first) + 1)) - FIRST_CHUNK_ENTRIES;
        }
        return first;
    }

    /** Frees the memory of most entries below the given one. They stay addressable, and any of their bytes may become zero. */
    public void discardBelow(int entry) {
        for (int chunk = 0; chunk <= chunkOf(entry) && chunks.get(chunk) != 0; chunk++) {
            int first = (FIRST_CHUNK_ENTRIES << chunk) - FIRST_CHUNK_ENTRIES;
            long from = BitUtil.align(address(first), MAX_PAGE_BYTES);
            long to = address(first) + (long) width * Math.min(entry - first, FIRST_CHUNK_ENTRIES << chunk);
            if (to - from >= MAX_PAGE_BYTES) {
                NativeMemory.advise(from, (to - from) & -MAX_PAGE_BYTES, NativeMemory.Advice.DONT_NEED);
            }
        }
    }

    @HotPath
    private static int chunkOf(int entry) {
        return Integer.SIZE - 1 - FIRST_CHUNK_SHIFT - Integer.numberOfLeadingZeros(entry + FIRST_CHUNK_ENTRIES);
    }

    private void free() {
        for (int chunk = 0; chunk < chunks.length(); chunk++) {
            NativeMemory.free(chunks.getAndSet(chunk, 0));
        }
    }
}
