package io.grape.engine.index;

import io.grape.vectors.PointReader.IdFilter;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.WorkMeter;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.roaringbitmap.ContainerPointer;
import org.roaringbitmap.RoaringBitmap;

/**
 * The live rows of one read snapshot whose ids pass a filter. A row's id never changes, and stores only append rows and
 * deletions, so the rows of any other snapshot follow from the records between the two. Immutable.
 *
 * @param rows the rows, which must not be modified
 * @param rowCount number of rows in the snapshot, live or not
 * @param deletionCount number of those that are not live
 */
record LiveRows(RoaringBitmap rows, int rowCount, int deletionCount) {
    static LiveRows at(StoreView view, RoaringBitmap rows) {
        return new LiveRows(rows, view.rowCount(), deletionCount(view));
    }

    private static int deletionCount(StoreView view) {
        return (int) (view.rowCount() - view.size());
    }

    /** Returns the number of records by which a view is ahead, which is negative if it is behind. */
    long distanceTo(StoreView view) {
        return (long) view.rowCount() - rowCount + deletionCount(view) - deletionCount;
    }

    /** Returns the rows of an earlier or later snapshot, in time proportional to its distance. */
    LiveRows moveTo(StoreView view, IdFilter filter, WorkMeter meter) {
        int deletions = deletionCount(view);
        return recheck(view, filter, meter, action -> {
            for (int row = Math.min(rowCount, view.rowCount()); row < Math.max(rowCount, view.rowCount()); row++) {
                action.accept(row);
            }
            for (int n = Math.min(deletionCount, deletions); n < Math.max(deletionCount, deletions); n++) {
                action.accept(view.deletedRow(n));
            }
        });
    }

    /** Returns a copy in which the rows that {@code changes} lists have been tested again. */
    LiveRows recheck(StoreView view, IdFilter filter, WorkMeter meter, Consumer<IntConsumer> changes) {
        RoaringBitmap flipped = new RoaringBitmap();
        changes.accept(row -> {
            meter.charge(IndexSegment.DOCUMENT_COST);
            boolean isMember = view.isLive(row) && filter.accepts(view.idHigh(row), view.idLow(row));
            if (isMember != rows.contains(row)) {
                flipped.add(row);
            }
        });
        return at(view, flipped.isEmpty() ? rows : flip(flipped));
    }

    /** Shares the containers that do not change, so that one write does not copy the whole bitmap. */
    private RoaringBitmap flip(RoaringBitmap flipped) {
        RoaringBitmap copy = new RoaringBitmap();
        for (ContainerPointer next = rows.getContainerPointer(); next.getContainer() != null; next.advance()) {
            boolean changes = flipped.nextValue(next.key() << Character.SIZE) >> Character.SIZE == next.key();
            copy.append(next.key(), changes ? next.getContainer().clone() : next.getContainer());
        }
        copy.xor(flipped);
        return copy;
    }
}
