package io.grape.engine.index;

import io.grape.engine.filter.CompiledFilter;
import io.grape.engine.filter.Expiry;
import io.grape.model.PayloadPath;
import io.grape.model.Vector;
import io.grape.model.filter.Filter;
import io.grape.model.key.StoredIds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Answers filters, facets, ordering and sparse vector searches on the {@link VisibleRows} of one store view. Results
 * are exact and do not depend on the state of the index. If the index turns out to be damaged, the searcher reports
 * that and reads the rows instead. Not thread-safe.
 */
public final class PayloadSearcher implements AutoCloseable {
    /** A cached result that is older by more writes is not worth updating if an index can replace it. */
    private static final int MAX_PATCHED_WRITES = 1024;

    /** The cache does not account for the memory of a longer list of keys. */
    private static final int MAX_CACHED_KEYS = 16;

    private static final int MAX_FACET_BYTES = 16 << 20;

    private final StoreIndex owner;
    private final Source source;
    private final VisibleRows visible;

    /** The open indexes, which a searcher shares with those derived from it. */
    static final class Source {
        private final Object cacheKey;
        private @Nullable IndexSnapshot snapshot;
        private @Nullable AutomaticSearcher automatic;
        private IndexView view;
        private boolean mayBeOpening;

        Source(Object cacheKey, @Nullable IndexSnapshot snapshot, IndexView view) {
            this.cacheKey = cacheKey;
            this.snapshot = snapshot;
            this.view = view;
            this.mayBeOpening = snapshot == null;
        }
    }

    @FunctionalInterface
    interface Read<T> {
        T run() throws IOException;
    }

    /**
     * All matches of a filter at one sequence number.
     *
     * @param definitions the parts of the schema that define its meaning
     * @param expired the rows that were left out, which a read at an earlier time must still test
     */
    private record Result(
            long sequence, List<Object> definitions, RoaringBitmap rows, RoaringBitmap expired, List<String> indexes) {}

    PayloadSearcher(StoreIndex owner, Source source, VisibleRows visible) {
        this.owner = owner;
        this.source = source;
        this.visible = visible;
    }

    /**
     * Returns a searcher that sees only the points of the given keys, except those in hidden shards. Keys are compared by
     * their hashes, so the caller must check that they exist. The two searchers share their index files, which closing
     * either one releases.
     */
    public PayloadSearcher withinKeys(List<StoredIds> keys) {
        return new PayloadSearcher(owner, source, visible.withinKeys(keys));
    }

    /**
     * Returns a searcher that does not see the points that have expired at a time since the epoch. Like {@link #withinKeys},
     * it shares the index files, which a failure releases.
     */
    public PayloadSearcher at(long nowMs) {
        PayloadPath field = source.view.schema().expiryField();
        if (field == null || nowMs == Expiry.NO_TIME) {
            return this;
        }
        try {
            return new PayloadSearcher(
                    owner,
                    source,
                    visible.without(read(() -> owner.expiredRows().find(source.view, field, nowMs))));
        } catch (RuntimeException stopped) {
            // The caller has no searcher to close.
            close();
            throw stopped;
        }
    }

    /** Returns the rows that this searcher sees. */
    public VisibleRows visible() {
        return visible;
    }

    /** Returns a compiler whose filters mean the same as in {@link #select}. */
    public Function<Filter, CompiledFilter> compiler() {
        return CompiledFilter.compiler(source.view.schema(), source.view.featureVersion());
    }

    /** Selects the visible rows that match a filter. No payload is read until the selection is used. */
    public RowSelection select(Filter filter) {
        if (filter.isAll()) {
            return RowSelection.of(source.view, visible);
        }
        if (isCacheable() && owner.cache().get(cacheScope(), filter) instanceof Result cached && isReusable(cached)) {
            RoaringBitmap changed = source.view.changedSince(cached.sequence(), filter);
            changed.or(cached.expired());
            changed.or(visible.expired());
            RoaringBitmap kept = changed.isEmpty() ? cached.rows() : RoaringBitmap.andNot(cached.rows(), changed);
            return new RowSelection(
                    source.view,
                    filter,
                    kept,
                    visible.retain(changed),
                    cached.indexes(),
                    cacheAs(filter, cached.indexes()));
        }
        return read(() -> {
            FilterPlanner planner = new FilterPlanner(source.view, visible, automatic());
            Matches matches = planner.plan(filter);
            List<String> indexes = planner.usedIndexes();
            RoaringBitmap undecided = RoaringBitmap.andNot(matches.possible(), matches.certain());
            if (undecided.isEmpty()) {
                cacheAs(filter, indexes).accept(matches.certain());
            }
            return new RowSelection(
                            source.view, filter, matches.certain(), undecided, indexes, cacheAs(filter, indexes))
                    .countEvaluations(automatic().newScan(planner.unanswered()));
        });
    }

    /**
     * Returns a superset of the rows that match a condition, which may include rows that are not live or not visible. It
     * reads no payload and, unlike {@link #select}, does not cache the result, so it suits bounds that never repeat.
     */
    public RoaringBitmap candidates(Filter.DatetimeRange condition) {
        return read(() -> source.view.findUncached(condition).possible());
    }

    /**
     * Reports each distinct String, integer or Boolean with the number of selected rows that have it, in no specific
     * order. The schema must have a keyword, UUID, integer or bool index on the path.
     */
    public void facet(PayloadPath path, RowSelection selection, ObjLongConsumer<Object> counts) {
        long nextHash = 0;
        while (nextHash < ValueCounts.HASH_LIMIT) {
            long firstHash = nextHash;
            nextHash = read(() -> FieldScan.forFacet(source.view, path, selection)
                            .countValues(new ValueCounts(firstHash, MAX_FACET_BYTES)))
                    .drainTo(counts);
        }
    }

