package io.grape.vectors.graph;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/** Limits the total size of preloaded graphs, so that loading one does not evict another. Thread-safe. */
final class PreloadBudget {
    /** Three quarters of the memory of the machine or container. The heap may take the rest. */
    static final PreloadBudget PROCESS = new PreloadBudget(
            ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getTotalMemorySize() / 4 * 3);

    private long freeBytes;

    PreloadBudget(long bytes) {
        this.freeBytes = bytes;
    }

    /** Reserves as many of the bytes as are free, and returns their number. */
    synchronized long reserveUpTo(long bytes) {
        long reserved = Math.min(bytes, freeBytes);
        freeBytes -= reserved;
        return reserved;
    }

    synchronized void release(long bytes) {
        freeBytes += bytes;
    }
}
