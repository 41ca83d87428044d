package io.grape.gateway.core;

import io.grape.common.LoadShedder;
import io.grape.common.NonBlocking;
import io.grape.common.security.Principal;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the number of executing requests and their estimated heap use. Every request takes at least an equal share
 * of the memory, so one fair semaphore enforces both limits. Reads queue before that, where they leave some places to
 * writes, and are shed during overload. Thread-safe.
 */
public final class RequestBudget {
    /** Leaves space for a search with a few thousand dimensions. */
    private static final int MAX_WAITING_BYTES = 128 << 10;

    /** Lower than in the query pool, because the connection limit keeps a queue of cheap reads from getting slower. */
    private static final long MAX_STANDING_DELAY_NS = TimeUnit.MILLISECONDS.toNanos(250);

    /** Reads leave one place in this many to other requests. */
    private static final int RESERVED_PLACE_INTERVAL = 16;

    /** Leaves most of the client's request slots to other requests. */
    private static final int MAX_REQUESTS_ASIDE = 128;

    private final LoadShedder shedder = new LoadShedder(MAX_STANDING_DELAY_NS);
    private final AtomicInteger waitingReads = new AtomicInteger();
    private final LongSupplier nanoClock;
    private final Runnable onShed;
    private final Semaphore freeKib;
    private final Semaphore freeWriteKib;
    private final Semaphore freeReadPlaces;
    private final Map<Object, Integer> asideKibByHolder = new HashMap<>();
    private final int totalAsideKib;
    private final int totalWriteKib;
    private final int totalKib;
    private final int minKib;
    private final long timeoutNs;

    RequestBudget(GatewaySettings.Limits limits, LongSupplier nanoClock, Runnable onShed) {
        this.nanoClock = nanoClock;
        this.onShed = onShed;
        minKib = Math.clamp(
                (limits.memoryBytes() >> 10) / limits.maxRequests(), 1, Integer.MAX_VALUE / limits.maxRequests());
        totalKib = minKib * limits.maxRequests();
        freeKib = new Semaphore(totalKib, true);
        totalWriteKib = Math.max(minKib, totalKib / 2);
        freeWriteKib = new Semaphore(totalWriteKib, true);
        freeReadPlaces = new Semaphore(limits.maxRequests() - limits.maxRequests() / RESERVED_PLACE_INTERVAL, true);
        totalAsideKib = Math.max(MAX_REQUESTS_ASIDE, totalKib / 4);
        timeoutNs = limits.clientTimeout().toNanos();
    }

    /**
     * Waits until a request may execute.
     *
     * @param heapBytes estimated size of the decoded request
     * @throws ApiException with 413 if the request can never fit, or 429 if it waited too long
     */
    public Permit admit(long heapBytes) {
        checkFits(heapBytes, totalKib);
        Permit permit = new Permit(heapBytes);
        permit.grow(0);
        return permit;
    }

    /** Like {@link #admit} for a request that changes nothing, which during overload gets 429 after a short wait. */
    public Permit admitRead(long heapBytes) {
        long startNs = nanoClock.getAsLong();
        Permit permit;
        waitingReads.incrementAndGet();
        try {
            permit = admitWithin(freeReadPlaces, 1, heapBytes);
        } finally {
            waitingReads.decrementAndGet();
        }
        long nowNs = nanoClock.getAsLong();
        if (!shedder.admit(nowNs - startNs, waitingReads.get(), nowNs)) {
            permit.close();
            onShed.run();
            throw overloaded();
        }
        return permit;
    }

    /**
     * Like {@link #admit} for a write of points. These may wait for indexing for many seconds, so they get at most half of
     * the limits, and the others queue where they do not hold up reads. A single larger write may exceed that share.
     */
    public Permit admitWrite(long heapBytes) {
        return admitWithin(freeWriteKib, Math.clamp(heapBytes >> 10, minKib, totalWriteKib), heapBytes);
    }

    /** Admits a request once it has its part of the quota for its kind. */
    private Permit admitWithin(Semaphore quota, int part, long heapBytes) {
        checkFits(heapBytes, totalKib);
        acquire(quota, part);
        try {
            Permit permit = admit(heapBytes);
            permit.quota = quota;
            permit.quotaPart = part;
            return permit;
        } catch (ApiException ex) {
            quota.release(part);
            throw ex;
        }
    }

