package io.grape.vectors;

import io.grape.platform.HotPath;
import io.grape.vectors.segment.ReaderPins;
import io.grape.vectors.segment.Segment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.IntBuffer;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicIntegerArray;

/**
 * Partitions the rows of a store into lists by point id, typically by shard, so that {@link PointReader#rewindTo} can
 * iterate over a subset without reading other rows.
 *
 * <p>Each list is singly linked from its newest row to its oldest. The links take four bytes per row off-heap and do
 * not count against the store's budget. Deleted rows stay in their lists for as long as they are in the store.
 *
 * <p>One thread calls {@link #follow} to add newly appended rows; any thread may read. Lists grow only at the head,
 * and any row not yet in a list has a number of at least {@link #followed}.
 */
public final class RowLists {
    static final int END = -1;

    /**
     * Chunks are 32 KiB. They are small because every non-empty store needs one, and a node may have a thousand
     * stores.
     */
    private static final int CHUNK_SHIFT = 13;

    private static final int CHUNK_ROWS = 1 << CHUNK_SHIFT;

    private final PointStore store;
    private final ReaderPins.Pin pin;
    private final ListOf listOf;
    private final AtomicIntegerArray heads;
    private volatile IntBuffer[] nexts = {};
    private volatile int followed;

    /** Assigns rows to lists by point id. */
    @FunctionalInterface
    public interface ListOf {
        /** Returns the list number for an id, from 0 to the list count (exclusive). Must be deterministic. */
        int listOf(long idMost, long idLeast);
    }

    /**
     * Creates an empty index.
     *
     * @param lists number of lists
     */
    public RowLists(PointStore store, int lists, ListOf listOf) {
        this.store = store;
        this.pin = store.pins().newPin();
        this.listOf = listOf;
        this.heads = new AtomicIntegerArray(lists);
        for (int list = 0; list < lists; list++) {
            heads.setPlain(list, END);
        }
    }

    /**
     * Adds the rows appended since the previous call.
     *
     * @param maxRows maximum number of rows to add
     * @throws io.grape.vectors.model.VectorsException with STORE_CLOSED if the store is closed
     */
    public void follow(int maxRows) {
        store.enter(pin);
        try {
            long snapshot = store.rows().publishedAcquire();
            Segment[] segments = store.rows().segmentsAcquire();
            StoreRows numbers = store.rowVectors();
            int row = followed;
            int end = row + maxRows;
            while (row < end && numbers.segment(row) < segments.length) {
                Segment segment = segments[numbers.segment(row)];
                int first = numbers.ordinal(row);
                int last = Math.min(segment.rowsAt(snapshot), first + end - row);
                if (last <= first) {
                    break;
                }
                for (int ordinal = first; ordinal < last; ordinal++) {
                    link(row++, listOf.listOf(segment.idMost(ordinal), segment.idLeast(ordinal)));
                }
            }
            followed = row;
        } finally {
            pin.leave();
        }
    }

    private void link(int row, int list) {
        IntBuffer[] chunks = nexts;
        int chunk = row >>> CHUNK_SHIFT;
        if (chunk == chunks.length) {
            chunks = Arrays.copyOf(chunks, chunk + 1);
            chunks[chunk] = ByteBuffer.allocateDirect(CHUNK_ROWS * Integer.BYTES)
                    .order(ByteOrder.nativeOrder())
                    .asIntBuffer();
            nexts = chunks;
        }
        chunks[chunk].put(row & (CHUNK_ROWS - 1), heads.getPlain(list));
        heads.setRelease(list, row);
    }

    /** Returns the number of leading rows that have been added to their lists. Must be read before {@link #newest}. */
    @HotPath
    int followed() {
        return followed;
    }

    /** Returns the newest row of a list, or {@link #END} if the list is empty. */
    @HotPath
    int newest(int list) {
        return heads.getAcquire(list);
    }

    /** Returns the next older row in the same list, or {@link #END}. */
    @HotPath
    int before(int row) {
        return nexts[row >>> CHUNK_SHIFT].get(row & (CHUNK_ROWS - 1));
    }
}
