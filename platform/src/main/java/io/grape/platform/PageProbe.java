package io.grape.platform;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.ref.Reference;

/** Tells whether a mapped page is in memory, with one system call and no allocation; see {@code mincore(2)}. Not thread-safe. */
public final class PageProbe {
    /** The longest range that can be probed. */
    public static final int MAX_BYTES = 1 << 18;

    private static final int MIN_PAGE_BYTES = 1 << 12;

    private final MemorySegment status = Arena.ofAuto().allocate(MAX_BYTES / MIN_PAGE_BYTES + 1);

    static {
        PageProbe probe = new PageProbe();
        for (int i = 0; i < NativeMemory.WARM_UP_CALLS; i++) {
            probe.isOnDisk(0);
        }
    }

    /** Creates a probe. */
    public PageProbe() {}

    /** Returns whether reading an address would wait for the disk. Always false except on Linux. */
    public boolean isOnDisk(long address) {
        return NativeMemory.IS_LINUX && cachedPages(address, 1) == 0;
    }

    /** Returns whether every page of a range of at most {@link #MAX_BYTES} is known to be in memory. */
    public boolean isCached(long address, long bytes) {
        long pages = Math.ceilDiv((address & (NativeMemory.PAGE_BYTES - 1)) + bytes, NativeMemory.PAGE_BYTES);
        return NativeMemory.IS_LINUX && cachedPages(address, bytes) == pages;
    }

    /** Returns how many pages of a range are in memory, or -1 if that is unknown. Linux only. */
    public int cachedPages(long address, long bytes) {
        long start = address & -NativeMemory.PAGE_BYTES;
        long length = address - start + Math.min(bytes, MAX_BYTES);
        try {
            if ((int) Libc.MINCORE.invokeExact(start, length, status.address()) != 0) {
                return -1;
            }
            int cached = 0;
            for (int page = 0; page * NativeMemory.PAGE_BYTES < length; page++) {
                cached += status.get(JAVA_BYTE, page) & 1;
            }
            return cached;
        } catch (Throwable e) {
            throw new IllegalStateException("cannot call mincore", e);
        } finally {
            Reference.reachabilityFence(status);
        }
    }
}
