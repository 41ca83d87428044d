package io.grape.store.digest;

import java.util.BitSet;
import org.agrona.collections.Long2LongCounterMap;

/**
 * Live and deleted row counts per shard at one point in time. Storage is sparse, because in a cluster with many
 * groups each owns few shards.
 *
 * <p>Not thread-safe; {@link ShardRowCounter} updates its instance in place.
 */
public final class RowCounts {
    private final Long2LongCounterMap live = new Long2LongCounterMap(0);
    private final Long2LongCounterMap deleted = new Long2LongCounterMap(0);

    private final Long2LongCounterMap dropped = new Long2LongCounterMap(0);

    /** Shards that have rows. Avoids map lookups for the others, since callers iterate over all shards. */
    private final BitSet nonEmpty = new BitSet();

    private long scanNumber;

    /** Clears the counts and sets the scan number. Scans are numbered from 1. */
    public void reset(long number) {
        scanNumber = number;
        nonEmpty.clear();
        live.clear();
        deleted.clear();
        dropped.clear();
    }

    /** Replaces the counts with a copy of others, as the result of the next scan. */
    void advanceTo(RowCounts totals) {
        reset(scanNumber + 1);
        for (int shard = totals.nonEmpty.nextSetBit(0); shard >= 0; shard = totals.nonEmpty.nextSetBit(shard + 1)) {
            addLive(shard, totals.live(shard));
            addDeleted(shard, totals.deleted(shard));
            addDropped(shard, totals.dropped(shard));
        }
    }

    /** Adds to a shard's live row count. */
    public void addLive(int shard, long rows) {
        nonEmpty.set(shard);
        live.getAndAdd(shard, rows);
    }

    /** Adds to a shard's count of deleted or overwritten rows that await compaction. */
    public void addDeleted(int shard, long rows) {
        nonEmpty.set(shard);
        deleted.getAndAdd(shard, rows);
    }

    void addDropped(int shard, long rows) {
        dropped.getAndAdd(shard, rows);
    }

    /** Returns how many of a shard's live rows belong to dropped collections. They still take space and migrate. */
    public long dropped(int shard) {
        return nonEmpty.get(shard) ? dropped.get(shard) : 0;
    }

    /** Returns the number of the scan that produced these counts. */
    public long scanNumber() {
        return scanNumber;
    }

    /** Returns whether a scan has produced counts. */
    public boolean isAvailable() {
        return scanNumber > 0;
    }

    /** Returns a shard's live row count, or 0 before the first scan. */
    public long live(int shard) {
        return nonEmpty.get(shard) ? live.get(shard) : 0;
    }

    /** Returns a shard's count of deleted or overwritten rows, or 0 before the first scan. */
    public long deleted(int shard) {
        return nonEmpty.get(shard) ? deleted.get(shard) : 0;
    }
}