    /**
     * Returns selected rows in order of a field, then by ascending id. A row appears once for each distinct value. The
     * schema must have an integer, float or datetime index on the path.
     *
     * @param startFrom first value, inclusive, or null; for datetimes, microseconds since the epoch
     */
    public List<OrderedRow> orderBy(
            PayloadPath path, boolean descending, @Nullable Number startFrom, int limit, RowSelection selection) {
        return read(() -> FieldScan.forOrder(source.view, path, selection).first(limit, descending, startFrom));
    }

    /**
     * Returns the k selected rows with the largest dot products, with ties by ascending id. Only rows that share an
     * index with the query are considered.
     */
    public List<ScoredRow> sparseTopK(int columnId, int[] indices, float[] weights, int k, RowSelection selection) {
        return read(() -> new SparseSearch(source.view, columnId).topK(Vector.sparse(indices, weights), k, selection));
    }

    /** Counts the visible points that match {@code corpus} and whose sparse vector is not empty, and those that have each of the indices. */
    public SparseStatistics sparseStatistics(int columnId, int[] indices, Filter corpus) {
        if (corpus.isAll()) {
            return read(() -> new SparseSearch(source.view, columnId).statistics(indices, visible));
        }
        RoaringBitmap rows = select(corpus).rows();
        return read(() -> new SparseSearch(source.view, columnId).statistics(indices, rows));
    }

    /**
     * Counts the visible points that have a value of the indexed type. While indexing is far behind, the count covers only
     * the points indexed so far. It is 0 if the schema has no index on the path.
     */
    public long indexedPoints(PayloadPath path) {
        return source.view.schema().indexes().containsKey(path)
                ? readNow(() -> FieldScan.countRows(source.view, path, visible))
                : 0;
    }

    /** Releases the index files. Selections remain valid until the store view ends. */
    @Override
    public void close() {
        source.mayBeOpening = false;
        releaseSnapshot();
        if (source.automatic != null) {
            source.automatic.close();
        }
    }

    /** Opens the automatic indexes on first use, because only filters need them. */
    private AutomaticSearcher automatic() {
        if (source.automatic == null) {
            source.automatic = new AutomaticSearcher(owner.automatic(), source.view);
        }
        return source.automatic;
    }

    private void releaseSnapshot() {
        if (source.snapshot != null) {
            source.snapshot.release();
            source.snapshot = null;
            source.view = source.view.withoutIndex();
        }
    }

    /** Updating a cached result reads the writes of all keys, which may be many more than a small key has points. */
    private boolean isCacheable() {
        List<StoredIds> keys = visible.keys();
        return !visible.areFew() && (keys == null || keys.size() <= MAX_CACHED_KEYS);
    }

    private Object cacheScope() {
        return List.of(source.cacheKey, visible.scope());
    }

    private boolean isReusable(Result cached) {
        if (cached.sequence() > source.view.store().sequence()
                || !cached.definitions().equals(definitions())) {
            return false;
        }
        long indexedSince = (source.snapshot == null ? source.view.store().sequence() : source.snapshot.sequence())
                - cached.sequence();
        return indexedSince <= MAX_PATCHED_WRITES;
    }

    /** Includes the usable indexes, so that a filter is planned again, and explained accordingly, once one is built. */
    private List<Object> definitions() {
        return List.of(
                source.view.featureVersion(),
                source.view.schema().indexes(),
                source.view.schema().columns(),
                source.snapshot == null ? IndexLayout.EMPTY : source.snapshot.layout(),
                automatic().layout());
    }

    private Consumer<RoaringBitmap> cacheAs(Filter filter, List<String> indexes) {
        if (!isCacheable()) {
            return _ -> {};
        }
        long sequence = source.view.store().sequence();
        List<Object> definitions = definitions();
        return rows -> owner.cache()
                .put(
                        cacheScope(),
                        filter,
                        new Result(sequence, definitions, rows, visible.expired(), indexes),
                        rows.getLongSizeInBytes() + visible.expired().getLongSizeInBytes());
    }

    /** Returns the current view, which loses its index if a {@link #read} finds damage. */
    IndexView view() {
        awaitIndex();
        return source.view;
    }

    /** Only reads that need the index wait for it, so a plain search after a restart does not. */
    private void awaitIndex() {
        if (source.mayBeOpening) {
            source.mayBeOpening = false;
            source.snapshot = owner.acquireOnceOpen(source.view);
            source.view = source.view.withIndex(source.snapshot);
        }
    }

    <T> T read(Read<T> read) {
        awaitIndex();
        return readNow(read);
    }

    private <T> T readNow(Read<T> read) {
        try {
            return read.run();
        } catch (IOException ex) {
            return retryWithoutIndex(read, ex);
        } catch (RuntimeException | InternalError ex) {
            if (source.snapshot == null) {
                throw ex;
            }
            return retryWithoutIndex(read, IndexSnapshot.readFailure(ex));
        }
    }

    private <T> T retryWithoutIndex(Read<T> read, IOException failure) {
        if (source.snapshot == null) {
            throw new UncheckedIOException(failure);
        }
        owner.reportDamage(source.snapshot, failure);
        releaseSnapshot();
        return readNow(read);
    }
}
