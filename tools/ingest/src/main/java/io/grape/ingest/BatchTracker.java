package io.grape.ingest;

import io.grape.codecs.GrapeException;
import java.util.BitSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the outcome of each write in each batch, and the longest prefix of batches that is fully committed.
 *
 * <p>Thread-safe. The reading thread registers batches, and the client's polling thread records outcomes.
 */
final class BatchTracker {
    private enum Outcome {
        IN_FLIGHT,
        COMMITTED,
        REJECTED,
        UNKNOWN
    }

    private static final class Batch {
        private final IngestCheckpoint.Boundary end;
        private final @Nullable BitSet[] rows;
        private final Outcome[] outcomes;
        private int uncommitted;
        private long replaced;

        Batch(IngestCheckpoint.Boundary end, @Nullable BitSet[] rows) {
            this.end = end;
            this.rows = rows;
            this.outcomes = new Outcome[rows.length];
            for (int lane = 0; lane < rows.length; lane++) {
                outcomes[lane] = rows[lane] == null ? Outcome.COMMITTED : Outcome.IN_FLIGHT;
                uncommitted += rows[lane] == null ? 0 : 1;
            }
        }
    }

    private final TreeMap<Long, Batch> pending = new TreeMap<>();
    private IngestCheckpoint committed;
    private long nextBatchNumber;
    private long committedPoints;
    private long duplicates;
    private @Nullable GrapeException failure;

    BatchTracker(IngestCheckpoint initialCheckpoint) {
        this.committed = initialCheckpoint;
        this.nextBatchNumber = initialCheckpoint.batches();
        this.committedPoints = initialCheckpoint.points();
    }

    /**
     * Registers a batch that is about to be sent.
     *
     * @param end file position after the batch
     * @param rows rows written in each lane, relative to the end of the previous batch; null for a lane with no write
     * @return the batch number
     */
    synchronized long register(IngestCheckpoint.Boundary end, @Nullable BitSet[] rows) {
        long batchNumber = nextBatchNumber++;
        pending.put(batchNumber, new Batch(end, rows));
        advance();
        return batchNumber;
    }

    /** Returns the number of the next batch. */
    synchronized long nextBatchNumber() {
        return nextBatchNumber;
    }

    /** Records that a lane's write committed. */
    synchronized void onCommitted(long batchNumber, int lane, int points, int replaced, boolean isDuplicate) {
        Batch batch = requirePending(batchNumber);
        batch.outcomes[lane] = Outcome.COMMITTED;
        batch.uncommitted--;
        batch.replaced += replaced;
        committedPoints += points;
        duplicates += isDuplicate ? 1 : 0;
        advance();
    }

    /** Records that a lane's write was rejected or has an unknown outcome. */
    synchronized void onFailed(long batchNumber, int lane, GrapeException cause, boolean isUnknown) {
        requirePending(batchNumber).outcomes[lane] = isUnknown ? Outcome.UNKNOWN : Outcome.REJECTED;
        if (failure == null) {
            failure = cause;
        }
    }

    private Batch requirePending(long batchNumber) {
        Batch batch = pending.get(batchNumber);
        if (batch == null) {
            throw new IllegalStateException("batch " + batchNumber + " is not pending");
        }
        return batch;
    }

    private void advance() {
        while (!pending.isEmpty() && pending.firstEntry().getValue().uncommitted == 0) {
            Batch batch = pending.pollFirstEntry().getValue();
            committed = committed.advance(batch.end, batch.replaced);
        }
    }

    /** Returns a checkpoint for the fully committed prefix. */
    synchronized IngestCheckpoint checkpoint() {
        return committed;
    }

    /**
     * Returns the checkpoint to save when a run stops early. If all outcomes are known, it uses a new client id and
     * marks the committed rows to skip, because the cluster would replay its cached rejections for the old id.
     * Otherwise it keeps the id so that resent writes are deduplicated.
     */
    synchronized IngestCheckpoint finalCheckpoint(long newClientId) {
        IngestCheckpoint base = committed.withNewClientId(newClientId);
        BitSet committedRows = (BitSet) base.committedRows().rows().clone();
        long firstRow = committed.rows();
        for (Batch batch : pending.values()) {
            for (int lane = 0; lane < batch.outcomes.length; lane++) {
                Outcome outcome = batch.outcomes[lane];
                if (outcome == Outcome.IN_FLIGHT || outcome == Outcome.UNKNOWN) {
                    return committed;
                }
                BitSet rows = batch.rows[lane];
                if (outcome == Outcome.COMMITTED && rows != null) {
                    int offset = (int) (firstRow - committed.rows());
                    rows.stream().forEach(row -> committedRows.set(offset + row));
                }
            }
            firstRow = batch.end.rows();
        }
        return new IngestCheckpoint(
                base.fingerprint(),
                base.replaced()
                        + pending.values().stream()
                                .mapToLong(batch -> batch.replaced)
                                .sum(),
                base.identity(),
                base.batches(),
                base.position(),
                new IngestCheckpoint.CommittedRows(committed.rows(), committedRows));
    }

    /** Returns the number of committed points, including those beyond the checkpoint. */
    synchronized long committedPoints() {
        return committedPoints;
    }

    /** Returns the number of writes that the cluster reported as already committed. */
    synchronized long duplicates() {
        return duplicates;
    }

    /** Returns the first failure, or null. */
    synchronized @Nullable GrapeException failure() {
        return failure;
    }
}
