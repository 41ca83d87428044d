package io.grape.raft.core;

import io.grape.raft.core.identity.IncarnationTable;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * An in-memory log with an explicit durable watermark. Operations become durable in the order they were staged. A
 * crash keeps the durable operations and optionally a prefix of the rest, since unsynced writes may also reach the
 * disk.
 */
final class MemoryLog implements RaftLog {
    record Entry(long term, short type, byte[] payload) {}

    private sealed interface Operation {}

    private record Append(long index, Entry entry) implements Operation {}

    private record Truncate(long index) implements Operation {}

    private record Compact(long index, long term) implements Operation {}

    private record SetHardState(HardState state) implements Operation {}

    private record RecordIncarnation(int nodeId, long storageId, long incarnation, int state) implements Operation {}

    private record Repaired() implements Operation {}

    /** Receives each staged append and truncation. */
    interface Listener {
        void appended(long index, Entry entry, long previousTerm);

        void truncated(long index);
    }

    /** The log state that results from a sequence of operations. */
    private static final class Image {
        private final List<Entry> entries = new ArrayList<>();
        private long compactedIndex;
        private long compactedTerm;
        private HardState hardState = HardState.NEW;
        private final IncarnationTable incarnations = new IncarnationTable();
        private boolean underRepair;
        private long repairThrough;

        long lastIndex() {
            return compactedIndex + entries.size();
        }

        boolean contains(long index) {
            return index > compactedIndex && index <= lastIndex();
        }

        Entry entry(long index) {
            return entries.get((int) (index - compactedIndex) - 1);
        }

        long termAt(long index) {
            if (index == compactedIndex) {
                return compactedTerm;
            }
            return contains(index) ? entry(index).term() : NULL_TERM;
        }

        void apply(Operation operation) {
            switch (operation) {
                case Append(long index, Entry entry) -> entries.add(entry);
                case Truncate(long index) ->
                    entries.subList((int) (index - compactedIndex) - 1, entries.size())
                            .clear();
                case Compact(long index, long term) -> compact(index, term);
                case SetHardState(HardState state) -> hardState = state;
                case RecordIncarnation update ->
                    incarnations.put(update.nodeId(), update.storageId(), update.incarnation(), update.state());
                case Repaired() -> underRepair = false;
            }
        }

        private void compact(long index, long term) {
            if (index <= compactedIndex) {
                return;
            }
            if (termAt(index) == term) {
                entries.subList(0, (int) (index - compactedIndex)).clear();
            } else {
                entries.clear();
            }
            compactedIndex = index;
            compactedTerm = term;
        }

        void copyFrom(Image other) {
            entries.clear();
            entries.addAll(other.entries);
            compactedIndex = other.compactedIndex;
            compactedTerm = other.compactedTerm;
            hardState = other.hardState;
            incarnations.copyFrom(other.incarnations);
            underRepair = other.underRepair;
            repairThrough = other.repairThrough;
        }
    }

    private final List<Operation> staged = new ArrayList<>();
    private final Image current = new Image();
    private final Image durable = new Image();
    private Listener listener = new Listener() {
        @Override
        public void appended(long index, Entry entry, long previousTerm) {}

        @Override
        public void truncated(long index) {}
    };

    void listener(Listener newListener) {
        listener = newListener;
    }

    /** Returns the number of staged operations that are not yet durable. */
    int stagedCount() {
        return staged.size();
    }

    /** Makes the first {@code count} staged operations durable. */
    void sync(int count) {
        for (int i = 0; i < count; i++) {
            durable.apply(staged.get(i));
        }
        staged.subList(0, count).clear();
    }

    /** Simulates a crash that keeps only the given number of staged operations. */
    void crash(int survivingOperations) {
        sync(survivingOperations);
        staged.clear();
        current.copyFrom(durable);
    }

    /** Deletes all state, including durable state. */
    void wipe() {
        staged.clear();
        durable.copyFrom(new Image());
        current.copyFrom(durable);
    }

    /** Returns a copy of the durable state, for {@link #restore}. */
    MemoryLog durableCopy() {
        MemoryLog copy = new MemoryLog();
        copy.durable.copyFrom(durable);
        copy.current.copyFrom(durable);
        return copy;
    }

    /** Rolls the log back to an earlier copy. */
    void restore(MemoryLog copy) {
        staged.clear();
        durable.copyFrom(copy.durable);
        current.copyFrom(durable);
    }

    /** Simulates detected corruption: drops the entries starting at {@code from} and enters repair mode. */
    void corruptFrom(long from) {
        staged.clear();
        durable.repairThrough = durable.lastIndex();
        durable.underRepair = true;
        durable.apply(new Truncate(from));
        HardState previous = durable.hardState;
        durable.hardState =
                new HardState(previous.term(), previous.votedFor(), Math.min(previous.commitIndex(), from - 1));
        current.copyFrom(durable);
    }

    HardState recovered() {
        return current.hardState;
    }

    /** Returns the term at the given index in the durable state, which includes the last compacted entry. */
    long durableTermAt(long index) {
        return durable.termAt(index);
    }

    long durableCompactedIndex() {
        return durable.compactedIndex;
    }

    private void stage(Operation operation) {
        current.apply(operation);
        staged.add(operation);
    }

    @Override
    public long firstIndex() {
        return current.compactedIndex + 1;
    }

    @Override
    public long lastIndex() {
        return current.lastIndex();
    }

    @Override
    public long termAt(long index) {
        return current.termAt(index);
    }

    @Override
    public short entryTypeAt(long index) {
        return current.entry(index).type();
    }

    @Override
    public int payloadLengthAt(long index) {
        return current.entry(index).payload().length;
    }

    @Override
    public int copyPayload(long index, MutableDirectBuffer target, int targetOffset) {
        byte[] payload = current.entry(index).payload();
        target.putBytes(targetOffset, payload);
        return payload.length;
    }

    @Override
    public void append(long index, long term, short entryType, DirectBuffer payload, int offset, int length) {
        if (index != lastIndex() + 1 || term < termAt(lastIndex())) {
            throw new IllegalStateException("cannot append " + index + "@" + term + " after index " + lastIndex());
        }
        byte[] copy = new byte[length];
        payload.getBytes(offset, copy);
        Entry entry = new Entry(term, entryType, copy);
        listener.appended(index, entry, termAt(index - 1));
        stage(new Append(index, entry));
    }

    @Override
    public void truncateFrom(long index) {
        listener.truncated(index);
        stage(new Truncate(index));
    }

    @Override
    public void compactTo(long index, long term) {
        stage(new Compact(index, term));
    }

    @Override
    public void recordIncarnation(int nodeId, long storageId, long incarnation, int state) {
        stage(new RecordIncarnation(nodeId, storageId, incarnation, state));
    }

    @Override
    public IncarnationTable incarnations() {
        return current.incarnations;
    }

    @Override
    public boolean areIncarnationsDurable() {
        return staged.stream().noneMatch(RecordIncarnation.class::isInstance);
    }

    @Override
    public boolean isUnderRepair() {
        return current.underRepair;
    }

    @Override
    public long repairThrough() {
        return current.repairThrough;
    }

    @Override
    public void markRepaired() {
        if (current.hardState.commitIndex() < current.repairThrough) {
            throw new IllegalStateException(
                    "repair is incomplete: " + current.hardState + " has not reached index " + current.repairThrough);
        }
        stage(new Repaired());
    }

    @Override
    public void hardState(long term, int votedFor, long commitIndex) {
        stage(new SetHardState(new HardState(term, votedFor, commitIndex)));
    }
}
