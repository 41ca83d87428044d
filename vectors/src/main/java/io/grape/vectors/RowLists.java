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
 * The rows of a store in lists by a function of their ids, so that a visit of few points among many reads no others:
 * {@link PointReader#rewindTo}.
 *
 * <p>A list is a chain from its newest row to its oldest: four bytes a row, off heap, beside the budget of the store. Rows of dead points
 * stay in it as long as they stay in the store.
 *
 * <p>Threads: one that {@link #follow}s what the store's writer appends, and any that read. A chain is only ever longer at its head, and what
 * a reader does not find there it finds behind {@link #followed}.
 */
public final class RowLists {
    static final int END = -1;

    /** 32 KiB, which is what the smallest store takes: a node may have a thousand. */
    private static final int CHUNK_SHIFT = 13;

    private static final int CHUNK_ROWS = 1 << CHUNK_SHIFT;

    private final PointStore store;
    private final ReaderPins.Pin pin;
    private final ListOf listOf;
    private final AtomicIntegerArray heads;
    private volatile IntBuffer[] nexts = {};
    private volatile int followed;

    /** Says in which list a row is. */
    @FunctionalInterface
    public interface ListOf {
        /** Returns a number from 0, below that of the lists; the same for the same id. */
        int listOf(long idMost, long idLeast);
    }

    /**
     * Of no row yet.
     *
     * @param lists how many there are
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
     * Takes in rows that were appended since.
     *
     * @param maxRows that are taken in at most
     * @throws io.grape.vectors.model.VectorsException STORE_CLOSED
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

    /** Number of rows, from the first on, that are in their lists. Read before {@link #newest}. */
    @HotPath
    int followed() {
        return followed;
    }

    /** Returns the last row that came to a list, or {@link #END}. */
    @HotPath
    int newest(int list) {
        return heads.getAcquire(list);
    }

    /** Returns the row that came to the same list before this one, or {@link #END}. */
    @HotPath
    int before(int row) {
        return nexts[row >>> CHUNK_SHIFT].get(row & (CHUNK_ROWS - 1));
    }
}
