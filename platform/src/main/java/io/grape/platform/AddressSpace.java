package io.grape.platform;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/**
 * All memory of the process as one segment: an offset is an address.
 *
 * <p>For loops that read a little from many places. A segment of its own for each place costs more instructions (which file, its
 * bounds, whether it is still mapped) than reading there does. Nothing is checked here: whoever uses it has an address within
 * a mapped file, and is pinned, so that the file stays mapped.
 */
public final class AddressSpace {
    /** Every address, from zero. */
    @SuppressWarnings("restricted") // that is what it is for
    public static final MemorySegment ALL = MemorySegment.NULL.reinterpret(Long.MAX_VALUE);

    private static final int LINE_BYTES = 64;

    private AddressSpace() {}

    /** Returns an address as it is, in such a way that the compiler knows it to be far from the ends, and checks no read behind it. */
    @HotPath
    public static long within(long address) {
        return address & (Long.MAX_VALUE >>> 1);
    }

    /**
     * Has the machine fetch the same cache lines behind each of some addresses, side by side. It looks a few hundred instructions ahead, so the
     * fewer there are between two reads, the more of them overlap: hence the addresses in the inner loop.
     *
     * @param from offset of the first line
     * @param to   offset behind the last
     * @return what was read, to be kept so that reading it is not left out
     */
    @HotPath
    public static long touch(long[] addresses, int count, int from, int to) {
        long read = 0;
        for (int at = from; at < to; at += LINE_BYTES) {
            for (int i = 0; i < count; i++) {
                read += ALL.get(ValueLayout.JAVA_BYTE, addresses[i] + at);
            }
        }
        return read;
    }
}
