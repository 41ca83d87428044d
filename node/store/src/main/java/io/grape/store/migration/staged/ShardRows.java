package io.grape.store.migration.staged;

import io.grape.shards.ShardHash;
import io.grape.store.catalog.Catalog;
import io.grape.store.catalog.Collection;
import io.grape.store.migration.ShardDigest;
import io.grape.store.state.EntryTask;
import io.grape.store.storage.CollectionStore;
import io.grape.vectors.PointReader;
import io.grape.vectors.PointReader.IdFilter;
import io.grape.vectors.model.Row;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToIntFunction;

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

    /** Returns a task that adds the published rows of each shard in the map to that shard's digest. */
    public EntryTask digest(Catalog<Collection> catalog, Map<Integer, ShardDigest> digests) {
        return scan(catalog, digests.keySet(), CollectionStore::newReader, collection -> reader -> {
            Row row = reader.row();
            Objects.requireNonNull(digests.get(shardOf(collection.id(), row.idHigh(), row.idLow())))
                    .add(collection.id(), row);
            return row.encodedLength();
        });
    }

    /** Returns a task that deletes the rows of the given shards. The caller publishes the stores. */
    public EntryTask delete(Catalog<Collection> catalog, Set<Integer> shards) {
        return scan(catalog, shards, store -> store.newReader().skipValues(), collection -> reader -> {
            collection.store().delete(reader.idHigh(), reader.idLow());
            return 0;
        });
    }

    private EntryTask scan(
            Catalog<Collection> catalog,
            Set<Integer> shardIds,
            Function<CollectionStore, PointReader> readers,
            Function<Collection, ToIntFunction<PointReader>> visitors) {
        BitSet shards = new BitSet();
        shardIds.forEach(shards::set);
        List<StoreScan.Source> sources = new ArrayList<>();
        for (Collection collection : shards.isEmpty() ? List.<Collection>of() : catalog.all()) {
            sources.add(new StoreScan.Source(
                    () -> rewind(readers.apply(collection.store()), shards),
                    filter(shards, collection.id()),
                    visitors.apply(collection)));
        }
        return new StoreScan(sources);
    }

    private static PointReader rewind(PointReader reader, BitSet shards) {
        reader.rewindTo(shards);
        return reader;
    }

    private IdFilter filter(BitSet shards, int collectionId) {
        return (idHigh, idLow) -> shards.get(shardOf(collectionId, idHigh, idLow));
    }

    private int shardOf(int collectionId, long idHigh, long idLow) {
        return ShardHash.shardOf(ShardHash.hash(collectionId, idHigh, idLow), shardBits);
    }
}
