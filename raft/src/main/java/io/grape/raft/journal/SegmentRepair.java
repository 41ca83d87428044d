package io.grape.raft.journal;

import io.grape.platform.HotPath;
import io.grape.raft.journal.segment.SegmentTable;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a corrupt segment out of use while the journal is open. No peer is needed: terms and votes are in memory and are
 * rewritten at the start of the next segment, and each group replaces its entries by a checkpoint (see
 * {@link GroupLog#suspectThrough}). {@link SegmentRecycler} then frees the segment like any other.
 *
 * <p>A step that cannot be taken yet is retried when the corruption is reported again. Confined to the pipeline thread,
 * except for {@link #report}.
 */
final class SegmentRepair {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentRepair.class);
    private static final long NONE = -1;

    private final SegmentTable segments;
    private final AtomicLong reportedPosition = new AtomicLong(NONE);
    private long loggedSequence = NONE;

    SegmentRepair(SegmentTable segments) {
        this.segments = segments;
    }

    /** Reports corruption at a journal position. Ignored if its segment has been recycled. Thread-safe. */
    void report(long position) {
        reportedPosition.accumulateAndGet(position, Math::max);
    }

    /** Starts the repair of the latest reported segment, which also frees all earlier ones. */
    @HotPath
    void poll(JournalWriter writer) {
        if (reportedPosition.get() != NONE) {
            start(writer, reportedPosition.getAndSet(NONE));
        }
    }

    private void start(JournalWriter writer, long position) {
        long sequence = segments.sequenceOf(position);
        if (sequence < segments.firstSequence()) {
            return;
        }
        if (sequence > loggedSequence) {
            loggedSequence = sequence;
            LOG.error(
                    "Journal corruption detected; replacing the segment by checkpoints. Check the disk: file={} offset={}",
                    segments.at(position).path(),
                    segments.offsetOf(position));
        }
        if (sequence == segments.lastSequence()) {
            writer.requestRoll();
        }
        long end = segments.positionOf(sequence, segments.at(position).end());
        for (GroupLog log : writer.groups()) {
            log.markSuspect(end);
        }
    }
}
