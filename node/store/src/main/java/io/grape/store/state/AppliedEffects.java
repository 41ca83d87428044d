package io.grape.store.state;

import io.grape.platform.HotPath;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * Which of the last entries changed something: a log also holds repetitions of writes, and writes that the state refused.
 *
 * <p>A ring of bits, one for each of the last {@link #CAPACITY} entries, in pages that are made when their first entry comes: a
 * group that is hardly written to costs 4 KiB, and one that is costs 128. One thread applies and writes; another may read what
 * is at or below an applied index that it got through an acquire.
 */
public final class AppliedEffects {
    /** Entries that are remembered. A power of two. */
    static final int CAPACITY = 1 << 20;

    /** The writer may be so far ahead of the applied index that a reader knows. */
    private static final int MARGIN = CAPACITY / 2;

    private static final int PAGE_BITS = 15;
    private static final int PAGE_WORDS = (1 << PAGE_BITS) / Long.SIZE;

    private final long[] @Nullable [] pages = new long[CAPACITY >> PAGE_BITS][];
    /** By entry: the shards that came or left with it. It may name others, with which nothing was done. */
    private final ConcurrentSkipListMap<Long, Set<Integer>> moved = new ConcurrentSkipListMap<>();

    private volatile long floor;

    /** Nothing is known of the entries up to this one. */
    void reset(long index) {
        floor = index;
    }

    /** Notes whether an entry changed something. Entries come in order. */
    @HotPath
    void note(long index, boolean changed) {
        long[] page = pages[pageOf(index)];
        if (page == null) {
            page = addPage(index);
        }
        int word = wordOf(index);
        long bit = 1L << index;
        page[word] = changed ? page[word] | bit : page[word] & ~bit;
    }

    /** As {@link #note}, of an entry by which shards came or left, or none did. */
    void noteMoved(long index, Set<Integer> shards) {
        if (!shards.isEmpty()) {
            moved.headMap(index - CAPACITY).clear();
            moved.put(index, Set.copyOf(shards));
        }
        note(index, !shards.isEmpty());
    }

    /** Returns the shards that came or left with an entry; for the same indices as {@link #changed}. */
    public Set<Integer> movedShards(long index) {
        return moved.getOrDefault(index, Set.of());
    }

    private long[] addPage(long index) {
        long[] page = new long[PAGE_WORDS];
        pages[pageOf(index)] = page;
        return page;
    }

    @HotPath
    private static int pageOf(long index) {
        return (int) (index >>> PAGE_BITS) & (CAPACITY >> PAGE_BITS) - 1;
    }

    @HotPath
    private static int wordOf(long index) {
        return (int) (index >>> 6) & PAGE_WORDS - 1;
    }

    /**
     * Returns the lowest entry that may be asked for.
     *
     * @param applied last applied entry
     */
    public long firstKnown(long applied) {
        return Math.max(floor, applied - MARGIN) + 1;
    }

    /**
     * Returns whether an entry changed something.
     *
     * @param index from {@link #firstKnown} to the last applied one
     */
    public boolean changed(long index) {
        long[] page = pages[pageOf(index)];
        return page != null && (page[wordOf(index)] & 1L << index) != 0;
    }
}
