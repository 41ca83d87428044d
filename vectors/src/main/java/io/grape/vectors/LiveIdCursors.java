package io.grape.vectors;

import io.grape.vectors.search.RowCursor;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.WorkMeter;
import java.util.HashMap;
import java.util.Map;

/**
 * Opens cursors over the live rows of one view in id order.
 *
 * <p>Deleted rows stay in the {@link IdOrder} until compaction, so repeatedly deleting the first rows of a range would take
 * quadratic time. A cursor therefore resumes where an earlier one with the same start found its first live row. This never
 * changes a result, because a deleted row stays deleted. Not thread-safe.
 */
final class LiveIdCursors {
    private static final int MIN_GAP_ROWS = 1024;
    private static final int MAX_GAPS = 64;

    private record Id(long high, long low) {
        static Id of(StoreView view, int row) {
            return new Id(view.idHigh(row), view.idLow(row));
        }

        boolean isBefore(Id other) {
            return (high != other.high ? Long.compareUnsigned(high, other.high) : Long.compareUnsigned(low, other.low))
                    < 0;
        }
    }

    /** From {@code sequence} on, none of the first {@code rowCount} rows is live with an id from the start to before {@code end}. */
    private record Gap(Id end, long deletedRows, int rowCount, long sequence) {}

    private final Map<Id, Gap> gapsByStart = new HashMap<>();

    /** Implements {@link StoreView#ascendingIds}. Every call must pass the same view. */
    RowCursor open(StoreView view, IdOrder order, long fromHigh, long fromLow, long lastHigh, WorkMeter meter) {
        Id start = new Id(fromHigh, fromLow);
        Gap known = knownGap(view, start);
        RowCursor all =
                order.cursor(known.rowCount(), known.end().high(), known.end().low(), meter);
        return new RowCursor() {
            private boolean isFirst = true;

            @Override
            public int next() {
                boolean extendsGap = isFirst;
                isFirst = false;
                long deletedRows = known.deletedRows();
                int lastDeleted = StoreView.NO_ROW;
                int row = all.next();
                for (; isInRange(row) && !view.isLive(row); row = all.next()) {
                    lastDeleted = row;
                    deletedRows++;
                }
                if (extendsGap && lastDeleted != StoreView.NO_ROW && deletedRows >= MIN_GAP_ROWS) {
                    remember(start, new Gap(Id.of(view, lastDeleted), deletedRows, known.rowCount(), view.sequence()));
                }
                return isInRange(row) ? row : StoreView.NO_ROW;
            }

            private boolean isInRange(int row) {
                return row != StoreView.NO_ROW && Long.compareUnsigned(view.idHigh(row), lastHigh) <= 0;
            }
        };
    }

    /** Returns a gap that holds for all rows of the view. It may be empty. */
    private Gap knownGap(StoreView view, Id start) {
        Gap empty = new Gap(start, 0, view.rowCount(), view.sequence());
        Gap gap = gapsByStart.get(start);
        // Checking the newer rows must not cost more than it saves.
        if (gap == null || gap.sequence() > view.sequence() || view.rowCount() - gap.rowCount() > gap.deletedRows()) {
            return empty;
        }
        for (int row = gap.rowCount(); row < view.rowCount(); row++) {
            Id id = Id.of(view, row);
            if (view.isLive(row) && !id.isBefore(start) && id.isBefore(gap.end())) {
                return empty;
            }
        }
        return new Gap(gap.end(), gap.deletedRows(), view.rowCount(), view.sequence());
    }

    private void remember(Id start, Gap gap) {
        if (gapsByStart.size() == MAX_GAPS) {
            gapsByStart.clear();
        }
        gapsByStart.put(start, gap);
    }
}
