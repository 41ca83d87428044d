package io.grape.raft.journal;

import static io.grape.raft.journal.record.RecordDescriptor.ENTRY;
import static io.grape.raft.journal.record.RecordDescriptor.GROUP_STATE_LENGTH;
import static io.grape.raft.journal.record.RecordDescriptor.HARD_STATE;
import static io.grape.raft.journal.record.RecordDescriptor.HARD_STATE_LENGTH;
import static io.grape.raft.journal.record.RecordDescriptor.HEADER_LENGTH;
import static io.grape.raft.journal.record.RecordDescriptor.INCARNATION_LENGTH;
import static io.grape.raft.journal.record.RecordDescriptor.INDEX_OFFSET;
import static io.grape.raft.journal.record.RecordDescriptor.MARK_LAST_INDEX_OFFSET;
import static io.grape.raft.journal.record.RecordDescriptor.REPAIRED;
import static io.grape.raft.journal.record.RecordDescriptor.SNAPSHOT_MARK;
import static io.grape.raft.journal.record.RecordDescriptor.SNAPSHOT_MARK_LENGTH;
import static io.grape.raft.journal.record.RecordDescriptor.TERM_OFFSET;
import static io.grape.raft.journal.record.RecordDescriptor.TRUNCATION;
import static io.grape.raft.journal.record.RecordDescriptor.VOTED_FOR_OFFSET;
import static io.grape.raft.journal.record.RecordDescriptor.align;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.FaultException;
import io.grape.platform.HotPath;
import io.grape.raft.core.HardState;
import io.grape.raft.core.RaftLog;
import io.grape.raft.core.identity.IncarnationTable;
import io.grape.raft.journal.record.RecordDescriptor;
import io.grape.raft.journal.record.RecordVerifier;
import io.grape.raft.journal.segment.Segment;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * One Raft group's view of the journal: its log and hard state, both staged and written.
 *
 * <p>Confined to the pipeline thread, except that one other thread may call {@link #read} for entries at or below a
 * commit index that the pipeline thread published with release/acquire ordering. Reads and writes do not allocate,
 * apart from an occasional index chunk as the log grows.
 *
 * <p>Invariants: {@code 0 <= markIndex <= lastIndex}; terms never decrease; committed entries are never truncated.
 */
public final class GroupLog implements RaftLog {
    private static final int NOT_STAGED = -1;

    private final int groupId;
    private final JournalWriter writer;
    private final LogIndex index = new LogIndex();
    private final GroupState current = new GroupState();
    private final GroupState written = new GroupState();
    private final IncarnationRecords incarnationRecords;
    private long firstStaged = Long.MAX_VALUE;
    private int stagedHardState = NOT_STAGED;
    private long appliedIndex;
    private long suspectThrough;
    private long suspectPosition;
    private boolean dirty;

    GroupLog(int groupId, JournalWriter writer) {
        this.groupId = groupId;
        this.writer = writer;
        this.incarnationRecords = new IncarnationRecords(groupId);
    }

    /** Returns the group id. */
    public int groupId() {
        return groupId;
    }

    @Override
    @HotPath
    public long firstIndex() {
        return current.markIndex + 1;
    }

    @Override
    @HotPath
    public long lastIndex() {
        return current.lastIndex;
    }

    @Override
    @HotPath
    public long termAt(long entryIndex) {
        if (entryIndex == current.markIndex) {
            return current.markTerm;
        }
        return contains(entryIndex) ? index.term(entryIndex) : NULL_TERM;
    }

    @Override
    @HotPath
    public short entryTypeAt(long entryIndex) {
        long position = checkedPosition(entryIndex);
        return RecordDescriptor.entryType(bufferOf(position), offsetOf(position));
    }

    @Override
    @HotPath
    public int payloadLengthAt(long entryIndex) {
        if (!contains(entryIndex)) {
            throw outOfRange(entryIndex);
        }
        return index.length(entryIndex) - HEADER_LENGTH;
    }

    @Override
    @HotPath
    public boolean verify(long entryIndex) {
        return verify(entryIndex, checkedPosition(entryIndex), writer.verifier());
    }

    @HotPath
    private boolean verify(long entryIndex, long position, RecordVerifier verifier) {
        if (position < 0) {
            // A staged entry has no checksum yet.
            return true;
        }
        Segment segment = writer.segments().at(position);
        boolean isIntact =
                verifier.isIntact(segment.buffer(), offsetOf(position), index.length(entryIndex), segment.salt());
        if (!isIntact) {
            writer.reportCorruption(position);
        }
        return isIntact;
    }

    /**
     * Returns the last index that may keep a corrupt or purged segment in use. While it is at least {@link #firstIndex}, the owner
     * should take a checkpoint and compact the log.
     */
    @HotPath
    public long suspectThrough() {
        return Math.min(suspectThrough, current.lastIndex);
    }

    /** Marks all entries as suspect because the journal before a position is corrupt or being erased. Idempotent. */
    void markSuspect(long position) {
        if (position > suspectPosition && !current.underRepair) {
            suspectPosition = position;
            suspectThrough = current.lastIndex;
        }
    }

    @Override
    @HotPath
    public int copyPayload(long entryIndex, MutableDirectBuffer target, int targetOffset) {
        long position = checkedPosition(entryIndex);
        DirectBuffer source = bufferOf(position);
        int record = offsetOf(position);
        int length = RecordDescriptor.length(source, record) - HEADER_LENGTH;
        target.putBytes(targetOffset, source, record + HEADER_LENGTH, length);
        return length;
    }

    /**
     * Wraps {@code entry} around the entry at the given index. See the class comment for use from a second thread.
     *
     * @throws FaultException DATA_CORRUPT if the entry fails its checksum
     * @throws IllegalStateException if the entry is not at its indexed position
     */
    @HotPath
    public void read(long entryIndex, LogEntry entry) {
        long position = index.position(entryIndex);
        if (position == LogIndex.NULL_POSITION) {
            throw positionMismatch(entryIndex, position);
        }
        DirectBuffer source = bufferOf(position);
        int record = offsetOf(position);
        if (!verify(entryIndex, position, entry.verifier)) {
            throw corruptEntry(entryIndex, position);
        }
        if (RecordDescriptor.index(source, record) != entryIndex
                || RecordDescriptor.groupId(source, record) != groupId) {
            throw positionMismatch(entryIndex, position);
        }
        entry.wrap(source, record);
    }

    /** Returns the term of an entry without reading the journal. A second thread may use it like {@link #read}. */
    public long readTerm(long entryIndex) {
        return index.term(entryIndex);
    }

    /**
     * Stages an entry. Its index must directly follow the last entry's, and its term must not be lower.
     *
     * @throws io.grape.codecs.GrapeException MESSAGE_TOO_LARGE if the payload exceeds the limit; BACK_PRESSURE if the
     *     batch is full, in which case the caller retries after a flush. Nothing is staged in either case.
     */
    @Override
    @HotPath
    public void append(long entryIndex, long term, short entryType, DirectBuffer payload, int offset, int length) {
        if (entryIndex != current.lastIndex + 1 || term < current.lastTerm) {
            throw outOfOrder(entryIndex, term);
        }
        writer.checkCapacityForEntry(length);
        int staged = writer.frame()
                .stage(RecordDescriptor.types(ENTRY, entryType), groupId, term, entryIndex, payload, offset, length);
        index.put(entryIndex, ~(long) staged, term);
        index.length(entryIndex, HEADER_LENGTH + length);
        current.lastIndex = entryIndex;
        current.lastTerm = term;
        firstStaged = Math.min(firstStaged, entryIndex);
        markDirty();
    }

    @Override
    @HotPath
    public void truncateFrom(long entryIndex) {
        if (entryIndex <= current.commitIndex || entryIndex <= current.markIndex) {
            throw belowCommit(entryIndex);
        }
        if (entryIndex > current.lastIndex) {
            return;
        }
        writer.checkCapacity(HEADER_LENGTH);
        long lastTerm = termAt(entryIndex - 1);
        writer.frame().stage(TRUNCATION, groupId, lastTerm, entryIndex, HEADER_LENGTH);
        releaseLive(entryIndex, current.lastIndex);
        current.lastIndex = entryIndex - 1;
        current.lastTerm = lastTerm;
        markDirty();
    }

    @Override
    @HotPath
    public void hardState(long term, int votedFor, long commitIndex) {
        if (term < current.term || commitIndex < current.commitIndex) {
            throw hardStateRegression(term, commitIndex);
        }
        if (term == current.term && votedFor == current.votedFor && commitIndex == current.commitIndex) {
            return;
        }
        if (stagedHardState == NOT_STAGED) {
            writer.checkCapacity(HARD_STATE_LENGTH);
            stagedHardState = writer.frame().stage(HARD_STATE, groupId, 0, 0, HARD_STATE_LENGTH);
        }
        // Batches are recovered atomically, so one record per batch is enough and is overwritten with the latest state.
        writer.frame().putLong(stagedHardState, TERM_OFFSET, term);
        writer.frame().putLong(stagedHardState, INDEX_OFFSET, commitIndex);
        writer.frame().putInt(stagedHardState, VOTED_FOR_OFFSET, votedFor);
        writer.frame().putInt(stagedHardState, VOTED_FOR_OFFSET + Integer.BYTES, 0);
        current.term = term;
        current.votedFor = votedFor;
        current.commitIndex = commitIndex;
        markDirty();
    }

    /**
     * Stages a node's storage id, incarnation and state.
     *
     * @throws io.grape.codecs.GrapeException INVALID_CONFIGURATION if the state records of all groups no longer fit
     *     in a segment
     */
    @Override
    public void recordIncarnation(int nodeId, long storageId, long incarnation, int state) {
        writer.checkCapacity(INCARNATION_LENGTH);
        writer.checkCapacityForStates(align(INCARNATION_LENGTH));
        incarnationRecords.stage(writer.frame(), nodeId, storageId, incarnation, state);
        markDirty();
    }

    @Override
    public IncarnationTable incarnations() {
        return incarnationRecords.current();
    }

    @Override
    public boolean areIncarnationsDurable() {
        return incarnationRecords.areDurable(writer.durablePosition());
    }

    /** Returns the persistent form of the incarnation table, for segment rolls and replay. */
    IncarnationRecords incarnationRecords() {
        return incarnationRecords;
    }

    /**
     * Stages a snapshot mark, which discards the log up to and including the given index. If the log contains an
     * entry with that index and term, later entries are retained; otherwise the snapshot replaces the whole log
     * (Raft, section 7).
     *
     * <p>The caller guarantees that the snapshot is durable and that no thread still reads the discarded entries.
     */
    @Override
    public void compactTo(long entryIndex, long term) {
        if (entryIndex <= current.markIndex) {
            return;
        }
        writer.checkCapacity(SNAPSHOT_MARK_LENGTH);
        boolean retainsSuffix = termAt(entryIndex) == term;
        int mark = writer.frame().stage(SNAPSHOT_MARK, groupId, term, entryIndex, SNAPSHOT_MARK_LENGTH);
        writer.frame().putLong(mark, MARK_LAST_INDEX_OFFSET, retainsSuffix ? current.lastIndex : entryIndex);
        releaseLive(firstIndex(), retainsSuffix ? entryIndex : current.lastIndex);
        applyMark(entryIndex, term, retainsSuffix ? current.lastIndex : entryIndex);
        markDirty();
    }

    /**
     * Declares that only the pipeline thread still reads entries up to the given index. Entries between this index
     * and the commit index are never copied forward, so a group that does not call this method pins the segments that
     * contain its log.
     */
    @HotPath
    public void appliedThrough(long entryIndex) {
        appliedIndex = Math.max(appliedIndex, entryIndex);
    }

    /**
     * Returns whether the group lost records to corruption. Until {@link #markRepaired} is called it must not vote,
     * campaign or lead, because it may have lost a vote or acknowledged entries. It still accepts entries from a
     * leader.
     */
    @Override
    public boolean isUnderRepair() {
        return current.underRepair;
    }

    @Override
    public long repairThrough() {
        return current.repairThrough;
    }

    /**
     * Records that the state up to {@code through} is lost. The log is emptied and put under repair. No other thread
     * may be reading this log.
     */
    public void beginRepair(long through) {
        writer.checkCapacity(GROUP_STATE_LENGTH);
        releaseLive(firstIndex(), current.lastIndex);
        current.discardLog(through);
        index.reset();
        appliedIndex = 0;
        suspectThrough = 0;
        stageState(current.repairStatus());
    }

    /**
     * Stages the end of the repair. The commit index received from a leader must have reached {@link #repairThrough}.
     */
    @Override
    public void markRepaired() {
        if (!current.underRepair || current.commitIndex < current.repairThrough) {
            throw new IllegalStateException("cannot complete repair of group " + groupId + ": commit index "
                    + current.commitIndex + ", required " + current.repairThrough);
        }
        writer.checkCapacity(GROUP_STATE_LENGTH);
        current.underRepair = false;
        current.repairThrough = 0;
        stageState(REPAIRED);
    }

    /** Stages a record of the current state, which changes nothing. */
    void restate() {
        if (current.lastIndex > 0 && !current.underRepair) {
            stageState(RecordDescriptor.INTACT);
        }
    }

    /**
     * Stages the full group state. It supersedes earlier records, so a later hard state needs a new record after it.
     */
    private void stageState(int repair) {
        current.stage(writer.frame(), groupId, repair);
        stagedHardState = NOT_STAGED;
        markDirty();
    }

    /** Returns the most recently staged or recovered hard state, or {@code (0, -1, 0)} for a new group. */
    public HardState hardState() {
        return new HardState(current.term, current.votedFor, current.commitIndex);
    }

    /** Returns the last index that has been written, excluding staged entries. The apply thread may read up to it. */
    @HotPath
    public long writtenIndex() {
        return Math.min(current.lastIndex, firstStaged - 1);
    }

    /** Returns the group state as of the last flush. */
    GroupState written() {
        return written;
    }

    /** Returns the group state, including staged records. */
    GroupState current() {
        return current;
    }

    LogIndex index() {
        return index;
    }

    /** Called after the batch has been written to {@code segment} as a frame starting at {@code framePosition}. */
    @HotPath
    void onFlushed(long framePosition, Segment segment) {
        int entries = 0;
        long bytes = 0;
        for (long entryIndex = Math.max(firstStaged, current.markIndex + 1);
                entryIndex <= current.lastIndex;
                entryIndex++) {
            long position = index.position(entryIndex);
            if (position < 0) {
                index.put(entryIndex, framePosition + ~position, index.term(entryIndex));
                entries++;
                bytes += align(index.length(entryIndex));
            }
        }
        writer.addLive(segment, entries, bytes);
        written.set(current);
        incarnationRecords.onFlushed(framePosition);
        firstStaged = Long.MAX_VALUE;
        stagedHardState = NOT_STAGED;
        dirty = false;
    }

    /** Completes recovery: marks the replayed state as written and counts the live entries of each segment. */
    void onRecovered() {
        written.set(current);
        for (long entryIndex = firstIndex(); entryIndex <= current.lastIndex; entryIndex++) {
            long position = index.position(entryIndex);
            Segment segment = writer.segments().at(position);
            int length =
                    RecordDescriptor.length(segment.buffer(), writer.segments().offsetOf(position));
            index.length(entryIndex, length);
            writer.addLive(segment, 1, align(length));
        }
    }

    /** Updates the position of an entry that was copied forward, unless it has since been truncated or replaced. */
    @HotPath
    void move(long entryIndex, long from, long position) {
        if (!contains(entryIndex) || index.position(entryIndex) != from) {
            return;
        }
        releaseLive(entryIndex, entryIndex);
        index.put(entryIndex, position, index.term(entryIndex));
        writer.addLive(writer.segments().at(position), 1, align(index.length(entryIndex)));
    }

    /** Returns whether the entry may be relocated, which requires that no other thread can be reading it. */
    @HotPath
    boolean mayMove(long entryIndex) {
        return entryIndex <= appliedIndex || entryIndex > current.commitIndex;
    }

    @HotPath
    private void releaseLive(long from, long to) {
        for (long entryIndex = from; entryIndex <= to; entryIndex++) {
            long position = index.position(entryIndex);
            if (position > 0) {
                writer.addLive(writer.segments().at(position), -1, -align(index.length(entryIndex)));
            }
        }
    }

    void applyMark(long entryIndex, long term, long lastIndex) {
        if (lastIndex == entryIndex) {
            current.lastIndex = entryIndex;
            current.lastTerm = term;
        }
        current.markIndex = entryIndex;
        current.markTerm = term;
        index.discardBelow(entryIndex + 1);
    }

    @HotPath
    private void markDirty() {
        if (!dirty) {
            dirty = true;
            writer.addDirty(this);
        }
    }

    @HotPath
    boolean contains(long entryIndex) {
        return entryIndex > current.markIndex && entryIndex <= current.lastIndex;
    }

    @HotPath
    private long checkedPosition(long entryIndex) {
        if (!contains(entryIndex)) {
            throw outOfRange(entryIndex);
        }
        return index.position(entryIndex);
    }

    @HotPath
    private DirectBuffer bufferOf(long position) {
        return position < 0
                ? writer.frame().buffer()
                : writer.segments().at(position).buffer();
    }

    @HotPath
    private int offsetOf(long position) {
        return position < 0 ? (int) ~position : writer.segments().offsetOf(position);
    }

    private IllegalStateException outOfOrder(long entryIndex, long term) {
        return new IllegalStateException("group " + groupId + ": entry " + entryIndex + " of term " + term
                + " cannot follow entry " + current.lastIndex + " of term " + current.lastTerm);
    }

    private IllegalStateException belowCommit(long entryIndex) {
        return new IllegalStateException("group " + groupId + ": cannot truncate committed entries from index "
                + entryIndex + " (commit index " + current.commitIndex + ", snapshot index " + current.markIndex + ")");
    }

    private IllegalStateException hardStateRegression(long term, long commitIndex) {
        return new IllegalStateException("group " + groupId + ": hard state cannot go from term " + current.term
                + ", commit " + current.commitIndex + " back to " + term + ", " + commitIndex);
    }

    private IllegalStateException outOfRange(long entryIndex) {
        return new IllegalStateException("group " + groupId + ": entry " + entryIndex + " is outside the log range "
                + firstIndex() + " to " + current.lastIndex);
    }

    private IllegalStateException positionMismatch(long entryIndex, long position) {
        return new IllegalStateException(
                "group " + groupId + ": entry " + entryIndex + " not found at journal position " + position);
    }

    private FaultException corruptEntry(long entryIndex, long position) {
        return new FaultException(
                FaultException.Severity.FAIL_GROUP,
                ErrorCode.DATA_CORRUPT,
                "journal segment " + writer.segments().at(position).path() + " is corrupt at offset "
                        + offsetOf(position) + ": entry " + entryIndex + " of group " + groupId + " fails its checksum",
                null);
    }
}
