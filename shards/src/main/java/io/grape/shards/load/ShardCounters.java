package io.grape.shards.load;

import io.grape.platform.HotPath;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * What each shard of a group was asked for since the node started, counted on the paths of reads and writes and sampled elsewhere.
 *
 * <p>A counter behind those of the shards counts for all of them, so that a group that rests can be told with one look.
 *
 * <p>Threads: one counts writes, one counts reads; any thread looks. Counting allocates nothing and takes a store or two in order.
 */
public final class ShardCounters {
    private final AtomicLongArray reads;
    private final AtomicLongArray writes;
    private final AtomicLongArray bytes;
    private final int all;
    private volatile long searches;

    /** @param shardCount number of shards */
    public ShardCounters(int shardCount) {
        all = shardCount;
        reads = new AtomicLongArray(shardCount + 1);
        writes = new AtomicLongArray(shardCount + 1);
        bytes = new AtomicLongArray(shardCount);
    }

    /** Counts a point that was read by id. The reading thread. */
    @HotPath
    public void read(int shard) {
        reads.setRelease(shard, reads.getPlain(shard) + 1);
        reads.setRelease(all, reads.getPlain(all) + 1);
    }

    /** Counts searches, each of which reads every shard. The reading thread. */
    @HotPath
    @SuppressWarnings("NonAtomicVolatileUpdate") // one writer
    public void searched(int count) {
        searches += count;
    }

    /**
     * Counts a point that was stored or deleted. The writing thread.
     *
     * @param length bytes of vector and payload; 0 for a point that was deleted
     */
    @HotPath
    public void wrote(int shard, int length) {
        writes.setRelease(shard, writes.getPlain(shard) + 1);
        bytes.setRelease(shard, bytes.getPlain(shard) + length);
        writes.setRelease(all, writes.getPlain(all) + 1);
    }

    /** Returns the points of a shard that were read by id. */
    public long reads(int shard) {
        return reads.getAcquire(shard);
    }

    /** Returns what was counted in all, reads, searches and writes. Grows with each of them, after its shard's counters did. */
    public long total() {
        return reads.getAcquire(all) + writes.getAcquire(all) + searches;
    }

    /** Returns the searches of the group. */
    public long searches() {
        return searches;
    }

    /** Returns the points of a shard that were written. */
    public long writes(int shard) {
        return writes.getAcquire(shard);
    }

    /** Returns the bytes that were written to a shard. */
    public long bytes(int shard) {
        return bytes.getAcquire(shard);
    }
}
