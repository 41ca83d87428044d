package io.grape.store.migration;

import io.grape.shards.ShardHash;
import io.grape.store.storage.CollectionStore;
import io.grape.vectors.PointReader;
import java.util.BitSet;

/**
 * Selects the rows of one shard in a group's stores. Immutable.
 *
 * @param shard the shard
 * @param shardCount number of shards in the cluster, a power of two
 */
public record ShardScope(int shard, int shardCount) {
    boolean contains(int collectionId, long idHigh, long idLow) {
        long hash = ShardHash.hash(collectionId, idHigh, idLow);
        return ShardHash.shardOf(hash, Integer.numberOfTrailingZeros(shardCount)) == shard;
    }

    /** Starts a scan, which must be advanced with the collection's {@link #filter}. The caller closes the reader. */
    PointReader scan(CollectionStore store) {
        BitSet shards = new BitSet();
        shards.set(shard);
        PointReader reader = store.newReader();
        reader.rewindTo(shards);
        return reader;
    }

    PointReader.IdFilter filter(int collectionId) {
        return (idHigh, idLow) -> contains(collectionId, idHigh, idLow);
    }
}
