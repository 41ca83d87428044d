package io.grape.raft.journal;

import static io.grape.raft.journal.record.RecordDescriptor.MARK_LAST_INDEX_OFFSET;
import static io.grape.raft.journal.record.RecordDescriptor.REPAIRED;
import static io.grape.raft.journal.record.RecordDescriptor.REPAIR_OFFSET;
import static io.grape.raft.journal.record.RecordDescriptor.UNDER_REPAIR;
import static io.grape.raft.journal.record.RecordDescriptor.VOTED_FOR_OFFSET;
import static io.grape.raft.journal.record.RecordDescriptor.WHOLE;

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
final class DamagedGroups {
    private final IntHashSet doubted = new IntHashSet();
    private boolean damaged;
    /** Whether an earlier open found corruption. The affected bytes may be readable again by now. */
    private boolean wasDamaged;

    /** Marks all groups as suspect, since records of any of them may have been lost at this point. */
    void onDamage(Iterable<GroupLog> groups) {
        damaged = true;
        for (GroupLog group : groups) {
            doubted.add(group.groupId());
        }
    }

    /** Ends the replay and puts the groups that are still suspect under repair. */
    void finish(Iterable<GroupLog> groups) {
        for (GroupLog group : groups) {
            if (doubted.remove(group.groupId())) {
                cutToCommit(group);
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
    boolean lacksEntries(GroupLog group) {
        GroupState state = group.current();
        mayHaveAcknowledged(state, state.lastIndex);
        state.underRepair |= damaged || wasDamaged;
        return state.underRepair;
    }

    /**
     * Replays a record if its group is suspect or under repair.
     *
     * @param known whether earlier records of the group have been replayed
     * @return whether the record was handled
     */
    boolean replay(GroupLog group, boolean known, DirectBuffer buffer, int record, long position) {
        if (doubted.contains(group.groupId()) || (damaged && !known)) {
            doubted.remove(group.groupId());
            if (known
                    && isState(buffer, record)
                    && GroupState.of(buffer, record).sameAs(group.current())) {
                return true;
            }
            cutToCommit(group);
        }
        wasDamaged |= isState(buffer, record) && RecordDescriptor.intField(buffer, record, REPAIR_OFFSET) != WHOLE;
        if (isState(buffer, record) && (known || group.current().underRepair)) {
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

    private static void cutToCommit(GroupLog group) {
        GroupState state = group.current();
        mayHaveAcknowledged(state, Math.max(state.lastIndex, state.commitIndex));
        state.underRepair = true;
        long keep = Math.min(state.lastIndex, Math.max(state.commitIndex, state.markIndex));
        state.lastTerm = group.termAt(keep);
        state.lastIndex = keep;
    }

    private static boolean replayState(GroupLog group, DirectBuffer buffer, int record) {
        GroupState state = GroupState.of(buffer, record);
        GroupState current = group.current();
        switch (RecordDescriptor.intField(buffer, record, REPAIR_OFFSET)) {
            case UNDER_REPAIR -> {
                if (current.underRepair && current.lastIndex < state.lastIndex) {
                    // Further corruption lost entries that this state covers, but its vote and acknowledged index
                    // remain valid.
                    takeHardState(current, state.term, state.votedFor, state.commitIndex);
                    mayHaveAcknowledged(current, Math.max(state.lastIndex, state.repairThrough));
                    return true;
                }
                if (state.markIndex < current.markIndex) {
                    // The state machine was lost as well as the log, so the log restarts.
                    group.index().restart();
                    current.lastIndex = state.markIndex;
                }
                take(group, state);
            }
            case REPAIRED -> take(group, state);
            default -> {
                if (!current.underRepair) {
                    return false;
                }
                takeHardState(current, state.term, state.votedFor, state.commitIndex);
                mayHaveAcknowledged(current, state.lastIndex);
            }
        }
        return true;
    }

    /** Adopts a recorded state. Clears the stale positions of entries beyond the last one replayed. */
    private static void take(GroupLog group, GroupState state) {
        GroupState current = group.current();
        for (long at = Math.max(current.lastIndex, state.markIndex) + 1; at <= state.lastIndex; at++) {
            group.index().put(at, LogIndex.NULL_POSITION, RaftLog.NULL_TERM);
        }
        current.set(state);
    }

    private static void replayUnderRepair(GroupLog group, DirectBuffer buffer, int record, long position) {
        GroupState state = group.current();
        long term = RecordDescriptor.term(buffer, record);
        long index = RecordDescriptor.index(buffer, record);
        switch (RecordDescriptor.recordType(buffer, record)) {
            case RecordDescriptor.ENTRY -> takeEntry(group, index, term, position);
            case RecordDescriptor.HARD_STATE ->
                takeHardState(state, term, RecordDescriptor.intField(buffer, record, VOTED_FOR_OFFSET), index);
            case RecordDescriptor.TRUNCATION -> {
                if (index > state.markIndex && index <= state.lastIndex) {
                    state.lastIndex = index - 1;
                    state.lastTerm = term;
                }
            }
            case RecordDescriptor.SNAPSHOT_MARK ->
                takeMark(group, index, term, RecordDescriptor.longField(buffer, record, MARK_LAST_INDEX_OFFSET));
            default -> {
                // Padding and record types from later versions do not affect the log.
            }
        }
    }

    /**
     * Applies a snapshot mark. Later entries are retained if the log contained the marked entry. That entry may no
     * longer be available, so the mark records the resulting last index.
     */
    private static void takeMark(GroupLog group, long index, long term, long lastIndex) {
        GroupState state = group.current();
        mayHaveAcknowledged(state, lastIndex);
        mustHaveHeard(state, term);
        if (index > state.markIndex) {
            long held = group.termAt(index);
            boolean goesOn = lastIndex > index && (held == term || held == RaftLog.NULL_TERM);
            group.applyMark(index, term, goesOn ? Math.max(index, state.lastIndex) : index);
        }
    }

    private static void takeEntry(GroupLog group, long index, long term, long position) {
        GroupState state = group.current();
        mayHaveAcknowledged(state, index);
        mustHaveHeard(state, term);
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

    private static void takeHardState(GroupState state, long term, int votedFor, long commitIndex) {
        if (term >= state.term) {
            state.term = term;
            state.votedFor = votedFor;
            state.commitIndex = commitIndex;
            mayHaveAcknowledged(state, commitIndex);
        }
    }

    /** Infers the term from a record written in it, in case the hard state that started the term was lost. */
    private static void mustHaveHeard(GroupState state, long term) {
        if (term > state.term) {
            state.term = term;
            state.votedFor = RaftGroup.NO_NODE;
        }
    }

    private static void mayHaveAcknowledged(GroupState state, long index) {
        state.repairThrough = Math.max(state.repairThrough, index);
    }
}
