package io.grape.store.ownership;

import io.grape.shards.migration.group.GroupShards;
import java.util.Set;

/**
 * The contribution of shard ownership to a group's state hash. It is a sum over shards, so an update costs time
 * proportional to the number of shards changed.
 *
 * <p>Only the apply thread updates it. {@link #value} is thread-safe.
 */
final class OwnershipHash {
    private final GroupShards shards;
    private final long[] epochs;
    private long sum;
    private volatile long value;

    /** @param epochs epoch of each shard; shared with the caller, which updates it together with the shards */
    OwnershipHash(GroupShards shards, long[] epochs) {
        this.shards = shards;
        this.epochs = epochs;
    }

    /** Removes shards from the sum before a command changes them. */
    void subtract(Set<Integer> changing) {
        changing.forEach(shard -> sum -= shardHash(shard));
    }

    /**
     * Adds changed shards back to the sum and publishes the new value.
     *
     * @param chunksHash running hash of all applied chunks
     */
    void add(Set<Integer> changed, long chunksHash) {
        changed.forEach(shard -> sum += shardHash(shard));
        value = sum + chunksHash;
    }

    /** Recomputes the hash from all shards. */
    void recompute(long chunksHash) {
        sum = 0;
        for (int shard = 0; shard < epochs.length; shard++) {
            sum += shardHash(shard);
        }
        value = sum + chunksHash;
    }

    long value() {
        return value;
    }

    private long shardHash(int shard) {
        return shards.hash(shard) * 31L + epochs[shard] * (2 * shard + 1);
    }
}
