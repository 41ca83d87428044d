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

/** A store in mapped files with a graph: {@link VectorCollection}, in the words of this package. */
public final class MappedStore implements CollectionStore {
    /** Between two pages of a scroll, at most, as far as {@link #isScrolled} knows. */
    private static final long SCROLL_PAUSE_NS = TimeUnit.SECONDS.toNanos(5);

    /** With fewer rows all of them are visited as fast as those of a shard. */
    private static final int LEAST_LISTED = 4096;

    private final VectorCollection collection;
    private final PointStore store;
    private final NodeBudget budget;
    private final TailPacing.Gate gate;
    /** Hears of every point that is replaced or deleted; the writer's. */
    private @Nullable StoreRenewal copy;

    /** First operation as of which the copy can be read, if there is one: scrolls as of an earlier moment hold it back. */
    private volatile long copyBegun = Long.MAX_VALUE;

    private volatile @Nullable RowLists lists;
    private volatile long scrolledNs = System.nanoTime() - SCROLL_PAUSE_NS;

    /**
     * A store whose bytes count with those of the node's other stores.
     *
     * @param collection closed with this
     * @param budget     of all stores of the node
     * @param pacing     how long its tail may become
     */
    public MappedStore(VectorCollection collection, NodeBudget budget, TailPacing pacing) {
        this.gate = pacing.newGate();
        this.collection = collection;
        this.store = collection.points();
        this.budget = budget;
        budget.add(store);
    }

    /**
     * @param collection closed with this
     */
    public MappedStore(VectorCollection collection) {
        this(collection, new NodeBudget(Long.MAX_VALUE), TailPacing.NONE);
    }

    /**
     * Without a graph: every search is exact.
     *
     * @param points closed with this
     */
    public MappedStore(PointStore points) {
        this(VectorCollection.of(points, IndexConfig.none(points.shape().dimension())));
    }

    /** Returns the rows that searches compare one by one, because they are not linked into the graph yet. Any thread. */
    public long unlinkedRows() {
        return collection.unlinkedRows();
    }

    /** Returns the points behind it. */
    public PointStore points() {
        return store;
    }

    /** Returns points and graph behind it. */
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

    /** Has a copy of this store hear of each point that is replaced or deleted from now on; null for none. Writer only. */
    public void copiedBy(@Nullable StoreRenewal renewal) {
        copy = renewal;
        copyBegun = renewal == null ? Long.MAX_VALUE : StoreRenewal.begun(store);
    }

    /**
     * Returns whether somebody was given a page of a scroll lately as of a moment that the copy does not know, and may be about to ask for
     * the next. Any thread.
     */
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

    /** Returns the name of its directory within that of the group. Any thread. */
    public String directoryName() {
        return store.directory().getFileName().toString();
    }

    /** See {@link PointStore#beginDiscard}. Writer only. */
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
