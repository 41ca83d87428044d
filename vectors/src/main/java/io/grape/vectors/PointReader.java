package io.grape.vectors;

import io.grape.platform.HotPath;
import io.grape.vectors.id.IdMap;
import io.grape.vectors.id.PointKey;
import io.grape.vectors.id.RowEntry;
import io.grape.vectors.segment.ReaderPins;
import io.grape.vectors.segment.Segment;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.util.BitSet;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A reusable cursor that looks up points by id or iterates over them.
 *
 * <p>The vector and payload are copied into the reader's buffers and stay valid until the next {@link #get} or
 * {@link #next}. A reader therefore never keeps a file mapped or accesses an unmapped one. Vectors are returned bit
 * for bit as written. A concurrent write may become visible to a lookup slightly before it is visible to searches,
 * but never later.
 *
 * <p>Not thread-safe.
 */
public final class PointReader implements AutoCloseable {
    private static final long NO_SNAPSHOT = -1;
    private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT.withOrder(ByteOrder.LITTLE_ENDIAN);

    private final PointStore store;
    private final ReaderPins.Pin pin;
    private final PointKey key = new PointKey();
    private final RowEntry entry = new RowEntry();
    private final UnsafeBuffer vector = new UnsafeBuffer();
    private final ExpandableArrayBuffer payload = new ExpandableArrayBuffer();
    private int payloadLength;
    private long idHigh;
    private long idLow;
    private long snapshotSequence = NO_SNAPSHOT;
    private int nextSegment;
    private int nextRow;
    private @Nullable ShardRowIndex rowIndex;
    private BitSet selectedLists = new BitSet();
    private int currentList;
    private int nextListRow = ShardRowIndex.END;
    private int firstUnlistedRow;

    PointReader(PointStore store) {
        this.store = store;
        this.pin = store.pins().newPin();
    }

    /**
     * Looks up a point by id and, if it exists, makes it the current point.
     *
     * @return whether the point exists
     * @throws io.grape.vectors.model.VectorsException with STORE_CLOSED if the store is closed
     */
    @HotPath
    public boolean get(long idHigh, long idLow) {
        store.enter(pin);
        try {
            if (!find(idHigh, idLow)) {
                return false;
            }
            Segment segment = store.rows().segmentsAcquire()[entry.segment()];
            copyVector(segment, entry.ordinal());
            payloadLength = segment.payloadBytes(entry.ordinal());
            if (payloadLength > 0) {
                store.rows().readPayload(segment.payloadRef(entry.ordinal()), payloadLength, payload);
            }
            return true;
        } finally {
            pin.leave();
        }
    }

    /** Starts an iteration over all points. */
    public void rewind() {
        snapshotSequence = NO_SNAPSHOT;
        nextSegment = 0;
        nextRow = 0;
        rowIndex = null;
        nextListRow = ShardRowIndex.END;
    }

    /**
     * Starts an iteration over the selected lists of a row index, with the same guarantees as {@link #rewind}. Rows
     * that the index does not cover yet are also visited, so the filter passed to {@link #next(int, IdFilter)} must
     * select the same points.
     *
     * @param index row index of this reader's store
     * @param listNumbers lists to iterate over; must not be modified during the iteration
     */
    public void rewindTo(ShardRowIndex index, BitSet listNumbers) {
        rewind();
        firstUnlistedRow = index.coveredRows();
        nextSegment = store.rowVectors().segment(firstUnlistedRow);
        nextRow = store.rowVectors().ordinal(firstUnlistedRow);
        rowIndex = index;
        selectedLists = listNumbers;
        currentList = -1;
        advanceListCursor(index);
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

    /**
     * Starts an iteration over a snapshot of all points. Each is returned exactly once, regardless of concurrent
     * writes.
     */
    public void rewindToSnapshot() {
        rewind();
        snapshotSequence = store.rows().publishedAcquire();
    }

    /**
     * Advances to the next live point, in unspecified order. Unless the iteration uses a snapshot, it is weakly
     * consistent: a point that exists throughout is returned at least once, and an overwritten point may be returned
     * again.
     *
     * @param maxRows maximum number of rows to examine, so that the caller can interleave other work
     * @return whether a point was found, the row limit was reached, or the iteration is complete
     * @throws io.grape.vectors.model.VectorsException with STORE_CLOSED if the store is closed
     */
    public IterationResult next(int maxRows) {
        return next(maxRows, IdFilter.ALL);
    }

    /**
     * Like {@link #next(int)}, but skips points that the filter rejects. Only the id of a skipped point is read,
     * which costs a few nanoseconds per row.
     *
     * @param maxRows maximum number of rows to examine, including skipped rows
     * @throws io.grape.vectors.model.VectorsException with STORE_CLOSED if the store is closed
     */
    public IterationResult next(int maxRows, IdFilter filter) {
        store.enter(pin);
        try {
            long snapshot = snapshotSequence == NO_SNAPSHOT ? store.rows().publishedAcquire() : snapshotSequence;
            Segment[] segments = store.rows().segmentsAcquire();
            for (int remaining = maxRows; remaining > 0; remaining--) {
                if (rowIndex != null) {
                    int row = nextListRow;
                    advanceListCursor(rowIndex);
                    Segment segment = segments[store.rowVectors().segment(row)];
                    if (loadIfAccepted(segment, store.rowVectors().ordinal(row), snapshot, filter)) {
                        return IterationResult.POINT;
                    }
                    continue;
                }
                while (nextSegment < segments.length && nextRow >= segments[nextSegment].rowsAt(snapshot)) {
                    nextSegment++;
                    nextRow = 0;
                }
                if (nextSegment >= segments.length) {
                    return IterationResult.END;
                }
                if (loadIfAccepted(segments[nextSegment], nextRow++, snapshot, filter)) {
                    return IterationResult.POINT;
                }
            }
            return IterationResult.PAUSE;
        } finally {
            pin.leave();
        }
    }

    private boolean loadIfAccepted(Segment segment, int row, long snapshot, IdFilter filter) {
        if (!segment.visibleAt(row, snapshot)) {
            filter.onDeletedRow(segment.idHigh(row), segment.idLow(row));
        } else if (filter.accepts(segment.idHigh(row), segment.idLow(row))) {
            load(segment, row);
            return true;
        }
        return false;
    }

    /** Selects the points that an iteration returns. Called for every live row examined. */
    @FunctionalInterface
    public interface IdFilter {
        /** Accepts every point. */
        IdFilter ALL = (high, low) -> true;

        /** Returns whether the iteration should return the point with this id. */
        boolean accepts(long idHigh, long idLow);

        /** Called for each skipped row of a deleted or overwritten point. Such rows occupy space until compaction. */
        default void onDeletedRow(long idHigh, long idLow) {}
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

    private void load(Segment segment, int row) {
        idHigh = segment.idHigh(row);
        idLow = segment.idLow(row);
        entry.set(segment.index(), row, segment.version(row));
        copyVector(segment, row);
        payloadLength = segment.payloadBytes(row);
        if (payloadLength > 0) {
            store.rows().readPayload(segment.payloadRef(row), payloadLength, payload);
        }
    }

    /** Returns the high 64 bits of the id of the point found by {@link #next}. */
    public long idHigh() {
        return idHigh;
    }

    /** Returns the low 64 bits of the id of the point found by {@link #next}. */
    public long idLow() {
        return idLow;
    }

    @HotPath
    private boolean find(long idHigh, long idLow) {
        IdMap idMap = store.idMapIfReady();
        if (idMap == null) {
            return findByScan(idHigh, idLow);
        }
        key.set(idHigh, idLow);
        return idMap.get(key, entry);
    }

    /** Finds a point by linear scan while the id map is loading. Takes about 10 ms per million rows. */
    @HotPath
    private boolean findByScan(long idHigh, long idLow) {
        long snapshot = store.rows().publishedAcquire();
        Segment[] segments = store.rows().segmentsAcquire();
        for (Segment segment : segments) {
            int rows = segment.rowsAt(snapshot);
            for (int row = 0; row < rows; row++) {
                if (segment.idLow(row) == idLow && segment.idHigh(row) == idHigh && segment.visibleAt(row, snapshot)) {
                    entry.set(segment.index(), row, segment.version(row));
                    return true;
                }
            }
        }
        return false;
    }

    @HotPath
    private void copyVector(Segment segment, int row) {
        if (vector.capacity() == 0) {
            allocateVectorBuffer();
        }
        MemorySegment memory = segment.memory();
        long offset = segment.vectorOffset(row);
        for (int i = 0; i < vector.capacity(); i += Integer.BYTES) {
            vector.putInt(i, memory.get(INT, offset + i), ByteOrder.LITTLE_ENDIAN);
        }
    }

    /** The buffer is allocated lazily, because most readers only iterate over ids. */
    private void allocateVectorBuffer() {
        vector.wrap(new byte[store.params().vectorBytes()]);
    }

    /**
     * Returns the row number of the current point, for use in {@code SearchParameters.rows}. Overwriting a point
     * changes its row number.
     */
    public int row() {
        return store.rowVectors().row(entry.segment(), entry.ordinal());
    }

    /** Returns the version of the current point. */
    public long version() {
        return entry.version();
    }

    /**
     * Returns the current point's vector: {@code dimension} little-endian float32 values starting at offset 0. The
     * buffer is empty until a point has been found.
     */
    public DirectBuffer vector() {
        return vector;
    }

    /** Returns a buffer whose first {@link #payloadLength} bytes are the current point's payload. */
    public DirectBuffer payload() {
        return payload;
    }

    /** Returns the payload length in bytes, or 0 if the point has no payload. */
    public int payloadLength() {
        return payloadLength;
    }

    /** Releases the reader pin. */
    @Override
    public void close() {
        pin.close();
    }
}
