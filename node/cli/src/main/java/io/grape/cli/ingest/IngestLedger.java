package io.grape.cli.ingest;

import io.grape.codecs.GrapeException;
import java.util.BitSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the outcome of each write in each batch, and the longest prefix of batches that is fully committed.
 *
 * <p>Thread-safe. The reading thread registers batches, and the client's polling thread records outcomes.
 */
final class IngestLedger {
    private enum Outcome {
        ON_ITS_WAY,
        COMMITTED,
        REFUSED,
        UNKNOWN
    }

    private static final class Batch {
        private final IngestCheckpoint.Boundary end;
        private final @Nullable BitSet[] rows;
        private final Outcome[] outcomes;
        private int uncommitted;

        Batch(IngestCheckpoint.Boundary end, @Nullable BitSet[] rows) {
            this.end = end;
            this.rows = rows;
            this.outcomes = new Outcome[rows.length];
            for (int lane = 0; lane < rows.length; lane++) {
                outcomes[lane] = rows[lane] == null ? Outcome.COMMITTED : Outcome.ON_ITS_WAY;
                uncommitted += rows[lane] == null ? 0 : 1;
            }
        }
    }

    private final TreeMap<Long, Batch> open = new TreeMap<>();
    private IngestCheckpoint committed;
    private long next;
    private long committedPoints;
    private long duplicates;
    private @Nullable GrapeException failure;

    IngestLedger(IngestCheckpoint from) {
        this.committed = from;
        this.next = from.batches();
        this.committedPoints = from.points();
    }

    /**
     * Registers a batch that is about to be sent.
     *
     * @param end file position after the batch
     * @param rows rows written in each lane, relative to the end of the previous batch; null for a lane with no write
     * @return the batch number
     */
    synchronized long open(IngestCheckpoint.Boundary end, @Nullable BitSet[] rows) {
        long number = next++;
        open.put(number, new Batch(end, rows));
        advance();
        return number;
    }

    /** Returns the number of the next batch. */
    synchronized long next() {
        return next;
    }

    /** Records that a lane's write committed. */
    synchronized void committed(long number, int lane, int points, boolean isDuplicate) {
        Batch batch = require(number);
        batch.outcomes[lane] = Outcome.COMMITTED;
        batch.uncommitted--;
        committedPoints += points;
        duplicates += isDuplicate ? 1 : 0;
        advance();
    }

    /** Records that a lane's write was rejected or has an unknown outcome. */
    synchronized void failed(long number, int lane, GrapeException why, boolean isUnknown) {
        require(number).outcomes[lane] = isUnknown ? Outcome.UNKNOWN : Outcome.REFUSED;
        if (failure == null) {
            failure = why;
        }
    }

    private Batch require(long number) {
        Batch batch = open.get(number);
        if (batch == null) {
            throw new IllegalStateException("batch " + number + " is not pending");
        }
        return batch;
    }

    private void advance() {
        while (!open.isEmpty() && open.firstEntry().getValue().uncommitted == 0) {
            committed = committed.after(open.pollFirstEntry().getValue().end);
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
    synchronized IngestCheckpoint lastCheckpoint(long newClientId) {
        IngestCheckpoint fresh = committed.anew(newClientId);
        BitSet done = (BitSet) fresh.done().rows().clone();
        long firstRow = committed.rows();
        for (Batch batch : open.values()) {
            for (int lane = 0; lane < batch.outcomes.length; lane++) {
                Outcome outcome = batch.outcomes[lane];
                if (outcome == Outcome.ON_ITS_WAY || outcome == Outcome.UNKNOWN) {
                    return committed;
                }
                BitSet rows = batch.rows[lane];
                if (outcome == Outcome.COMMITTED && rows != null) {
                    int offset = (int) (firstRow - committed.rows());
                    rows.stream().forEach(row -> done.set(offset + row));
                }
            }
            firstRow = batch.end.rows();
        }
        return new IngestCheckpoint(
                fresh.fingerprint(),
                fresh.identity(),
                fresh.batches(),
                fresh.reached(),
                new IngestCheckpoint.Done(committed.rows(), done));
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
