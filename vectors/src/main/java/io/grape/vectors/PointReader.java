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
    private static final long NO_MOMENT = -1;
    private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT.withOrder(ByteOrder.LITTLE_ENDIAN);

    private final PointStore store;
    private final ReaderPins.Pin pin;
    private final PointKey key = new PointKey();
    private final RowEntry entry = new RowEntry();
    private final UnsafeBuffer vector = new UnsafeBuffer();
    private final ExpandableArrayBuffer payload = new ExpandableArrayBuffer();
    private int payloadLength;
    private long idMost;
    private long idLeast;
    private long moment = NO_MOMENT;
    private int nextSegment;
    private int nextRow;
    private @Nullable RowLists lists;
    private BitSet wanted = new BitSet();
    private int list;
    private int listedRow = RowLists.END;
    private int unlisted;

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
    public boolean get(long idMost, long idLeast) {
        store.enter(pin);
        try {
            if (!find(idMost, idLeast)) {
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
        moment = NO_MOMENT;
        nextSegment = 0;
        nextRow = 0;
        lists = null;
        listedRow = RowLists.END;
    }

    /**
     * Starts an iteration over the selected lists of a row index, with the same guarantees as {@link #rewind}. Rows
     * that the index does not cover yet are also visited, so the filter passed to {@link #next(int, IdFilter)} must
     * select the same points.
     *
     * @param of row index of this reader's store
     * @param which lists to iterate over; must not be modified during the iteration
     */
    public void rewindTo(RowLists of, BitSet which) {
        rewind();
        unlisted = of.followed();
        nextSegment = store.rowVectors().segment(unlisted);
        nextRow = store.rowVectors().ordinal(unlisted);
        lists = of;
        wanted = which;
        list = -1;
        nextListed(of);
    }

    /**
     * Advances to the next row that was in a selected list when the iteration started. Newer rows are scanned
     * afterwards.
     */
    private void nextListed(RowLists of) {
        do {
            listedRow = listedRow == RowLists.END ? RowLists.END : of.before(listedRow);
            while (listedRow == RowLists.END) {
                list = wanted.nextSetBit(list + 1);
                if (list < 0) {
                    lists = null;
                    return;
                }
                listedRow = of.newest(list);
            }
        } while (listedRow >= unlisted);
    }

    /**
     * Starts an iteration over a snapshot of all points. Each is returned exactly once, regardless of concurrent
     * writes.
     */
    public void rewindToNow() {
        rewind();
        moment = store.rows().publishedAcquire();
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
    public Visit next(int maxRows) {
        return next(maxRows, IdFilter.ALL);
    }

    /**
     * Like {@link #next(int)}, but skips points that the filter rejects. Only the id of a skipped point is read,
     * which costs a few nanoseconds per row.
     *
     * @param maxRows maximum number of rows to examine, including skipped rows
     * @throws io.grape.vectors.model.VectorsException with STORE_CLOSED if the store is closed
     */
    public Visit next(int maxRows, IdFilter filter) {
        store.enter(pin);
        try {
            long snapshot = moment == NO_MOMENT ? store.rows().publishedAcquire() : moment;
            Segment[] segments = store.rows().segmentsAcquire();
            for (int left = maxRows; left > 0; left--) {
                if (lists != null) {
                    int listed = listedRow;
                    nextListed(lists);
                    Segment segment = segments[store.rowVectors().segment(listed)];
                    if (takes(segment, store.rowVectors().ordinal(listed), snapshot, filter)) {
                        return Visit.POINT;
                    }
                    continue;
                }
                while (nextSegment < segments.length && nextRow >= segments[nextSegment].rowsAt(snapshot)) {
                    nextSegment++;
                    nextRow = 0;
                }
                if (nextSegment >= segments.length) {
                    return Visit.END;
                }
                if (takes(segments[nextSegment], nextRow++, snapshot, filter)) {
                    return Visit.POINT;
                }
            }
            return Visit.PAUSE;
        } finally {
            pin.leave();
        }
    }

    private boolean takes(Segment segment, int row, long snapshot, IdFilter filter) {
        if (!segment.visibleAt(row, snapshot)) {
            filter.passedDeleted(segment.idMost(row), segment.idLeast(row));
        } else if (filter.takes(segment.idMost(row), segment.idLeast(row))) {
            take(segment, row);
            return true;
        }
        return false;
    }

    /** Selects the points that an iteration returns. Called for every live row examined. */
    @FunctionalInterface
    public interface IdFilter {
        /** Accepts every point. */
        IdFilter ALL = (most, least) -> true;

        /** Returns whether the iteration should return the point with this id. */
        boolean takes(long idMost, long idLeast);

        /** Called for each skipped row of a deleted or overwritten point. Such rows occupy space until compaction. */
        default void passedDeleted(long idMost, long idLeast) {}
    }

    /** The outcome of {@link #next}. */
    public enum Visit {
        /** The reader is positioned on a point. */
        POINT,
        /** The row limit was reached without a match. Call again to continue. */
        PAUSE,
        /** The iteration is complete. */
        END
    }

    private void take(Segment segment, int row) {
        idMost = segment.idMost(row);
        idLeast = segment.idLeast(row);
        entry.set(segment.index(), row, segment.version(row));
        copyVector(segment, row);
        payloadLength = segment.payloadBytes(row);
        if (payloadLength > 0) {
            store.rows().readPayload(segment.payloadRef(row), payloadLength, payload);
        }
    }

    /** Returns the high 64 bits of the id of the point found by {@link #next}. */
    public long idMost() {
        return idMost;
    }

    /** Returns the low 64 bits of the id of the point found by {@link #next}. */
    public long idLeast() {
        return idLeast;
    }

    @HotPath
    private boolean find(long idMost, long idLeast) {
        IdMap idMap = store.idMapIfReady();
        if (idMap == null) {
            return scan(idMost, idLeast);
        }
        key.set(idMost, idLeast);
        return idMap.get(key, entry);
    }

    /** Finds a point by linear scan while the id map is loading. Takes about 10 ms per million rows. */
    @HotPath
    private boolean scan(long idMost, long idLeast) {
        long snapshot = store.rows().publishedAcquire();
        Segment[] segments = store.rows().segmentsAcquire();
        for (Segment segment : segments) {
            int rows = segment.rowsAt(snapshot);
            for (int row = 0; row < rows; row++) {
                if (segment.idLeast(row) == idLeast
                        && segment.idMost(row) == idMost
                        && segment.visibleAt(row, snapshot)) {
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
            makeRoomForVectors();
        }
        MemorySegment memory = segment.memory();
        long at = segment.vectorOffset(row);
        for (int i = 0; i < vector.capacity(); i += Integer.BYTES) {
            vector.putInt(i, memory.get(INT, at + i), ByteOrder.LITTLE_ENDIAN);
        }
    }

    /** The buffer is allocated lazily, because most readers only iterate over ids. */
    private void makeRoomForVectors() {
        vector.wrap(new byte[store.shape().vectorBytes()]);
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
