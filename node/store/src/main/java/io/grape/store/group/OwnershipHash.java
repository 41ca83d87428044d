package io.grape.store.group;

import io.grape.shards.migration.group.GroupShards;
import java.util.Set;

/**
 * The part of a group's state hash that stands for its shards. It is a sum over them, so that a command costs as much as the shards that it
 * names, however many the cluster has.
 *
 * <p>Thread: the apply agent's; any asks for the {@link #value}.
 */
final class OwnershipHash {
    private final GroupShards shards;
    private final long[] epochs;
    private long sum;
    private volatile long value;

    /** @param epochs of each shard; read, and changed by their owner together with the shards */
    OwnershipHash(GroupShards shards, long[] epochs) {
        this.shards = shards;
        this.epochs = epochs;
    }

    /** Before a command changes these shards. */
    void takeOut(Set<Integer> changing) {
        changing.forEach(shard -> sum -= of(shard));
    }

    /**
     * After it has.
     *
     * @param ofChunks hash of all chunks that the group has taken
     */
    void putIn(Set<Integer> changed, long ofChunks) {
        changed.forEach(shard -> sum += of(shard));
        value = sum + ofChunks;
    }

    /** After anything may have changed. */
    void renew(long ofChunks) {
        sum = 0;
        for (int shard = 0; shard < epochs.length; shard++) {
            sum += of(shard);
        }
        value = sum + ofChunks;
    }

    long value() {
        return value;
    }

    private long of(int shard) {
        return shards.hash(shard) * 31L + epochs[shard] * (2 * shard + 1);
    }
}
