package io.grape.cluster.monitor;

import io.grape.shards.load.ShardLoad;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Samples the load of all local groups, including the CPU time of the query and apply threads. Confined to the
 * monitor thread.
 */
final class LoadSampler {
    private final Supplier<List<GroupLoads>> groupLoads;
    private final ShardLoad[] emptyLoads;
    private final Function<String, List<Thread>> threads;
    private long readCpuNs;
    private long writeCpuNs;
    private volatile ShardLoad[] loads;

    /** Caches the bean lazily, because the factory searches all providers on every call. */
    private static final class Jvm {
        static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
    }

    /** @param threads returns the started threads of a role */
    LoadSampler(Supplier<List<GroupLoads>> groupLoads, int shardCount, Function<String, List<Thread>> threads) {
        this.groupLoads = groupLoads;
        this.threads = threads;
        this.emptyLoads = emptyLoads(shardCount);
        this.loads = emptyLoads;
    }

    void sample(long nowNs) {
        List<GroupLoads> groups = groupLoads.get();
        long readNs = cpuNs("query");
        long writeNs = cpuNs("apply");
        groups.forEach(GroupLoads::collectCounters);
        double readWork = groups.stream().mapToDouble(GroupLoads::readWork).sum();
        double writeWork = groups.stream().mapToDouble(GroupLoads::writeWork).sum();
        // Idle threads also use CPU time, which is not charged to any shard.
        double readNsPerUnit = readWork == 0 ? 0 : (double) Math.max(0, readNs - readCpuNs) / readWork;
        double writeNsPerUnit = writeWork == 0 ? 0 : (double) Math.max(0, writeNs - writeCpuNs) / writeWork;
        readCpuNs = readNs;
        writeCpuNs = writeNs;
        for (GroupLoads group : groups) {
            group.sample(readNsPerUnit, writeNsPerUnit, nowNs);
        }
        loads = collect(groups);
    }

    /** A thread counts as 0 if it has terminated, or if the JVM does not measure its CPU time. */
    private long cpuNs(String role) {
        return threads.apply(role).stream()
                .filter(_ -> Jvm.THREADS.isThreadCpuTimeSupported())
                .mapToLong(thread -> Math.max(0, Jvm.THREADS.getThreadCpuTime(thread.threadId())))
                .sum();
    }

    private ShardLoad[] collect(List<GroupLoads> groups) {
        ShardLoad[] totals = emptyLoads.clone();
        groups.forEach(group -> group.addTo(totals));
        return totals;
    }

    static ShardLoad[] emptyLoads(int shardCount) {
        ShardLoad[] empty = new ShardLoad[shardCount];
        Arrays.setAll(empty, shard -> ShardLoad.empty(shard, 0));
        return empty;
    }

    /** Returns the latest sample, indexed by shard. The array must not be modified. Thread-safe. */
    ShardLoad[] loads() {
        return loads;
    }
}
