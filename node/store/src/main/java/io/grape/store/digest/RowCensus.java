package io.grape.store.digest;

import io.grape.shards.ShardHash;
import io.grape.store.state.Catalog;
import io.grape.store.state.Collection;
import io.grape.store.state.CollectionStore;
import io.grape.store.state.StoreReader;
import io.grape.vectors.PointReader.IdFilter;
import io.grape.vectors.PointReader.Visit;
import io.grape.vectors.RowLists;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Counts the live and deleted rows of each shard in a group by scanning row ids incrementally. The scan repeats when
 * the stores change, so counts are correct after a restart, snapshot or migration, at no cost to the write path. It
 * also builds each store's shard-to-row index, which migrations use.
 *
 * <p>Counts reflect a read snapshot taken at the start of the scan. Confined to the monitoring thread.
 */
public final class RowCensus implements AutoCloseable {
    /** Delay after a scan, or after a poll that found no change, until the next poll. */
    static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(1);

    private final int shardBits;
    private final Supplier<Catalog> catalog;
    private final ArrayDeque<Counted> left = new ArrayDeque<>();
    private RowCounts counts = new RowCounts();
    /** Filled by the current scan, then swapped with {@link #counts} for reuse. */
    private RowCounts counting = new RowCounts();

    private boolean isWalking;
    private boolean hasWalked;
    private long state;
    private long lookedNs;

    private record Counted(CollectionStore store, StoreReader reader, Counter counter) {}

    /** A filter that counts every row and accepts none, so only ids are read. */
    private final class Counter implements IdFilter, RowLists.ListOf {
        private final int collectionId;

        Counter(int collectionId) {
            this.collectionId = collectionId;
        }

        @Override
        public boolean takes(long idMost, long idLeast) {
            counting.addLive(listOf(idMost, idLeast), 1);
            return false;
        }

        @Override
        public void passedDeleted(long idMost, long idLeast) {
            counting.addDeleted(listOf(idMost, idLeast), 1);
        }

        @Override
        public int listOf(long idMost, long idLeast) {
            return ShardHash.shardOf(ShardHash.hash(collectionId, idMost, idLeast), shardBits);
        }
    }

    /**
     * @param shardCount number of shards, a power of two
     * @param catalog supplies the group's current catalog
     */
    public RowCensus(int shardCount, Supplier<Catalog> catalog) {
        this.shardBits = Integer.numberOfTrailingZeros(shardCount);
        this.catalog = catalog;
    }

    /**
     * Starts a scan if one is due, or continues the current one.
     *
     * @param rows maximum number of rows to visit
     * @return whether a scan is still in progress
     */
    public boolean doWork(int rows, long nowNs) {
        try {
            if (isWalking || isDue(nowNs)) {
                walk(rows, nowNs);
            }
        } catch (VectorsException closed) {
            if (closed.reason() != Reason.STORE_CLOSED) {
                throw closed;
            }
            // A collection was dropped or a snapshot was installed, so the partial counts are invalid.
            close();
        }
        return isWalking;
    }

    private boolean isDue(long nowNs) {
        if (!hasWalked) {
            return true;
        }
        if (nowNs - lookedNs < PAUSE_NS) {
            return false;
        }
        lookedNs = nowNs;
        return stateOf(catalog.get()) != state;
    }

    /**
     * Returns a hash that changes with the rows, the collections or the store instances. Instances matter because a
     * compacted store has the same points, but fewer deleted rows and no shard index.
     */
    private static long stateOf(Catalog of) {
        long hash = 1;
        for (Collection collection : of.all()) {
            CollectionStore store = collection.store();
            hash = ((hash * 31 + collection.id()) * 31 + store.stateHash()) * 31 + System.identityHashCode(store);
        }
        return hash;
    }

    private void walk(int rows, long nowNs) {
        if (!isWalking) {
            begin();
        }
        Counted next = left.peek();
        if (next != null) {
            next.store().listRows(rows, 1 << shardBits, next.counter());
            if (next.reader().next(rows, next.counter()) == Visit.END) {
                left.remove().reader().close();
            }
        }
        if (left.isEmpty()) {
            RowCounts before = counts;
            counts = counting;
            counting = before;
            isWalking = false;
            hasWalked = true;
            lookedNs = nowNs;
        }
    }

    private void begin() {
        Catalog now = catalog.get();
        isWalking = true;
        state = stateOf(now);
        counting.begin(counts.walk() + 1);
        for (Collection collection : now.all()) {
            StoreReader reader = collection.store().newReader();
            left.add(new Counted(collection.store(), reader, new Counter(collection.id())));
            reader.rewindToNow();
        }
    }

    /** Returns the counts of the last completed scan, valid until the next {@link #doWork}. */
    public RowCounts counts() {
        return counts;
    }

    /** Abandons the current scan, if any. */
    @Override
    public void close() {
        isWalking = false;
        left.forEach(counted -> counted.reader().close());
        left.clear();
    }
}
