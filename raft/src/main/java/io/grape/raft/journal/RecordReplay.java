package io.grape.raft.journal;

import static io.grape.raft.journal.record.RecordDescriptor.BATCH_HEADER_LENGTH;
import static io.grape.raft.journal.record.RecordDescriptor.BATCH_TRAILER_LENGTH;
import static io.grape.raft.journal.record.RecordDescriptor.GROUP_STATE_LENGTH;
import static io.grape.raft.journal.record.RecordDescriptor.HARD_STATE_LENGTH;
import static io.grape.raft.journal.record.RecordDescriptor.INCARNATION_LENGTH;
import static io.grape.raft.journal.record.RecordDescriptor.MARK_LAST_INDEX_OFFSET;
import static io.grape.raft.journal.record.RecordDescriptor.SNAPSHOT_MARK_LENGTH;
import static io.grape.raft.journal.record.RecordDescriptor.VOTED_FOR_OFFSET;
import static io.grape.raft.journal.record.RecordDescriptor.align;

import io.grape.common.FaultException;
import io.grape.raft.core.RaftLog;
import io.grape.raft.journal.record.FrameReader;
import io.grape.raft.journal.record.RecordDescriptor;
import io.grape.raft.journal.segment.Segment;
import org.agrona.DirectBuffer;
import org.agrona.collections.IntHashSet;

/**
 * Applies the records of intact frames to their groups, and rejects inconsistent record sequences.
 *
 * <p>Confined to the thread that opens the journal.
 */
final class RecordReplay {
    private final JournalWriter writer;
    private final IntHashSet seenGroups = new IntHashSet();
    private final CorruptionRecovery corruptionRecovery = new CorruptionRecovery();

    RecordReplay(JournalWriter writer) {
        this.writer = writer;
    }

    /** Replays the records of an intact frame. */
    void replayFrame(Segment segment, FrameReader reader, int frame) {
        int trailer = frame + reader.frameLength(frame) - BATCH_TRAILER_LENGTH;
        int record = frame + BATCH_HEADER_LENGTH;
        while (record < trailer) {
            replay(segment, reader.buffer(), record);
            record += align(RecordDescriptor.length(reader.buffer(), record));
        }
    }

    /** Called at a corrupt region, where records of any group may have been lost. */
    void onCorruption() {
        corruptionRecovery.onCorruption(writer.groups());
    }

    /** Ends the replay and verifies that every group is either complete or under repair. */
    void finish() {
        corruptionRecovery.finish(writer.groups());
        for (GroupLog group : writer.groups()) {
            GroupState state = group.current();
            long missing = firstMissing(group);
            if (missing <= state.lastIndex && !corruptionRecovery.tryRepairMissingEntries(group)) {
                throw inconsistency("group " + group.groupId() + " is missing entry " + missing + " in log range "
                        + group.firstIndex() + " to " + state.lastIndex);
            }
            if (missing <= state.lastIndex) {
                state.lastTerm = group.termAt(missing - 1);
                state.lastIndex = missing - 1;
                state.commitIndex = Math.min(state.commitIndex, state.lastIndex);
            }
            if (state.commitIndex > state.lastIndex) {
                throw inconsistency("group " + group.groupId() + " had committed entry " + state.commitIndex
                        + ", but its log ends at " + state.lastIndex);
            }
        }
    }

    private static long firstMissing(GroupLog group) {
        long entryIndex = group.firstIndex();
        while (entryIndex <= group.lastIndex() && group.index().position(entryIndex) != LogIndex.NULL_POSITION) {
            entryIndex++;
        }
        return entryIndex;
    }

    /** Counts the live entries of each segment. Call after the segment table has been populated. */
    void countLiveEntries() {
        for (GroupLog group : writer.groups()) {
            group.onRecovered();
        }
    }

    private void replay(Segment segment, DirectBuffer buffer, int record) {
        int type = RecordDescriptor.recordType(buffer, record);
        if (type == RecordDescriptor.FILLER) {
            return;
        }
        int groupId = RecordDescriptor.groupId(buffer, record);
        GroupLog group = writer.group(groupId);
        if (!hasValidLength(type, RecordDescriptor.length(buffer, record))) {
            throw inconsistency(describeRecord(segment, record, group, type) + "its length is wrong");
        }
        if (type == RecordDescriptor.INCARNATION) {
            // Incarnation records are independent of the log, so they do not affect whether the group is suspect.
            group.incarnationRecords().replay(buffer, record);
            return;
        }
        boolean seenBefore = !seenGroups.add(groupId);
        long position = segment.sequence() * segment.length() + record;
        if (corruptionRecovery.replay(group, seenBefore, buffer, record, position)) {
            return;
        }
        long term = RecordDescriptor.term(buffer, record);
        long index = RecordDescriptor.index(buffer, record);
        String problem = switch (type) {
            case RecordDescriptor.ENTRY -> replayEntry(group, index, term, position);
            case RecordDescriptor.HARD_STATE -> replayHardState(group, term, index, buffer, record);
            case RecordDescriptor.TRUNCATION -> replayTruncation(group, index, term);
            case RecordDescriptor.SNAPSHOT_MARK -> replaySnapshotMark(group, index, term, buffer, record);
            case RecordDescriptor.GROUP_STATE -> replayGroupState(group, seenBefore, buffer, record);
            default -> "its type is unknown";
        };
        if (!problem.isEmpty()) {
            throw inconsistency(describeRecord(segment, record, group, type) + problem);
        }
    }

