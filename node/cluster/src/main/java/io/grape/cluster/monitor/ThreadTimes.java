package io.grape.cluster.monitor;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import org.jspecify.annotations.Nullable;

/** Reads per-thread CPU time from the JVM. Thread-safe. */
public final class ThreadTimes {
    private ThreadTimes() {}

    /** Caches the bean lazily, because the factory searches all providers on every call. */
    private static final class Holder {
        static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
    }

    /** Returns a thread's CPU time, or 0 if the thread is null, has terminated, or the JVM does not measure it. */
    public static long cpuNs(@Nullable Thread thread) {
        if (thread == null || !Holder.THREADS.isThreadCpuTimeSupported()) {
            return 0;
        }
        return Math.max(0, Holder.THREADS.getThreadCpuTime(thread.threadId()));
    }
}
