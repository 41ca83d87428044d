package io.grape.raft.journal;

import static io.grape.raft.journal.record.RecordDescriptor.ENTRY;
import static io.grape.raft.journal.record.RecordDescriptor.HEADER_LENGTH;
import static io.grape.raft.journal.record.RecordDescriptor.align;

import io.grape.platform.Counters;
import io.grape.platform.HotPath;
import io.grape.raft.journal.record.RecordDescriptor;
import io.grape.raft.journal.segment.Segment;
import io.grape.raft.journal.segment.SegmentPool;
import io.grape.raft.journal.segment.SegmentTable;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Recycles the oldest segments once they have no live entries, and copies entries of idle groups forward when they
 * pin old segments.
 *
 * <p>A copy is the same record at a later position. The original's segment is recycled only after the copy is synced,
 * and an entry that another thread may still be reading is never copied. Confined to the pipeline thread.
 */
final class SegmentRecycler {
    private static final int MIN_SEGMENTS = 3;

    /** If at most 1/N of a segment is live, copying its entries is cheaper than retaining all later segments. */
    private static final int SPARSE_SEGMENT_DIVISOR = 64;

    private static final long NOT_WRITTEN = -1;
    /** Bounds the delay that copies add to the write of one batch. */
    private static final int MAX_COPY_BYTES = 3 << 19;

    private final JournalConfig config;
    private final JournalWriter writer;
    private final SegmentTable segments;
    private final SegmentPool pool;
    private final Counters<JournalCounter> counters;
    private @Nullable Segment victim;
    private GroupLog[] groups = new GroupLog[0];
    private long[] indexes = new long[0];
    private long[] positions = new long[0];
    private int[] offsets = new int[0];
    private int count;
    private int firstStaged;
    private int next;
    private @Nullable Segment obsoleteSegment;
    private long obsoleteAtPosition = NOT_WRITTEN;

    SegmentRecycler(
            JournalConfig config,
            JournalWriter writer,
            SegmentTable segments,
            SegmentPool pool,
            Counters<JournalCounter> counters) {
        this.config = config;
        this.writer = writer;
        this.segments = segments;
        this.pool = pool;
        this.counters = counters;
    }

    /** Does a bounded amount of work. Staged copies are written by the next flush. */
    @HotPath
    int doWork() {
        int work = 0;
        while (segments.firstSequence() < syncedSequence()
                && oldestSegment().liveEntries() == 0
                && isDurablyObsolete()) {
            pool.recycle(segments.removeFirst());
            victim = null;
            obsoleteSegment = null;
            counters.increment(JournalCounter.RECYCLED_SEGMENTS);
            writer.publishSpaceUsage();
            work++;
        }
        if (firstStaged == next && shouldCopyForward()) {
            work += copyForward();
        }
        return work;
    }

    /** Called after a batch is written. Points the log indexes at the copies it contained. */
    @HotPath
    void onFlushed(long framePosition, long endPosition) {
        if (obsoleteAtPosition == NOT_WRITTEN) {
            obsoleteAtPosition = endPosition;
        }
        for (; firstStaged < next; firstStaged++) {
            if (offsets[firstStaged] >= 0) {
                groups[firstStaged].move(
                        indexes[firstStaged], positions[firstStaged], framePosition + offsets[firstStaged]);
            }
        }
    }

    /** Returns whether the snapshot marks, truncations and copies that made the oldest segment obsolete are on disk. */
    @HotPath
    private boolean isDurablyObsolete() {
        Segment oldest = oldestSegment();
        if (obsoleteSegment != oldest) {
            obsoleteSegment = oldest;
            obsoleteAtPosition = writer.frame().records() > 0 ? NOT_WRITTEN : writer.writtenPosition();
        }
        return obsoleteAtPosition != NOT_WRITTEN && writer.syncedPosition() >= obsoleteAtPosition;
    }

    @HotPath
    private Segment oldestSegment() {
        return segments.bySequence(segments.firstSequence());
    }

    /** Returns the sequence of the segment that contains the last synced byte. Its group state records are on disk. */
    @HotPath
    private long syncedSequence() {
        return segments.sequenceOf(writer.syncedPosition() - 1);
    }

    @HotPath
    private boolean shouldCopyForward() {
        long segmentCount = segments.lastSequence() - segments.firstSequence() + 1;
        if (segmentCount < MIN_SEGMENTS || segments.firstSequence() >= syncedSequence()) {
            return false;
        }
        long liveBytes = oldestSegment().liveBytes();
        boolean isSparse = liveBytes > 0 && liveBytes <= config.segmentBytes() / SPARSE_SEGMENT_DIVISOR;
        return isSparse
                || segmentCount * config.segmentBytes()
                        > config.maxAmplification() * Math.max(writer.liveBytes(), config.segmentBytes());
    }

    private int copyForward() {
        Segment oldest = oldestSegment();
        if (victim != oldest || next == count) {
            collectLiveEntries(oldest);
        }
        int budget = Math.min(writer.remainingEntryBytes() / 2, MAX_COPY_BYTES);
        int staged = 0;
        while (next < count) {
            GroupLog group = groups[next];
            long index = indexes[next];
            long position = group.contains(index) ? group.index().position(index) : LogIndex.NULL_POSITION;
            offsets[next] = -1;
            if (position > 0 && segments.sequenceOf(position) == oldest.sequence()) {
                int length = group.index().length(index);
                // An entry that exceeds any budget is copied on its own.
                boolean isOversized = align(length) > MAX_COPY_BYTES;
                int available = isOversized && staged == 0 ? writer.remainingEntryBytes() - MAX_COPY_BYTES : budget;
                // A copy gets a new checksum, which would hide corruption.
                if (!group.mayMove(index) || available < align(length) || !group.verify(index)) {
                    break;
                }
                budget -= align(length);
                offsets[next] = stage(oldest.buffer(), segments.offsetOf(position), length);
                counters.add(JournalCounter.MOVED_BYTES, align(length));
                staged++;
            }
            next++;
        }
        return staged;
    }

    private int stage(DirectBuffer source, int record, int length) {
        return writer.frame()
                .stage(
                        RecordDescriptor.types(ENTRY, RecordDescriptor.entryType(source, record)),
                        RecordDescriptor.groupId(source, record),
                        RecordDescriptor.term(source, record),
                        RecordDescriptor.index(source, record),
                        source,
                        record + HEADER_LENGTH,
                        length - HEADER_LENGTH);
    }

    /** Collects the live entries of the oldest segment. */
    private void collectLiveEntries(Segment oldest) {
        victim = oldest;
        int live = oldest.liveEntries();
        groups = new GroupLog[live];
        indexes = new long[live];
        positions = new long[live];
        offsets = new int[live];
        count = 0;
        next = 0;
        firstStaged = 0;
        for (GroupLog group : writer.groups()) {
            for (long index = group.firstIndex(); index <= group.lastIndex() && count < live; index++) {
                long position = group.index().position(index);
                if (position > 0 && segments.sequenceOf(position) == oldest.sequence()) {
                    groups[count] = group;
                    indexes[count] = index;
                    positions[count] = position;
                    count++;
                }
            }
        }
    }
}
