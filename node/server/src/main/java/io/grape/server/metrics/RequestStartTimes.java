package io.grape.server.metrics;

import io.grape.platform.HotPath;
import java.lang.invoke.VarHandle;
import java.util.concurrent.atomic.AtomicLongArray;
import org.agrona.BitUtil;

/**
 * A fixed-size hash table of the start times of in-flight requests.
 *
 * <p>A colliding request overwrites the earlier one, whose latency is then not recorded. Under heavy load, latencies
 * are therefore sampled and memory use stays constant. Each slot is protected by a seqlock and consists of eight
 * longs:
 *
 * <pre>
 * 0     stamp, odd during a write   release/acquire
 * 1     session id                  opaque
 * 2     correlation id              opaque
 * 3     start time in ns            opaque
 * 4     request kind                opaque
 * 5     collection id               opaque
 * 6..7  padding to a cache line
 * </pre>
 *
 * <p>Supports one writer thread and any number of readers.
 */
final class RequestStartTimes {
    /** Returned by {@link #find} if the request is not in the table. */
    static final long UNKNOWN = Long.MIN_VALUE;

    private static final int SLOT_LONGS = 8;
    private static final int STAMP = 0;
    private static final int SESSION = 1;
    private static final int CORRELATION = 2;
    private static final int START_TIME = 3;
    private static final int KIND = 4;
    private static final int COLLECTION = 5;

    private final AtomicLongArray slots;
    private final int mask;

    /** @param capacity number of slots; must be a power of two */
    RequestStartTimes(int capacity) {
        if (!BitUtil.isPowerOfTwo(capacity)) {
            throw new IllegalArgumentException(capacity + " is not a power of two");
        }
        this.slots = new AtomicLongArray(capacity * SLOT_LONGS);
        this.mask = capacity - 1;
    }

    /** Records the start of a request. Writer thread only. */
    @HotPath
    void put(long sessionId, long correlationId, long nowNs, int kind, int collectionId) {
        int base = slotOffset(sessionId, correlationId);
        long stamp = slots.getPlain(base + STAMP);
        slots.setOpaque(base + STAMP, stamp + 1);
        VarHandle.storeStoreFence();
        slots.setOpaque(base + SESSION, sessionId);
        slots.setOpaque(base + CORRELATION, correlationId);
        slots.setOpaque(base + START_TIME, nowNs);
        slots.setOpaque(base + KIND, kind);
        slots.setOpaque(base + COLLECTION, collectionId);
        slots.setRelease(base + STAMP, stamp + 2);
    }

    /**
     * Looks up a request.
     *
     * @return the start time and kind, packed for {@link #elapsedNs} and {@link #kind}, or {@link #UNKNOWN}
     */
    @HotPath
    long find(long sessionId, long correlationId) {
        int base = slotOffset(sessionId, correlationId);
        long stamp = slots.getAcquire(base + STAMP);
        boolean matches = stamp > 0
                && (stamp & 1) == 0
                && slots.getOpaque(base + SESSION) == sessionId
                && slots.getOpaque(base + CORRELATION) == correlationId;
        long packed = (slots.getOpaque(base + START_TIME) << Byte.SIZE) | slots.getOpaque(base + KIND);
        VarHandle.loadLoadFence();
        return matches && slots.getOpaque(base + STAMP) == stamp ? packed : UNKNOWN;
    }

    /** Returns a request's collection id, which is valid only if a later {@link #find} succeeds. */
    @HotPath
    int collectionId(long sessionId, long correlationId) {
        return (int) slots.getAcquire(slotOffset(sessionId, correlationId) + COLLECTION);
    }

    /** Returns the time since an entry's request started. The 55-bit range covers more than a year. */
    @HotPath
    static long elapsedNs(long entry, long nowNs) {
        return ((nowNs << Byte.SIZE) - (entry & (-1L << Byte.SIZE))) >> Byte.SIZE;
    }

    /** Returns the request kind, which is stored in an entry's low eight bits. */
    @HotPath
    static int kind(long entry) {
        return (int) (entry & 0xFF);
    }

    @HotPath
    private int slotOffset(long sessionId, long correlationId) {
        long hash = (sessionId ^ correlationId * 0x9E37_79B9_7F4A_7C15L) * 0xD6E8_FEB8_6659_FD93L;
        return ((int) (hash >>> 40) & mask) * SLOT_LONGS;
    }
}
