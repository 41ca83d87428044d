package io.grape.cli.ingest;

import io.grape.codecs.GrapeException;
import java.util.BitSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Knows of every part of every batch that was sent what became of it, and through which batch all are committed.
 *
 * <p>The reading thread opens batches, the client's polling thread closes their parts: each call takes the lock, once a part.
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
     * Notes a batch that is about to be sent.
     *
     * @param end  where the file stands after it
     * @param rows for each lane the rows of its part, counted from the first row behind the batch before; null for a lane without one
     * @return its number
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

    /** Notes that a part is committed. */
    synchronized void committed(long number, int lane, int points, boolean isDuplicate) {
        Batch batch = require(number);
        batch.outcomes[lane] = Outcome.COMMITTED;
        batch.uncommitted--;
        committedPoints += points;
        duplicates += isDuplicate ? 1 : 0;
        advance();
    }

    /** Notes that a part was not committed, or perhaps. */
    synchronized void failed(long number, int lane, GrapeException why, boolean isUnknown) {
        require(number).outcomes[lane] = isUnknown ? Outcome.UNKNOWN : Outcome.REFUSED;
        if (failure == null) {
            failure = why;
        }
    }

    private Batch require(long number) {
        Batch batch = open.get(number);
        if (batch == null) {
            throw new IllegalStateException("batch " + number + " is not open");
        }
        return batch;
    }

    private void advance() {
        while (!open.isEmpty() && open.firstEntry().getValue().uncommitted == 0) {
            committed = committed.after(open.pollFirstEntry().getValue().end);
        }
    }

    /** Returns how far everything is committed. */
    synchronized IngestCheckpoint checkpoint() {
        return committed;
    }

    /**
     * Returns where a later run begins after an orderly end. When every outcome is known it begins under a new identity, and does not
     * write again what is committed: the cluster remembers what it refused, and would refuse it again.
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

    /** Returns the points that are committed, in whatever order. */
    synchronized long committedPoints() {
        return committedPoints;
    }

    /** Returns the parts that an earlier run had committed without hearing of it. */
    synchronized long duplicates() {
        return duplicates;
    }

    /** Returns the first failure, or null. */
    synchronized @Nullable GrapeException failure() {
        return failure;
    }
}