    private static String describeRecord(Segment segment, int record, GroupLog group, int type) {
        return "journal segment " + segment.path() + " (sequence " + segment.sequence() + "), offset " + record
                + ", group " + group.groupId() + ": the " + RecordDescriptor.nameOf(type) + " record is intact, but ";
    }

    private static boolean hasValidLength(int type, int length) {
        return switch (type) {
            case RecordDescriptor.HARD_STATE -> length == HARD_STATE_LENGTH;
            case RecordDescriptor.SNAPSHOT_MARK -> length == SNAPSHOT_MARK_LENGTH;
            case RecordDescriptor.GROUP_STATE -> length == GROUP_STATE_LENGTH;
            case RecordDescriptor.INCARNATION -> length == INCARNATION_LENGTH;
            default -> length >= RecordDescriptor.HEADER_LENGTH;
        };
    }

    private static String replayEntry(GroupLog group, long index, long term, long position) {
        GroupState state = group.current();
        if (index == state.lastIndex + 1) {
            if (term < state.lastTerm) {
                return "its term " + term + " is below " + state.lastTerm;
            }
            state.lastIndex = index;
            state.lastTerm = term;
        } else if (index > state.lastIndex) {
            return "its index " + index + " leaves a gap after " + state.lastIndex;
        } else if (index <= state.markIndex) {
            return "";
        } else if (group.index().position(index) != LogIndex.NULL_POSITION && group.termAt(index) != term) {
            return "it would replace entry " + index + " of term " + group.termAt(index) + " by one of term " + term;
        }
        group.index().put(index, position, term);
        return "";
    }

    private static String replayHardState(GroupLog group, long term, long commit, DirectBuffer buffer, int record) {
        GroupState state = group.current();
        if (term < state.term || commit < state.commitIndex) {
            return "term " + term + " or commit index " + commit + " is lower than the previous value";
        }
        state.term = term;
        state.commitIndex = commit;
        state.votedFor = RecordDescriptor.intField(buffer, record, VOTED_FOR_OFFSET);
        return "";
    }

    private static String replayTruncation(GroupLog group, long from, long lastTerm) {
        GroupState state = group.current();
        // Not checked against the commit index: a batch's hard state is updated in place, so it is not ordered with
        // this record.
        if (from <= state.markIndex || from > state.lastIndex) {
            return "it truncates at " + from + ", outside the log range " + group.firstIndex() + " to "
                    + state.lastIndex;
        }
        state.lastIndex = from - 1;
        state.lastTerm = lastTerm;
        return "";
    }

    private static String replaySnapshotMark(GroupLog group, long index, long term, DirectBuffer buffer, int record) {
        GroupState state = group.current();
        long lastIndex = RecordDescriptor.longField(buffer, record, MARK_LAST_INDEX_OFFSET);
        if (index < state.markIndex || (lastIndex != index && lastIndex != state.lastIndex)) {
            return "snapshot index " + index + " with last index " + lastIndex + " is inconsistent with the log range "
                    + group.firstIndex() + " to " + state.lastIndex;
        }
        group.applyMark(index, term, lastIndex);
        return "";
    }

    private static String replayGroupState(GroupLog group, boolean seenBefore, DirectBuffer buffer, int record) {
        GroupState state = GroupState.of(buffer, record);
        if (seenBefore) {
            return state.sameAs(group.current()) ? "" : "it disagrees with the records before it";
        }
        if (state.markIndex < 0 || state.lastIndex < state.markIndex) {
            return "its log range " + state.markIndex + " to " + state.lastIndex + " is invalid";
        }
        group.current().set(state);
        group.index().discardBelow(state.markIndex + 1);
        // These entries may be in recycled segments, if they were later copied forward or compacted.
        for (long entryIndex = state.markIndex + 1; entryIndex <= state.lastIndex; entryIndex++) {
            group.index().put(entryIndex, LogIndex.NULL_POSITION, RaftLog.NULL_TERM);
        }
        return "";
    }

    private static FaultException inconsistency(String message) {
        return FaultException.corrupt(
                message + "; nothing was truncated: restore this node's data from its peers or from a backup", null);
    }
}
