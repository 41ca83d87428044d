package io.grape.vectors;

import io.grape.vectors.graph.RowMapping;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.Row;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.segment.RecordTable;
import io.grape.vectors.segment.RowPrefetcher;
import io.grape.vectors.segment.RowTable;
import io.grape.vectors.segment.Scrubber;
import io.grape.vectors.segment.StoreFiles;
import io.grape.vectors.segment.StoreManifest;

/**
 * Incrementally copies the live data of a source store to an empty target while the source continues to serve reads
 * and writes. On completion the target holds the same points, and the caller switches to it.
 *
 * <p>The rows that are live at the {@linkplain #startSequence start sequence} are copied first. Later writes are then
 * replayed from the source's records with their original sequence numbers, so the target can serve every snapshot
 * since the start. All data is verified as it is read, and keeps its checksums.
 *
 * <p>Once the copy has caught up, the target's indexers remap the source's graphs to the new row numbers. If the source
 * is closed before they finish, they build the graphs by insertion instead.
 *
 * <p>Must be used on the writer thread of both stores, while the source has no unpublished writes. Until {@link
 * #finish}, only the target's indexers may read the target.
 */
public final class StoreCompaction {
    /** Cost of copying a small row or replaying a write, relative to a cost of 1 for skipping a row. */
    public static final int COPY_COST = 128;

    private static final int BYTES_PER_COST = 128;
    private static final long MIN_GARBAGE_BYTES = 64L << 20;
    private static final int MIN_GARBAGE_BUDGET_DIVISOR = 8;

    private final PointStore source;
    private final PointStore target;
    private final RowTable table;
    private final StoreFiles files;
    private final RowPrefetcher prefetcher;
    private final Row row = new Row();
    private final RowMapping mapping;
    private final long startSequence;
    private int nextRow;
    private int nextRevision;
    private int nextDeletion;

    /**
     * Creates a compaction.
     *
     * @param source the store to compact, which remains in use
     * @param target a store opened with {@link #targetManifest}
     * @param rebuildsGraphs whether the target's indexers ignore the source's graphs and insert every row
     */
    public StoreCompaction(PointStore source, PointStore target, boolean rebuildsGraphs) {
        if (target.rowCount() > 0
                || !target.columns().equals(source.columns())
                || target.rows().oldestSequence() != startSequence(source)) {
            throw new IllegalArgumentException("cannot compact " + source.directory() + " into " + target.directory()
                    + ": the target must be empty and match the source's columns and sequence");
        }
        this.source = source;
        this.target = target;
        this.table = source.rows();
        this.files = table.files();
        this.prefetcher = new RowPrefetcher(table);
        this.startSequence = startSequence(source);
        this.nextRevision = files.revisions().count();
        this.nextDeletion = files.deletions().count();
        this.mapping = new RowMapping(files.rows().count());
        target.beginCompactionInto(source);
        for (Column column : source.columns()) {
            StoreGraph graph = source.graph(column.id());
            if (graph != null && !rebuildsGraphs) {
                target.graphTransfers().put(column, new GraphTransfer(source, graph.graph(), mapping));
            }
        }
    }

    /** Returns the oldest sequence that remains readable after a compaction started now. */
    public static long startSequence(PointStore source) {
        return source.sequence();
    }

    /** Returns the manifest of the empty target for a compaction started now. */
    public static StoreManifest targetManifest(PointStore source) {
        return StoreManifest.empty(source.captureManifest(0).sizes(), source.columns(), startSequence(source));
    }

    /**
     * Returns whether at least two thirds of the rows or of the bytes are garbage, and there is enough of it. Garbage
     * bytes include replaced payloads and dropped columns.
     */
    public static boolean shouldCompact(PointStore store, long minDeletedRows) {
        long minGarbageBytes = Math.min(MIN_GARBAGE_BYTES, store.budgetBytes() / MIN_GARBAGE_BUDGET_DIVISOR);
        return store.rowCount() - store.size() >= Math.max(minDeletedRows, 2 * store.size())
                || store.rows().garbageBytes()
                        >= Math.max(minGarbageBytes, 2 * store.rows().liveBytes());
    }

