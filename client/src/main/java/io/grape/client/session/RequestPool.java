package io.grape.client.session;

import java.util.BitSet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.ManyToManyConcurrentArrayQueue;
import org.jspecify.annotations.Nullable;

/** The free slots: their number bounds what is in flight, and an empty pool is the back-pressure that callers feel. */
final class RequestPool {
    private final RequestSlot[] slots;
    private final ManyToManyConcurrentArrayQueue<RequestSlot> free;
    private final Semaphore permits;

    /** The polling thread's: it looks at these every millisecond, and a thousand slots that are free would have left the caches by then. */
    private final BitSet inFlight;

    RequestPool(int size) {
        slots = new RequestSlot[size];
        free = new ManyToManyConcurrentArrayQueue<>(Math.max(2, size));
        permits = new Semaphore(size);
        inFlight = new BitSet(size);
        for (int i = 0; i < size; i++) {
            slots[i] = new RequestSlot(i);
            free.offer(slots[i]);
        }
    }

    /**
     * Takes a free slot; any thread.
     *
     * @param timeoutNs longest wait, 0 for none
     * @return a slot, or null if there is none in time
     * @throws InterruptedException if the waiting thread is interrupted
     */
    @Nullable
    RequestSlot acquire(long timeoutNs) throws InterruptedException {
        boolean granted =
                permits.tryAcquire() || (timeoutNs > 0 && permits.tryAcquire(timeoutNs, TimeUnit.NANOSECONDS));
        if (!granted) {
            return null;
        }
        RequestSlot slot;
        do {
            slot = free.poll();
        } while (slot == null);
        return slot;
    }

    /** Gives a slot back; any thread. */
    void release(RequestSlot slot) {
        slot.handler = null;
        slot.attachment = null;
        slot.wholeShards = 0;
        slot.state = RequestSlot.State.FREE;
        free.offer(slot);
        permits.release();
    }

    /** Notes that the polling thread has taken a slot over from its caller. That thread. */
    void began(RequestSlot slot) {
        slot.inFlight = true;
        inFlight.set(slot.index);
    }

    /** Notes that a slot has its outcome. The polling thread; any for a slot that it never took over. */
    void ended(RequestSlot slot) {
        if (slot.inFlight) {
            slot.inFlight = false;
            inFlight.clear(slot.index);
        }
    }

    /** Returns the first of the slots that have {@linkplain #began begun} and not ended, or null. The polling thread. */
    @Nullable
    RequestSlot firstInFlight() {
        return inFlightFrom(0);
    }

    /** Returns the one behind a slot, which may have ended since, or null. The polling thread. */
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

    RequestSlot at(int index) {
        return slots[index];
    }
}
