package io.grape.store.migration;

import io.grape.shards.ShardHash;
import io.grape.shards.migration.RowDigest;
import io.grape.store.state.Catalog;
import io.grape.store.state.Collection;
import io.grape.vectors.PointReader;
import io.grape.vectors.PointReader.IdFilter;
import io.grape.vectors.PointReader.IterationResult;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Finds, digests and deletes the rows of selected shards in a group's stores. Uses each store's shard-to-row index
 * where available. For other rows it hashes the id, and reads the row only on a match. Used on the apply thread.
 */
public final class ShardRows {
    private final int shardBits;

    /** @param shardBits log2 of the number of shards */
    public ShardRows(int shardBits) {
        this.shardBits = shardBits;
    }

    /** Adds the rows of each shard in the map to that shard's digest. */
    public void digest(Catalog catalog, Map<Integer, RowDigest> digests) {
        if (digests.isEmpty()) {
            return;
        }
        BitSet shards = new BitSet();
        digests.keySet().forEach(shards::set);
        for (Collection collection : catalog.all()) {
            try (PointReader reader = collection.store().newReader()) {
                int vectorBytes = collection.dimension() * Float.BYTES;
                IdFilter shardFilter = filter(shards, collection.id());
                reader.rewindTo(shards);
                while (next(reader, shardFilter)) {
                    int shard = shardOf(collection.id(), reader.idHigh(), reader.idLow());
                    Objects.requireNonNull(digests.get(shard))
                            .beginRow(collection.id(), reader.idHigh(), reader.idLow(), reader.version())
                            .update(reader.row().buffer(), reader.row().offset(0), vectorBytes)
                            .update(
                                    reader.row().buffer(),
                                    reader.row().offset(-1),
                                    reader.row().length(-1))
                            .add();
                }
            }
        }
    }

    /** Deletes the rows of the given shards. Reads in progress still see them. */
    public void delete(Catalog catalog, BitSet shards, long index) {
        for (Collection collection : catalog.all()) {
            List<long[]> ids = new ArrayList<>();
            try (PointReader reader = collection.store().newReader()) {
                IdFilter shardFilter = filter(shards, collection.id());
                reader.rewindTo(shards);
                while (next(reader, shardFilter)) {
                    ids.add(new long[] {reader.idHigh(), reader.idLow()});
                }
            }
            ids.forEach(id -> collection.store().delete(id[0], id[1]));
            collection.store().publish();
        }
    }

    private static boolean next(PointReader reader, IdFilter shardFilter) {
        IterationResult visit = reader.next(Integer.MAX_VALUE, shardFilter);
        while (visit == IterationResult.PAUSE) {
            visit = reader.next(Integer.MAX_VALUE, shardFilter);
        }
        return visit == IterationResult.POINT;
    }

    /** Returns a filter that accepts a collection's points in the given shard. */
    IdFilter filter(int shard, int collectionId) {
        return (idHigh, idLow) -> shardOf(collectionId, idHigh, idLow) == shard;
    }

    private IdFilter filter(BitSet shards, int collectionId) {
        return (idHigh, idLow) -> shards.get(shardOf(collectionId, idHigh, idLow));
    }

    private int shardOf(int collectionId, long idHigh, long idLow) {
        return ShardHash.shardOf(ShardHash.hash(collectionId, idHigh, idLow), shardBits);
    }
}
