package io.grape.store.ownership;

import io.grape.platform.HotPath;
import java.util.BitSet;

/**
 * The shards that are being written faster than a migration copies them. The leader rejects their writes before the log
 * with {@code BACK_PRESSURE}, which clients retry. One thread calls {@link #set}; any thread may read.
 */
public final class ThrottledShards {
    /** Copy-on-write. */
    private volatile BitSet shards = new BitSet();

    ThrottledShards() {}

    /** Sets whether writes to a shard must wait. */
    public void set(int shard, boolean isThrottled) {
        if (contains(shard) != isThrottled) {
            BitSet next = BitSet.valueOf(shards.toLongArray());
            next.set(shard, isThrottled);
            shards = next;
        }
    }

    /** Returns whether no shard is throttled. */
    @HotPath
    public boolean isEmpty() {
        return shards.isEmpty();
    }

    /** Returns whether writes to a shard must wait. */
    @HotPath
    public boolean contains(int shard) {
        return shards.get(shard);
    }

    /** Returns whether writes to any of the given shards must wait. */
    public boolean containsAny(BitSet written) {
        return shards.intersects(written);
    }
}
