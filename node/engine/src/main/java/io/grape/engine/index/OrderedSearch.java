package io.grape.engine.index;

import io.grape.vectors.model.Row;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.IntPredicate;
import org.apache.lucene.index.PointValues;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Finds the first rows in order of a numeric field, by a best-first search of the BKD trees of all segments. It reads the leaves
 * that hold the result, and a few more per segment. Not thread-safe.
 */
final class OrderedSearch {
    private final IndexView view;
    private final KeyRange range;
    private final boolean descending;
    private final TopRows top;
    private final PriorityQueue<Cell> cells;
    private final Row scratch = new Row();

    /** A subtree in which no entry precedes {@code bound}. */
    private record Cell(IndexSegment segment, PointValues.PointTree node, OrderKey bound) {}

    private record Candidate(int doc, OrderKey key) {}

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

    OrderedSearch(IndexView view, KeyRange range, boolean descending, TopRows top) {
        this.view = view;
        this.range = range;
        this.descending = descending;
        this.top = top;
        this.cells = new PriorityQueue<>((a, b) -> a.bound().compare(b.bound(), descending));
    }

    /** Offers the values of those {@code rows} that can enter the result and pass the test. */
    void run(String field, RoaringBitmap rows, IntPredicate accepts) throws IOException {
        for (IndexSegment segment : view.segments()) {
            PointValues points = segment.reader().getPointValues(field);
            if (points != null) {
                enqueue(segment, points.getPointTree());
            }
        }
        OrderKey worst = worstKey();
        for (Cell cell = cells.poll(); cell != null && isCompetitive(cell.bound(), worst); cell = cells.poll()) {
            if (cell.node().moveToChild()) {
                do {
                    enqueue(cell.segment(), cell.node().clone());
                } while (cell.node().moveToSibling());
            } else {
                offerLeaf(cell, worst, rows, accepts);
                worst = worstKey();
            }
        }
    }

    private void enqueue(IndexSegment segment, PointValues.PointTree node) {
        OrderKey min = OrderKey.unpack(node.getMinPackedValue());
        NumberKey max = NumberKey.unpack(node.getMaxPackedValue());
        if (range.intersects(min.value(), max)) {
            // Only the ids of the smallest value have a lower bound.
            cells.add(new Cell(segment, node, descending && !max.equals(min.value()) ? new OrderKey(max, 0) : min));
        }
    }

    private void offerLeaf(Cell leaf, @Nullable OrderKey worst, RoaringBitmap rows, IntPredicate accepts)
            throws IOException {
        view.meter().charge(IndexSegment.SEEK_COST + leaf.node().size() * IndexSegment.DOCUMENT_COST);
        List<Candidate> candidates = new ArrayList<>();
        leaf.node().visitDocValues((KeyVisitor) (doc, packed) -> {
            OrderKey key = OrderKey.unpack(packed);
            if (isCompetitive(key, worst) && range.contains(key.value(), key.value())) {
                candidates.add(new Candidate(doc, key));
            }
        });
        // In this order, few entries are looked up and later displaced. A leaf is sorted, so this takes about one pass.
        candidates.sort((a, b) -> a.key().compare(b.key(), descending));
        IndexSegment.RowLookup lookup = leaf.segment().rowLookup();
        OrderKey limit = worst;
        for (int i = 0; i < candidates.size() && isCompetitive(candidates.get(i).key(), limit); i++) {
            int row = lookup.row(candidates.get(i).doc());
            if (rows.contains(row)) {
                NumberKey value = candidates.get(i).key().value();
                top.offer(row, value.rounded(), value.number(), accepts);
                limit = worstKey();
            }
        }
    }

    /** An equal key is competitive, because ids are rounded. */
    private boolean isCompetitive(OrderKey key, @Nullable OrderKey worst) {
        return worst == null || key.compare(worst, descending) <= 0;
    }

    private @Nullable OrderKey worstKey() {
        TopRows.Entry worst = top.worst();
        return worst == null
                ? null
                : new OrderKey(NumberKey.of(worst.value()), OrderKey.roundedId(view.store(), worst.row(), scratch));
    }
}
