package io.grape.raft.journal;

import io.grape.raft.journal.segment.SegmentPool;
import io.grape.raft.journal.segment.SegmentPool.Availability;
import java.util.Queue;

/**
 * Removes the entries that a journal holds now from all of its files. Each group replaces them by a checkpoint; see
 * {@link GroupLog#suspectThrough}.
 *
 * <p>The logs are compacted before the roll, because {@link SegmentRecycler} could otherwise copy an old entry to the new
 * segment. Each {@link #poll} lets the pipeline thread take one step, so an erasure may be abandoned at any time.
 */
public final class JournalErasure {
    /** What an erasure is waiting for. */
    public enum Step {
        /** The pipeline thread. */
        START,
        /** Checkpoints that cover the entries to erase. */
        COMPACT,
        /** A zero-filled segment in which to continue. */
        ROLL,
        /** Checkpoints that cover the rest of the old segments. */
        RECYCLE,
        /** The deletion or zero-filling of those segments. */
        ERASE,
        /** Nothing. */
        DONE
    }

    private final JournalWriter writer;
    private final SegmentPool pool;
    private final Queue<JournalErasure> due;
    private long position;
    private long lastOldSequence;
    private volatile Step step = Step.START;

    JournalErasure(JournalWriter writer, SegmentPool pool, Queue<JournalErasure> due) {
        this.writer = writer;
        this.pool = pool;
        this.due = due;
    }

    /** Returns the current step, and schedules an attempt to finish it. Thread-safe. */
    public Step poll() {
        if (step != Step.DONE && !due.contains(this)) {
            due.add(this);
        }
        return step;
    }

    /** Call on the pipeline thread, while nothing is staged. */
    void advance() {
        Step current = step;
        step = switch (current) {
            case START -> {
                position = writer.writtenPosition();
                yield Step.COMPACT;
            }
            case COMPACT -> {
                if (!compactLogs()) {
                    yield current;
                }
                lastOldSequence = writer.segments().lastSequence();
                pool.erase(lastOldSequence);
                yield Step.ROLL;
            }
            case ROLL -> {
                if (writer.segments().lastSequence() > lastOldSequence) {
                    position = writer.writtenPosition();
                    yield Step.RECYCLE;
                }
                if (pool.availability() == Availability.READY) {
                    writer.requestRoll();
                }
                yield current;
            }
            case RECYCLE -> {
                if (writer.segments().firstSequence() > lastOldSequence) {
                    yield Step.ERASE;
                }
                compactLogs();
                // Recycling waits for a sync, which the policy NONE would leave until the next segment.
                writer.requestSync();
                yield current;
            }
            case ERASE -> pool.isErased() ? Step.DONE : current;
            case DONE -> current;
        };
    }

    /** Asks every group to discard its entries before {@link #position}, and returns whether all have done so. */
    private boolean compactLogs() {
        boolean isCompacted = true;
        for (GroupLog log : writer.groups()) {
            log.markSuspect(position);
            long lastOldIndex = log.isUnderRepair() ? log.lastIndex() : log.suspectThrough();
            isCompacted &= lastOldIndex < log.firstIndex();
        }
        return isCompacted;
    }
}
