package io.grape.platform;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.ref.Reference;

/** Tells whether a mapped page is in memory, with one system call and no allocation; see {@code mincore(2)}. Not thread-safe. */
public final class PageProbe {
    private final MemorySegment status = Arena.ofAuto().allocate(1);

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
        try {
            return NativeMemory.IS_LINUX
                    && (int) Libc.MINCORE.invokeExact(address & -NativeMemory.PAGE_BYTES, 1L, status.address()) == 0
                    && (status.get(JAVA_BYTE, 0) & 1) == 0;
        } catch (Throwable e) {
            throw new IllegalStateException("cannot call mincore", e);
        } finally {
            Reference.reachabilityFence(status);
        }
    }
}
