package io.grape.vectors.segment;

import io.grape.platform.HotPath;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Epoch-based reclamation (K. Fraser, "Practical lock-freedom", 2004, section 5.2.3). A resource is closed only after
 * every reader that could have seen it has finished.
 *
 * <p>Each reader owns a {@link Pin}, in which it publishes the current epoch for the duration of a read. The writer
 * makes a resource unreachable before retiring it, so readers that enter later cannot see it.
 *
 * <p>Only the writer thread calls {@link #retire} and {@link #reclaim}. Any thread may call {@link #newPin}.
 */
public final class ReaderPins {
    private static final long IDLE = Long.MAX_VALUE;
    private static final long POLL_NS = 50_000;

    private final AtomicLong epoch = new AtomicLong(1);
    private final CopyOnWriteArrayList<Pin> pins = new CopyOnWriteArrayList<>();
    private final ArrayDeque<Retired> retired = new ArrayDeque<>();

    private record Retired(long epoch, Runnable close) {}

    /** A reader's registration. Used by at most one thread at a time. */
    public final class Pin {
        // A separate object per pin reduces false sharing between readers.
        private final AtomicLong pinnedEpoch = new AtomicLong(IDLE);

        /** Starts a read. All reachable resources stay mapped until {@link #leave}. */
        @HotPath
        public void enter() {
            pinnedEpoch.set(epoch.get());
        }

        /** Ends a read. Resources obtained since {@link #enter} must no longer be used. */
        @HotPath
        public void leave() {
            pinnedEpoch.setRelease(IDLE);
        }

        /** Unregisters this pin. */
        public void close() {
            pins.remove(this);
        }
    }

    /** Registers a pin for a new reader. */
    public Pin newPin() {
        Pin pin = new Pin();
        pins.add(pin);
        return pin;
    }

    /** Schedules the closing of a resource that new readers can no longer reach. */
    public void retire(Runnable close) {
        retired.add(new Retired(epoch.getAndIncrement(), close));
    }

    /** Closes the retired resources that no reader pins, and returns their count. */
    public int reclaim() {
        if (retired.isEmpty()) {
            return 0;
        }
        long oldest = oldestPinnedEpoch();
        List<Retired> reclaimable = new ArrayList<>();
        while (!retired.isEmpty() && retired.peek().epoch() < oldest) {
            reclaimable.add(retired.remove());
        }
        reclaimable.forEach(resource -> resource.close().run());
        return reclaimable.size();
    }

    /**
     * Closes all retired resources, waiting for readers as necessary. Called by the writer, or by a thread that has
     * taken ownership of the store.
     */
    public void reclaimAll() {
        while (hasRetired()) {
            if (reclaim() == 0) {
                LockSupport.parkNanos(POLL_NS);
            }
        }
    }

    /** Returns whether any resource is waiting to be closed. */
    @HotPath
    public boolean hasRetired() {
        return !retired.isEmpty();
    }

    private long oldestPinnedEpoch() {
        long oldest = IDLE;
        for (Pin pin : pins) {
            oldest = Math.min(oldest, pin.pinnedEpoch.get());
        }
        return oldest;
    }
}
