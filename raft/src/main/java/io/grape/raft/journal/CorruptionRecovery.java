package io.grape.raft.journal;

import static io.grape.raft.journal.record.RecordDescriptor.INTACT;
import static io.grape.raft.journal.record.RecordDescriptor.MARK_LAST_INDEX_OFFSET;
import static io.grape.raft.journal.record.RecordDescriptor.REPAIRED;
import static io.grape.raft.journal.record.RecordDescriptor.REPAIR_OFFSET;
import static io.grape.raft.journal.record.RecordDescriptor.UNDER_REPAIR;
import static io.grape.raft.journal.record.RecordDescriptor.VOTED_FOR_OFFSET;

import io.grape.raft.core.RaftGroup;
import io.grape.raft.core.RaftLog;
import io.grape.raft.journal.record.RecordDescriptor;
import org.agrona.DirectBuffer;
import org.agrona.collections.IntHashSet;

/**
 * Replays the records that follow a corrupt region of the journal. The lost records could belong to any group, so
 * every group becomes suspect.
 *
 * <p>A suspect group is cleared by a later GROUP_STATE record that matches the state replayed before the corruption.
 * Every other group is truncated to its commit index, because only committed entries cannot have been overwritten,
 * and is put under repair. Such a group still accepts contiguous later entries, records the highest index it may have
 * acknowledged, and recovers the rest from its peers through Raft's (index, term) consistency check.
 *
 * <p>The result depends only on the record sequence, so it is the same on every open. Confined to the thread that
 * opens the journal.
 */
final class CorruptionRecovery {
    private final IntHashSet suspectGroups = new IntHashSet();
    private boolean corruptionFound;
    /** Whether an earlier open found corruption. The affected bytes may be readable again by now. */
    private boolean previouslyCorrupt;

    /** Marks all groups as suspect, since records of any of them may have been lost at this point. */
    void onCorruption(Iterable<GroupLog> groups) {
        corruptionFound = true;
        for (GroupLog group : groups) {
            suspectGroups.add(group.groupId());
        }
    }

    /** Ends the replay and puts the groups that are still suspect under repair. */
    void finish(Iterable<GroupLog> groups) {
        for (GroupLog group : groups) {
            if (suspectGroups.remove(group.groupId())) {
                truncateToCommit(group);
            }
            GroupState state = group.current();
            if (state.underRepair) {
                state.commitIndex = Math.min(state.commitIndex, state.lastIndex);
            }
        }
    }

    /**
     * Puts a group under repair because some of its entries were not found: their relocated copies were in a corrupt
     * region.
     *
     * @return false if no current or earlier corruption explains the missing entries
     */
    boolean tryRepairMissingEntries(GroupLog group) {
        GroupState state = group.current();
        extendRepairThrough(state, state.lastIndex);
        state.underRepair |= corruptionFound || previouslyCorrupt;
        return state.underRepair;
    }

    /**
     * Replays a record if its group is suspect or under repair.
     *
     * @param seenBefore whether earlier records of the group have been replayed
     * @return whether the record was handled
     */
    boolean replay(GroupLog group, boolean seenBefore, DirectBuffer buffer, int record, long position) {
        if (suspectGroups.contains(group.groupId()) || (corruptionFound && !seenBefore)) {
            suspectGroups.remove(group.groupId());
            if (seenBefore
                    && isState(buffer, record)
                    && GroupState.of(buffer, record).sameAs(group.current())) {
                return true;
            }
            truncateToCommit(group);
        }
        previouslyCorrupt |=
                isState(buffer, record) && RecordDescriptor.intField(buffer, record, REPAIR_OFFSET) != INTACT;
        if (isState(buffer, record) && (seenBefore || group.current().underRepair)) {
            return replayState(group, buffer, record);
        }
        if (!group.current().underRepair) {
            return false;
        }
        replayUnderRepair(group, buffer, record, position);
        return true;
    }

    private static boolean isState(DirectBuffer buffer, int record) {
        return RecordDescriptor.recordType(buffer, record) == RecordDescriptor.GROUP_STATE;
    }

    private static void truncateToCommit(GroupLog group) {
        GroupState state = group.current();
        extendRepairThrough(state, Math.max(state.lastIndex, state.commitIndex));
        state.underRepair = true;
        long lastRetainedIndex = Math.min(state.lastIndex, Math.max(state.commitIndex, state.markIndex));
        state.lastTerm = group.termAt(lastRetainedIndex);
        state.lastIndex = lastRetainedIndex;
    }

