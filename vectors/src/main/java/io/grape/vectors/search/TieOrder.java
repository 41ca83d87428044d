package io.grape.vectors.search;

import io.grape.platform.HotPath;
import io.grape.vectors.model.Row;

/** Orders rows that rank equally: by the application's id, and then by shard key. Not thread-safe. */
public final class TieOrder {
    private final StoreView view;
    private final RowPosition left = new RowPosition();
    private final RowPosition right = new RowPosition();
    private final Row scratch = new Row();

    /** Creates the order of the rows in the view's current snapshot, whichever that is. */
    public TieOrder(StoreView view) {
        this.view = view;
    }

    /** Compares two rows like a {@link java.util.Comparator}. */
    @HotPath
    public int compare(int row, int other) {
        left.read(view, row, RowPosition.Order.ACROSS_KEYS, scratch);
        return left.compare(right.read(view, other, RowPosition.Order.ACROSS_KEYS, scratch));
    }
}
