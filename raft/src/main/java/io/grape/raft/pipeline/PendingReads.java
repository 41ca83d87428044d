package io.grape.raft.pipeline;

import io.grape.platform.HotPath;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableDirectByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads, from all groups of a pipeline, that are waiting for their required index to be applied.
 *
 * <p>There is a fixed number of slots, each with a buffer that grows to the largest request it has stored. A token
 * includes the slot's generation, so a late confirmation for an expired read is ignored. Confined to the pipeline
 * thread.
 */
final class PendingReads {
    /** The required index of a read whose ReadIndex confirmation has not arrived yet. */
    private static final long UNCONFIRMED = Long.MAX_VALUE;

    private final Place[] places;
    private final int[] free;
    private int freeCount;
    private final int[] waiting;
    private int waitingCount;

    PendingReads(int capacity) {
        places = new Place[capacity];
        free = new int[capacity];
        waiting = new int[capacity];
        for (int i = 0; i < capacity; i++) {
            places[i] = new Place();
            free[freeCount++] = capacity - 1 - i;
        }
    }

    private static final class Place {
        private final ExpandableDirectByteBuffer body = new ExpandableDirectByteBuffer(256);
        private int generation;
        private boolean held;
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
     * @return a token, or -1 if all slots are in use
     */
    @HotPath
    long add(InboundSlot slot, ReadGate gate, DirectBuffer body, int offset, long requiredIndex, long deadlineNs) {
        if (freeCount == 0) {
            return -1;
        }
        int at = free[--freeCount];
        Place place = places[at];
        place.generation = (place.generation + 1) & 0x7FFF_FFFF;
        place.held = true;
        place.body.putBytes(0, body, offset, slot.length);
        place.length = slot.length;
        place.sessionId = slot.sessionId;
        place.correlationId = slot.correlationId;
        place.requiredIndex = requiredIndex < 0 ? UNCONFIRMED : requiredIndex;
        place.deadlineNs = deadlineNs;
        place.gate = gate;
        waiting[waitingCount++] = at;
        return ((long) place.generation << 32) | at;
    }

    /** Sets the index that a read must observe. Tokens of expired reads are ignored. */
    @HotPath
    void confirmed(long token, long index) {
        Place place = find(token);
        if (place != null) {
            place.requiredIndex = index;
        }
    }

    /** Rejects a read. Unknown tokens are ignored. */
    void failed(long token, RequestSink sink, int reason) {
        Place place = find(token);
        if (place == null || place.gate == null) {
            return;
        }
        sink.refused(place.sessionId, place.correlationId, reason, place.gate.leaderNodeId());
        place.held = false;
    }

    /**
     * Releases reads whose index has been applied and rejects those that have timed out.
     *
     * @return the number of reads removed
     */
    @HotPath
    int poll(long nowNs, RequestSink sink) {
        int kept = 0;
        int before = waitingCount;
        for (int i = 0; i < before; i++) {
            int at = waiting[i];
            Place place = places[at];
            ReadGate gate = place.gate;
            if (place.held && gate != null && place.requiredIndex <= gate.appliedIndex()) {
                place.held = !sink.readReady(gate.groupId(), place.body, 0, place.length);
            } else if (place.held && nowNs - place.deadlineNs >= 0) {
                sink.refused(place.sessionId, place.correlationId, RequestSink.INDEX_NOT_REACHED, -1);
                place.held = false;
            }
            if (place.held) {
                waiting[kept++] = at;
            } else {
                free[freeCount++] = at;
            }
        }
        waitingCount = kept;
        return before - kept;
    }

    /** Returns the number of pending reads. */
    int size() {
        return waitingCount;
    }

    private @Nullable Place find(long token) {
        Place place = places[(int) token];
        return place.held && place.generation == (int) (token >>> 32) ? place : null;
    }
}
