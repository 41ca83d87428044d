package io.grape.store.digest;

import io.grape.shards.ShardHash;
import io.grape.shards.migration.ContentDigest;
import io.grape.shards.migration.RowDigest;
import io.grape.store.catalog.Catalog;
import io.grape.store.catalog.Collection;
import io.grape.vectors.PointReader;
import io.grape.vectors.PointReader.IterationResult;
import io.grape.vectors.query.StoreView;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntPredicate;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Incrementally computes a digest per shard over a group's rows as of one log index.
 *
 * <p>The apply thread constructs the scan, which pins a read snapshot, and hands it to a single background thread.
 */
final class ShardDigestScan implements AutoCloseable {
    private final long index;
    private final int shardBits;
    private final UnsafeBuffer rowDigest = new UnsafeBuffer(new byte[Long.BYTES]);
    private final ArrayDeque<Cursor> remaining = new ArrayDeque<>();
    private final Map<Integer, RowDigest> digests = new HashMap<>();
    private final Map<Integer, Long> bytes = new HashMap<>();

    private boolean isInvalid;

    private record Cursor(Collection collection, PointReader reader) {}

    ShardDigestScan(long index, int shardBits, Catalog<Collection> catalog, IntPredicate owns) {
        this.index = index;
        this.shardBits = shardBits;
        for (int shard = 0; shard < 1 << shardBits; shard++) {
            if (owns.test(shard)) {
                digests.put(shard, new RowDigest());
            }
        }
        for (Collection collection : catalog.all()) {
            PointReader reader = collection.store().newReader();
            reader.rewindToSnapshot();
            remaining.add(new Cursor(collection, reader));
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
    boolean step(int maxRows) {
        for (int i = 0; i < maxRows; i++) {
            Cursor cursor = remaining.peek();
            if (cursor == null) {
                return true;
            }
            IterationResult visit = cursor.reader().next(maxRows);
            if (visit == IterationResult.END) {
                remaining.remove().reader().close();
                isInvalid |= hasLostColumn(cursor.collection());
            } else if (visit == IterationResult.POINT) {
                digestRow(cursor);
            }
        }
        return remaining.isEmpty();
    }

    /**
     * Returns whether a vector was dropped during the scan. A drop also applies to older snapshots, so the digests then
     * depend on how far this replica had scanned.
     */
    boolean isInvalid() {
        return isInvalid;
    }

    private static boolean hasLostColumn(Collection collection) {
        try (StoreView view = collection.store().newView()) {
            return !view.begin().columns().containsAll(collection.columns());
        }
    }

    private void digestRow(Cursor cursor) {
        PointReader row = cursor.reader();
        long hash = ShardHash.hash(cursor.collection().id(), row.idHigh(), row.idLow());
        int shard = ShardHash.shardOf(hash, shardBits);
        RowDigest digest = digests.get(shard);
        if (digest == null) {
            // The row is hidden, and would be reported as a second copy of its shard.
            return;
        }
        rowDigest.putLong(0, row.row().digest(), ByteOrder.LITTLE_ENDIAN);
        digest.beginRow(cursor.collection().id(), row.idHigh(), row.idLow(), row.version())
                .update(rowDigest, 0, Long.BYTES)
                .add();
        bytes.merge(shard, (long) row.row().valueBytes(), Long::sum);
    }

    ShardContents contents() {
        Map<Integer, ContentDigest> results = new HashMap<>();
        digests.forEach((shard, digest) -> results.put(shard, digest.digest()));
        return new ShardContents(index, results, bytes);
    }

    @Override
    public void close() {
        remaining.forEach(cursor -> cursor.reader().close());
        remaining.clear();
    }
}
