package io.grape.node;

import io.grape.platform.HotPath;
import io.grape.store.capacity.WorkloadMonitor;
import io.grape.store.query.QueryCounters;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Feeds write and search counters to the workload monitor at most once per millisecond. Runs on the ingress thread.
 */
final class WorkloadSampler implements Agent {
    private static final long SAMPLE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private final WorkloadMonitor workload;
    private final LongSupplier writtenBytes;
    private final QueryCounters queries;
    private final NanoClock clock;
    private long lastSampleNs;

    /**
     * @param workload the monitor to update
     * @param writtenBytes supplies the journal's write position
     * @param queries the counters of the query pool
     */
    WorkloadSampler(WorkloadMonitor workload, LongSupplier writtenBytes, QueryCounters queries, NanoClock clock) {
        this.workload = workload;
        this.writtenBytes = writtenBytes;
        this.queries = queries;
        this.clock = clock;
        this.lastSampleNs = clock.nanoTime() - SAMPLE_INTERVAL_NS;
    }

    @Override
    @HotPath
    public int doWork() {
        long nowNs = clock.nanoTime();
        if (nowNs - lastSampleNs >= SAMPLE_INTERVAL_NS) {
            lastSampleNs = nowNs;
            workload.sample(writtenBytes.getAsLong(), queries.searches(), queries.isSearchRunning(), nowNs);
            workload.pressure().recordLateReads(queries.late(), nowNs);
        }
        return 0;
    }

    @Override
    public String roleName() {
        return "workload";
    }
}
