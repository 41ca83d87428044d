package io.grape.client.internal.session;

import java.util.BitSet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/**
 * A fixed pool of request slots. It bounds the number of in-flight requests and applies backpressure when exhausted.
 */
final class RequestPool {
    private final RequestSlot[] slots;

    /** One bit per free slot. The lowest is taken, so only as many buffers grow as requests are ever in flight at once. */
    private final AtomicLongArray free;

    private final Semaphore permits;

    /**
     * Indexes of the in-flight slots, so that the scan every millisecond avoids cache misses on free slots. Used only
     * by the polling thread.
     */
    private final BitSet inFlight;

    RequestPool(int size) {
        slots = new RequestSlot[size];
        free = new AtomicLongArray(Math.ceilDiv(size, Long.SIZE));
        permits = new Semaphore(size);
        inFlight = new BitSet(size);
        for (int i = 0; i < size; i++) {
            slots[i] = new RequestSlot(i);
            markFree(i);
        }
    }

    /**
     * Acquires a free slot. Thread-safe.
     *
     * @param timeoutNs maximum time to wait, or 0 to return immediately
     * @return a slot, or null on timeout
     * @throws InterruptedException if interrupted while waiting
     */
    @Nullable
    RequestSlot acquire(long timeoutNs) throws InterruptedException {
        boolean granted =
                permits.tryAcquire() || (timeoutNs > 0 && permits.tryAcquire(timeoutNs, TimeUnit.NANOSECONDS));
        return granted ? take() : null;
    }

    /** Fills {@code out} with {@code count} slots, or returns false if too few are free. Thread-safe. */
    boolean tryAcquire(RequestSlot[] out, int count) {
        if (!permits.tryAcquire(count)) {
            return false;
        }
        for (int i = 0; i < count; i++) {
            out[i] = take();
        }
        return true;
    }

    /** The caller holds a permit, so a slot is free, although another thread may take the one that it sees first. */
    private RequestSlot take() {
        int word = 0;
        while (true) {
            long bits = free.get(word);
            if (bits == 0) {
                word = (word + 1) % free.length();
            } else if (free.compareAndSet(word, bits, bits & (bits - 1))) {
                return slots[word * Long.SIZE + Long.numberOfTrailingZeros(bits)];
            }
        }
    }

    private void markFree(int index) {
        free.getAndAccumulate(index / Long.SIZE, 1L << index, (bits, bit) -> bits | bit);
    }

    /** Returns a slot to the pool. Thread-safe. */
    void release(RequestSlot slot) {
        slot.trim();
        slot.handler = null;
        if (slot.credential != null) {
            slot.credential.release(1);
            slot.credential = null;
        }
        slot.resplitter = null;
        slot.state = RequestSlot.State.FREE;
        markFree(slot.index);
        permits.release();
    }

    /** Marks a submitted slot as in flight. Called on the polling thread. */
    void markInFlight(RequestSlot slot) {
        slot.inFlight = true;
        inFlight.set(slot.index);
    }

    /** Clears a slot's in-flight mark. Must be called on the polling thread unless the slot was never marked. */
    void markCompleted(RequestSlot slot) {
        if (slot.inFlight) {
            slot.inFlight = false;
            inFlight.clear(slot.index);
        }
    }

    /** Returns the first in-flight slot, or null. Called on the polling thread. */
    @Nullable
    RequestSlot firstInFlight() {
        return inFlightFrom(0);
    }

    /**
     * Returns the next in-flight slot, or null. The given slot may already have completed. Called on the polling
     * thread.
     */
    @Nullable
    RequestSlot nextInFlight(RequestSlot slot) {
        return inFlightFrom(slot.index + 1);
    }

    private @Nullable RequestSlot inFlightFrom(int index) {
        int next = inFlight.nextSetBit(index);
        return next < 0 ? null : slots[next];
    }

    int inUse() {
        return slots.length - permits.availablePermits();
    }

    int size() {
        return slots.length;
    }

    RequestSlot get(int index) {
        return slots[index];
    }
}
