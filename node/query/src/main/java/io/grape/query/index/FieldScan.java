package io.grape.query.index;

import io.grape.model.PayloadPath;
import io.grape.model.Scalars;
import io.grape.model.filter.Bounds;
import io.grape.model.schema.IndexType;
import io.grape.query.filter.PayloadReader;
import io.grape.vectors.model.DamagedPointException;
import io.grape.vectors.query.StoreView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import org.apache.lucene.index.PointValues;
import org.apache.lucene.index.TermsEnum;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/** Reads the values of one field for selected rows: from the index where it is current, otherwise from payloads. */
final class FieldScan {
    /** A selection with a smaller share of the rows is faster to read from its payloads. */
    private static final int MIN_SELECTIVITY_DIVISOR = 128;

    /** Keeps collection information cheap to poll while an index is being built. */
    private static final int MAX_COUNTED_STALE_ROWS = 16_384;

    private final IndexView view;
    private final IndexedField field;
    private final RowSelection selection;
    private final RoaringBitmap fromIndex;
    private final RoaringBitmap fromPayloads;

    /** Receives the keys of the documents in a leaf of a BKD tree. */
    @FunctionalInterface
    private interface KeyVisitor extends PointValues.IntersectVisitor {
        @Override
        default void visit(int doc) {
            throw new AssertionError("every cell crosses the query");
        }

        @Override
        void visit(int doc, byte[] key) throws IOException;

        @Override
        default PointValues.Relation compare(byte[] min, byte[] max) {
            return PointValues.Relation.CELL_CROSSES_QUERY;
        }
    }

    private FieldScan(IndexView view, IndexedField field, RowSelection selection, RoaringBitmap usable) {
        RoaringBitmap candidates = selection.candidates();
        this.view = view;
        this.field = field;
        this.selection = selection;
        this.fromIndex = RoaringBitmap.and(candidates, usable);
        this.fromPayloads = RoaringBitmap.andNot(candidates, fromIndex);
    }

    static FieldScan open(IndexView view, PayloadPath path, RowSelection selection) throws IOException {
        IndexedField field = view.field(path);
        if (field == null
                || !selection.candidates().cardinalityExceeds(view.store().size() / MIN_SELECTIVITY_DIVISOR)) {
            return new FieldScan(view, definition(view, path), selection, new RoaringBitmap());
        }
        RoaringBitmap recheck = new FieldPostings(view, field.name()).flagged(Flag.RECHECK);
        return new FieldScan(view, field, selection, RoaringBitmap.andNot(view.currentRows(), recheck));
    }

    /** Returns the number of rows with a value of the indexed type, excluding a long backlog of stale rows. */
    static long countRows(IndexView view, PayloadPath path, VisibleRows visible) throws IOException {
        IndexedField field = definition(view, path);
        IndexView source = view.field(path) == null ? view.withoutIndex() : view;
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
        for (IndexSegment segment : segments()) {
            TermsEnum terms = segment.terms(field.name());
            while (terms.next() != null) {
                int count = segment.count(terms, rows, view.meter());
                if (count > 0) {
                    add.accept(terms.term().utf8ToString(), count);
                }
            }
            IndexSegment.RowLookup lookup = segment.rowLookup();
            visitKeys(segment, false, _ -> true, (doc, key) -> {
                if (rows.contains(lookup.row(doc))) {
                    add.accept(FieldPostings.key(key).number(), 1);
                }
            });
        }
        readPayloads((_, values) -> values.forEach(value -> add.accept(value, 1)));
        return counts;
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
        Predicate<KeyRange> competitive = cell -> range.intersects(cell.min(), cell.max())
                && top.isCompetitive((descending ? cell.max() : cell.min()).rounded());
        // Values such as timestamps grow with the row number, so this order prunes the most.
        for (IndexSegment segment : descending ? segments().reversed() : segments()) {
            IndexSegment.RowLookup lookup = segment.rowLookup();
            visitKeys(segment, descending, competitive, (doc, packed) -> {
                NumberKey key = FieldPostings.key(packed);
                int row = competitive.test(new KeyRange(key, key)) ? lookup.row(doc) : StoreView.NO_ROW;
                if (fromIndex.contains(row)) {
                    top.offer(row, key.rounded(), key.number(), selection);
                }
            });
        }
        return top.bestFirst()
                .map(entry -> new OrderedRow(entry.row(), field.orderValue(entry.value())))
                .toList();
    }

    private List<IndexSegment> segments() {
        return fromIndex.isEmpty() ? List.of() : view.segments();
    }

    private void readPayloads(BiConsumer<Integer, Set<Object>> action) {
        PayloadReader payloads = new PayloadReader().require(field.path());
        view.forEachLive(fromPayloads, row -> {
            if (selection.test(row)) {
                action.accept(row, field.values(payloads.read(view.store(), row, view.meter())));
            }
        });
    }

    private void visitKeys(IndexSegment segment, boolean descending, Predicate<KeyRange> wanted, KeyVisitor visitor)
            throws IOException {
        PointValues points = segment.reader().getPointValues(field.name());
        if (points != null) {
            visitLeaves(points.getPointTree(), descending, wanted, visitor);
        }
    }

    /** Visits the wanted leaves below a node in key order, and leaves the cursor at an unspecified position. */
    private void visitLeaves(
            PointValues.PointTree node, boolean descending, Predicate<KeyRange> wanted, KeyVisitor visitor)
            throws IOException {
        if (!wanted.test(new KeyRange(
                FieldPostings.key(node.getMinPackedValue()), FieldPostings.key(node.getMaxPackedValue())))) {
            return;
        }
        if (!node.moveToChild()) {
            view.meter().charge(IndexSegment.SEEK_COST + node.size() * IndexSegment.DOCUMENT_COST);
            node.visitDocValues(visitor);
            return;
        }
        List<PointValues.PointTree> children = new ArrayList<>();
        do {
            children.add(node.clone());
        } while (node.moveToSibling());
        for (PointValues.PointTree child : descending ? children.reversed() : children) {
            visitLeaves(child, descending, wanted, visitor);
        }
    }
}
