package io.grape.engine.index;

import io.grape.shards.ShardHash;
import java.util.BitSet;

/**
 * The shards of one collection whose rows a store may hold, but reads must not see. Immutable.
 *
 * @param collectionId the collection, on which the shard of an id depends
 * @param shardCount number of shards in the cluster, a power of two
 * @param shards the hidden shards, which must never be modified
 */
public record HiddenShards(int collectionId, int shardCount, BitSet shards) {
    /** Hides nothing. */
    public static final HiddenShards NONE = new HiddenShards(0, 1, new BitSet());

    /** Returns whether nothing is hidden. */
    public boolean isEmpty() {
        return shards.isEmpty();
    }

    /** Returns whether a stored id is in a hidden shard. */
    public boolean contains(long idHigh, long idLow) {
        return !isEmpty()
                && shards.get(ShardHash.shardOf(
                        ShardHash.hash(collectionId, idHigh, idLow), Integer.numberOfTrailingZeros(shardCount)));
    }
}
