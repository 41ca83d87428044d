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
 * Counts the rows of each shard of a group, live and deleted, as they lie in its stores: it walks over the ids of all rows, a bounded number at
 * a time, and begins again when something was written. So the numbers are right after a restart, a snapshot and a hand-off too, and
 * writing costs nothing for it. On its way it has the stores list their rows by shard, for hand-offs.
 *
 * <p>Each collection is counted as of the moment at which the walk began. Thread: the upkeep agent's.
 */
public final class RowCensus implements AutoCloseable {
    /** From the end of a walk, or a look that found nothing new, to the next look. */
    static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(1);

    private final int shardBits;
    private final Supplier<Catalog> catalog;
    private final ArrayDeque<Counted> left = new ArrayDeque<>();
    private RowCounts counts = new RowCounts();
    /** Between two walks the counts before the last, whose room the next one takes. */
    private RowCounts counting = new RowCounts();

    private boolean isWalking;
    private boolean hasWalked;
    private long state;
    private long lookedNs;

    private record Counted(CollectionStore store, StoreReader reader, Counter counter) {}

    /** Counts every row, and asks to be shown none. */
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
     * @param catalog    of the group, newest
     */
    public RowCensus(int shardCount, Supplier<Catalog> catalog) {
        this.shardBits = Integer.numberOfTrailingZeros(shardCount);
        this.catalog = catalog;
    }

    /**
     * Goes on.
     *
     * @param rows that are looked at
     * @return whether there are more to look at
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
            // A collection was dropped, or a snapshot came: what was counted of it is void.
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
     * Differs when a row was written or deleted, a collection made or dropped, or its store replaced: another one of the same points has fewer
     * dead rows, and no lists.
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

    /** Returns what was counted last; valid until the next {@link #doWork}. */
    public RowCounts counts() {
        return counts;
    }

    /** Ends a walk that goes on. */
    @Override
    public void close() {
        isWalking = false;
        left.forEach(counted -> counted.reader().close());
        left.clear();
    }
}
