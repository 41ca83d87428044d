package io.grape.client.internal.session;

import io.grape.codecs.Sequences;
import org.jspecify.annotations.Nullable;

/**
 * A sliding window that assigns sequence numbers to writes and tracks the highest number up to which all writes have
 * completed.
 *
 * <p>Invariant: {@code acknowledgedThrough < next} and {@code next - 1 - reportedThrough() <= LENGTH}, because a node
 * retains at most {@code LENGTH} outcomes per client.
 *
 * <p>Used only by the polling thread, except for {@link #lastSequence} and the limit on acknowledgements.
 */
final class WriteWindow {
    /** Maximum span of sequence numbers from the oldest pending write to the newest. */
    static final int LENGTH = Sequences.WINDOW;

    private static final int MASK = LENGTH - 1;

    private final @Nullable RequestSlot[] pending = new RequestSlot[LENGTH];
    private int pendingCount;
    private long next;
    private long acknowledgedThrough;
    private volatile long lastSequence;
    private volatile long acknowledgementLimit = Long.MAX_VALUE;

    WriteWindow(long firstSequence) {
        next = firstSequence;
        acknowledgedThrough = firstSequence - 1;
        lastSequence = acknowledgedThrough;
    }

    /** Returns whether another sequence number can be assigned. */
    boolean hasCapacity() {
        return next - reportedThrough() <= LENGTH;
    }

    /** Assigns the next sequence number to a write. */
    void assign(RequestSlot slot) {
        if (!hasCapacity()) {
            throw new IllegalStateException(
                    "write window is full: next=" + next + " acknowledgedThrough=" + acknowledgedThrough);
        }
        slot.sequence = next;
        pending[(int) (next & MASK)] = slot;
        pendingCount++;
        lastSequence = next;
        next++;
    }

    /**
     * Reserves a caller-assigned sequence number. Any numbers that it skips are never used.
     *
     * @return false if the number is not greater than all earlier ones, or is beyond the deduplication window
     */
    boolean reserve(RequestSlot slot) {
        long sequence = slot.sequence;
        // If no write is pending, the skipped numbers count as acknowledged.
        long acknowledged = acknowledgedThrough == next - 1 ? sequence - 1 : acknowledgedThrough;
        if (sequence < next || sequence - Math.min(acknowledged, acknowledgementLimit) > LENGTH) {
            return false;
        }
        acknowledgedThrough = acknowledged;
        pending[(int) (sequence & MASK)] = slot;
        pendingCount++;
        lastSequence = sequence;
        next = sequence + 1;
        return true;
    }

    /** Records that a write has succeeded or failed and will not be resent. */
    void complete(long sequence) {
        if (sequence <= acknowledgedThrough || sequence >= next) {
            throw new IllegalStateException("sequence " + sequence + " is not in the window");
        }
        pending[(int) (sequence & MASK)] = null;
        pendingCount--;
        while (acknowledgedThrough + 1 < next && pending[(int) ((acknowledgedThrough + 1) & MASK)] == null) {
            acknowledgedThrough++;
        }
    }

    /**
     * Returns the pending write with this sequence number, or null. The number must be above
     * {@link #acknowledgedThrough} and below {@link #next}.
     */
    @Nullable
    RequestSlot get(long sequence) {
        return pending[(int) (sequence & MASK)];
    }

    int pendingCount() {
        return pendingCount;
    }

    long next() {
        return next;
    }

    long acknowledgedThrough() {
        return acknowledgedThrough;
    }

    /** Caps the acknowledged sequence number that is reported to nodes. Thread-safe. */
    void limitAcknowledgement(long sequence) {
        acknowledgementLimit = sequence;
    }

    /** Thread-safe. */
    long acknowledgementLimit() {
        return acknowledgementLimit;
    }

    /** Returns the sequence number up to which nodes may discard deduplication records. */
    long reportedThrough() {
        return Math.min(acknowledgedThrough, acknowledgementLimit);
    }

    long lastSequence() {
        return lastSequence;
    }
}
