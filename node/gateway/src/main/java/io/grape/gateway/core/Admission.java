package io.grape.gateway.core;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Bounds the number of executing requests and their estimated heap use. Every request takes at least an equal share
 * of the memory, so one fair semaphore enforces both limits. Thread-safe.
 */
public final class Admission {
    private final Semaphore freeKib;
    private final int totalKib;
    private final int minKib;
    private final long timeoutNs;

    Admission(GatewaySettings.Limits limits) {
        minKib = Math.clamp(
                (limits.memoryBytes() >> 10) / limits.maxRequests(), 1, Integer.MAX_VALUE / limits.maxRequests());
        totalKib = minKib * limits.maxRequests();
        freeKib = new Semaphore(totalKib, true);
        timeoutNs = limits.clientTimeout().toNanos();
    }

    /**
     * Waits until a request may execute.
     *
     * @param heapBytes estimated size of the decoded request
     * @throws ApiException with 413 if the request can never fit, or 429 if it waited too long
     */
    public Permit admit(long heapBytes) {
        if (heapBytes >> 10 > totalKib) {
            throw new ApiException(
                    413,
                    "Payload error: the request needs about " + (heapBytes >> 20) + " MiB of heap, but the limit is "
                            + (totalKib >> 10) + " MiB; send smaller batches or enlarge the node's heap");
        }
        Permit permit = new Permit();
        permit.grow(heapBytes);
        return permit;
    }

    /** The share of one request. Not thread-safe. */
    public final class Permit implements AutoCloseable {
        private long bytes;
        private int heldKib;

        private Permit() {}

        /** Waits for more memory, at most all of it, such as for a large result; throws with 429 after too long. */
        public void grow(long heapBytes) {
            bytes += heapBytes;
            int neededKib = Math.clamp(bytes >> 10, minKib, totalKib);
            if (neededKib == heldKib) {
                return;
            }
            // Requests that waited while holding memory could deadlock.
            close();
            try {
                if (!freeKib.tryAcquire(neededKib, timeoutNs, TimeUnit.NANOSECONDS)) {
                    throw new ApiException(
                            429, "Rate limiting exceeded: too many requests are in progress; retry later");
                }
                heldKib = neededKib;
            } catch (InterruptedException ex) {
                Thread.currentThread().interrupt();
                throw ApiException.unavailable("the request was cancelled");
            }
        }

        @Override
        public void close() {
            freeKib.release(heldKib);
            heldKib = 0;
        }
    }
}
