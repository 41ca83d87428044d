package io.grape.node;

import io.grape.platform.Counters;
import io.grape.platform.HotPath;
import io.grape.reads.points.QueryCounter;
import io.grape.store.capacity.WorkloadMonitor;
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
    private final Counters<QueryCounter> queries;
    private final NanoClock clock;
    private long lastSampleNs;

    /**
     * @param workload the monitor to update
     * @param writtenBytes supplies the journal's write position
     * @param queries the counters of the query pool
     */
    WorkloadSampler(
            WorkloadMonitor workload, LongSupplier writtenBytes, Counters<QueryCounter> queries, NanoClock clock) {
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
            long ended = queries.get(QueryCounter.ENDED_SEARCHES);
            long started = queries.get(QueryCounter.STARTED_SEARCHES);
            workload.sample(writtenBytes.getAsLong(), started, ended != started, nowNs);
            workload.pressure().recordLateReads(queries.get(QueryCounter.LATE), nowNs);
        }
        return 0;
    }

    @Override
    public String roleName() {
        return "workload";
    }
}
