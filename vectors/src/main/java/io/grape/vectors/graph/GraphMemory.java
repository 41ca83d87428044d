package io.grape.vectors.graph;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/** Limits the total size of something that all graphs of the process keep in memory. Thread-safe. */
final class GraphMemory {
    /** The memory of the machine or container. */
    private static final long TOTAL_BYTES =
            ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getTotalMemorySize();

    /** For preloaded graphs, so that loading one does not evict another. The heap may take the rest. */
    static final GraphMemory PRELOAD = new GraphMemory(TOTAL_BYTES / 4 * 3);

    /** For {@link NeighborBlocks}, which the kernel cannot evict. */
    static final GraphMemory NEIGHBOR_BLOCKS = new GraphMemory(TOTAL_BYTES / 16);

    /** For the {@link Batch} of each graph that has one. */
    static final GraphMemory BATCHES = new GraphMemory(TOTAL_BYTES / 16);

    /** For each {@link ListBuffer}. It takes the place of cached pages, but the kernel cannot evict it. */
    static final GraphMemory LISTS = new GraphMemory(TOTAL_BYTES / 4);

    private long freeBytes;

    GraphMemory(long bytes) {
        this.freeBytes = bytes;
    }

    /** Reserves as many of the bytes as are free, and returns their number. */
    synchronized long reserveUpTo(long bytes) {
        long reserved = Math.min(bytes, freeBytes);
        freeBytes -= reserved;
        return reserved;
    }

    /** Reserves all of the bytes or none, and returns which. */
    synchronized boolean tryReserve(long bytes) {
        return bytes <= freeBytes && reserveUpTo(bytes) == bytes;
    }

    synchronized void release(long bytes) {
        freeBytes += bytes;
    }
}
