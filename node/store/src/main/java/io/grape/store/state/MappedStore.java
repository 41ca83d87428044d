package io.grape.store.state;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;
import io.grape.vectors.PointReader;
import io.grape.vectors.PointScanner;
import io.grape.vectors.PointStore;
import io.grape.vectors.Searcher;
import io.grape.vectors.ShardRowIndex;
import io.grape.vectors.StoreCompaction;
import io.grape.vectors.collection.IndexConfig;
import io.grape.vectors.collection.VectorCollection;
import io.grape.vectors.query.SearchParameters;
import java.util.BitSet;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** Adapts a memory-mapped, graph-indexed {@link VectorCollection} to the {@link CollectionStore} interface. */
public final class MappedStore implements CollectionStore {
    /** Time after its last page for which a scroll counts as active. */
    private static final long SCROLL_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);

    /** Below this row count, a full scan is as fast as using the shard-to-row index. */
    private static final int MIN_ROWS_FOR_SHARD_INDEX = 4096;

    private final VectorCollection collection;
    private final PointStore store;
    private final NodeBudget budget;
    private final IndexingBackpressure.Gate gate;
    /** The running compaction, which is notified of overwrites and deletes. Writer thread only. */
    private @Nullable StoreCompaction compaction;

    /**
     * Oldest snapshot sequence that the compacted store can serve. Scrolls at an older snapshot delay the switch to
     * it.
     */
    private volatile long compactionStartSequence = Long.MAX_VALUE;

    private volatile @Nullable ShardRowIndex shardIndex;
    private volatile long lastScrollNs = System.nanoTime() - SCROLL_TIMEOUT_NS;

    /**
     * Creates a store that counts towards the node's budget.
     *
     * @param collection the underlying collection, closed with this store
     * @param budget limit shared by all stores on the node
     * @param backpressure bounds the indexing backlog
     */
    public MappedStore(VectorCollection collection, NodeBudget budget, IndexingBackpressure backpressure) {
        this.gate = backpressure.newGate();
        this.collection = collection;
        this.store = collection.points();
        this.budget = budget;
        budget.add(store);
    }

    /** Creates a store with no node budget or bulk load throttling. Takes ownership of the collection. */
    public MappedStore(VectorCollection collection) {
        this(collection, new NodeBudget(Long.MAX_VALUE), IndexingBackpressure.NONE);
    }

    /** Creates a store without a graph index, so that every search is exact. Takes ownership of the point store. */
    public MappedStore(PointStore points) {
        this(VectorCollection.of(points, IndexConfig.disabled(points.params().dimension())));
    }

    /** Returns the number of rows not yet in the graph, which searches scan linearly. Thread-safe. */
    public long unindexedRows() {
        return collection.unindexedRows();
    }

    /** Returns the underlying point store. */
    public PointStore points() {
        return store;
    }

    /** Returns the underlying collection, including its graph index. */
    public VectorCollection collection() {
        return collection;
    }

    @Override
    @HotPath
    public void prepareBatch(int count, DirectBuffer vectors, int offset) {
        store.prewriteVectors(count, vectors, offset);
    }

    @Override
    @HotPath
    public void upsert(
            long idHigh,
            long idLow,
            long version,
            DirectBuffer vectors,
            int offset,
            DirectBuffer payload,
            int payloadOffset,
            int payloadLength) {
        store.upsert(idHigh, idLow, version, vectors, offset, payload, payloadOffset, payloadLength);
        notifyCompaction(idHigh, idLow);
    }

    @Override
    @HotPath
    public boolean delete(long idHigh, long idLow, long version) {
        boolean existed = store.delete(idHigh, idLow, version);
        notifyCompaction(idHigh, idLow);
        return existed;
    }

    @HotPath
    private void notifyCompaction(long idHigh, long idLow) {
        StoreCompaction current = compaction;
        if (current != null) {
            current.onRowDeleted(idHigh, idLow);
        }
    }

    /** Sets the compaction to notify of subsequent overwrites and deletes, or null for none. Writer thread only. */
    public void setCompaction(@Nullable StoreCompaction newCompaction) {
        compaction = newCompaction;
        compactionStartSequence = newCompaction == null ? Long.MAX_VALUE : StoreCompaction.startSequence(store);
    }

    /** Returns whether a scroll recently read a snapshot that the compacted store cannot serve. Thread-safe. */
    public boolean hasActiveScroll(long nowNs) {
        return nowNs - lastScrollNs < SCROLL_TIMEOUT_NS;
    }

    @Override
    @HotPath
    public ErrorCode checkCapacity(long points, long payloadBytes) {
        return store.hasCapacityFor(points, payloadBytes)
                ? budget.checkCapacity(store.newFileBytes(points, payloadBytes))
                : ErrorCode.MEMORY_LIMIT;
    }

    @Override
    public ErrorCode checkNodeCapacity(long bytes) {
        return budget.checkCapacity(bytes);
    }

    @Override
    @HotPath
    public boolean shouldThrottle(int points) {
        return gate.shouldThrottle(collection, points);
    }

    @Override
    public void updateShardIndex(int maxRows, int shardCount, ShardRowIndex.Partitioner shardOf) {
        ShardRowIndex index = shardIndex;
        if (index == null && store.rowCount() >= MIN_ROWS_FOR_SHARD_INDEX) {
            index = new ShardRowIndex(store, shardCount, shardOf);
            shardIndex = index;
        }
        if (index != null) {
            index.catchUp(maxRows);
        }
    }

    @Override
    public long size() {
        return store.size();
    }

    @Override
    public long stateHash() {
        return store.stateHash();
    }

    @Override
    public StoreSearcher newSearcher() {
        return new MappedSearcher(store.newSearcher());
    }

    @Override
    public StoreReader newReader() {
        return new MappedReader(store.newReader(), this);
    }

    @Override
    public StoreScanner newScanner() {
        return new MappedScanner(new PointScanner(store), this);
    }

    @Override
    public void discard() {
        beginDiscard().run();
    }

    /** Returns the name of the store's directory within the group's directory. Thread-safe. */
    public String directoryName() {
        return store.directory().getFileName().toString();
    }

    /** Releases the store's share of the budget and calls {@link PointStore#beginDiscard}. Writer thread only. */
    public Runnable beginDiscard() {
        budget.remove(store);
        return store.beginDiscard();
    }

    @Override
    public void close() {
        budget.remove(store);
        collection.close();
    }

    private record MappedSearcher(Searcher searcher) implements StoreSearcher {
        @Override
        @HotPath
        public int search(DirectBuffer vector, int offset, int k, SearchParameters parameters) {
            return searcher.search(vector, offset, k, parameters);
        }

        @Override
        public boolean exact() {
            return searcher.isExact();
        }

        @Override
        public int ef() {
            return searcher.ef();
        }

        @Override
        public int count() {
            return searcher.count();
        }

        @Override
        public long idHigh(int i) {
            return searcher.idHigh(i);
        }

        @Override
        public long idLow(int i) {
            return searcher.idLow(i);
        }

        @Override
        public long version(int i) {
            return searcher.version(i);
        }

        @Override
        public float score(int i) {
            return searcher.score(i);
        }

        @Override
        public long scanned() {
            return searcher.scannedRows();
        }

        @Override
        public void close() {
            searcher.close();
        }
    }

    private record MappedReader(PointReader reader, MappedStore owner) implements StoreReader {
        @Override
        @HotPath
        public boolean get(long idHigh, long idLow) {
            return reader.get(idHigh, idLow);
        }

        @Override
        public void rewind() {
            reader.rewind();
        }

        @Override
        public void rewindToSnapshot() {
            reader.rewindToSnapshot();
        }

        @Override
        public void rewindTo(BitSet shardSet) {
            ShardRowIndex index = owner.shardIndex;
            if (index == null) {
                reader.rewind();
            } else {
                reader.rewindTo(index, shardSet);
            }
        }

        @Override
        public PointReader.IterationResult next(int maxRows) {
            return reader.next(maxRows);
        }

        @Override
        public PointReader.IterationResult next(int maxRows, PointReader.IdFilter filter) {
            return reader.next(maxRows, filter);
        }

        @Override
        public long idHigh() {
            return reader.idHigh();
        }

        @Override
        public long idLow() {
            return reader.idLow();
        }

        @Override
        public long version() {
            return reader.version();
        }

        @Override
        public DirectBuffer vector() {
            return reader.vector();
        }

        @Override
        public DirectBuffer payload() {
            return reader.payload();
        }

        @Override
        public int payloadLength() {
            return reader.payloadLength();
        }

        @Override
        public void close() {
            reader.close();
        }
    }

    private record MappedScanner(PointScanner scanner, MappedStore owner) implements StoreScanner {
        @Override
        public int scan(boolean fromStart, long afterHigh, long afterLow, int limit, long snapshotSequence) {
            int result = scanner.scan(fromStart, afterHigh, afterLow, limit, snapshotSequence);
            if (scanner.snapshotSequence() < owner.compactionStartSequence) {
                owner.lastScrollNs = System.nanoTime();
            }
            return switch (result) {
                case PointScanner.SNAPSHOT_NOT_REACHED -> NOT_REACHED;
                case PointScanner.SNAPSHOT_EXPIRED -> COMPACTED;
                default -> result;
            };
        }

        @Override
        public long snapshotSequence() {
            return scanner.snapshotSequence();
        }

        @Override
        public boolean hasMore() {
            return scanner.hasMore();
        }

        @Override
        public long idHigh(int i) {
            return scanner.idHigh(i);
        }

        @Override
        public long idLow(int i) {
            return scanner.idLow(i);
        }

        @Override
        public long version(int i) {
            return scanner.version(i);
        }

        @Override
        public DirectBuffer vector(int i) {
            return scanner.vector(i);
        }

        @Override
        public int payloadLength(int i) {
            return scanner.payloadLength(i);
        }

        @Override
        public DirectBuffer payload(int i) {
            return scanner.payload(i);
        }

        @Override
        public void finish() {
            scanner.finish();
        }

        @Override
        public void close() {
            scanner.close();
        }
    }
}
