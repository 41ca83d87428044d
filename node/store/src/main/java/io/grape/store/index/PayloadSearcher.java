package io.grape.store.index;

import io.grape.model.PayloadPath;
import io.grape.model.Vector;
import io.grape.model.filter.Filter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Answers filters, facets, ordering and sparse vector searches on one store view. Results are exact and do not depend
 * on the state of the index. If the index turns out to be damaged, the searcher reports that and reads the rows
 * instead. Not thread-safe.
 */
public final class PayloadSearcher implements AutoCloseable {
    /** A cached result that is older by more writes is not worth updating if an index can replace it. */
    private static final int MAX_PATCHED_WRITES = 1024;

    private static final int MAX_FACET_BYTES = 16 << 20;

    private final StoreIndex owner;
    private @Nullable IndexSnapshot snapshot;
    private @Nullable AutomaticSearcher automatic;
    private IndexView view;

    @FunctionalInterface
    private interface Read<T> {
        T run() throws IOException;
    }

    /** All matches of a filter at one sequence number, with the parts of the schema that define its meaning. */
    private record Result(long sequence, List<Object> definitions, RoaringBitmap rows, List<String> indexes) {}

    PayloadSearcher(StoreIndex owner, @Nullable IndexSnapshot snapshot, IndexView view) {
        this.owner = owner;
        this.snapshot = snapshot;
        this.view = view;
    }

    /** Selects the live rows that match a filter. No payload is read until the selection is used. */
    public RowSelection select(Filter filter) {
        if (filter.isAll()) {
            return new RowSelection(view, filter, new RoaringBitmap(), view.allRows(), List.of(), _ -> {});
        }
        if (owner.cache().get(owner.cacheKey(), filter) instanceof Result cached && isReusable(cached)) {
            RoaringBitmap changed = view.changedSince(cached.sequence());
            RoaringBitmap kept = changed.isEmpty() ? cached.rows() : RoaringBitmap.andNot(cached.rows(), changed);
            return new RowSelection(view, filter, kept, changed, cached.indexes(), cacheAs(filter, cached.indexes()));
        }
        return read(() -> {
            FilterPlanner planner = new FilterPlanner(view, automatic());
            Matches matches = planner.plan(filter);
            List<String> indexes = planner.usedIndexes();
            RoaringBitmap undecided = RoaringBitmap.andNot(matches.possible(), matches.certain());
            if (undecided.isEmpty()) {
                cacheAs(filter, indexes).accept(matches.certain());
            }
            return new RowSelection(view, filter, matches.certain(), undecided, indexes, cacheAs(filter, indexes))
                    .countEvaluations(automatic().newScan(planner.unanswered()));
        });
    }

    /** Returns the part of a selection that is within {@code rows}. */
    public RowSelection restrict(RowSelection selection, RoaringBitmap rows) {
        return selection.restrict(rows);
    }

    /**
     * Reports each distinct String, integer or Boolean with the number of selected rows that have it, in no specific
     * order. The schema must have a keyword, UUID, integer or bool index on the path.
     */
    public void facet(PayloadPath path, RowSelection selection, ObjLongConsumer<Object> counts) {
        long nextHash = 0;
        while (nextHash < ValueCounts.HASH_LIMIT) {
            long firstHash = nextHash;
            nextHash = read(() -> FieldScan.open(view, path, selection)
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
        return read(() -> FieldScan.open(view, path, selection).first(limit, descending, startFrom));
    }

    /**
     * Returns the k selected rows with the largest dot products, with ties by ascending id. Only rows that share an
     * index with the query are considered.
     */
    public List<ScoredRow> sparseTopK(int columnId, int[] indices, float[] weights, int k, RowSelection selection) {
        return read(() -> new SparseSearch(view, columnId).topK(Vector.sparse(indices, weights), k, selection));
    }

    /** Counts the live points that have a sparse vector, and those that have each of the indices. */
    public SparseStatistics sparseStatistics(int columnId, int[] indices) {
        return read(() -> new SparseSearch(view, columnId).statistics(indices));
    }

    /**
     * Counts the live points that have a value of the indexed type. While indexing is far behind, the count covers only
     * the points indexed so far. It is 0 if the schema has no index on the path.
     */
    public long indexedPoints(PayloadPath path) {
        return view.schema().indexes().containsKey(path) ? read(() -> FieldScan.countRows(view, path)) : 0;
    }

    /** Releases the index files. Selections remain valid until the store view ends. */
    @Override
    public void close() {
        releaseSnapshot();
        if (automatic != null) {
            automatic.close();
        }
    }

    /** Opens the automatic indexes on first use, because only filters need them. */
    private AutomaticSearcher automatic() {
        if (automatic == null) {
            automatic = new AutomaticSearcher(owner.automatic(), view);
        }
        return automatic;
    }

    private void releaseSnapshot() {
        if (snapshot != null) {
            snapshot.release();
            snapshot = null;
            view = view.withoutIndex();
        }
    }

    private boolean isReusable(Result cached) {
        if (cached.sequence() > view.store().sequence() || !cached.definitions().equals(definitions())) {
            return false;
        }
        long indexedSince = (snapshot == null ? view.store().sequence() : snapshot.sequence()) - cached.sequence();
        return indexedSince <= MAX_PATCHED_WRITES;
    }

    /** Includes the usable indexes, so that a filter is planned again, and explained accordingly, once one is built. */
    private List<Object> definitions() {
        return List.of(
                view.schema().indexes(),
                view.schema().columns(),
                snapshot == null ? IndexLayout.EMPTY : snapshot.layout(),
                automatic().layout());
    }

    private Consumer<RoaringBitmap> cacheAs(Filter filter, List<String> indexes) {
        long sequence = view.store().sequence();
        List<Object> definitions = definitions();
        return rows -> owner.cache()
                .put(
                        owner.cacheKey(),
                        filter,
                        new Result(sequence, definitions, rows, indexes),
                        rows.getLongSizeInBytes());
    }

    private <T> T read(Read<T> read) {
        try {
            return read.run();
        } catch (IOException ex) {
            return retryWithoutIndex(read, ex);
        } catch (RuntimeException ex) {
            return retryWithoutIndex(read, IndexSnapshot.readFailure(ex));
        }
    }

    private <T> T retryWithoutIndex(Read<T> read, IOException failure) {
        if (snapshot == null) {
            throw new UncheckedIOException(failure);
        }
        owner.reportDamage(snapshot, failure);
        releaseSnapshot();
        return read(read);
    }
}
