package io.grape.engine.index;

import io.grape.model.PayloadPath;
import io.grape.model.filter.Filter;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.PayloadIndex;
import io.grape.vectors.search.PrefetchingCursor;
import io.grape.vectors.search.RowCursor;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.WorkMeter;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.function.IntConsumer;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Relates an index snapshot, if there is one, to a store view that is at least as recent. Every live row is either
 * <em>current</em>, if the index describes it, or <em>stale</em>. Not thread-safe.
 */
final class IndexView {
    private final StoreView store;
    private final CollectionSchema schema;
    private final int featureVersion;
    private final WorkMeter meter;
    private final @Nullable IndexSnapshot snapshot;
    private final BitmapCache cache;
    private final PayloadEdits edits;
    private @Nullable RoaringBitmap stale;

    IndexView(
            StoreView store,
            CollectionSchema schema,
            int featureVersion,
            WorkMeter meter,
            @Nullable IndexSnapshot snapshot,
            BitmapCache cache,
            PayloadEdits edits) {
        this.store = store;
        this.schema = schema;
        this.featureVersion = featureVersion;
        this.meter = meter;
        this.snapshot = snapshot;
        this.cache = cache;
        this.edits = edits;
    }

    /** Computes bitmaps from the index, which must not be modified afterwards. */
    @FunctionalInterface
    interface Lookup {
        List<RoaringBitmap> run() throws IOException;
    }

    private record Bitmaps(List<RoaringBitmap> all) {}

    StoreView store() {
        return store;
    }

    CollectionSchema schema() {
        return schema;
    }

    int featureVersion() {
        return featureVersion;
    }

    WorkMeter meter() {
        return meter;
    }

    IndexView withoutIndex() {
        return withIndex(null);
    }

    IndexView withIndex(@Nullable IndexSnapshot other) {
        return new IndexView(store, schema, featureVersion, meter, other, cache, edits);
    }

    List<IndexSegment> segments() {
        return snapshot == null ? List.of() : snapshot.segments();
    }

    /** Returns the field at a path, or null unless it is indexed as the schema defines it. */
    @Nullable
    IndexedField field(@Nullable PayloadPath path) {
        if (snapshot == null || path == null) {
            return null;
        }
        PayloadIndex index = schema.indexes().get(path);
        IndexedField field = index == null ? null : snapshot.layout().fields().get(new FieldKey(path, index.type()));
        return field != null && field.isDefinedBy(index) ? field : null;
    }

    boolean hasSparseColumn(int columnId) {
        return snapshot != null && snapshot.layout().sparseColumns().contains(columnId);
    }

    /** Returns all row numbers, including those that are not live. */
    RoaringBitmap allRows() {
        return RoaringBitmap.bitmapOfRange(0, store.rowCount());
    }

    /** Returns the rows that had a document in the snapshot. */
    RoaringBitmap indexedRows() {
        return snapshot == null ? new RoaringBitmap() : snapshot.indexed();
    }

    /** Returns the current rows, all of which are live. */
    RoaringBitmap currentRows() {
        return staleRows().isEmpty() ? indexedRows() : RoaringBitmap.andNot(indexedRows(), staleRows());
    }

    /** Returns bounds on the live rows. */
    Matches liveRows() {
        return Matches.exactly(indexedRows()).recheck(staleRows());
    }

    /** Returns bounds on the live rows within a range, without caching them, which suits ranges that never repeat. */
    Matches findUncached(Filter.DatetimeRange range) throws IOException {
        IndexedField field = field(range.path());
        Matches matches = field == null ? null : new ConditionLookup(this, field).findUncached(range);
        return matches == null ? Matches.among(allRows()) : matches.recheck(staleRows());
    }

    /** Returns the stale rows, and possibly rows that are not live. */
    RoaringBitmap staleRows() {
        if (stale == null) {
            stale = snapshot == null
                    ? allRows()
                    : RoaringBitmap.or(
                            snapshot.pending(),
                            changedSince(snapshot.sequence(), edits.outside(snapshot.layout()::paths)));
        }
        return stale;
    }

    RoaringBitmap changedSince(long sequence) {
        return changedSince(sequence, _ -> false);
    }

    /** Like the other overload, but may leave out rows whose changes cannot affect a filter. */
    RoaringBitmap changedSince(long sequence, Filter filter) {
        return changedSince(sequence, edits.outside(() -> paths(filter)));
    }

    /** The conditions within a nested one read only the values at its path. */
    private static Stream<PayloadPath> paths(Filter filter) {
        return filter instanceof Filter.OnField condition
                ? Stream.of(condition.path())
                : filter.children().stream().flatMap(IndexView::paths);
    }

    private RoaringBitmap changedSince(long sequence, LongPredicate ignoresRevision) {
        RoaringBitmap changed = new RoaringBitmap();
        store.forEachChangedRow(sequence, ignoresRevision, row -> {
            changed.add(row);
            meter.charge(IndexSegment.DOCUMENT_COST);
        });
        return changed;
    }

    /** Passes those of {@code rows} that are live to an action. */
    void forEachLive(RoaringBitmap rows, IntConsumer action) {
        forEachLive(rows, PrefetchingCursor.NO_VALUE, action);
    }

    /** Like the other overload, for an action that reads a column or the payload. */
    void forEachLive(RoaringBitmap rows, int columnId, IntConsumer action) {
        RowCursor cursor = PrefetchingCursor.of(store, rows, columnId);
        for (int row = cursor.next(); row != StoreView.NO_ROW; row = cursor.next()) {
            meter.charge(IndexSegment.DOCUMENT_COST);
            if (store.isLive(row)) {
                action.accept(row);
            }
        }
    }

    /** Returns the cached result of a lookup that depends only on the name, the condition and the segment, or else the snapshot. */
    List<RoaringBitmap> cached(@Nullable IndexSegment segment, String name, Filter condition, Lookup lookup)
            throws IOException {
        Object source = segment == null
                ? Objects.requireNonNull(snapshot).cacheKey()
                : segment.reader().getCoreCacheHelper().getKey();
        if (cache.get(List.of(source, name), condition) instanceof Bitmaps known) {
            return known.all();
        }
        List<RoaringBitmap> bitmaps = lookup.run();
        long bytes =
                bitmaps.stream().mapToLong(RoaringBitmap::getLongSizeInBytes).sum();
        cache.put(List.of(source, name), condition, new Bitmaps(bitmaps), bytes);
        return bitmaps;
    }
}
