package io.grape.raft.journal;

import static io.grape.raft.journal.record.RecordDescriptor.FRAME_OVERHEAD;
import static io.grape.raft.journal.record.RecordDescriptor.GROUP_STATE_LENGTH;
import static io.grape.raft.journal.record.RecordDescriptor.HARD_STATE_LENGTH;
import static io.grape.raft.journal.record.RecordDescriptor.HEADER_LENGTH;
import static io.grape.raft.journal.record.RecordDescriptor.align;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.FaultException;
import io.grape.platform.Counters;
import io.grape.platform.HotPath;
import io.grape.platform.file.JournalFile;
import io.grape.raft.journal.record.BatchFrame;
import io.grape.raft.journal.record.RecordDescriptor;
import io.grape.raft.journal.record.RecordVerifier;
import io.grape.raft.journal.segment.Segment;
import io.grape.raft.journal.segment.SegmentDescriptor;
import io.grape.raft.journal.segment.SegmentPool;
import io.grape.raft.journal.segment.SegmentTable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.agrona.BitUtil;
import org.agrona.collections.Int2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Writes the staged records of all groups as one frame in a single write, rolling to a new segment when the current
 * one is full.
 *
 * <p>Confined to the pipeline thread unless noted; {@link #writtenPosition()} and {@link #syncedPosition()} are
 * thread-safe.
 */
final class JournalWriter {
    /** Restated groups may take 1/N of the free part of a batch. */
    private static final int RESTATE_BATCH_DIVISOR = 8;

    private final JournalConfig config;
    private final SegmentTable segments;
    private final JournalBackEnd backEnd;
    private final IoFailureLatch failureLatch = new IoFailureLatch();
    private final BatchFrame frame;
    private final SegmentRepair repair;
    private final RecordVerifier verifier = new RecordVerifier();
    private final Counters<JournalCounter> counters = new Counters<>(JournalCounter.class);
    private final Int2ObjectHashMap<GroupLog> groups = new Int2ObjectHashMap<>();
    private GroupLog[] dirty = new GroupLog[16];
    private int dirtyCount;
    private long liveBytes;
    private @Nullable SegmentPool pool;
    private @Nullable SegmentRecycler recycler;
    private @Nullable Segment segment;
    private int offset;
    private long nextOrdinal;
    private int journalSalt;
    private boolean isRollRequested;
    /** End position of the last frame written since startup. Initially the synced position. */
    private long lastFrameEnd;

    private volatile long writtenPosition;
    private volatile long requestedSyncPosition;
    private volatile long syncedPosition;

    JournalWriter(JournalConfig config, SegmentTable segments) {
        this.config = config;
        this.segments = segments;
        this.repair = new SegmentRepair(segments);
        this.backEnd = config.backEnd();
        this.frame = new BatchFrame(config.maxBatchBytes(), config.salt());
        this.journalSalt = config.salt();
    }

    /** Resumes writing where recovery ended, or starts the first segment of a new journal. */
    void start(SegmentPool segmentPool, JournalRecovery.Tail tail) {
        pool = segmentPool;
        recycler = new SegmentRecycler(config, this, segments, segmentPool, counters);
        nextOrdinal = tail.nextOrdinal();
        syncedPosition =
                segments.positionOf(tail.segment() == null ? 0 : tail.segment().sequence(), 0);
        lastFrameEnd = syncedPosition;
        if (tail.segment() == null) {
            segment = nextSegment();
            offset = SegmentDescriptor.HEADER_LENGTH;
        } else {
            segment = tail.segment();
            offset = tail.offset();
            journalSalt = tail.journalSalt();
            if (offset == SegmentDescriptor.HEADER_LENGTH && segment.sequence() > 0) {
                // The roll to this segment was torn. Rewrite the group states that later recoveries depend on.
                writeGroupStates(segment);
            }
            if (!tail.corruptions().isEmpty()) {
                // Roll so that the groups' repair state is recorded first and the corrupt segment is left untouched.
                roll();
            }
        }
        writtenPosition = segments.positionOf(segment.sequence(), offset);
        publishSpaceUsage();
    }

    BatchFrame frame() {
        return frame;
    }

    SegmentTable segments() {
        return segments;
    }

    Iterable<GroupLog> groups() {
        return groups.values();
    }

    GroupLog group(int groupId) {
        GroupLog group = groups.get(groupId);
        return group != null ? group : addGroup(groupId);
    }

    private GroupLog addGroup(int groupId) {
        checkCapacityForStates(align(GROUP_STATE_LENGTH));
        GroupLog added = new GroupLog(groupId, this);
        groups.put(groupId, added);
        return added;
    }

    /**
     * Rejects a new group or incarnation record if all state records and a full batch would no longer fit in one
     * segment.
     */
    void checkCapacityForStates(int additionalBytes) {
        int requiredBytes = SegmentDescriptor.HEADER_LENGTH + statesLength() + additionalBytes + config.maxBatchBytes();
        if (requiredBytes > config.segmentBytes()) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "journal.segmentBytes " + config.segmentBytes() + " is too small for " + (groups.size() + 1)
                            + " groups plus a batch of " + config.maxBatchBytes() + " bytes");
        }
    }

    private int statesLength() {
        int length = FRAME_OVERHEAD;
        for (GroupLog group : groups.values()) {
            length += align(GROUP_STATE_LENGTH) + group.incarnationRecords().writtenLength();
        }
        return length;
    }

    /** Rejects an entry that is too large, or that would leave no space in the batch for every group's hard state. */
    @HotPath
    void checkCapacityForEntry(int length) {
        failureLatch.check();
        if (length > config.maxEntryBytes()) {
            throw entryTooLarge(length);
        }
        if (remainingEntryBytes() < align(HEADER_LENGTH + length)) {
            throw batchFull(length);
        }
    }

    /** Returns the bytes still available for entries in this batch, including headers. */
    @HotPath
    int remainingEntryBytes() {
        return frame.remaining() - groups.size() * align(HARD_STATE_LENGTH);
    }

    /** Rejects a non-entry record that does not fit in the batch. */
    @HotPath
    void checkCapacity(int recordLength) {
        failureLatch.check();
        if (frame.remaining() < align(recordLength)) {
            throw batchFull(recordLength);
        }
    }

    @HotPath
    void addDirty(GroupLog group) {
        if (dirtyCount == dirty.length) {
            dirty = Arrays.copyOf(dirty, dirtyCount * 2);
        }
        dirty[dirtyCount++] = group;
    }

    @HotPath
    long flush() {
        failureLatch.check();
        if (frame.records() == 0) {
            return writtenPosition;
        }
        Segment target = currentSegment();
        if (willRollSegment()) {
            // Cleared first, so that writing continues in this segment if the disk has no space for another.
            isRollRequested = false;
            Segment previous = target;
            target = roll();
            // The new segment may have been created in a directory that replaced the journal's.
            checkInPlace(previous);
        }
        long framePosition = segments.positionOf(target.sequence(), offset);
        writeFrame(target, frame);
        if (config.syncPolicy() != SyncPolicy.FORCE) {
            checkInPlace(target);
        }
        for (int i = 0; i < dirtyCount; i++) {
            dirty[i].onFlushed(framePosition, target);
        }
        dirtyCount = 0;
        if (recycler != null) {
            recycler.onFlushed(framePosition, segments.positionOf(target.sequence(), offset));
        }
        counters.increment(JournalCounter.BATCHES);
        counters.add(JournalCounter.WRITTEN_BYTES, frame.frameLength());
        frame.clear();
        publishSpaceUsage();
        long position = segments.positionOf(target.sequence(), offset);
        writtenPosition = position;
        return position;
    }

    /** Returns whether the staged batch goes to a new segment. */
    @HotPath
    boolean willRollSegment() {
        return isRollRequested || frame.frameLength() > config.segmentBytes() - offset;
    }

    /** Makes the next flush start a new segment, unless the disk is full. */
    void requestRoll() {
        isRollRequested = pool != null && pool.availability() != SegmentPool.Availability.DISK_FULL;
        if (isRollRequested && frame.records() == 0) {
            frame.stage(RecordDescriptor.FILLER, 0, 0, 0, HEADER_LENGTH);
        }
    }

    /** See {@link Journal#restateGroups}. */
    void restateGroups() {
        if (groups.size() * align(GROUP_STATE_LENGTH) <= remainingEntryBytes() / RESTATE_BATCH_DIVISOR) {
            for (GroupLog group : groups.values()) {
                group.restate();
            }
        }
    }

    /** See {@link SegmentRepair#report}. Thread-safe. */
    void reportCorruption(long position) {
        repair.report(position);
    }

    /** Returns the verifier of the pipeline thread. */
    RecordVerifier verifier() {
        return verifier;
    }

    /** Performs a bounded amount of segment recycling. */
    @HotPath
    int maintain() {
        failureLatch.check();
        repair.poll(this);
        return recycler == null ? 0 : recycler.doWork();
    }

    /** Adjusts a segment's live entry and byte counts. The deltas may be negative. */
    @HotPath
    void addLive(Segment target, int entries, long bytes) {
        target.addLive(entries, bytes);
        liveBytes += bytes;
    }

    /** Returns the total size of the entry records that are still part of a log. */
    long liveBytes() {
        return liveBytes;
    }

    Counters<JournalCounter> counters() {
        return counters;
    }

    @HotPath
    void publishSpaceUsage() {
        long segmentCount = segments.lastSequence() - segments.firstSequence() + 1;
        counters.set(JournalCounter.LIVE_BYTES, liveBytes);
        counters.set(JournalCounter.SEGMENTS, segmentCount);
        counters.set(JournalCounter.JOURNAL_BYTES, segmentCount * config.segmentBytes());
    }

    /** Returns the bytes between the last batch and the segment's end. */
    @HotPath
    int remainingSegmentBytes() {
        return config.segmentBytes() - offset;
    }

    /** Returns the position after the last written byte. */
    long writtenPosition() {
        return writtenPosition;
    }

    /** Returns the position before which everything is on disk. */
    long syncedPosition() {
        return syncedPosition;
    }

    /** Returns the position before which all data is as durable as the sync policy requires. */
    long durablePosition() {
        return config.syncPolicy() == SyncPolicy.FORCE ? syncedPosition : writtenPosition;
    }

    /** Asks for a sync of what has been written, whatever the policy. */
    void requestSync() {
        requestedSyncPosition = writtenPosition;
    }

    /** Returns whether the journal has moved to a new segment since the last sync, or one was requested. Thread-safe. */
    boolean needsSync() {
        return syncedPosition < requestedSyncPosition
                || segments.sequenceOf(syncedPosition) < segments.sequenceOf(writtenPosition - 1);
    }

    /** Makes all preceding writes durable. Called on the sync thread. */
    void sync() {
        failureLatch.check();
        long to = writtenPosition;
        long from = syncedPosition;
        if (from >= to) {
            return;
        }
        long last = segments.sequenceOf(to - 1);
        for (long sequence = segments.sequenceOf(from); sequence <= last; sequence++) {
            int start = sequence == segments.sequenceOf(from) ? segments.offsetOf(from) : 0;
            int end = sequence == last ? segments.offsetOf(to - 1) + 1 : config.segmentBytes();
            Segment target = segments.bySequence(sequence);
            try {
                backEnd.sync(target, start, end);
            } catch (IOException e) {
                throw failureLatch.recordFailure(
                        "syncing journal segment " + target.path() + " failed; the node must stop", e);
            }
            if (config.syncPolicy() == SyncPolicy.FORCE) {
                checkInPlace(target);
            }
        }
        syncedPosition = to;
    }

    /** A deleted file still accepts writes and syncs, but a restart would not find them. Precedes every acknowledgement. */
    private void checkInPlace(Segment target) {
        try {
            if (!target.file().isInPlace()) {
                throw new IOException("it was deleted, moved or replaced while the node was running");
            }
        } catch (IOException e) {
            throw failureLatch.recordFailure(
                    "the data directory has lost " + target.path()
                            + "; put the directory back and restart the node, or rebuild it from its peers or a backup",
                    e);
        }
    }

    private Segment roll() {
        Segment next = nextSegment();
        segment = next;
        offset = SegmentDescriptor.HEADER_LENGTH;
        writeGroupStates(next);
        return next;
    }

    private Segment nextSegment() {
        SegmentPool source = pool;
        if (source == null) {
            throw notStarted();
        }
        Segment next = source.take();
        long sequence = segments.lastSequence() + 1;
        int salt = SegmentDescriptor.saltOf(sequence, journalSalt);
        next.assign(sequence, salt);
        SegmentDescriptor.Header header = new SegmentDescriptor.Header(
                SegmentDescriptor.FORMAT_VERSION,
                salt,
                sequence,
                config.segmentBytes(),
                config.nodeId(),
                config.pipelineId(),
                nextOrdinal);
        write(next, 0, header.encode());
        segments.add(next);
        return next;
    }

    /**
     * Writes the state of every group at the start of a segment, so that recovering it does not depend on earlier
     * segments.
     */
    private void writeGroupStates(Segment target) {
        if (groups.isEmpty()) {
            return;
        }
        BatchFrame states = new BatchFrame(statesLength(), config.salt());
        for (GroupLog group : groups.values()) {
            group.written().stage(states, group.groupId(), group.written().repairStatus());
            group.incarnationRecords().stageWritten(states);
        }
        writeFrame(target, states);
    }

    /**
     * Writes the next frame. A frame written before its predecessor is synced is flagged, because a power failure may
     * persist it and tear the predecessor. The presence of an unflagged frame proves that all earlier data was
     * durable.
     */
    @HotPath
    private void writeFrame(Segment target, BatchFrame source) {
        long synced = syncedPosition;
        int ackMode = synced >= lastFrameEnd && config.syncPolicy() == SyncPolicy.FORCE
                ? RecordDescriptor.ACKNOWLEDGED_ON_SYNC
                : RecordDescriptor.ACKNOWLEDGED_ON_WRITE;
        int length = source.frameLength();
        ByteBuffer sealed = source.seal(nextOrdinal, target.salt(), ackMode, synced);
        source.pad(pagePadding(offset + length));
        write(target, offset, sealed);
        nextOrdinal++;
        offset += length;
        target.setEnd(offset);
        lastFrameEnd = segments.positionOf(target.sequence(), offset);
    }

    /**
     * Returns the padding from the end of a frame to the end of its last page, or 0 if an earlier frame already
     * touched that page. Writing the whole page avoids a blocking read-modify-write when the page is not in the page
     * cache.
     */
    @HotPath
    private int pagePadding(int end) {
        int pageEnd = BitUtil.align(end, JournalFile.PAGE_BYTES);
        return offset > pageEnd - JournalFile.PAGE_BYTES ? 0 : pageEnd - end;
    }

    @HotPath
    private void write(Segment target, int writeOffset, ByteBuffer bytes) {
        try {
            backEnd.write(target, writeOffset, bytes);
        } catch (IOException e) {
            throw writeFailed(target, writeOffset, e);
        }
    }

    private FaultException writeFailed(Segment target, int writeOffset, IOException cause) {
        return failureLatch.recordFailure(
                "writing journal segment " + target.path() + " at " + writeOffset + " failed", cause);
    }

    @HotPath
    private Segment currentSegment() {
        Segment active = segment;
        if (active == null) {
            throw notStarted();
        }
        return active;
    }

    private static IllegalStateException notStarted() {
        return new IllegalStateException("the journal was not started");
    }

    private GrapeException entryTooLarge(int length) {
        return new GrapeException(
                ErrorCode.MESSAGE_TOO_LARGE,
                "entry of " + length + " bytes exceeds journal.maxEntryBytes " + config.maxEntryBytes());
    }

    private GrapeException batchFull(int length) {
        return new GrapeException(
                ErrorCode.BACK_PRESSURE,
                "journal batch has no space for " + length + " more bytes (" + frame.frameLength()
                        + " staged, journal.maxBatchBytes is " + config.maxBatchBytes() + "); flush first");
    }
}
