package io.grape.store.digest;

import java.util.BitSet;
import org.agrona.collections.Long2LongCounterMap;

/**
 * How many rows of each shard a group's stores held at one moment. Only shards with rows take room: a thousand groups have one each.
 *
 * <p>Thread: that of the census, which uses it again.
 */
public final class RowCounts {
    private final Long2LongCounterMap live = new Long2LongCounterMap(0);
    private final Long2LongCounterMap deleted = new Long2LongCounterMap(0);

    /** Shards with rows. It spares the look-up of the others, since whoever asks goes through all. */
    private final BitSet held = new BitSet();

    private long walk;

    /** Forgets what was counted, for the walk of this number, from 1. */
    public void begin(long number) {
        walk = number;
        held.clear();
        live.clear();
        deleted.clear();
    }

    /** Counts rows of points. */
    public void addLive(int shard, long rows) {
        held.set(shard);
        live.getAndAdd(shard, rows);
    }

    /** Counts rows whose points were deleted or replaced, and which still take room. */
    public void addDeleted(int shard, long rows) {
        held.set(shard);
        deleted.getAndAdd(shard, rows);
    }

    /** Returns the number of the walk that counted them. */
    public long walk() {
        return walk;
    }

    /** Returns whether anything was counted. */
    public boolean isKnown() {
        return walk > 0;
    }

    /** Returns the rows of a shard's points; 0 while nothing was counted. */
    public long live(int shard) {
        return held.get(shard) ? live.get(shard) : 0;
    }

    /** Returns the rows of a shard's deleted or replaced points; 0 while nothing was counted. */
    public long deleted(int shard) {
        return held.get(shard) ? deleted.get(shard) : 0;
    }
}
