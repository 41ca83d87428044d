package io.grape.engine.index;

import java.util.HashMap;
import java.util.Map;
import java.util.function.ObjLongConsumer;

/**
 * Counts values in bounded memory. Only values whose hashes are in a range are counted, and the range is halved
 * whenever they no longer fit. The caller covers the remaining hashes in further passes. Not thread-safe.
 */
final class ValueCounts {
    /** Exclusive upper bound of the hashes. */
    static final long HASH_LIMIT = 1L << Integer.SIZE;

    private static final int ENTRY_BYTES = 96;

    private final Map<Object, Long> counts = new HashMap<>();
    private final long firstHash;
    private final long capacityBytes;
    private long endHash = HASH_LIMIT;
    private long usedBytes;

    ValueCounts(long firstHash, long capacityBytes) {
        this.firstHash = firstHash;
        this.capacityBytes = capacityBytes;
    }

    /** Adds a positive count. */
    void add(Object value, long count) {
        if (covers(value) && counts.merge(value, count, Long::sum) == count) {
            usedBytes += sizeBytes(value);
        }
        while (usedBytes > capacityBytes && endHash - firstHash > 1) {
            endHash = (firstHash + endHash) / 2;
            counts.keySet().removeIf(counted -> !covers(counted));
            usedBytes =
                    counts.keySet().stream().mapToLong(ValueCounts::sizeBytes).sum();
        }
    }

    /** Reports the counts, and returns the first hash of the next pass or {@link #HASH_LIMIT}. */
    long drainTo(ObjLongConsumer<Object> consumer) {
        counts.forEach(consumer::accept);
        return endHash;
    }

    private boolean covers(Object value) {
        long hash = Integer.toUnsignedLong(value.hashCode() * 0x9E3779B9);
        return hash >= firstHash && hash < endHash;
    }

    private static long sizeBytes(Object value) {
        return ENTRY_BYTES + (value instanceof String text ? (long) Character.BYTES * text.length() : 0);
    }
}
