package io.grape.cli;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Returns the heap that a load has left behind to the operating system. The JVM shrinks its heap only after a full
 * collection, which a node that allocates little never needs. That collection is a pause, so it waits until the process is idle.
 *
 * <p>Confined to one thread.
 */
final class IdleCollector implements Runnable {
    static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(2);
    static final long MIN_GROWTH_BYTES = 16 << 20;

    /** The pause is proportional to the live objects, and with more of them could cause an election. */
    static final long MAX_USED_BYTES = 512 << 20;

    /** An idle process uses less than this fraction of one processor. */
    private static final int IDLE_DIVISOR = 10;

    private final LongSupplier cpuNs;
    private final LongSupplier usedBytes;
    private final Runnable collector;
    private long lastCpuNs;
    private long liveBytes;

    /** Creates an instance for a heap that has just been collected. */
    IdleCollector(LongSupplier cpuNs, LongSupplier usedBytes, Runnable collector) {
        this.cpuNs = cpuNs;
        this.usedBytes = usedBytes;
        this.collector = collector;
        this.lastCpuNs = cpuNs.getAsLong();
        this.liveBytes = usedBytes.getAsLong();
    }

    /** Watches this process from now on, on a daemon thread. */
    static void start() {
        // Only the old generation has a usage threshold. Young garbage does not make the heap grow.
        List<MemoryPoolMXBean> pools = ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP && pool.isUsageThresholdSupported())
                .toList();
        var collector = new IdleCollector(
                ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class)::getProcessCpuTime,
                () -> pools.stream()
                        .mapToLong(pool -> pool.getUsage().getUsed())
                        .sum(),
                System::gc);
        var _ = Executors.newSingleThreadScheduledExecutor(
                        Thread.ofPlatform().name("idle-collector").daemon().factory())
                .scheduleWithFixedDelay(collector, INTERVAL_NS, INTERVAL_NS, TimeUnit.NANOSECONDS);
    }

    /** Call once per {@link #INTERVAL_NS}. */
    @Override
    public void run() {
        long busyNs = cpuNs.getAsLong() - lastCpuNs;
        lastCpuNs += busyNs;
        long used = usedBytes.getAsLong();
        liveBytes = Math.min(liveBytes, used);
        if (busyNs < INTERVAL_NS / IDLE_DIVISOR && used - liveBytes >= MIN_GROWTH_BYTES && used <= MAX_USED_BYTES) {
            collector.run();
            liveBytes = usedBytes.getAsLong();
        }
    }
}