    private static boolean replayState(GroupLog group, DirectBuffer buffer, int record) {
        GroupState state = GroupState.of(buffer, record);
        GroupState current = group.current();
        switch (RecordDescriptor.intField(buffer, record, REPAIR_OFFSET)) {
            case UNDER_REPAIR -> {
                if (current.underRepair && current.lastIndex < state.lastIndex) {
                    // Further corruption lost entries that this state covers, but its vote and acknowledged index
                    // remain valid.
                    applyHardState(current, state.term, state.votedFor, state.commitIndex);
                    extendRepairThrough(current, Math.max(state.lastIndex, state.repairThrough));
                    return true;
                }
                if (state.markIndex < current.markIndex) {
                    // The state machine was lost as well as the log, so the log restarts.
                    group.index().reset();
                    current.lastIndex = state.markIndex;
                }
                applyState(group, state);
            }
            case REPAIRED -> applyState(group, state);
            default -> {
                if (!current.underRepair) {
                    return false;
                }
                applyHardState(current, state.term, state.votedFor, state.commitIndex);
                extendRepairThrough(current, state.lastIndex);
            }
        }
        return true;
    }

    /** Adopts a recorded state. Clears the stale positions of entries beyond the last one replayed. */
    private static void applyState(GroupLog group, GroupState state) {
        GroupState current = group.current();
        for (long index = Math.max(current.lastIndex, state.markIndex) + 1; index <= state.lastIndex; index++) {
            group.index().put(index, LogIndex.NULL_POSITION, RaftLog.NULL_TERM);
        }
        current.set(state);
    }

    private static void replayUnderRepair(GroupLog group, DirectBuffer buffer, int record, long position) {
        GroupState state = group.current();
        long term = RecordDescriptor.term(buffer, record);
        long index = RecordDescriptor.index(buffer, record);
        switch (RecordDescriptor.recordType(buffer, record)) {
            case RecordDescriptor.ENTRY -> applyEntry(group, index, term, position);
            case RecordDescriptor.HARD_STATE ->
                applyHardState(state, term, RecordDescriptor.intField(buffer, record, VOTED_FOR_OFFSET), index);
            case RecordDescriptor.TRUNCATION -> {
                if (index > state.markIndex && index <= state.lastIndex) {
                    state.lastIndex = index - 1;
                    state.lastTerm = term;
                }
            }
            case RecordDescriptor.SNAPSHOT_MARK ->
                applyMark(group, index, term, RecordDescriptor.longField(buffer, record, MARK_LAST_INDEX_OFFSET));
            default -> {
                // Padding and record types from later versions do not affect the log.
            }
        }
    }

    /**
     * Applies a snapshot mark. Later entries are retained if the log contained the marked entry. That entry may no
     * longer be available, so the mark records the resulting last index.
     */
    private static void applyMark(GroupLog group, long index, long term, long lastIndex) {
        GroupState state = group.current();
        extendRepairThrough(state, lastIndex);
        advanceTerm(state, term);
        if (index > state.markIndex) {
            long storedTerm = group.termAt(index);
            boolean retainsSuffix = lastIndex > index && (storedTerm == term || storedTerm == RaftLog.NULL_TERM);
            group.applyMark(index, term, retainsSuffix ? Math.max(index, state.lastIndex) : index);
        }
    }

    private static void applyEntry(GroupLog group, long index, long term, long position) {
        GroupState state = group.current();
        extendRepairThrough(state, index);
        advanceTerm(state, term);
        if (index <= state.markIndex || index > state.lastIndex + 1) {
            return;
        }
        if (index == state.lastIndex + 1) {
            if (term < state.lastTerm) {
                return;
            }
            state.lastIndex = index;
            state.lastTerm = term;
        } else if (group.index().position(index) != LogIndex.NULL_POSITION && group.termAt(index) != term) {
            // The preceding truncation record was lost. (An entry with no known position is a relocated copy instead.)
            state.lastIndex = index;
            state.lastTerm = term;
        }
        group.index().put(index, position, term);
    }

    private static void applyHardState(GroupState state, long term, int votedFor, long commitIndex) {
        if (term >= state.term) {
            state.term = term;
            state.votedFor = votedFor;
            state.commitIndex = commitIndex;
            extendRepairThrough(state, commitIndex);
        }
    }

    /** Infers the term from a record written in it, in case the hard state that started the term was lost. */
    private static void advanceTerm(GroupState state, long term) {
        if (term > state.term) {
            state.term = term;
            state.votedFor = RaftGroup.NO_NODE;
        }
    }

    private static void extendRepairThrough(GroupState state, long index) {
        state.repairThrough = Math.max(state.repairThrough, index);
    }
}
