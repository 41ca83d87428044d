package io.grape.cluster.monitor;

import io.grape.shards.load.ShardLoad;
import io.grape.store.digest.RowCensus;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Samples the load of all local groups, including the CPU time of the query and apply threads. Confined to the
 * monitor thread.
 */
final class LoadSampler {
    private final List<GroupLoads> groups;
    private final List<RowCensus> censuses;
    private final ShardLoad[] nothing;
    private final Supplier<Workers> workers;
    private long readCpuNs;
    private long writeCpuNs;
    private volatile ShardLoad[] loads;

    /**
     * The threads whose CPU time is apportioned to shards.
     *
     * @param reads the thread that serves reads, or null before it starts
     * @param applies the thread that applies entries, or null before it starts
     */
    record Workers(@Nullable Thread reads, @Nullable Thread applies) {}

    LoadSampler(List<GroupLoads> groups, List<RowCensus> censuses, int shardCount, Supplier<Workers> workers) {
        this.groups = List.copyOf(groups);
        this.censuses = List.copyOf(censuses);
        this.workers = workers;
        this.nothing = nothing(shardCount);
        this.loads = nothing;
    }

    /** Counts up to {@code rows} more rows in each group. Returns whether any remain. */
    boolean count(int rows, long nowNs) {
        boolean isCounting = false;
        for (RowCensus census : censuses) {
            isCounting |= census.doWork(rows, nowNs);
        }
        return isCounting;
    }

    void close() {
        censuses.forEach(RowCensus::close);
    }

    void sample(long nowNs) {
        Workers now = workers.get();
        long readNs = ThreadTimes.cpuNs(now.reads());
        long writeNs = ThreadTimes.cpuNs(now.applies());
        groups.forEach(GroupLoads::count);
        double readWork = groups.stream().mapToDouble(GroupLoads::readWork).sum();
        double writeWork = groups.stream().mapToDouble(GroupLoads::writeWork).sum();
        // Idle threads also use CPU time, which is not charged to any shard.
        double readNsAWork = readWork == 0 ? 0 : (double) Math.max(0, readNs - readCpuNs) / readWork;
        double writeNsAWork = writeWork == 0 ? 0 : (double) Math.max(0, writeNs - writeCpuNs) / writeWork;
        readCpuNs = readNs;
        writeCpuNs = writeNs;
        for (GroupLoads group : groups) {
            group.sample(readNsAWork, writeNsAWork, nowNs);
        }
        loads = collect();
    }

    private ShardLoad[] collect() {
        ShardLoad[] all = nothing.clone();
        groups.forEach(group -> group.addTo(all));
        return all;
    }

    static ShardLoad[] nothing(int shardCount) {
        ShardLoad[] none = new ShardLoad[shardCount];
        for (int shard = 0; shard < shardCount; shard++) {
            none[shard] = ShardLoad.none(shard, 0);
        }
        return none;
    }

    /** Returns the latest sample, indexed by shard. The array must not be modified. Thread-safe. */
    ShardLoad[] loads() {
        return loads;
    }
}
