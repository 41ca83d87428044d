package io.grape.benchmarks.micro;

import io.grape.raft.core.RaftLog;
import io.grape.raft.core.identity.IncarnationTable;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * An allocation-free, in-memory Raft log that retains the last 4,096 entries, for measuring the Raft core in
 * isolation.
 */
final class RingLog implements RaftLog {
    static final int MAX_ENTRY_BYTES = 512;
    private static final int SLOTS = 1 << 12;

    private final IncarnationTable incarnations = new IncarnationTable();
    private final long[] terms = new long[SLOTS];
    private final int[] lengths = new int[SLOTS];
    private final UnsafeBuffer payloads = new UnsafeBuffer(new byte[SLOTS * MAX_ENTRY_BYTES]);
    private long lastIndex;

    private static int slot(long index) {
        return (int) (index & (SLOTS - 1));
    }

    @Override
    public long firstIndex() {
        return Math.max(1, lastIndex - SLOTS + 1);
    }

    @Override
    public long lastIndex() {
        return lastIndex;
    }

    @Override
    public long termAt(long index) {
        if (index == 0) {
            return 0;
        }
        return index < firstIndex() || index > lastIndex ? NULL_TERM : terms[slot(index)];
    }

    @Override
    public short entryTypeAt(long index) {
        return 1;
    }

    @Override
    public int payloadLengthAt(long index) {
        return lengths[slot(index)];
    }

    @Override
    public int copyPayload(long index, MutableDirectBuffer target, int targetOffset) {
        int length = lengths[slot(index)];
        target.putBytes(targetOffset, payloads, slot(index) * MAX_ENTRY_BYTES, length);
        return length;
    }

    @Override
    public void append(long index, long term, short entryType, DirectBuffer payload, int offset, int length) {
        lastIndex = index;
        terms[slot(index)] = term;
        lengths[slot(index)] = length;
        payloads.putBytes(slot(index) * MAX_ENTRY_BYTES, payload, offset, length);
    }

    @Override
    public void truncateFrom(long index) {
        lastIndex = index - 1;
    }

    @Override
    public void compactTo(long index, long term) {
        // No-op: old entries are overwritten when the ring wraps.
    }

    @Override
    public void recordIncarnation(int nodeId, long diskId, long incarnation, int state) {
        incarnations.put(nodeId, diskId, incarnation, state);
    }

    @Override
    public IncarnationTable incarnations() {
        return incarnations;
    }

    @Override
    public boolean areIncarnationsDurable() {
        return true;
    }

    @Override
    public boolean isUnderRepair() {
        return false;
    }

    @Override
    public long repairThrough() {
        return 0;
    }

    @Override
    public void markRepaired() {
        // No-op: this log is never corrupt.
    }

    @Override
    public void hardState(long term, int votedFor, long commitIndex) {
        // No-op: the hard state is never recovered.
    }
}
