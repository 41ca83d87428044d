package io.grape.client.internal.session;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** One of the API keys that share a client, with its quota of request slots. Compared by identity. Thread-safe. */
public final class Credential {
    final byte[] bytes;

    /** Number of failed attempts to open a session with this key. Used only by the polling thread. */
    int failedConnects;

    private final int maxSlots;
    private final Semaphore quota;

    /** Copies a key. It leaves a fifth of the client's {@code maxInFlight} slots to other keys. */
    public Credential(byte[] bytes, int maxInFlight) {
        this.bytes = bytes.clone();
        this.maxSlots = maxInFlight - maxInFlight / 5;
        this.quota = new Semaphore(maxSlots, true);
    }

    /** Returns the number of slots that the key may hold at once. */
    public int maxSlots() {
        return maxSlots;
    }

    /** Takes slots from the quota, or returns false after the timeout or an interrupt. */
    public boolean reserve(int slots, long timeoutNs) {
        try {
            return timeoutNs <= 0 ? quota.tryAcquire(slots) : quota.tryAcquire(slots, timeoutNs, TimeUnit.NANOSECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Returns slots to the quota. A slot that has been given this key does so itself when it is released. */
    public void release(int slots) {
        quota.release(slots);
    }
}
