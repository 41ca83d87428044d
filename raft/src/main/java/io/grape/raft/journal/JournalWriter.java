package io.grape.raft.journal;

import static io.grape.raft.journal.record.RecordDescriptor.FRAME_OVERHEAD;
import static io.grape.raft.journal.record.RecordDescriptor.GROUP_STATE_LENGTH;
import static io.grape.raft.journal.record.RecordDescriptor.HARD_STATE_LENGTH;
import static io.grape.raft.journal.record.RecordDescriptor.HEADER_LENGTH;
import static io.grape.raft.journal.record.RecordDescriptor.align;

import io.grape.codecs.FaultException;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;
import io.grape.platform.file.JournalFile;
import io.grape.raft.journal.record.BatchFrame;
import io.grape.raft.journal.record.RecordDescriptor;
import io.grape.raft.journal.segment.AppendBackEnd;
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
 * <p>Confined to the pipeline thread unless noted; {@link #writtenPosition()} and {@link #forcedPosition()} are
 * thread-safe.
 */
final class JournalWriter {
    private final JournalConfig config;
    private final SegmentTable segments;
    private final AppendBackEnd backEnd;
    private final Poison poison;
    private final BatchFrame frame;
    private final JournalCounters counters = new JournalCounters();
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
    /** End position of the last frame written since startup. Initially the synced position. */
    private long lastFrameEnd;

    private volatile long writtenPosition;
    private volatile long forcedPosition;

    JournalWriter(JournalConfig config, SegmentTable segments, Poison poison) {
        this.config = config;
        this.segments = segments;
        this.backEnd = config.backEnd().newAppender();
        this.poison = poison;
        this.frame = new BatchFrame(config.maxBatchBytes(), config.salt());
        this.journalSalt = config.salt();
    }

    /** Resumes writing where recovery ended, or starts the first segment of a new journal. */
    void start(SegmentPool segmentPool, JournalRecovery.Tail tail) {
        pool = segmentPool;
        recycler = new SegmentRecycler(config, this, segments, segmentPool, counters);
        nextOrdinal = tail.nextOrdinal();
        forcedPosition =
                segments.positionOf(tail.segment() == null ? 0 : tail.segment().sequence(), 0);
        lastFrameEnd = forcedPosition;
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
            if (!tail.damages().isEmpty()) {
                // Roll so that the groups' repair state is recorded first and the corrupt segment is left untouched.
                roll();
            }
        }
        writtenPosition = segments.positionOf(segment.sequence(), offset);
        publishSpace();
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
        checkRoomForStates(align(GROUP_STATE_LENGTH));
        GroupLog added = new GroupLog(groupId, this);
        groups.put(groupId, added);
        return added;
    }

    /**
     * Rejects a new group or incarnation record if all state records and a full batch would no longer fit in one
     * segment.
     */
    void checkRoomForStates(int moreBytes) {
        int needed = SegmentDescriptor.HEADER_LENGTH + statesLength() + moreBytes + config.maxBatchBytes();
        if (needed > config.segmentBytes()) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "journal.segmentBytes " + config.segmentBytes() + " is too small for " + (groups.size() + 1) + " groups plus a batch of " + config.maxBatchBytes() + " bytes");
        }
    }

    private int statesLength() {
        int length = FRAME_OVERHEAD;
        for (GroupLog group : groups.values()) {
            length += align(GROUP_STATE_LENGTH) + group.groupLives().writtenLength();
        }
        return length;
    }

    /** Rejects an entry that is too large, or that would leave no space in the batch for every group's hard state. */
    @HotPath
    void checkRoomForEntry(int length) {
        poison.check();
        if (length > config.maxEntryBytes()) {
            throw tooLong(length);
        }
        if (entryRoom() < align(HEADER_LENGTH + length)) {
            throw full(length);
        }
    }

    /** Returns the bytes still available for entries in this batch, including headers. */
    @HotPath
    int entryRoom() {
        return frame.remaining() - groups.size() * align(HARD_STATE_LENGTH);
    }

    /** Rejects a non-entry record that does not fit in the batch. */
    @HotPath
    void checkRoom(int recordLength) {
        poison.check();
        if (frame.remaining() < align(recordLength)) {
            throw full(recordLength);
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
        poison.check();
        if (frame.records() == 0) {
            return writtenPosition;
        }
        Segment target = current();
        if (beginsSegment()) {
            target = roll();
        }
        long framePosition = segments.positionOf(target.sequence(), offset);
        writeFrame(target, frame);
        for (int i = 0; i < dirtyCount; i++) {
            dirty[i].onFlushed(framePosition, target);
        }
        dirtyCount = 0;
        if (recycler != null) {
            recycler.onFlushed(framePosition, segments.positionOf(target.sequence(), offset));
        }
        counters.countBatch(frame.frameLength());
        frame.clear();
        publishSpace();
        long position = segments.positionOf(target.sequence(), offset);
        writtenPosition = position;
        return position;
    }

    /** Returns whether the staged batch does not fit in the current segment. */
    @HotPath
    boolean beginsSegment() {
        return frame.frameLength() > config.segmentBytes() - offset;
    }

    /** Performs a bounded amount of segment recycling. */
    @HotPath
    int maintain() {
        poison.check();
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

    JournalCounters counters() {
        return counters;
    }

    @HotPath
    void publishSpace() {
        long kept = segments.lastSequence() - segments.firstSequence() + 1;
        counters.space(liveBytes, kept, config.segmentBytes());
    }

    /** Returns the bytes between the last batch and the segment's end. */
    @HotPath
    int segmentRoom() {
        return config.segmentBytes() - offset;
    }

    /** Returns the position after the last written byte. */
    long writtenPosition() {
        return writtenPosition;
    }

    /** Returns the position before which everything is on disk. */
    long forcedPosition() {
        return forcedPosition;
    }

    /** Returns the position before which all data is as durable as the sync policy requires. */
    long durablePosition() {
        return config.syncPolicy() == SyncPolicy.FORCE ? forcedPosition : writtenPosition;
    }

    /** Makes all preceding writes durable. Called on the sync thread. */
    void force() {
        poison.check();
        long to = writtenPosition;
        long from = forcedPosition;
        if (from >= to) {
            return;
        }
        long last = segments.sequenceOf(to - 1);
        for (long sequence = segments.sequenceOf(from); sequence <= last; sequence++) {
            int begin = sequence == segments.sequenceOf(from) ? segments.offsetOf(from) : 0;
            int end = sequence == last ? segments.offsetOf(to - 1) + 1 : config.segmentBytes();
            Segment forced = segments.bySequence(sequence);
            try {
                backEnd.force(forced, begin, end);
            } catch (IOException e) {
                throw poison.strike("syncing journal segment " + forced.path() + " failed; the node must stop", e);
            }
        }
        forcedPosition = to;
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
            throw new IllegalStateException("the journal was not started");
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
            group.written().stage(states, group.groupId(), group.written().repairMark());
            group.groupLives().stageWritten(states);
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
        long forced = forcedPosition;
        int acknowledged = forced >= lastFrameEnd && config.syncPolicy() == SyncPolicy.FORCE
                ? RecordDescriptor.ACKNOWLEDGED_ON_FORCE
                : RecordDescriptor.ACKNOWLEDGED_ON_WRITE;
        int length = source.frameLength();
        ByteBuffer sealed = source.seal(nextOrdinal, target.salt(), acknowledged, forced);
        source.pad(restOfNewPage(offset + length));
        write(target, offset, sealed);
        nextOrdinal++;
        offset += length;
        lastFrameEnd = segments.positionOf(target.sequence(), offset);
    }

    /**
     * Returns the padding from the end of a frame to the end of its last page, or 0 if an earlier frame already
     * touched that page. Writing the whole page avoids a blocking read-modify-write when the page is not in the page
     * cache.
     */
    @HotPath
    private int restOfNewPage(int end) {
        int pageEnd = BitUtil.align(end, JournalFile.PAGE_BYTES);
        return offset > pageEnd - JournalFile.PAGE_BYTES ? 0 : pageEnd - end;
    }

    @HotPath
    private void write(Segment target, int at, ByteBuffer bytes) {
        try {
            backEnd.write(target, at, bytes);
        } catch (IOException e) {
            throw writeFailed(target, at, e);
        }
    }

    private FaultException writeFailed(Segment target, int at, IOException cause) {
        return poison.strike("writing journal segment " + target.path() + " at " + at + " failed", cause);
    }

    @HotPath
    private Segment current() {
        Segment known = segment;
        if (known == null) {
            throw notStarted();
        }
        return known;
    }

    private static IllegalStateException notStarted() {
        return new IllegalStateException("the journal was not started");
    }

    private GrapeException tooLong(int length) {
        return new GrapeException(
                ErrorCode.MESSAGE_TOO_LARGE,
                "entry of " + length + " bytes exceeds journal.maxEntryBytes " + config.maxEntryBytes());
    }

    private GrapeException full(int length) {
        return new GrapeException(
                ErrorCode.BACK_PRESSURE,
                "journal batch has no space for " + length + " more bytes (" + frame.frameLength() + " staged, journal.maxBatchBytes is " + config.maxBatchBytes() + "); flush first");
    }
}
