package io.grape.platform;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/**
 * Exposes the process's address space as one memory segment, in which an offset is an address.
 *
 * <p>Intended for loops with many small, scattered reads, where selecting a segment and checking its bounds and
 * liveness would cost more than the read. Access is unchecked: the caller must use addresses inside a mapped file and
 * hold a pin that keeps the file mapped.
 */
public final class AddressSpace {
    /** A segment that starts at address zero and covers all addresses. */
    @SuppressWarnings("restricted") // Unchecked access is the purpose of this class.
    public static final MemorySegment ALL = MemorySegment.NULL.reinterpret(Long.MAX_VALUE);

    private static final int CACHE_LINE_BYTES = 64;

    private AddressSpace() {}

    /**
     * Masks the top bits of an address. A valid address is unchanged, but the JIT compiler can then eliminate bounds
     * checks.
     */
    @HotPath
    public static long bounded(long address) {
        return address & (Long.MAX_VALUE >>> 1);
    }

    /**
     * Loads the same range of cache lines relative to each address. The inner loop runs over the addresses so that as
     * many cache misses as possible overlap in the CPU's out-of-order window.
     *
     * @param from start offset, inclusive
     * @param to end offset, exclusive
     * @return the sum of the bytes read, which the caller must consume to prevent dead code elimination
     */
    @HotPath
    public static long prefetch(long[] addresses, int count, int from, int to) {
        long sum = 0;
        for (int offset = from; offset < to; offset += CACHE_LINE_BYTES) {
            for (int i = 0; i < count; i++) {
                sum += ALL.get(ValueLayout.JAVA_BYTE, addresses[i] + offset);
            }
        }
        return sum;
    }
}
