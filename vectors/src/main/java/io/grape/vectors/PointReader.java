package io.grape.vectors;

import io.grape.platform.HotPath;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.StoreView;
import java.util.BitSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A reusable cursor that looks up points by id or iterates over them.
 *
 * <p>Each call takes its own snapshot and copies the point, so unlike a {@link StoreView}, a reader may be kept across
 * the steps of a long task without delaying the closing of its store.
 *
 * <p>Not thread-safe.
 */
public final class PointReader implements AutoCloseable {
    private static final long NO_SNAPSHOT = -1;

    private final StoreView view;
    private final Supplier<@Nullable ShardRowIndex> shardIndex;
    private final Row current = new Row();
    private long snapshotSequence = NO_SNAPSHOT;

    private boolean readsValues = true;
    private int nextRow;
    private @Nullable ShardRowIndex rowIndex;
    private BitSet selectedLists = new BitSet();
    private int currentList;
    private int nextListRow = ShardRowIndex.END;
    private int firstUnlistedRow;

    /** Creates a reader that owns the view. */
    public PointReader(StoreView view) {
        this(view, () -> null);
    }

    /** Creates a reader whose {@link #rewindTo(BitSet)} uses the store's shard index, if the supplier has one. */
    public PointReader(StoreView view, Supplier<@Nullable ShardRowIndex> shardIndex) {
        this.view = view;
        this.shardIndex = shardIndex;
    }

    /**
     * Looks up a point by id and, if it exists, makes it the current point.
     *
     * @return whether the point exists
     * @throws io.grape.vectors.model.VectorsException with STORE_CLOSED if the store is closed
     */
    @HotPath
    public boolean get(long idHigh, long idLow) {
        view.begin();
        try {
            int row = view.find(idHigh, idLow);
            if (row != StoreView.NO_ROW) {
                view.read(row, current);
            }
            return row != StoreView.NO_ROW;
        } finally {
            view.end();
        }
    }

    /** Makes {@link #next} read only the id and version of each point, and returns this reader. */
    public PointReader skipValues() {
        readsValues = false;
        return this;
    }

    /** Starts an iteration over all points. */
    public void rewind() {
        snapshotSequence = NO_SNAPSHOT;

        nextRow = 0;
        rowIndex = null;
        nextListRow = ShardRowIndex.END;
    }

    /**
     * Starts an iteration over the selected lists of a row index, with the same guarantees as {@link #rewind}. Rows
     * that the index does not cover yet are also visited, so the filter passed to {@link #next} must
     * select the same points.
     *
     * @param index row index of this reader's store
     * @param listNumbers lists to iterate over; must not be modified during the iteration
     */
    public void rewindTo(ShardRowIndex index, BitSet listNumbers) {
        rewind();
        firstUnlistedRow = index.coveredRows();
        nextRow = firstUnlistedRow;
        rowIndex = index;
        selectedLists = listNumbers;
        currentList = -1;
    }

    /** Starts an iteration over the given shards with the store's shard index, or over all points if it has none. */
    public void rewindTo(BitSet shards) {
        ShardRowIndex index = shardIndex.get();
        if (index == null) {
            rewind();
        } else {
            rewindTo(index, shards);
        }
    }

    /**
     * Advances to the next row that was in a selected list when the iteration started. Newer rows are scanned
     * afterwards.
     */
    private void advanceListCursor(ShardRowIndex index) {
        do {
            nextListRow = nextListRow == ShardRowIndex.END ? ShardRowIndex.END : index.previous(nextListRow);
            while (nextListRow == ShardRowIndex.END) {
                currentList = selectedLists.nextSetBit(currentList + 1);
                if (currentList < 0) {
                    rowIndex = null;
                    return;
                }
                nextListRow = index.head(currentList);
            }
        } while (nextListRow >= firstUnlistedRow);
    }

    /** Restricts the iteration that was just started to the latest snapshot, and returns its sequence number. */
    public long holdSnapshot() {
        snapshotSequence = view.begin().sequence();
        view.end();
        return snapshotSequence;
    }

    /**
     * Advances to the next live point, in unspecified order. Unless the iteration uses a snapshot, it is weakly
     * consistent: a point that exists throughout is returned at least once, and an overwritten point may be returned
     * again.
     *
     * @param maxRows maximum number of rows to examine, including skipped ones, so that the caller can interleave
     *     other work
     * @param filter selects the points; only the id of a skipped point is read, which costs a few nanoseconds per row
     * @return whether a point was found, the row limit was reached, or the iteration is complete
     * @throws io.grape.vectors.model.VectorsException with STORE_CLOSED if the store is closed
     */
    public IterationResult next(int maxRows, IdFilter filter) {
        view.begin();
        try {
            if (snapshotSequence != NO_SNAPSHOT) {
                view.rewindTo(snapshotSequence);
            }
            if (rowIndex != null && currentList < 0) {
                advanceListCursor(rowIndex);
            }
            for (int remaining = maxRows; remaining > 0; remaining--) {
                int row = nextListRow;
                if (rowIndex != null) {
                    advanceListCursor(rowIndex);
                } else if (nextRow < view.rowCount()) {
                    row = nextRow++;
                } else {
                    return IterationResult.END;
                }
                if (view.isLive(row) && filter.accepts(view.idHigh(row), view.idLow(row))) {
                    if (readsValues) {
                        view.read(row, current);
                    } else {
                        current.reset(view.idHigh(row), view.idLow(row), view.version(row));
                    }
                    return IterationResult.POINT;
                }
            }
            return IterationResult.PAUSE;
        } finally {
            view.end();
        }
    }

    /** Selects the points that an iteration returns. Called for every live row examined. */
    @FunctionalInterface
    public interface IdFilter {
        /** Returns whether the iteration should return the point with this id. */
        boolean accepts(long idHigh, long idLow);
    }

    /** The outcome of {@link #next}. */
    public enum IterationResult {
        /** The reader is positioned on a point. */
        POINT,
        /** The row limit was reached without a match. Call again to continue. */
        PAUSE,
        /** The iteration is complete. */
        END
    }

    /** Returns the current point, which is valid until the reader moves. */
    public Row row() {
        return current;
    }

    /** Releases the reader pin. */
    @Override
    public void close() {
        view.close();
    }
}
