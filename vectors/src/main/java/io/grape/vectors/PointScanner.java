package io.grape.vectors;

import io.grape.platform.HotPath;
import io.grape.vectors.segment.ReaderPins;
import io.grape.vectors.segment.Segment;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Pages through the points of a read snapshot in ascending order of unsigned id.
 *
 * <p>A snapshot is identified by a published sequence number of the store. Rows visible at that sequence remain
 * readable, so pages of one snapshot are consistent regardless of writes between them. Rows are stored in write
 * order, so each page scans the id of every row, at about 2 ms per million rows.
 *
 * <p>The files stay mapped from {@link #scan} until {@link #finish}. Vectors and payloads are copied. Not
 * thread-safe.
 */
public final class PointScanner implements AutoCloseable {
    /** Requests the latest published snapshot. */
    public static final long LATEST_SNAPSHOT = -1;

    /** Returned when the store has not yet reached the requested snapshot sequence. */
    public static final int SNAPSHOT_NOT_REACHED = -1;

    /** Returned when the requested snapshot predates a compaction, which may have dropped rows visible in it. */
    public static final int SNAPSHOT_EXPIRED = -2;

    private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT.withOrder(ByteOrder.LITTLE_ENDIAN);

    private final PointStore store;
    private final ReaderPins.Pin pin;
    private final UnsafeBuffer vector;
    private final ExpandableArrayBuffer payload = new ExpandableArrayBuffer();
    private Segment[] segments = {};
    /** The parallel arrays form a max-heap by id during the scan, and are sorted in ascending order afterwards. */
    private long[] idHigh = {};

    private long[] idLow = {};
    private long[] rows = {};
    private int count;
    private long snapshotSequence;
    private boolean hasMore;
    private boolean isPinned;

    /** Creates a scanner over the given store. */
    public PointScanner(PointStore store) {
        this.store = store;
        this.pin = store.pins().newPin();
        this.vector = new UnsafeBuffer(ByteBuffer.allocateDirect(store.params().vectorBytes()));
    }

    /**
     * Reads one page. The caller must call {@link #finish} afterwards, whatever the result.
     *
     * @param fromStart true to start at the lowest id and ignore the lower bound
     * @param afterHigh high 64 bits of the exclusive lower bound
     * @param afterLow low 64 bits of the exclusive lower bound
     * @param limit maximum number of points, at least 1
     * @param requestedSnapshot {@link #LATEST_SNAPSHOT}, or the {@link #snapshotSequence} of the previous page
     * @return the number of points in the page, {@link #SNAPSHOT_NOT_REACHED} or {@link #SNAPSHOT_EXPIRED}
     * @throws io.grape.vectors.model.VectorsException with STORE_CLOSED if the store is closed
     */
    public int scan(boolean fromStart, long afterHigh, long afterLow, int limit, long requestedSnapshot) {
        store.enter(pin);
        isPinned = true;
        long published = store.rows().publishedAcquire();
        count = 0;
        hasMore = false;
        snapshotSequence = requestedSnapshot == LATEST_SNAPSHOT ? published : requestedSnapshot;
        if (snapshotSequence > published) {
            return SNAPSHOT_NOT_REACHED;
        }
        if (snapshotSequence < store.rows().oldestSequence()) {
            return SNAPSHOT_EXPIRED;
        }
        if (rows.length < limit) {
            idHigh = new long[limit];
            idLow = new long[limit];
            rows = new long[limit];
        }
        segments = store.rows().segmentsAcquire();
        for (int s = 0; s < segments.length; s++) {
            scan(segments[s], s, fromStart, afterHigh, afterLow, limit);
        }
        sort();
        return count;
    }

    @HotPath
    private void scan(Segment segment, int segmentIndex, boolean fromStart, long afterHigh, long afterLow, int limit) {
        int end = segment.rowsAt(snapshotSequence);
        for (int row = 0; row < end; row++) {
            long high = segment.idHigh(row);
            long low = segment.idLow(row);
            if (!fromStart && compare(high, low, afterHigh, afterLow) <= 0) {
                continue;
            }
            if (count == limit && compare(high, low, idHigh[0], idLow[0]) >= 0) {
                hasMore |= segment.visibleAt(row, snapshotSequence);
            } else if (segment.visibleAt(row, snapshotSequence)) {
                if (count == limit) {
                    hasMore = true;
                    put(0, high, low, packLocation(segmentIndex, row));
                    siftDown(0, limit);
                } else {
                    put(count, high, low, packLocation(segmentIndex, row));
                    siftUp(count++);
                }
            }
        }
    }

    @HotPath
    private static long packLocation(int segment, int row) {
        return (long) segment << Integer.SIZE | row;
    }

    @HotPath
    private static int compare(long high, long low, long otherHigh, long otherLow) {
        return high == otherHigh ? Long.compareUnsigned(low, otherLow) : Long.compareUnsigned(high, otherHigh);
    }

    @HotPath
    private void put(int index, long high, long low, long row) {
        idHigh[index] = high;
        idLow[index] = low;
        rows[index] = row;
    }

    @HotPath
    private boolean lessThan(int index, int other) {
        return compare(idHigh[index], idLow[index], idHigh[other], idLow[other]) < 0;
    }

    @HotPath
    private void swap(int index, int other) {
        long high = idHigh[index];
        long low = idLow[index];
        long row = rows[index];
        put(index, idHigh[other], idLow[other], rows[other]);
        put(other, high, low, row);
    }

    @HotPath
    private void siftUp(int start) {
        int index = start;
        while (index > 0) {
            int parent = (index - 1) >>> 1;
            if (!lessThan(parent, index)) {
                return;
            }
            swap(parent, index);
            index = parent;
        }
    }

    @HotPath
    private void siftDown(int start, int size) {
        int index = start;
        while (true) {
            int child = 2 * index + 1;
            if (child >= size) {
                return;
            }
            if (child + 1 < size && lessThan(child, child + 1)) {
                child++;
            }
            if (!lessThan(index, child)) {
                return;
            }
            swap(index, child);
            index = child;
        }
    }

    @HotPath
    private void sort() {
        for (int size = count - 1; size > 0; size--) {
            swap(0, size);
            siftDown(0, size);
        }
    }

    /** Returns the snapshot sequence of the current page. */
    public long snapshotSequence() {
        return snapshotSequence;
    }

    /** Returns whether more points follow the current page. */
    public boolean hasMore() {
        return hasMore;
    }

    /** Returns the high 64 bits of the id of point {@code i} in the page. */
    public long idHigh(int i) {
        return idHigh[i];
    }

    /** Returns the low 64 bits of the id of point {@code i} in the page. */
    public long idLow(int i) {
        return idLow[i];
    }

    /** Returns the version of point {@code i} in the page. */
    public long version(int i) {
        return segment(i).version((int) rows[i]);
    }

    /** Returns the vector of point {@code i} in the page. The buffer is valid until the next call. */
    public DirectBuffer vector(int i) {
        MemorySegment memory = segment(i).memory();
        long start = segment(i).vectorOffset((int) rows[i]);
        for (int offset = 0; offset < vector.capacity(); offset += Integer.BYTES) {
            vector.putInt(offset, memory.get(INT, start + offset), ByteOrder.LITTLE_ENDIAN);
        }
        return vector;
    }

    /** Returns the payload length of point {@code i} in the page, or 0 if it has no payload. */
    public int payloadLength(int i) {
        return segment(i).payloadBytes((int) rows[i]);
    }

    /**
     * Returns the payload of point {@code i} in the page, starting at offset 0. The buffer is valid until the next
     * call.
     */
    public DirectBuffer payload(int i) {
        int length = payloadLength(i);
        if (length > 0) {
            store.rows().readPayload(segment(i).payloadRef((int) rows[i]), length, payload);
        }
        return payload;
    }

    private Segment segment(int i) {
        return segments[(int) (rows[i] >>> Integer.SIZE)];
    }

    /** Ends access to the current page, allowing the files to be unmapped. */
    public void finish() {
        if (isPinned) {
            isPinned = false;
            pin.leave();
        }
    }

    /** Finishes the current page and releases the reader pin. */
    @Override
    public void close() {
        finish();
        pin.close();
    }
}
