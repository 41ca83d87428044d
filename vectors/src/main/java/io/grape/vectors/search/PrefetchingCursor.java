package io.grape.vectors.search;

import org.roaringbitmap.IntIterator;
import org.roaringbitmap.RoaringBitmap;

/** Takes rows from another cursor in batches, and {@linkplain StoreView#prefetch prefetches} their values. Not thread-safe. */
public final class PrefetchingCursor implements RowCursor {
    /** Number of rows whose values are worth requesting together. */
    public static final int BATCH_ROWS = 64;

    /** Makes {@link #of} prefetch nothing. */
    public static final int NO_VALUE = Integer.MIN_VALUE;

    private static final int DENSE_DIVISOR = 8;

    private final StoreView view;
    private final RowCursor source;
    private final int columnId;
    private final int[] batch = new int[BATCH_ROWS];
    private int position = BATCH_ROWS;

    /** Creates a cursor that prefetches what {@code columnId} selects in {@link StoreView#prefetch}. */
    public PrefetchingCursor(StoreView view, RowCursor source, int columnId) {
        this.view = view;
        this.source = source;
        this.columnId = columnId;
    }

    /** Returns a cursor over a set of rows. A dense set needs no batches, because the view reads ahead of it. */
    public static RowCursor of(StoreView view, RoaringBitmap rows, int columnId) {
        IntIterator iterator = rows.getIntIterator();
        RowCursor plain = () -> iterator.hasNext() ? iterator.next() : StoreView.NO_ROW;
        return columnId == NO_VALUE || rows.cardinalityExceeds(view.rowCount() / DENSE_DIVISOR)
                ? plain
                : new PrefetchingCursor(view, plain, columnId);
    }

    @Override
    public int next() {
        if (position == BATCH_ROWS) {
            fill();
        }
        return batch[position] == StoreView.NO_ROW ? StoreView.NO_ROW : batch[position++];
    }

    private void fill() {
        position = 0;
        boolean isOnDisk = true;
        for (int i = 0; i < BATCH_ROWS; i++) {
            batch[i] = source.next();
            if (batch[i] == StoreView.NO_ROW) {
                return;
            }
            isOnDisk = isOnDisk && view.prefetch(batch[i], columnId);
        }
    }
}
