package io.grape.vectors;

import io.grape.platform.HotPath;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.segment.Segment;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Incrementally copies the live rows of a source store to an empty target while the source continues to serve reads
 * and writes. On completion the target holds the same points without the previously deleted rows, and the caller
 * switches to it.
 *
 * <p>Rows are copied in order and keep their sequence numbers, so the target continues the source's sequence. Rows
 * written during compaction are appended to the source and are therefore copied too. If a point is overwritten or
 * deleted after its row was copied, the caller must report it to {@link #ended}. Rows deleted before the
 * {@linkplain #begun start sequence} are dropped, so the target cannot serve earlier snapshots.
 *
 * <p>Must be used on the writer thread of both stores. Until {@link #finish}, only the target's indexer may read the
 * target.
 */
public final class StoreRenewal {
    /**
     * Cost of copying a row, relative to a cost of 1 for skipping one. Skipping must progress quickly, because rows
     * written in the meantime also have to be copied.
     */
    public static final int COPY_COST = 128;

    private final PointStore from;
    private final PointStore into;
    private final UnsafeBuffer vector = new UnsafeBuffer();
    private final ExpandableArrayBuffer payload = new ExpandableArrayBuffer();
    private final long begun;
    private long next;

    /**
     * Creates a compaction.
     *
     * @param from the store to compact, which remains in use
     * @param into an empty store with the same dimension and metric, whose oldest readable sequence is the source's
     *     {@link #begun}
     */
    public StoreRenewal(PointStore from, PointStore into) {
        if (into.rowCount() > 0
                || !into.shape().equals(from.shape())
                || into.rows().oldest() != begun(from)) {
            throw new IllegalArgumentException("cannot compact " + from.directory() + " into " + into.directory() + ": the target must be empty and match the source's dimension, metric and sequence");
        }
        this.from = from;
        this.into = into;
        this.begun = begun(from);
    }

    /** Returns the oldest sequence that remains readable after a compaction started now. Writer thread only. */
    public static long begun(PointStore from) {
        return from.rows().publishedAcquire();
    }

    /**
     * Returns whether deleted rows make up at least two thirds of the store and reach the given minimum. Thread-safe.
     */
    public static boolean isWorthIt(PointStore store, long leastRows) {
        long live = store.size();
        long dead = store.rowCount() - live;
        return dead >= leastRows && dead >= 2 * live;
    }

    /** Returns whether the target's id map is loaded, so that {@link #copy} will not block on it. */
    public boolean isPrepared() {
        return into.idMapIfReady() != null;
    }

    /**
     * Copies the next batch of rows.
     *
     * @param looks work limit for this call; a skipped row costs 1 and a copied row costs {@link #COPY_COST}
     * @return whether all source rows have been processed
     * @throws io.grape.vectors.model.VectorsException with BUDGET_EXCEEDED, DISK_FULL, or INVALID_VECTOR for a
     *     corrupt row; the compaction must be aborted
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

    /**
     * Deletes the target's copy of a point after the source has overwritten or deleted it. Needs no disk space, so it
     * cannot fail the log entry being applied.
     */
    @HotPath
    public void ended(long idMost, long idLeast) {
        if (into.rowCount() > 0) {
            into.end(idMost, idLeast, from.rows().publishedAcquire());
        }
    }

    /**
     * Completes the compaction and verifies the target. Call after {@link #copy} returns true.
     *
     * @throws VectorsException with CORRUPT_FILE if the point counts or state hashes differ, which means that one of
     *     the stores is corrupt and the compaction must be aborted
     */
    public void finish() {
        into.follow(from.rows().publishedAcquire());
        if (into.size() != from.size() || into.stateHash() != from.stateHash()) {
            throw new VectorsException(
                    Reason.CORRUPT_FILE,
                    "the compacted copy of " + from.directory() + " differs from the source in point count or hash: " + "a row is corrupt; compare this replica with the others");
        }
    }
}
