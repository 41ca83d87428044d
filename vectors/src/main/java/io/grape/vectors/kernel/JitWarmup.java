package io.grape.vectors.kernel;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.function.BooleanSupplier;

/**
 * Repeats SIMD code until the C2 compiler has compiled it. Before that, the Vector API is far slower than scalar code
 * and allocates every vector on the heap, so the end of allocation shows that compilation has finished. Thread-safe.
 */
public final class JitWarmup {
    private JitWarmup() {}

    /**
     * Runs a task on the calling thread until a run allocates nothing.
     *
     * @param shouldStop checked before each run
     * @return false if it was stopped first
     */
    public static boolean repeatUntilCompiled(Runnable task, BooleanSupplier shouldStop) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        while (!shouldStop.getAsBoolean()) {
            long allocatedBytes = threads.getCurrentThreadAllocatedBytes();
            task.run();
            if (threads.getCurrentThreadAllocatedBytes() == allocatedBytes) {
                return true;
            }
        }
        return false;
    }
}
