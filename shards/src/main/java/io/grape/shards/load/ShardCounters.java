package io.grape.shards.load;

import io.grape.platform.HotPath;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Cumulative per-shard operation counts of a group since the node started.
 *
 * <p>An extra slot after the per-shard slots holds the total, so a sampler can detect an idle group without scanning
 * every shard.
 *
 * <p>One thread records reads and one records writes; any thread may sample. Recording uses release stores and does
 * not allocate.
 */
public final class ShardCounters {
    private final AtomicLongArray reads;
    private final AtomicLongArray keyedSearches;
    private final AtomicLongArray writes;
    private final AtomicLongArray bytes;
    private final int totalIndex;
    private volatile long searches;

    /** Creates zeroed counters for {@code shardCount} shards. */
    public ShardCounters(int shardCount) {
        totalIndex = shardCount;
        reads = new AtomicLongArray(shardCount + 1);
        keyedSearches = new AtomicLongArray(shardCount + 1);
        writes = new AtomicLongArray(shardCount + 1);
        bytes = new AtomicLongArray(shardCount);
    }

    /** Records a lookup by id. Call from the reader thread. */
    @HotPath
    public void recordRead(int shard) {
        reads.setRelease(shard, reads.getPlain(shard) + 1);
        reads.setRelease(totalIndex, reads.getPlain(totalIndex) + 1);
    }

    /** Records a search that covers only one shard, because it names a shard key. Thread-safe. */
    public void recordKeyedSearch(int shard) {
        keyedSearches.incrementAndGet(shard);
        keyedSearches.incrementAndGet(totalIndex);
    }

    /** Returns the number of searches under the keys of a shard. */
    public long keyedSearches(int shard) {
        return keyedSearches.getAcquire(shard);
    }

    /** Records searches, each of which covers all the group's shards. Call from the reader thread. */
    @HotPath
    @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
    public void recordSearches(int count) {
        searches += count;
    }

    /**
     * Records an upsert or deletion. Call from the writer thread.
     *
     * @param length size of the vector and payload in bytes, or 0 for a deletion
     */
    @HotPath
    public void recordWrite(int shard, int length) {
        writes.setRelease(shard, writes.getPlain(shard) + 1);
        bytes.setRelease(shard, bytes.getPlain(shard) + length);
        writes.setRelease(totalIndex, writes.getPlain(totalIndex) + 1);
    }

    /** Returns the number of lookups by id in a shard. */
    public long reads(int shard) {
        return reads.getAcquire(shard);
    }

    /** Returns the sum of all reads, searches and writes. The total is updated after the per-shard counters. */
    public long total() {
        return reads.getAcquire(totalIndex)
                + writes.getAcquire(totalIndex)
                + keyedSearches.getAcquire(totalIndex)
                + searches;
    }

    /** Returns the number of searches in the group. */
    public long searches() {
        return searches;
    }

    /** Returns the number of points upserted or deleted in a shard. */
    public long writes(int shard) {
        return writes.getAcquire(shard);
    }

    /** Returns the bytes that were written to a shard. */
    public long bytes(int shard) {
        return bytes.getAcquire(shard);
    }
}
