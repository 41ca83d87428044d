package io.grape.store.digest;

import io.grape.shards.ShardHash;
import io.grape.shards.migration.ContentDigest;
import io.grape.shards.migration.RowDigest;
import io.grape.store.state.Catalog;
import io.grape.store.state.Collection;
import io.grape.store.state.StoreReader;
import io.grape.vectors.PointReader.Visit;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntPredicate;

/**
 * Incrementally computes a digest per shard over a group's rows as of one log index.
 *
 * <p>The apply thread constructs the scan, which pins a read snapshot, and hands it to a single background thread.
 */
final class ShardWalk implements AutoCloseable {
    private final long index;
    private final int shardBits;
    private final ArrayDeque<Visited> left = new ArrayDeque<>();
    private final Map<Integer, RowDigest> digests = new HashMap<>();
    private final Map<Integer, Long> bytes = new HashMap<>();

    private record Visited(int collectionId, int vectorBytes, StoreReader reader) {}

    ShardWalk(long index, int shardBits, Catalog catalog, IntPredicate owns) {
        this.index = index;
        this.shardBits = shardBits;
        for (int shard = 0; shard < 1 << shardBits; shard++) {
            if (owns.test(shard)) {
                digests.put(shard, new RowDigest());
            }
        }
        for (Collection collection : catalog.all()) {
            StoreReader reader = collection.store().newReader();
            reader.rewindToNow();
            left.add(new Visited(collection.id(), collection.dimension() * Float.BYTES, reader));
        }
    }

    long index() {
        return index;
    }

    /**
     * Digests up to the given number of rows.
     *
     * @return whether the scan is complete
     * @throws io.grape.vectors.model.VectorsException with {@code STORE_CLOSED} if a collection was dropped or a
     *     snapshot was installed during the scan
     */
    boolean step(int rows) {
        for (int i = 0; i < rows; i++) {
            Visited visited = left.peek();
            if (visited == null) {
                return true;
            }
            Visit visit = visited.reader().next(rows);
            if (visit == Visit.END) {
                left.remove().reader().close();
            } else if (visit == Visit.POINT) {
                take(visited);
            }
        }
        return left.isEmpty();
    }

    private void take(Visited visited) {
        StoreReader row = visited.reader();
        long hash = ShardHash.hash(visited.collectionId(), row.idMost(), row.idLeast());
        int shard = ShardHash.shardOf(hash, shardBits);
        digests.computeIfAbsent(shard, none -> new RowDigest())
                .row(visited.collectionId(), row.idMost(), row.idLeast(), row.version())
                .bytes(row.vector(), 0, visited.vectorBytes())
                .bytes(row.payload(), 0, row.payloadLength())
                .add();
        bytes.merge(shard, (long) visited.vectorBytes() + row.payloadLength(), Long::sum);
    }

    ShardContents contents() {
        Map<Integer, ContentDigest> found = new HashMap<>();
        digests.forEach((shard, digest) -> found.put(shard, digest.digest()));
        return new ShardContents(index, found, bytes);
    }

    @Override
    public void close() {
        left.forEach(visited -> visited.reader().close());
        left.clear();
    }
}
