package io.grape.raft.journal;

import io.grape.platform.HotPath;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * In-memory index of one group's log. Stores each entry's position, term and record length as three longs in chunked
 * arrays, so that truncation and compaction never touch journal pages that may have been evicted.
 *
 * <p>The pipeline thread is the only writer. Another thread may read an entry whose index was published to it with
 * release/acquire ordering. Growth adds a chunk and occasionally copies the chunk directory; chunks never move, so
 * reads cannot tear. Chunks below the start of the log are reused, so a regularly compacted log does not allocate.
 *
 * <p>A chunk holds 1024 entries in 24 KiB, so a thousand idle groups use 24 MiB.
 *
 * <p>A position is a journal position, {@code ~offset} within the batch frame while the entry is staged, or 0 if
 * unknown.
 */
final class LogIndex {
    /** Marks an entry whose position is unknown. */
    static final long NULL_POSITION = 0;

    private static final int CHUNK_BITS = 10;
    private static final int CHUNK_ENTRIES = 1 << CHUNK_BITS;
    private static final int ENTRY_LONGS = 3;
    private static final int INITIAL_CHUNKS = 8;
    private static final int MAX_SPARE_CHUNKS = 16;

    private final long[][] spareChunks = new long[MAX_SPARE_CHUNKS][];
    private volatile long[] @Nullable [] directory = new long[INITIAL_CHUNKS][];
    private int spareCount;
    private long firstChunk;

    /** Returns the position of the entry. */
    @HotPath
    long position(long index) {
        return chunkOf(index)[slotOf(index)];
    }

    /** Returns the term of the entry. */
    @HotPath
    long term(long index) {
        return chunkOf(index)[slotOf(index) + 1];
    }

    /**
     * Returns the first index at or after {@code from} whose entry is at most {@code bytes} before entry {@code to}.
     */
    long firstWithin(long bytes, long from, long to) {
        long low = from;
        long high = to;
        while (low < high) {
            long middle = (low + high) >>> 1;
            if (position(to) - position(middle) <= bytes) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    /** Returns the length of the entry's record, without padding. */
    @HotPath
    int length(long index) {
        return (int) chunkOf(index)[slotOf(index) + 2];
    }

    /** Sets the record length of an indexed entry. The length is preserved when the entry moves. */
    @HotPath
    void length(long index, long bytes) {
        chunkOf(index)[slotOf(index) + 2] = bytes;
    }

    /** Sets the position and term of an entry. The index must not precede the start of the log. */
    @HotPath
    void put(long index, long position, long term) {
        long[] chunk = ensureChunk(index >>> CHUNK_BITS);
        int slot = slotOf(index);
        chunk[slot] = position;
        chunk[slot + 1] = term;
    }

    /** Discards all entries below {@code index}, which becomes the start of the log. */
    void discardBelow(long index) {
        long newFirst = index >>> CHUNK_BITS;
        long[] @Nullable [] current = directory;
        long end = Math.min(newFirst, firstChunk + current.length);
        for (long chunk = firstChunk; chunk < end; chunk++) {
            int directorySlot = (int) chunk & (current.length - 1);
            long[] freed = current[directorySlot];
            current[directorySlot] = null;
            if (freed != null && spareCount < MAX_SPARE_CHUNKS) {
                spareChunks[spareCount++] = freed;
            }
        }
        firstChunk = Math.max(firstChunk, newFirst);
        directory = current;
    }

    /** Discards all entries and restarts from the lowest index. No other thread may be reading. */
    void reset() {
        directory = new long[INITIAL_CHUNKS][];
        firstChunk = 0;
    }

    @HotPath
    private long[] ensureChunk(long chunk) {
        long[] @Nullable [] current = directory;
        if (chunk - firstChunk >= current.length) {
            current = grow(current, chunk);
        }
        int directorySlot = (int) chunk & (current.length - 1);
        long[] existing = current[directorySlot];
        return existing != null ? existing : addChunk(current, directorySlot);
    }

    private long[] addChunk(long[] @Nullable [] current, int directorySlot) {
        long[] chunk;
        if (spareCount > 0) {
            chunk = spareChunks[--spareCount];
            Arrays.fill(chunk, NULL_POSITION);
        } else {
            chunk = new long[ENTRY_LONGS * CHUNK_ENTRIES];
        }
        current[directorySlot] = chunk;
        directory = current;
        return chunk;
    }

    private long[] @Nullable [] grow(long[] @Nullable [] old, long chunk) {
        int capacity = old.length;
        while (chunk - firstChunk >= capacity) {
            capacity *= 2;
        }
        long[] @Nullable [] larger = new long[capacity][];
        for (long c = firstChunk; c < firstChunk + old.length; c++) {
            larger[(int) c & (capacity - 1)] = old[(int) c & (old.length - 1)];
        }
        directory = larger;
        return larger;
    }

    @HotPath
    private long[] chunkOf(long index) {
        long[] @Nullable [] current = directory;
        long[] chunk = current[(int) (index >>> CHUNK_BITS) & (current.length - 1)];
        if (chunk == null) {
            throw missingEntry(index);
        }
        return chunk;
    }

    @HotPath
    private static int slotOf(long index) {
        return ((int) index & (CHUNK_ENTRIES - 1)) * ENTRY_LONGS;
    }

    private static IllegalStateException missingEntry(long index) {
        return new IllegalStateException("the log has no entry " + index);
    }
}
