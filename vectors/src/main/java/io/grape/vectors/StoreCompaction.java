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
 * deleted after its row was copied, the caller must report it to {@link #onRowDeleted}. Rows deleted before the
 * {@linkplain #startSequence start sequence} are dropped, so the target cannot serve earlier snapshots.
 *
 * <p>Must be used on the writer thread of both stores. Until {@link #finish}, only the target's indexer may read the
 * target.
 */
public final class StoreCompaction {
    /**
     * Cost of copying a row, relative to a cost of 1 for skipping one. Skipping must progress quickly, because rows
     * written in the meantime also have to be copied.
     */
    public static final int COPY_COST = 128;

    private final PointStore source;
    private final PointStore target;
    private final UnsafeBuffer vector = new UnsafeBuffer();
    private final ExpandableArrayBuffer payload = new ExpandableArrayBuffer();
    private final long startSequence;
    private long nextRow;

    /**
     * Creates a compaction.
     *
     * @param source the store to compact, which remains in use
     * @param target an empty store with the same dimension and metric, whose oldest readable sequence is the source's
     *     {@link #startSequence}
     */
    public StoreCompaction(PointStore source, PointStore target) {
        if (target.rowCount() > 0
                || !target.params().equals(source.params())
                || target.rows().oldestSequence() != startSequence(source)) {
            throw new IllegalArgumentException("cannot compact " + source.directory() + " into " + target.directory()
                    + ": the target must be empty and match the source's dimension, metric and sequence");
        }
        this.source = source;
        this.target = target;
        this.startSequence = startSequence(source);
    }

    /** Returns the oldest sequence that remains readable after a compaction started now. Writer thread only. */
    public static long startSequence(PointStore source) {
        return source.rows().publishedAcquire();
    }

    /**
     * Returns whether deleted rows make up at least two thirds of the store and reach the given minimum. Thread-safe.
     */
    public static boolean shouldCompact(PointStore store, long minDeletedRows) {
        long liveRows = store.size();
        long deletedRows = store.rowCount() - liveRows;
        return deletedRows >= minDeletedRows && deletedRows >= 2 * liveRows;
    }

    /** Returns whether the target's id map is loaded, so that {@link #copy} will not block on it. */
    public boolean isReady() {
        return target.idMapIfReady() != null;
    }

    /**
     * Copies the next batch of rows.
     *
     * @param workBudget work limit for this call; a skipped row costs 1 and a copied row costs {@link #COPY_COST}
     * @return whether all source rows have been processed
     * @throws io.grape.vectors.model.VectorsException with BUDGET_EXCEEDED, DISK_FULL, or INVALID_VECTOR for a
     *     corrupt row; the compaction must be aborted
     */
    public boolean copy(int workBudget) {
        Segment[] segments = source.rows().segmentsAcquire();
        long end = source.rowCount();
        for (int remaining = workBudget; remaining > 0 && nextRow < end; nextRow++) {
            int capacity = segments[0].layout().rowCapacity();
            Segment segment = segments[(int) (nextRow / capacity)];
            int row = (int) (nextRow % capacity);
            boolean isNeeded = segment.visibleAt(row, startSequence);
            if (isNeeded) {
                copy(segment, row);
            }
            remaining -= isNeeded ? COPY_COST : 1;
        }
        return nextRow == end;
    }

    private void copy(Segment segment, int row) {
        vector.wrap(segment.vectorAddress(row), source.params().vectorBytes());
        int length = segment.payloadBytes(row);
        if (length > 0) {
            source.rows().readPayload(segment.payloadRef(row), length, payload);
        }
        target.publish(segment.createdAt(row) - 1);
        target.upsert(segment.idHigh(row), segment.idLow(row), segment.version(row), vector, 0, payload, 0, length);
        long deletedAt = segment.deletedAtAcquire(row);
        if (deletedAt != 0) {
            target.markDeleted(segment.idHigh(row), segment.idLow(row), deletedAt);
        }
    }

    /**
     * Deletes the target's copy of a point after the source has overwritten or deleted it. Needs no disk space, so it
     * cannot fail the log entry being applied.
     */
    @HotPath
    public void onRowDeleted(long idHigh, long idLow) {
        if (target.rowCount() > 0) {
            target.markDeleted(idHigh, idLow, source.rows().publishedAcquire());
        }
    }

    /**
     * Completes the compaction and verifies the target. Call after {@link #copy} returns true.
     *
     * @throws VectorsException with CORRUPT_FILE if the point counts or state hashes differ, which means that one of
     *     the stores is corrupt and the compaction must be aborted
     */
    public void finish() {
        target.publish(source.rows().publishedAcquire());
        if (target.size() != source.size() || target.stateHash() != source.stateHash()) {
            throw new VectorsException(
                    Reason.CORRUPT_FILE,
                    "the compacted copy of " + source.directory() + " differs from the source in point count or hash: "
                            + "a row is corrupt; compare this replica with the others");
        }
    }
}
