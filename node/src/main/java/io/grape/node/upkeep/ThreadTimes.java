package io.grape.node.upkeep;

import java.lang.management.ManagementFactory;
import org.jspecify.annotations.Nullable;

/** The processor time of threads, as the JVM counts it. Any thread. */
public final class ThreadTimes {
    private ThreadTimes() {}

    /** Returns how long a thread has run; 0 if there is none, it has ended, or this JVM does not count. */
    public static long cpuNs(@Nullable Thread thread) {
        if (thread == null || !ManagementFactory.getThreadMXBean().isThreadCpuTimeSupported()) {
            return 0;
        }
        return Math.max(0, ManagementFactory.getThreadMXBean().getThreadCpuTime(thread.threadId()));
    }
}
