package io.grape.common;

import java.util.concurrent.atomic.AtomicLong;

/** Bounds the total size of the buffers that several holders allocate on demand. Thread-safe and lock-free. */
public final class MemoryBudget {
    private final long maxBytes;
    private final AtomicLong usedBytes = new AtomicLong();

    /** Creates a budget of {@code maxBytes}, none of which is in use. */
    public MemoryBudget(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Reserves {@code bytes}, or returns false if that would exceed the budget. */
    public boolean tryAcquire(long bytes) {
        for (long used = usedBytes.get(); used + bytes <= maxBytes; used = usedBytes.get()) {
            if (usedBytes.compareAndSet(used, used + bytes)) {
                return true;
            }
        }
        return false;
    }

    /** Returns reserved bytes to the budget. */
    public void release(long bytes) {
        usedBytes.addAndGet(-bytes);
    }

    /** Returns the number of reserved bytes. */
    public long usedBytes() {
        return usedBytes.get();
    }
}
