package io.grape.raft.pipeline;

import com.lmax.disruptor.EventPoller;
import com.lmax.disruptor.RingBuffer;
import com.lmax.disruptor.YieldingWaitStrategy;
import io.grape.codecs.MessageLimits;
import io.grape.common.MemoryBudget;
import io.grape.platform.HotPath;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The input queue of a pipeline: a Disruptor ring of {@link InboundSlot}s, with message bodies in a
 * {@link PayloadArena}. The rare body that is too long for the arena is copied to the heap, within a budget.
 *
 * <p>Single producer (the inbound agent) and single consumer (the consensus agent). Nothing is dropped: when the ring
 * is full an offer returns {@code false}, and the producer must reject the message or retry it.
 */
public final class InboundRing {
    /** The group id of a heartbeat frame that may also contain the groups of other pipelines. */
    static final int SEVERAL_PIPELINES = -1;

    private final RingBuffer<InboundSlot> ring;
    private final EventPoller<InboundSlot> poller;
    private final PayloadArena arena;
    private final MemoryBudget largeBodies = new MemoryBudget(MessageLimits.MAX_REQUEST_BYTES);

    /**
     * @param slots maximum number of queued events; a power of two
     * @param arenaBytes capacity for queued message bodies; a power of two
     */
    public InboundRing(int slots, int arenaBytes) {
        ring = RingBuffer.createSingleProducer(InboundSlot::new, slots, new YieldingWaitStrategy());
        poller = ring.newPoller();
        ring.addGatingSequences(poller.getSequence());
        arena = new PayloadArena(arenaBytes);
    }

    /** Returns the maximum body length in bytes. */
    public int maxLength() {
        return MessageLimits.MAX_REQUEST_BYTES;
    }

    /** Enqueues a peer message, or returns false if the ring is full. Producer only. */
    @HotPath
    public boolean offerRaft(int groupId, DirectBuffer body, int offset, int length) {
        return offer(InboundSlot.RAFT_MESSAGE, groupId, 0, 0, ReadConsistency.LOCAL, 0, body, offset, length);
    }

    /**
     * Same as {@link #offerRaft(int, DirectBuffer, int, int)} without a group id, which the message itself contains.
     */
    @HotPath
    public boolean offerRaft(DirectBuffer body, int offset, int length) {
        return offerRaft(0, body, offset, length);
    }

    /** Enqueues a proposal, or returns false if the ring is full. Producer only. */
    @HotPath
    public boolean offerProposal(
            int groupId, long sessionId, long correlationId, DirectBuffer body, int offset, int length) {
        return offer(
                InboundSlot.PROPOSAL,
                groupId,
                sessionId,
                correlationId,
                ReadConsistency.LOCAL,
                0,
                body,
                offset,
                length);
    }

    /**
     * Enqueues a read, or returns false if the ring is full. Producer only.
     *
     * @param consistency a {@link ReadConsistency} constant
     * @param minIndex required applied index for {@link ReadConsistency#AT_LEAST_INDEX}
     */
    @HotPath
    @SuppressWarnings("TooManyParameters")
    public boolean offerRead(
            int groupId,
            long sessionId,
            long correlationId,
            int consistency,
            long minIndex,
            DirectBuffer body,
            int offset,
            int length) {
        return offer(InboundSlot.READ, groupId, sessionId, correlationId, consistency, minIndex, body, offset, length);
    }

    @HotPath
    private boolean offer(
            int kind,
            int groupId,
            long sessionId,
            long correlationId,
            int consistency,
            long minIndex,
            DirectBuffer body,
            int offset,
            int length) {
        if (!ring.hasAvailableCapacity(1)) {
            return false;
        }
        boolean isLarge = length > arena.maxPayloadLength();
        long position = isLarge ? 0 : arena.put(body, offset, length);
        if (position == PayloadArena.FULL || (isLarge && !largeBodies.tryAcquire(length))) {
            return false;
        }
        long sequence = ring.next();
        InboundSlot slot = ring.get(sequence);
        slot.kind = kind;
        slot.groupId = groupId;
        slot.sessionId = sessionId;
        slot.correlationId = correlationId;
        slot.consistency = consistency;
        slot.minIndex = minIndex;
        slot.bodyPosition = position;
        if (isLarge) {
            slot.largeBody = copy(body, offset, length);
        }
        slot.length = length;
        slot.arenaEnd = arena.claimedPosition();
        ring.publish(sequence);
        return true;
    }

    /** Returns whether any event has not been consumed. Thread-safe. */
    @HotPath
    public boolean hasEvents() {
        return ring.getCursor() > poller.getSequence().get();
    }

    /** Returns the sequence of the last consumed event. Thread-safe. */
    @HotPath
    long consumedSequence() {
        return poller.getSequence().get();
    }

    /** Returns the ring's poller. Consumer only. */
    EventPoller<InboundSlot> poller() {
        return poller;
    }

    /** Returns the arena that stores the message bodies. Consumer only. */
    PayloadArena arena() {
        return arena;
    }

    /** Returns the buffer that holds an event's body. Consumer only. */
    @HotPath
    DirectBuffer bufferOf(InboundSlot event) {
        return event.largeBody == null ? arena.buffer() : event.largeBody;
    }

    /** Releases an event's body if it is outside the arena. Consumer only. */
    @HotPath
    void releaseLargeBody(InboundSlot event) {
        if (event.largeBody != null) {
            event.largeBody = null;
            largeBodies.release(event.length);
        }
    }

    static DirectBuffer copy(DirectBuffer body, int offset, int length) {
        byte[] bytes = new byte[length];
        body.getBytes(offset, bytes);
        return new UnsafeBuffer(bytes);
    }
}
