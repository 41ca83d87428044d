package io.grape.engine.index;

import io.grape.engine.filter.PayloadReader;
import io.grape.model.PayloadPath;
import io.grape.model.Scalars;
import io.grape.model.filter.Bounds;
import io.grape.model.schema.IndexType;
import io.grape.vectors.model.DamagedPointException;
import io.grape.vectors.model.Row;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.ObjLongConsumer;
import org.apache.lucene.util.BytesRef;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/** Reads the values of one field for selected rows: from the index where it is current, otherwise from payloads. */
final class FieldScan {
    /** A selection with a smaller share of the rows is faster to order by its payloads. */
    private static final int MIN_SELECTIVITY_DIVISOR = 128;

    /** Keeps collection information cheap to poll while an index is being built. */
    private static final int MAX_COUNTED_STALE_ROWS = 16_384;

    private final IndexView view;
    private final IndexedField field;
    private final RowSelection selection;
    private final RoaringBitmap fromIndex;
    private final RoaringBitmap fromPayloads;

    private FieldScan(IndexView view, IndexedField field, RowSelection selection, RoaringBitmap usable) {
        RoaringBitmap candidates = selection.candidates();
        this.view = view;
        this.field = field;
        this.selection = selection;
        this.fromIndex = RoaringBitmap.and(candidates, usable);
        // Without a filter, the candidates include every row that was ever deleted.
        RoaringBitmap possiblyLive = RoaringBitmap.or(view.indexedRows(), view.staleRows());
        this.fromPayloads = RoaringBitmap.and(candidates, RoaringBitmap.andNot(possiblyLive, usable));
    }

    /** Prepares for {@link #countValues}. Opening the values of a segment costs about as much as reading one payload. */
    static FieldScan forFacet(IndexView view, PayloadPath path, RowSelection selection) throws IOException {
        return open(view, path, selection, view.segments().size());
    }

    /** Prepares for {@link #first}. */
    static FieldScan forOrder(IndexView view, PayloadPath path, RowSelection selection) throws IOException {
        return open(view, path, selection, view.store().size() / MIN_SELECTIVITY_DIVISOR);
    }

    private static FieldScan open(IndexView view, PayloadPath path, RowSelection selection, long maxPayloads)
            throws IOException {
        IndexedField field = view.field(path);
        if (field == null || !selection.candidates().cardinalityExceeds(maxPayloads)) {
            return new FieldScan(view, definition(view, path), selection, new RoaringBitmap());
        }
        RoaringBitmap recheck = new FieldPostings(view, field.name()).flagged(Flag.RECHECK);
        return new FieldScan(view, field, selection, RoaringBitmap.andNot(view.currentRows(), recheck));
    }

    /** Returns the number of rows with a value of the indexed type, excluding a long backlog of stale rows. */
    static long countRows(IndexView view, PayloadPath path, VisibleRows visible) throws IOException {
        IndexedField built = view.field(path);
        IndexedField field = built == null ? definition(view, path) : built;
        IndexView source = built == null ? view.withoutIndex() : view;
        RoaringBitmap current = visible.retain(source.currentRows());
        RoaringBitmap stale = visible.retain(source.staleRows());
        long[] count = {0};
        if (!current.isEmpty()) {
            count[0] = RoaringBitmap.andNotCardinality(
                    current, new FieldPostings(source, field.name()).flagged(Flag.MISSING));
        }
        if (!stale.cardinalityExceeds(MAX_COUNTED_STALE_ROWS)) {
            PayloadReader payloads = new PayloadReader().require(path);
            source.forEachLive(stale, row -> {
                try {
                    count[0] += field.values(payloads.read(view.store(), row, view.meter()))
                                    .isEmpty()
                            ? 0
                            : 1;
                } catch (DamagedPointException recordedByStore) {
                    // The point is not indexed. Clients fetch this count with the schema, so it must not fail.
                }
            });
        }
        return count[0];
    }

    private static IndexedField definition(IndexView view, PayloadPath path) {
        return IndexedField.of(
                path, Objects.requireNonNull(view.schema().indexes().get(path), "the field has no index"));
    }

    /** Adds the number of rows for each String, integer or Boolean to {@code counts}, and returns it. */
    ValueCounts countValues(ValueCounts counts) throws IOException {
        ObjLongConsumer<Object> add = (value, count) ->
                counts.add(field.type() == IndexType.BOOL ? Boolean.valueOf(value.equals(1L)) : value, count);
        RoaringBitmap rows = selection.isAll() ? fromIndex : RoaringBitmap.and(fromIndex, selection.rows());
        if (!rows.isEmpty()) {
            RoaringBitmap excluded = RoaringBitmap.andNot(view.indexedRows(), rows);
            for (IndexSegment segment : view.segments()) {
                segment.countTerms(
                        field.name(), rows, excluded, view.meter(), (term, count) -> add.accept(valueOf(term), count));
            }
        }
        readPayloads((_, values) -> values.forEach(value -> add.accept(value, 1)));
        return counts;
    }

    private Object valueOf(BytesRef term) {
        return field.hasKeywords()
                ? term.utf8ToString()
                : NumberKey.unpack(BytesRef.deepCopyOf(term).bytes).number();
    }

    List<OrderedRow> first(int limit, boolean descending, @Nullable Number start) throws IOException {
        Number from = start == null ? null : Scalars.canonical(start);
        Bounds<Number> bounds =
                descending ? new Bounds<>(null, null, null, from) : new Bounds<>(null, from, null, null);
        KeyRange range = KeyRange.ofNumbers(bounds);
        TopRows top = new TopRows(view.store(), limit, descending);
        readPayloads((row, values) -> values.stream()
                .map(IndexedField::number)
                .filter(value -> bounds.contains(value, Scalars::compareNumbers))
                .forEach(value -> top.offer(row, NumberKey.of(value).rounded(), value, _ -> true)));
        if (!fromIndex.isEmpty()) {
            new OrderedSearch(view, range, descending, top).run(field.name(), fromIndex, selection);
        }
        return top.bestFirst()
                .map(entry -> new OrderedRow(entry.row(), field.orderValue(entry.value())))
                .toList();
    }

    private void readPayloads(BiConsumer<Integer, Set<Object>> action) {
        PayloadReader payloads = new PayloadReader().require(field.path());
        view.forEachLive(fromPayloads, Row.PAYLOAD, row -> {
            if (selection.test(row)) {
                action.accept(row, field.values(payloads.read(view.store(), row, view.meter())));
            }
        });
    }
}