    private void acquire(Semaphore free, int kib) {
        try {
            if (!free.tryAcquire(kib, NonBlocking.isCurrent() ? 0 : timeoutNs, TimeUnit.NANOSECONDS)) {
                throw overloaded();
            }
        } catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
            throw ApiException.unavailable("the request was cancelled");
        }
    }

    /** A slow service, or a scope that floods one, thus leaves room for the others; see {@link Principal#exceedsShare}. */
    private synchronized void acquireAside(Object holder, int kib) {
        int held = asideKibByHolder.getOrDefault(holder, 0);
        int free = totalAsideKib
                - asideKibByHolder.values().stream().mapToInt(Integer::intValue).sum()
                - kib;
        if (free < 0 || (held > 0 && held + kib > free)) {
            throw overloaded();
        }
        asideKibByHolder.put(holder, held + kib);
    }

    private synchronized void releaseAside(Object holder, int kib) {
        asideKibByHolder.computeIfPresent(holder, (_, held) -> held == kib ? null : held - kib);
    }

    private static ApiException overloaded() {
        return new ApiException(
                429, "Rate limiting exceeded: too many or too large requests are in progress; retry later");
    }

    private void checkFits(long heapBytes, int limitKib) {
        if (heapBytes >> 10 > limitKib) {
            throw new ApiException(
                    413,
                    "Payload error: the request needs at least " + (heapBytes >> 20) + " MiB of heap, but the limit is "
                            + (limitKib >> 10) + " MiB; send or request less data, or enlarge the node's heap");
        }
    }

    /** The share of one request. Not thread-safe. */
    public final class Permit implements AutoCloseable {
        private long usedBytes;
        private int heldKib;
        private @Nullable Semaphore quota;
        private int quotaPart;

        private Permit(long usedBytes) {
            this.usedBytes = usedBytes;
        }

        /** Accounts for a part of the actual result without waiting; throws with 413 or 429 if it does not fit. */
        public void charge(long heapBytes) {
            usedBytes += heapBytes;
            checkFits(usedBytes, totalKib);
            int missingKib = Math.max(0, (int) (usedBytes >> 10) - heldKib);
            if (!freeKib.tryAcquire(missingKib)) {
                throw overloaded();
            }
            heldKib += missingKib;
        }

        /** Waits for space for a result of the estimated size; throws with 429 after too long. */
        public void grow(long heapBytes) {
            // An estimate may be far too high, so it cannot shut out all other requests.
            int neededKib = Math.clamp((usedBytes >> 10) + Math.min(heapBytes >> 10, totalKib / 2), minKib, totalKib);
            if (neededKib <= heldKib) {
                return;
            }
            // A waiting request is not accounted for, so a large one must go on; charge() still bounds its result.
            if (heldKib > 0 && usedBytes > MAX_WAITING_BYTES) {
                return;
            }
            // Requests that waited while holding memory could deadlock.
            releaseMemory();
            acquire(freeKib, neededKib);
            heldKib = neededKib;
        }

        /**
         * Gives up this share during a wait for another service, and then waits to regain it. Meanwhile, the request counts
         * against a separate limit; it fails with 413 or 429 if it does not fit that.
         *
         * @param holder equal for requests that together may hold only as much of that limit as stays free
         * @param heapBytes what the wait adds to the request
         */
        <T> T stepAside(Object holder, long heapBytes, Supplier<T> wait) {
            usedBytes += heapBytes;
            checkFits(usedBytes, totalAsideKib);
            int kib = Math.max((int) (usedBytes >> 10), totalAsideKib / MAX_REQUESTS_ASIDE);
            acquireAside(holder, kib);
            Semaphore formerQuota = quota;
            try {
                close();
                T result = wait.get();
                if (formerQuota != null) {
                    acquire(formerQuota, quotaPart);
                    quota = formerQuota;
                }
                grow(0);
                return result;
            } finally {
                releaseAside(holder, kib);
            }
        }

        private void releaseMemory() {
            freeKib.release(heldKib);
            heldKib = 0;
        }

        @Override
        public void close() {
            releaseMemory();
            if (quota != null) {
                quota.release(quotaPart);
                quota = null;
            }
        }
    }
}
