package io.grape.store.digest;

import io.grape.shards.ShardHash;
import io.grape.store.catalog.Catalog;
import io.grape.store.catalog.Collection;
import io.grape.store.storage.CollectionStore;
import io.grape.store.storage.Quarantine;
import io.grape.vectors.ShardRowIndex;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.search.StoreView;
import java.util.ArrayDeque;
import java.util.IdentityHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Counts the live and deleted rows of each shard in a group, at no cost to the write path. Each scan reads the rows and
 * deletions that were appended since the previous one. Counting starts again when a store is dropped or replaced. The
 * scan also builds each store's shard-to-row index, which migrations use.
 *
 * <p>Counts reflect a read snapshot taken at the start of the scan. Confined to the monitoring thread.
 */
public final class ShardRowCounter implements AutoCloseable {
    /** Delay after a scan, or after a poll that found no change, until the next poll. */
    static final long POLL_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private final int shardBits;
    private final Supplier<Catalog<Collection>> catalog;
    private final Quarantine quarantine;
    private final ArrayDeque<CollectionScan> remaining = new ArrayDeque<>();
    private final IdentityHashMap<CollectionStore, StoreCounter> counters = new IdentityHashMap<>();
    private final RowCounts counts = new RowCounts();

    /** Includes the progress of the current scan, unlike {@link #counts}. */
    private final RowCounts totals = new RowCounts();

    private int scannedId;
    private boolean isScanning;
    private boolean hasScanned;
    private long lastFingerprint;
    private long lastPollNs;

    private record CollectionScan(CollectionStore store, StoreView view, StoreCounter counter) {}

    /** The position of the count in one store. */
    private final class StoreCounter implements ShardRowIndex.Partitioner {
        private final int collectionId;
        private final boolean isDropped;
        private int rows;
        private int deletions;
        private int endRow;
        private int endDeletion;

        StoreCounter(Collection collection) {
            this.collectionId = collection.id();
            this.isDropped = collection.definition().isDropped();
        }

        private void addLive(int shard, int change) {
            totals.addLive(shard, change);
            if (isDropped) {
                totals.addDropped(shard, change);
            }
        }

        void start(StoreView view) {
            view.begin();
            try {
                endRow = view.rowCount();
                endDeletion = (int) (endRow - view.size());
            } finally {
                view.end();
            }
        }

        /** Returns the number of records counted, which is less than the limit only at the end. */
        int count(StoreView view, int limit) {
            int counted = 0;
            view.begin();
            try {
                for (; rows < endRow && counted < limit; rows++, counted++) {
                    addLive(listFor(view.idHigh(rows), view.idLow(rows)), 1);
                }
                for (; deletions < endDeletion && counted < limit; deletions++, counted++) {
                    int row = view.deletedRow(deletions);
                    int shard = listFor(view.idHigh(row), view.idLow(row));
                    addLive(shard, -1);
                    totals.addDeleted(shard, 1);
                }
            } finally {
                view.end();
            }
            return counted;
        }

        @Override
        public int listFor(long idHigh, long idLow) {
            return ShardHash.shardOf(ShardHash.hash(collectionId, idHigh, idLow), shardBits);
        }
    }

    /**
     * @param shardCount number of shards, a power of two
     * @param catalog supplies the group's current catalog
     * @param quarantine receives any corruption found
     */
    public ShardRowCounter(int shardCount, Supplier<Catalog<Collection>> catalog, Quarantine quarantine) {
        this.quarantine = quarantine;
        this.shardBits = Integer.numberOfTrailingZeros(shardCount);
        this.catalog = catalog;
    }

    /**
     * Starts a scan if one is due, or continues the current one.
     *
     * @param maxRows maximum number of rows to visit
     * @return whether a scan is still in progress
     */
    public boolean doWork(int maxRows, long nowNs) {
        try {
            if (isScanning || (!quarantine.isActive() && isDue(nowNs))) {
                scan(maxRows, nowNs);
            }
        } catch (VectorsException ex) {
            quarantine.absorb(scannedId, ex);
            // A store is closed or corrupt. The next scan starts again once it has left the catalog.
            close();
        }
        return isScanning;
    }

    private boolean isDue(long nowNs) {
        if (!hasScanned) {
            return true;
        }
        if (nowNs - lastPollNs < POLL_INTERVAL_NS) {
            return false;
        }
        lastPollNs = nowNs;
        return fingerprint(catalog.get()) != lastFingerprint;
    }

    /**
     * Returns a hash that changes with the rows, the collections or the store instances. Instances matter because a
     * compacted store has the same points, but fewer deleted rows and no shard index.
     */
    private static long fingerprint(Catalog<Collection> current) {
        long hash = 1;
        for (Collection collection : current.allIncludingDropped()) {
            CollectionStore store = collection.store();
            hash = ((hash * 31 + collection.id()) * 31 + store.stateHash()) * 31 + System.identityHashCode(store);
            hash = hash * 31 + Boolean.hashCode(collection.definition().isDropped());
        }
        return hash;
    }

    private void scan(int maxRows, long nowNs) {
        if (!isScanning) {
            startScan();
        }
        for (int budget = maxRows; budget > 0 && !remaining.isEmpty(); budget--) {
            CollectionScan next = remaining.element();
            scannedId = next.counter().collectionId;
            next.store().updateShardIndex(maxRows, 1 << shardBits, next.counter());
            budget -= next.counter().count(next.view(), budget);
            if (budget > 0) {
                remaining.remove().view().close();
            }
        }
        if (remaining.isEmpty()) {
            counts.advanceTo(totals);
            isScanning = false;
            hasScanned = true;
            lastPollNs = nowNs;
        }
    }

    private void startScan() {
        Catalog<Collection> current = catalog.get();
        isScanning = true;
        lastFingerprint = fingerprint(current);
        int knownStores = 0;
        for (Collection collection : current.allIncludingDropped()) {
            StoreCounter known = counters.get(collection.store());
            knownStores +=
                    known != null && known.isDropped == collection.definition().isDropped() ? 1 : 0;
        }
        if (knownStores < counters.size()) {
            counters.clear();
            totals.reset(0);
        }
        for (Collection collection : current.allIncludingDropped()) {
            scannedId = collection.id();
            CollectionStore store = collection.store();
            StoreCounter counter = counters.computeIfAbsent(store, _ -> new StoreCounter(collection));
            StoreView view = store.newView();
            remaining.add(new CollectionScan(store, view, counter));
            counter.start(view);
        }
    }

    /** Returns the counts of the last completed scan, valid until the next {@link #doWork}. */
    public RowCounts counts() {
        return counts;
    }

    /** Abandons the current scan, if any. */
    @Override
    public void close() {
        isScanning = false;
        remaining.forEach(scan -> scan.view().close());
        remaining.clear();
    }
}
