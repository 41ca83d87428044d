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
    public static final long NEWEST = -1;

    /** Returned when the store has not yet reached the requested snapshot sequence. */
    public static final int NOT_REACHED = -1;

    /** Returned when the requested snapshot predates a compaction, which may have dropped rows visible in it. */
    public static final int OVER = -2;

    private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT.withOrder(ByteOrder.LITTLE_ENDIAN);

    private final PointStore store;
    private final ReaderPins.Pin pin;
    private final UnsafeBuffer vector;
    private final ExpandableArrayBuffer payload = new ExpandableArrayBuffer();
    private Segment[] segments = {};
    /** The parallel arrays form a max-heap by id during the scan, and are sorted in ascending order afterwards. */
    private long[] idMost = {};

    private long[] idLeast = {};
    private long[] rows = {};
    private int count;
    private long moment;
    private boolean hasMore;
    private boolean isPinned;

    /** Creates a scanner over the given store. */
    public PointScanner(PointStore store) {
        this.store = store;
        this.pin = store.pins().newPin();
        this.vector = new UnsafeBuffer(ByteBuffer.allocateDirect(store.shape().vectorBytes()));
    }

    /**
     * Reads one page. The caller must call {@link #finish} afterwards, whatever the result.
     *
     * @param fromStart true to start at the lowest id and ignore the lower bound
     * @param afterMost high 64 bits of the exclusive lower bound
     * @param afterLeast low 64 bits of the exclusive lower bound
     * @param limit maximum number of points, at least 1
     * @param asked {@link #NEWEST}, or the {@link #moment} of the previous page
     * @return the number of points in the page, {@link #NOT_REACHED} or {@link #OVER}
     * @throws io.grape.vectors.model.VectorsException with STORE_CLOSED if the store is closed
     */
    public int scan(boolean fromStart, long afterMost, long afterLeast, int limit, long asked) {
        store.enter(pin);
        isPinned = true;
        long published = store.rows().publishedAcquire();
        count = 0;
        hasMore = false;
        moment = asked == NEWEST ? published : asked;
        if (moment > published) {
            return NOT_REACHED;
        }
        if (moment < store.rows().oldest()) {
            return OVER;
        }
        if (rows.length < limit) {
            idMost = new long[limit];
            idLeast = new long[limit];
            rows = new long[limit];
        }
        segments = store.rows().segmentsAcquire();
        for (int s = 0; s < segments.length; s++) {
            scan(segments[s], s, fromStart, afterMost, afterLeast, limit);
        }
        sort();
        return count;
    }

    @HotPath
    private void scan(Segment segment, int number, boolean fromStart, long afterMost, long afterLeast, int limit) {
        int end = segment.rowsAt(moment);
        for (int row = 0; row < end; row++) {
            long most = segment.idMost(row);
            long least = segment.idLeast(row);
            if (!fromStart && compare(most, least, afterMost, afterLeast) <= 0) {
                continue;
            }
            if (count == limit && compare(most, least, idMost[0], idLeast[0]) >= 0) {
                hasMore |= segment.visibleAt(row, moment);
            } else if (segment.visibleAt(row, moment)) {
                if (count == limit) {
                    hasMore = true;
                    put(0, most, least, at(number, row));
                    siftDown(0, limit);
                } else {
                    put(count, most, least, at(number, row));
                    siftUp(count++);
                }
            }
        }
    }

    @HotPath
    private static long at(int segment, int row) {
        return (long) segment << Integer.SIZE | row;
    }

    @HotPath
    private static int compare(long most, long least, long otherMost, long otherLeast) {
        return most == otherMost ? Long.compareUnsigned(least, otherLeast) : Long.compareUnsigned(most, otherMost);
    }

    @HotPath
    private void put(int place, long most, long least, long row) {
        idMost[place] = most;
        idLeast[place] = least;
        rows[place] = row;
    }

    @HotPath
    private boolean isBelow(int place, int other) {
        return compare(idMost[place], idLeast[place], idMost[other], idLeast[other]) < 0;
    }

    @HotPath
    private void swap(int place, int other) {
        long most = idMost[place];
        long least = idLeast[place];
        long row = rows[place];
        put(place, idMost[other], idLeast[other], rows[other]);
        put(other, most, least, row);
    }

    @HotPath
    private void siftUp(int from) {
        int place = from;
        while (place > 0) {
            int parent = (place - 1) >>> 1;
            if (!isBelow(parent, place)) {
                return;
            }
            swap(parent, place);
            place = parent;
        }
    }

    @HotPath
    private void siftDown(int from, int size) {
        int place = from;
        while (true) {
            int child = 2 * place + 1;
            if (child >= size) {
                return;
            }
            if (child + 1 < size && isBelow(child, child + 1)) {
                child++;
            }
            if (!isBelow(place, child)) {
                return;
            }
            swap(place, child);
            place = child;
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
    public long moment() {
        return moment;
    }

    /** Returns whether more points follow the current page. */
    public boolean hasMore() {
        return hasMore;
    }

    /** Returns the high 64 bits of the id of point {@code i} in the page. */
    public long idMost(int i) {
        return idMost[i];
    }

    /** Returns the low 64 bits of the id of point {@code i} in the page. */
    public long idLeast(int i) {
        return idLeast[i];
    }

    /** Returns the version of point {@code i} in the page. */
    public long version(int i) {
        return segment(i).version((int) rows[i]);
    }

    /** Returns the vector of point {@code i} in the page. The buffer is valid until the next call. */
    public DirectBuffer vector(int i) {
        MemorySegment memory = segment(i).memory();
        long from = segment(i).vectorOffset((int) rows[i]);
        for (int at = 0; at < vector.capacity(); at += Integer.BYTES) {
            vector.putInt(at, memory.get(INT, from + at), ByteOrder.LITTLE_ENDIAN);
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
