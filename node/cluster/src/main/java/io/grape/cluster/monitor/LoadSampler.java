package io.grape.cluster.monitor;

import io.grape.shards.load.ShardLoad;
import io.grape.store.digest.RowCensus;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Samples the loads of all groups, with the CPU time of the threads that work for them. Thread: the upkeep agent's. */
final class LoadSampler {
    private final List<GroupLoads> groups;
    private final List<RowCensus> censuses;
    private final ShardLoad[] nothing;
    private final Supplier<Workers> workers;
    private long readCpuNs;
    private long writeCpuNs;
    private volatile ShardLoad[] loads;

    /**
     * The threads whose time is divided over shards.
     *
     * @param reads   answers reads; null before it runs
     * @param applies applies entries; null before it runs
     */
    record Workers(@Nullable Thread reads, @Nullable Thread applies) {}

    LoadSampler(List<GroupLoads> groups, List<RowCensus> censuses, int shardCount, Supplier<Workers> workers) {
        this.groups = List.copyOf(groups);
        this.censuses = List.copyOf(censuses);
        this.workers = workers;
        this.nothing = nothing(shardCount);
        this.loads = nothing;
    }

    /** Goes on counting rows, so many of each group. Returns whether there are more to count. */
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
        // A thread that waits burns some time too; without work nobody is charged for it.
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

    /** Returns the last sample, by shard. Any thread; not to be changed. */
    ShardLoad[] loads() {
        return loads;
    }
}
