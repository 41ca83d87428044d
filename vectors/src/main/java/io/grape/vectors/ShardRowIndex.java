package io.grape.vectors;

import io.grape.platform.AddressSpace;
import io.grape.platform.HotPath;
import io.grape.vectors.segment.NativeArray;
import io.grape.vectors.segment.ReaderPins;
import io.grape.vectors.segment.RecordTable;
import io.grape.vectors.segment.StoreFiles;
import java.lang.foreign.ValueLayout;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.IntConsumer;

/**
 * Partitions the rows of a store into lists by point id, typically by shard, so that {@link PointReader#rewindTo} can
 * iterate over a subset without reading other rows.
 *
 * <p>Each list is singly linked from its newest row to its oldest. The links take four bytes per row off-heap and do
 * not count against the store's budget. Deleted rows stay in their lists for as long as they are in the store.
 *
 * <p>One thread calls {@link #catchUp} to add newly appended rows; any thread may read. Lists grow only at the head,
 * and any row not yet in a list has a number of at least {@link #coveredRows}.
 */
public final class ShardRowIndex {
    static final int END = -1;

    private final PointStore store;
    private final ReaderPins.Pin pin;
    private final Partitioner partitioner;
    private final AtomicIntegerArray heads;
    private final NativeArray previousRows;
    private volatile int coveredRows;

    /** Assigns rows to lists by point id. */
    @FunctionalInterface
    public interface Partitioner {
        /** Returns the list number for an id, from 0 to the list count (exclusive). Must be deterministic. */
        int listFor(long idHigh, long idLow);
    }

    /**
     * Creates an empty index.
     *
     * @param listCount number of lists
     * @throws io.grape.vectors.model.VectorsException with STORE_CLOSED if the store is closed
     */
    public ShardRowIndex(PointStore store, int listCount, Partitioner partitioner) {
        this.store = store;
        this.pin = store.pins().newPin();
        store.enter(pin);
        try {
            this.previousRows = store.rows().newArray(Integer.BYTES);
        } finally {
            pin.leave();
        }
        this.partitioner = partitioner;
        this.heads = new AtomicIntegerArray(listCount);
        for (int list = 0; list < listCount; list++) {
            heads.setPlain(list, END);
        }
    }

    /**
     * Adds the rows appended since the previous call.
     *
     * @param maxRows maximum number of rows to add
     * @throws io.grape.vectors.model.VectorsException with STORE_CLOSED if the store is closed
     */
    public void catchUp(int maxRows) {
        store.enter(pin);
        try {
            RecordTable records = store.rows().files().rows();
            int end = (int)
                    Math.min(records.countUpTo(StoreFiles.SEQUENCE, store.sequence()), (long) coveredRows + maxRows);
            for (int row = coveredRows; row < end; row++) {
                long record = records.verify(row);
                prepend(
                        row,
                        partitioner.listFor(
                                RecordTable.field(record, StoreFiles.ID_HIGH),
                                RecordTable.field(record, StoreFiles.ID_LOW)));
                coveredRows = row + 1;
            }
        } finally {
            pin.leave();
        }
    }

    private void prepend(int row, int list) {
        previousRows.ensureCapacity(row + 1);
        AddressSpace.ALL.set(ValueLayout.JAVA_INT, previousRows.address(row), heads.getPlain(list));
        heads.setRelease(list, row);
    }

    /** Returns the number of leading rows that have been added to their lists. Must be read before the lists. */
    @HotPath
    public int coveredRows() {
        return coveredRows;
    }

    /** Reports the rows of a list, live or not, newest first. The caller must be reading a snapshot of the store. */
    public void forEachRow(int list, IntConsumer action) {
        for (int row = head(list); row != END; row = previous(row)) {
            action.accept(row);
        }
    }

    /** Returns the newest row of a list, or {@link #END} if the list is empty. */
    @HotPath
    int head(int list) {
        return heads.getAcquire(list);
    }

    /** Returns the next older row in the same list, or {@link #END}. The caller must hold a pin. */
    @HotPath
    int previous(int row) {
        return AddressSpace.ALL.get(ValueLayout.JAVA_INT, previousRows.address(row));
    }
}
