package io.grape.cluster.monitor;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import org.jspecify.annotations.Nullable;

/** The processor time of threads, as the JVM counts it. Any thread. */
public final class ThreadTimes {
    private ThreadTimes() {}

    /** Looked up when it is first needed, and once: the factory searches all its providers each time. */
    private static final class Jvm {
        static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
    }

    /** Returns how long a thread has run; 0 if there is none, it has ended, or this JVM does not count. */
    public static long cpuNs(@Nullable Thread thread) {
        if (thread == null || !Jvm.THREADS.isThreadCpuTimeSupported()) {
            return 0;
        }
        return Math.max(0, Jvm.THREADS.getThreadCpuTime(thread.threadId()));
    }
}
