package io.grape.store.digest;

import io.grape.shards.ShardHash;
import io.grape.shards.migration.ContentDigest;
import io.grape.shards.migration.RowDigest;
import io.grape.store.catalog.Catalog;
import io.grape.store.catalog.Collection;
import io.grape.vectors.model.RowSummary;
import io.grape.vectors.search.StoreView;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntPredicate;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Incrementally computes a digest per shard over a group's rows as of one log index. It uses the checksums that
 * were recorded when the values were written, and leaves it to the scrub to compare those with the values.
 *
 * <p>The apply thread constructs the scan, which pins a read snapshot, and hands it to a single background thread.
 */
final class ShardDigestScan implements AutoCloseable {
    private final long index;
    private final int shardBits;
    private final UnsafeBuffer rowDigest = new UnsafeBuffer(new byte[Integer.BYTES]);
    private final ArrayDeque<Cursor> remaining = new ArrayDeque<>();
    private final Map<Integer, RowDigest> digests = new HashMap<>();
    private final Map<Integer, Long> bytes = new HashMap<>();

    private int nextRow;
    private boolean isInvalid;

    private record Cursor(Collection collection, StoreView view, long sequence) {}

    ShardDigestScan(long index, int shardBits, Catalog<Collection> catalog, IntPredicate owns) {
        this.index = index;
        this.shardBits = shardBits;
        for (int shard = 0; shard < 1 << shardBits; shard++) {
            if (owns.test(shard)) {
                digests.put(shard, new RowDigest());
            }
        }
        for (Collection collection : catalog.allIncludingDropped()) {
            StoreView view = collection.store().newView();
            remaining.add(new Cursor(collection, view, view.begin().sequence()));
            view.end();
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
        for (int budget = maxRows; budget > 0 && !remaining.isEmpty(); budget--) {
            Cursor cursor = remaining.element();
            budget -= digestRows(cursor, budget);
            if (budget > 0) {
                remaining.remove().view().close();
                nextRow = 0;
                isInvalid |= hasLostColumn(cursor.collection());
            }
        }
        return remaining.isEmpty();
    }

    /** Returns the number of rows visited, which is less than the limit only at the end of the store. */
    private int digestRows(Cursor cursor, int limit) {
        StoreView view = cursor.view().begin();
        try {
            view.rewindTo(cursor.sequence());
            int count = Math.min(limit, view.rowCount() - nextRow);
            for (int i = 0; i < count; i++, nextRow++) {
                if (view.isLive(nextRow)) {
                    digestRow(cursor.collection().id(), view, nextRow);
                }
            }
            return count;
        } finally {
            view.end();
        }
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

    private void digestRow(int collectionId, StoreView view, int row) {
        long hash = ShardHash.hash(collectionId, view.idHigh(row), view.idLow(row));
        int shard = ShardHash.shardOf(hash, shardBits);
        RowDigest digest = digests.get(shard);
        if (digest == null) {
            // The row is hidden, and would be reported as a second copy of its shard.
            return;
        }
        RowSummary values = view.summarize(row);
        rowDigest.putInt(0, values.checksum(), ByteOrder.LITTLE_ENDIAN);
        digest.beginRow(collectionId, view.idHigh(row), view.idLow(row), view.version(row))
                .update(rowDigest, 0, Integer.BYTES)
                .add();
        bytes.merge(shard, values.bytes(), Long::sum);
    }

    ShardContents contents() {
        Map<Integer, ContentDigest> results = new HashMap<>();
        digests.forEach((shard, digest) -> results.put(shard, digest.digest()));
        return new ShardContents(index, results, bytes);
    }

    @Override
    public void close() {
        remaining.forEach(cursor -> cursor.view().close());
        remaining.clear();
    }
}