    /** Returns whether a compaction would remove anything. */
    public static boolean hasGarbage(PointStore store) {
        return store.rowCount() > store.size()
                || store.rows().files().revisions().count() > 0
                || store.garbageBytes() > 0;
    }

    /** Returns the amount written to the source so far, in rows of {@link #COPY_COST}, for pacing {@link #copy}. */
    public long sourceWrites() {
        return source.sequence() + (table.garbageBytes() + table.liveBytes()) / (BYTES_PER_COST * COPY_COST);
    }

    /** Returns whether the target's id map is loaded, so that {@link #copy} will not block on it. */
    public boolean isReady() {
        return target.idMapIfReady() != null;
    }

    /**
     * Copies the next batch of rows or writes.
     *
     * @param workBudget work limit for this call; see {@link #COPY_COST}
     * @return whether the target has caught up with the source
     * @throws VectorsException with BUDGET_EXCEEDED, DISK_FULL or CORRUPT_FILE; the compaction must be aborted
     */
    public boolean copy(int workBudget) {
        target.setColumns(source.columns());
        for (int remaining = workBudget; remaining > 0 && !isCaughtUp(); ) {
            remaining -= step();
        }
        target.publishInBulk();
        if (isCaughtUp()) {
            mapping.seal();
        }
        return isCaughtUp();
    }

    private boolean isCaughtUp() {
        return nextRow == files.rows().count()
                && nextRevision == files.revisions().count()
                && nextDeletion == files.deletions().count();
    }

    /** Processes the record with the lowest sequence number and returns the cost. */
    private int step() {
        if (nextRow < files.rows().count() && table.deletedAt(nextRow) <= startSequence) {
            mapping.drop(nextRow++);
            return 1;
        }
        long appendedAt = sequenceOf(files.rows(), nextRow);
        long revisedAt = sequenceOf(files.revisions(), nextRevision);
        long deletedAt = sequenceOf(files.deletions(), nextDeletion);
        long sequence = Math.min(appendedAt, Math.min(revisedAt, deletedAt));
        target.setSequence(sequence - 1);
        if (sequence == appendedAt) {
            prefetcher.onRead(nextRow, Row.ALL_VALUES);
            target.append(table.read(nextRow++, Math.max(sequence, startSequence), files.columns(), row));
            nextDeletion += deletedAt == sequence ? 1 : 0;
        } else if (sequence == revisedAt) {
            boolean hasVectors = table.readRevision(nextRevision++, row);
            target.revise(row, hasVectors);
        } else {
            table.readId((int) files.deletions().get(nextDeletion++, StoreFiles.ROW), sequence, row);
            target.delete(row.idHigh(), row.idLow());
        }
        return Math.max(COPY_COST, row.encodedLength() / BYTES_PER_COST);
    }

    static long sequenceOf(RecordTable records, int index) {
        return index < records.count() ? records.get(index, StoreFiles.SEQUENCE) : Long.MAX_VALUE;
    }

    /**
     * Completes the compaction and verifies the target. Call after {@link #copy} returns true.
     *
     * @throws VectorsException with CORRUPT_FILE if the point counts or state hashes differ
     */
    public void finish() {
        target.endCompactionInto();
        target.setSequence(source.sequence());
        target.publish();
        if (target.size() != source.size() || (target.stateHash() != source.stateHash() && !isSourceDamaged())) {
            throw new VectorsException(
                    Reason.CORRUPT_FILE,
                    "the compacted copy of " + source.directory() + " differs from the source in point count or hash: "
                            + "a row is corrupt; compare this replica with the others");
        }
    }

    /** Returns whether the source's hash is unreliable; see {@link RowTable#delete}. */
    private boolean isSourceDamaged() {
        if (source.damage().isEmpty()) {
            // Only an earlier process may have seen the damage.
            new Scrubber(table).step(Long.MAX_VALUE);
        }
        return !source.damage().isEmpty();
    }
}
