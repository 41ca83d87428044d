package io.grape.vectors;

import io.grape.platform.HotPath;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.segment.Segment;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Copies what lives in a store into an empty one, some rows at a time, while the first goes on being written to and read. When all
 * is copied the second one is as good as the first, and without the rows that had died; whoever uses the stores changes over then.
 *
 * <p>Rows keep the numbers of the operations that made them, and are copied in that order, so that the copy goes on counting where
 * the first store is: what is written during the copy is copied as well, because it stands behind the rest. Only a point that
 * is replaced or deleted after its row was copied must be {@link #ended} there. Rows that were dead when it began are left out, so the copy
 * can be read as of its {@link #begun beginning} and later, not as of an earlier moment.
 *
 * <p>Thread: the writer of both stores. Nobody but the builder of its graph reads the second one before {@link #finish}.
 */
public final class StoreRenewal {
    /** What a row that is copied counts for, beside one that is passed over: what is written while those are looked at has to be copied too. */
    public static final int COPY_COST = 128;

    private final PointStore from;
    private final PointStore into;
    private final UnsafeBuffer vector = new UnsafeBuffer();
    private final ExpandableArrayBuffer payload = new ExpandableArrayBuffer();
    private final long begun;
    private long next;

    /**
     * @param from written to and read
     * @param into empty, of the same shape, and made to be read as of {@link #begun} of the first
     */
    public StoreRenewal(PointStore from, PointStore into) {
        if (into.rowCount() > 0
                || !into.shape().equals(from.shape())
                || into.rows().oldest() != begun(from)) {
            throw new IllegalArgumentException(into.directory() + " cannot become a copy of " + from.directory());
        }
        this.from = from;
        this.into = into;
        this.begun = begun(from);
    }

    /** Returns the operation from which on a copy that begins now can be read. Writer only. */
    public static long begun(PointStore from) {
        return from.rows().publishedAcquire();
    }

    /** Returns whether copying would give back more than half of the room, and no less than so many rows. Any thread. */
    public static boolean isWorthIt(PointStore store, long leastRows) {
        long live = store.size();
        long dead = store.rowCount() - live;
        return dead >= leastRows && dead >= 2 * live;
    }

    /** Returns whether {@link #copy} would begin without waiting for the id map of the second store, or making it. */
    public boolean isPrepared() {
        return into.idMapIfReady() != null;
    }

    /**
     * Copies the next rows.
     *
     * @param looks rows that are looked at, at most; one that is copied counts for several
     * @return whether every row was looked at by now
     * @throws io.grape.vectors.model.VectorsException BUDGET_EXCEEDED, DISK_FULL, INVALID_VECTOR of a damaged row: give the copy up
     */
    public boolean copy(int looks) {
        Segment[] segments = from.rows().segmentsAcquire();
        long end = from.rowCount();
        for (int left = looks; left > 0 && next < end; next++) {
            int capacity = segments[0].layout().rowCapacity();
            Segment segment = segments[(int) (next / capacity)];
            int row = (int) (next % capacity);
            boolean isNeeded = segment.visibleAt(row, begun);
            if (isNeeded) {
                copy(segment, row);
            }
            left -= isNeeded ? COPY_COST : 1;
        }
        return next == end;
    }

    private void copy(Segment segment, int row) {
        vector.wrap(segment.vectorAddress(row), from.shape().vectorBytes());
        int length = segment.payloadBytes(row);
        if (length > 0) {
            from.rows().readPayload(segment.payloadRef(row), length, payload);
        }
        into.follow(segment.createdAt(row) - 1);
        into.upsert(segment.idMost(row), segment.idLeast(row), segment.version(row), vector, 0, payload, 0, length);
        long deletedAt = segment.deletedAtAcquire(row);
        if (deletedAt != 0) {
            into.end(segment.idMost(row), segment.idLeast(row), deletedAt);
        }
    }

    /** Hears that the first store replaced or deleted a point, after it did. Needs no room, so that it cannot fail an entry that is applied. */
    @HotPath
    public void ended(long idMost, long idLeast) {
        if (into.rowCount() > 0) {
            into.end(idMost, idLeast, from.rows().publishedAcquire());
        }
    }

    /**
     * Ends the renewal, after {@link #copy} said that there is no more.
     *
     * @throws VectorsException CORRUPT_FILE if the copy does not hold the same points with the same versions and vectors, by count and hash:
     *     one of the two is damaged, and the copy is to be given up
     */
    public void finish() {
        into.follow(from.rows().publishedAcquire());
        if (into.size() != from.size() || into.stateHash() != from.stateHash()) {
            throw new VectorsException(
                    Reason.CORRUPT_FILE,
                    "a copy of " + from.directory()
                            + " does not hash like what it was made of: a row is damaged; compare with"
                            + " the other replicas");
        }
    }
}
