package io.grape.raft.pipeline;

import io.grape.codecs.MessageLimits;
import io.grape.common.MemoryBudget;
import io.grape.platform.HotPath;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableDirectByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads, from all groups of a pipeline, that are waiting for their required index to be applied.
 *
 * <p>There is a fixed number of slots, each with a reusable buffer; large requests share a budget instead. A token
 * includes the slot's generation, so a late confirmation for an expired read is ignored. Confined to the pipeline
 * thread.
 */
final class PendingReads {
    /** The required index of a read whose ReadIndex confirmation has not arrived yet. */
    private static final long UNCONFIRMED = Long.MAX_VALUE;

    private static final int MAX_REUSED_BYTES = 32 << 10;

    /** Limits a group's share, so that one whose apply is paused, as in a cutover, leaves slots for the others. */
    private static final int MAX_HELD_PER_FREE_SLOT = 8;

    private final MemoryBudget largeBodies = new MemoryBudget(MessageLimits.MAX_REQUEST_BYTES);
    private final PendingRead[] reads;
    private final int[] free;
    private int freeCount;
    private final int[] waiting;
    private int waitingCount;

    PendingReads(int capacity) {
        reads = new PendingRead[capacity];
        free = new int[capacity];
        waiting = new int[capacity];
        for (int i = 0; i < capacity; i++) {
            reads[i] = new PendingRead();
            free[freeCount++] = capacity - 1 - i;
        }
    }

    private static final class PendingRead {
        private final ExpandableDirectByteBuffer body = new ExpandableDirectByteBuffer(256);
        private @Nullable DirectBuffer largeBody;
        private int generation;
        private boolean inUse;
        private int length;
        private long sessionId;
        private long correlationId;
        private long requiredIndex;
        private long deadlineNs;
        private @Nullable ReadGate gate;
    }

    /**
     * Adds a read.
     *
     * @param gate state of the read's group
     * @param requiredIndex index that must be applied first, or a negative number if it is not known yet
     * @return a token, or -1 if there is no space
     */
    @HotPath
    long add(InboundSlot slot, ReadGate gate, DirectBuffer body, int offset, long requiredIndex, long deadlineNs) {
        boolean isLarge = slot.length > MAX_REUSED_BYTES;
        if (!hasSlotFor(gate) || (isLarge && !largeBodies.tryAcquire(slot.length))) {
            return -1;
        }
        int slotIndex = free[--freeCount];
        PendingRead read = reads[slotIndex];
        read.generation = (read.generation + 1) & 0x7FFF_FFFF;
        read.inUse = true;
        if (isLarge) {
            read.largeBody = slot.largeBody == null ? InboundRing.copy(body, offset, slot.length) : slot.largeBody;
        } else {
            read.body.putBytes(0, body, offset, slot.length);
        }
        read.length = slot.length;
        read.sessionId = slot.sessionId;
        read.correlationId = slot.correlationId;
        read.requiredIndex = requiredIndex < 0 ? UNCONFIRMED : requiredIndex;
        read.deadlineNs = deadlineNs;
        read.gate = gate;
        waiting[waitingCount++] = slotIndex;
        return ((long) read.generation << 32) | slotIndex;
    }

    @HotPath
    private boolean hasSlotFor(ReadGate gate) {
        int limit = MAX_HELD_PER_FREE_SLOT * freeCount;
        if (waitingCount < limit) {
            return true;
        }
        int held = 0;
        for (int i = 0; i < waitingCount && held < limit; i++) {
            ReadGate other = reads[waiting[i]].gate;
            held += other != null && other.groupId() == gate.groupId() ? 1 : 0;
        }
        return held < limit;
    }

    /** Sets the index that a read must observe. Tokens of expired reads are ignored. */
    @HotPath
    void confirm(long token, long index) {
        PendingRead read = find(token);
        if (read != null) {
            read.requiredIndex = index;
        }
    }

    /** Rejects a read. Unknown tokens are ignored. */
    void fail(long token, RequestSink sink, int reason) {
        PendingRead read = find(token);
        if (read == null || read.gate == null) {
            return;
        }
        sink.onRejected(read.sessionId, read.correlationId, reason, read.gate.leaderNodeId());
        read.inUse = false;
    }

    /**
     * Releases reads whose index has been applied and rejects those that have timed out.
     *
     * @return the number of reads removed
     */
    @HotPath
    int poll(long nowNs, RequestSink sink) {
        int remaining = 0;
        int before = waitingCount;
        for (int i = 0; i < before; i++) {
            int slotIndex = waiting[i];
            PendingRead read = reads[slotIndex];
            ReadGate gate = read.gate;
            if (read.inUse && gate != null && read.requiredIndex <= gate.appliedIndex()) {
                read.inUse = !sink.onReadReady(
                        gate.groupId(), read.largeBody == null ? read.body : read.largeBody, 0, read.length);
            } else if (read.inUse && nowNs - read.deadlineNs >= 0) {
                sink.onRejected(read.sessionId, read.correlationId, RequestSink.INDEX_NOT_REACHED, -1);
                read.inUse = false;
            }
            if (read.inUse) {
                waiting[remaining++] = slotIndex;
            } else {
                free[freeCount++] = slotIndex;
                if (read.largeBody != null) {
                    read.largeBody = null;
                    largeBodies.release(read.length);
                }
            }
        }
        waitingCount = remaining;
        return before - remaining;
    }

    /** Returns the number of pending reads. */
    int size() {
        return waitingCount;
    }

    private @Nullable PendingRead find(long token) {
        PendingRead read = reads[(int) token];
        return read.inUse && read.generation == (int) (token >>> 32) ? read : null;
    }
}
