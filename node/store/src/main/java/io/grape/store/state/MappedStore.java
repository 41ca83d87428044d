package io.grape.store.state;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;
import io.grape.vectors.PointReader;
import io.grape.vectors.PointScanner;
import io.grape.vectors.PointStore;
import io.grape.vectors.RowLists;
import io.grape.vectors.Searcher;
import io.grape.vectors.StoreRenewal;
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
    private static final long SCROLL_PAUSE_NS = TimeUnit.SECONDS.toNanos(5);

    /** Below this row count, a full scan is as fast as using the shard-to-row index. */
    private static final int LEAST_LISTED = 4096;

    private final VectorCollection collection;
    private final PointStore store;
    private final NodeBudget budget;
    private final TailPacing.Gate gate;
    /** The running compaction, which is notified of overwrites and deletes. Writer thread only. */
    private @Nullable StoreRenewal copy;

    /**
     * Oldest snapshot sequence that the compacted store can serve. Scrolls at an older snapshot delay the switch to
     * it.
     */
    private volatile long copyBegun = Long.MAX_VALUE;

    private volatile @Nullable RowLists lists;
    private volatile long scrolledNs = System.nanoTime() - SCROLL_PAUSE_NS;

    /**
     * Creates a store that counts towards the node's budget.
     *
     * @param collection the underlying collection, closed with this store
     * @param budget limit shared by all stores on the node
     * @param pacing bounds the indexing backlog
     */
    public MappedStore(VectorCollection collection, NodeBudget budget, TailPacing pacing) {
        this.gate = pacing.newGate();
        this.collection = collection;
        this.store = collection.points();
        this.budget = budget;
        budget.add(store);
    }

    /** Creates a store with no node budget or bulk load throttling. Takes ownership of the collection. */
    public MappedStore(VectorCollection collection) {
        this(collection, new NodeBudget(Long.MAX_VALUE), TailPacing.NONE);
    }

    /** Creates a store without a graph index, so that every search is exact. Takes ownership of the point store. */
    public MappedStore(PointStore points) {
        this(VectorCollection.of(points, IndexConfig.none(points.shape().dimension())));
    }

    /** Returns the number of rows not yet in the graph, which searches scan linearly. Thread-safe. */
    public long unlinkedRows() {
        return collection.unlinkedRows();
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
    public void announce(int count, DirectBuffer vectors, int offset) {
        store.announce(count, vectors, offset);
    }

    @Override
    @HotPath
    public void upsert(
            long idMost,
            long idLeast,
            long version,
            DirectBuffer vectors,
            int offset,
            DirectBuffer payload,
            int payloadOffset,
            int payloadLength) {
        store.upsert(idMost, idLeast, version, vectors, offset, payload, payloadOffset, payloadLength);
        tell(idMost, idLeast);
    }

    @Override
    @HotPath
    public boolean delete(long idMost, long idLeast, long version) {
        boolean wasThere = store.delete(idMost, idLeast, version);
        tell(idMost, idLeast);
        return wasThere;
    }

    @HotPath
    private void tell(long idMost, long idLeast) {
        StoreRenewal hearing = copy;
        if (hearing != null) {
            hearing.ended(idMost, idLeast);
        }
    }

    /** Sets the compaction to notify of subsequent overwrites and deletes, or null for none. Writer thread only. */
    public void copiedBy(@Nullable StoreRenewal renewal) {
        copy = renewal;
        copyBegun = renewal == null ? Long.MAX_VALUE : StoreRenewal.begun(store);
    }

    /** Returns whether a scroll recently read a snapshot that the compacted store cannot serve. Thread-safe. */
    public boolean isScrolled(long nowNs) {
        return nowNs - scrolledNs < SCROLL_PAUSE_NS;
    }

    @Override
    @HotPath
    public ErrorCode admission(long points, long payloadBytes) {
        return store.admits(points, payloadBytes)
                ? budget.admission(store.newFileBytes(points, payloadBytes))
                : ErrorCode.MEMORY_LIMIT;
    }

    @Override
    @HotPath
    public boolean mustWait(int points) {
        return gate.mustWait(collection, points);
    }

    @Override
    public void listRows(int maxRows, int shards, RowLists.ListOf shardOf) {
        RowLists known = lists;
        if (known == null && store.rowCount() >= LEAST_LISTED) {
            known = new RowLists(store, shards, shardOf);
            lists = known;
        }
        if (known != null) {
            known.follow(maxRows);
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
        public int search(DirectBuffer vector, int offset, int k, SearchParameters how) {
            return searcher.search(vector, offset, k, how);
        }

        @Override
        public boolean exact() {
            return searcher.exact();
        }

        @Override
        public int beam() {
            return searcher.beam();
        }

        @Override
        public int count() {
            return searcher.count();
        }

        @Override
        public long idMost(int i) {
            return searcher.idMost(i);
        }

        @Override
        public long idLeast(int i) {
            return searcher.idLeast(i);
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
            return searcher.scanned();
        }

        @Override
        public void close() {
            searcher.close();
        }
    }

    private record MappedReader(PointReader reader, MappedStore read) implements StoreReader {
        @Override
        @HotPath
        public boolean get(long idMost, long idLeast) {
            return reader.get(idMost, idLeast);
        }

        @Override
        public void rewind() {
            reader.rewind();
        }

        @Override
        public void rewindToNow() {
            reader.rewindToNow();
        }

        @Override
        public void rewindTo(BitSet shards) {
            RowLists known = read.lists;
            if (known == null) {
                reader.rewind();
            } else {
                reader.rewindTo(known, shards);
            }
        }

        @Override
        public PointReader.Visit next(int maxRows) {
            return reader.next(maxRows);
        }

        @Override
        public PointReader.Visit next(int maxRows, PointReader.IdFilter filter) {
            return reader.next(maxRows, filter);
        }

        @Override
        public long idMost() {
            return reader.idMost();
        }

        @Override
        public long idLeast() {
            return reader.idLeast();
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

    private record MappedScanner(PointScanner scanner, MappedStore scanned) implements StoreScanner {
        @Override
        public int scan(boolean fromStart, long afterMost, long afterLeast, int limit, long moment) {
            int found = scanner.scan(fromStart, afterMost, afterLeast, limit, moment);
            if (scanner.moment() < scanned.copyBegun) {
                scanned.scrolledNs = System.nanoTime();
            }
            return switch (found) {
                case PointScanner.NOT_REACHED -> NOT_REACHED;
                case PointScanner.OVER -> OVER;
                default -> found;
            };
        }

        @Override
        public long moment() {
            return scanner.moment();
        }

        @Override
        public boolean hasMore() {
            return scanner.hasMore();
        }

        @Override
        public long idMost(int i) {
            return scanner.idMost(i);
        }

        @Override
        public long idLeast(int i) {
            return scanner.idLeast(i);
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
