package io.grape.raft.journal;

import io.grape.raft.core.identity.IncarnationTable;
import io.grape.raft.journal.record.RecordDescriptor;
import java.util.stream.LongStream;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * What remains of one group's log in a journal. Any entry may be missing. Compacted entries are included if their
 * segment still exists. Valid until its {@link JournalSalvage} is closed. Not thread-safe.
 */
public final class SalvagedLog {
    private static final long MISSING = -1;

    private final SalvagedSegments segments;
    private final Long2LongHashMap positions = new Long2LongHashMap(MISSING);
    private final GroupState state = new GroupState();
    private final IncarnationRecords incarnations;
    private long commitIndexBeforeDamage;
    private long lastIndexPosition;

    /**
     * A verified entry.
     *
     * @param term its Raft term
     * @param type its entry type
     * @param payload its data, in the journal's mapping
     */
    public record Entry(long term, short type, DirectBuffer payload) {}

    SalvagedLog(int groupId, SalvagedSegments segments) {
        this.segments = segments;
        this.incarnations = new IncarnationRecords(groupId);
    }

    /** Returns the highest index that the records show to have been in the log. */
    public long lastIndex() {
        return Math.max(state.lastIndex, state.commitIndex);
    }

    /** Returns the term of the last known entry. */
    public long lastTerm() {
        return state.lastTerm;
    }

    /** Returns the last recorded commit index. */
    public long commitIndex() {
        return state.commitIndex;
    }

    /** Returns the highest index that the replica may have acknowledged before an unfinished repair, or 0. */
    public long repairThrough() {
        return state.repairThrough;
    }

    /** Returns the indexes of the verified entries, in no particular order. */
    public LongStream indexes() {
        return positions.keySet().stream().mapToLong(Long::longValue);
    }

    /** Returns an entry, or null if it is missing. */
    public @Nullable Entry entry(long index) {
        long position = positions.get(index);
        if (position == MISSING) {
            return null;
        }
        SalvagedSegments.File file = segments.at(position);
        DirectBuffer buffer = file.reader().buffer();
        int record = (int) (position - file.header().basePosition());
        int length = RecordDescriptor.length(buffer, record) - RecordDescriptor.HEADER_LENGTH;
        return new Entry(
                RecordDescriptor.term(buffer, record),
                RecordDescriptor.entryType(buffer, record),
                new UnsafeBuffer(buffer, record + RecordDescriptor.HEADER_LENGTH, length));
    }

    /** Returns the end of the unbroken run of entries that follows an index. */
    long contiguousThrough(long after) {
        long index = after;
        while (positions.containsKey(index + 1)) {
            index++;
        }
        return index;
    }

    GroupState state() {
        return state;
    }

    IncarnationTable incarnations() {
        return incarnations.current();
    }

    /** Returns an index up to which no lost record can have replaced an entry. */
    long commitIndexBeforeDamage() {
        return commitIndexBeforeDamage;
    }

    /** Returns the journal position of the latest record that shows where the log ended. */
    long lastIndexPosition() {
        return lastIndexPosition;
    }

    /** Applies a verified record. Unlike {@link RecordReplay}, accepts any sequence. */
    void replay(DirectBuffer buffer, int record, long position, boolean isAfterDamage) {
        long term = RecordDescriptor.term(buffer, record);
        long index = RecordDescriptor.index(buffer, record);
        switch (RecordDescriptor.recordType(buffer, record)) {
            case RecordDescriptor.ENTRY -> {
                if (index > state.lastIndex || conflicts(index, term)) {
                    setEnd(index, term, position);
                }
                positions.put(index, position);
            }
            case RecordDescriptor.HARD_STATE -> {
                state.term = term;
                state.votedFor = RecordDescriptor.intField(buffer, record, RecordDescriptor.VOTED_FOR_OFFSET);
                state.commitIndex = index;
            }
            case RecordDescriptor.TRUNCATION -> setEnd(index - 1, term, position);
            case RecordDescriptor.SNAPSHOT_MARK -> {
                if (conflicts(index, term)) {
                    positions.clear();
                }
                long last = RecordDescriptor.longField(buffer, record, RecordDescriptor.MARK_LAST_INDEX_OFFSET);
                setEnd(last, Math.max(term, state.lastTerm), position);
                state.markIndex = index;
                state.markTerm = term;
            }
            case RecordDescriptor.GROUP_STATE -> {
                GroupState recorded = GroupState.of(buffer, record);
                setEnd(recorded.lastIndex, recorded.lastTerm, position);
                state.set(recorded);
            }
            case RecordDescriptor.INCARNATION -> incarnations.replay(buffer, record);
            default ->
                throw new IllegalArgumentException("the record at position " + position + " belongs to no group");
        }
        if (!isAfterDamage) {
            commitIndexBeforeDamage = state.commitIndex;
        }
    }

    private boolean conflicts(long index, long term) {
        Entry existing = entry(index);
        return existing != null && existing.term() != term;
    }

    private void setEnd(long index, long term, long position) {
        if (index < state.lastIndex) {
            for (long removed : indexes().filter(other -> other > index).toArray()) {
                positions.remove(removed);
            }
        }
        state.lastIndex = index;
        state.lastTerm = term;
        lastIndexPosition = position;
    }
}
