package io.grape.cluster.monitor;

import io.grape.store.capacity.ClientPressure;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Computes shard digests, counts rows, and samples shard load and client latency. Runs on the monitor thread, which
 * sleeps between duty cycles.
 */
public final class MonitorAgent implements Agent {
    /** Half the short-term rate window. Each sample allocates for every active shard. */
    private static final long LOAD_SAMPLE_INTERVAL_NS = TimeUnit.SECONDS.toNanos(5);

    private static final long LATENCY_SAMPLE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long MAX_LATENCY_WINDOW_NS = TimeUnit.SECONDS.toNanos(2);
    private static final int ROWS_PER_CYCLE = 2048;

    /** Interval between polls of all groups while no scan is running. */
    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The poll interval is multiplied by the group count divided by this value, rounded up. */
    private static final int GROUPS_PER_INTERVAL = 64;

    private final Supplier<List<MonitoredReplica>> replicas;
    private final LoadSampler sampler;
    private final ClientPressure pressure;
    private final RequestLatency latency;
    private final BooleanSupplier isMigrating;
    private final NanoClock clock;
    private boolean isScanning;
    private long lastPollNs;
    private long lastLoadSampleNs;
    private long lastLatencySampleNs;
    private long windowStartNs;

    /** @param isMigrating whether the local metadata state shows any unfinished migration */
    MonitorAgent(
            Supplier<List<MonitoredReplica>> replicas,
            LoadSampler sampler,
            ClientPressure pressure,
            RequestLatency latency,
            BooleanSupplier isMigrating,
            NanoClock clock) {
        this.replicas = replicas;
        this.sampler = sampler;
        this.pressure = pressure;
        this.latency = latency;
        this.isMigrating = isMigrating;
        this.clock = clock;
        this.lastLoadSampleNs = clock.nanoTime();
        this.lastPollNs = lastLoadSampleNs;
        this.lastLatencySampleNs = lastLoadSampleNs;
        this.windowStartNs = lastLoadSampleNs;
    }

    @Override
    public int doWork() {
        long nowNs = clock.nanoTime();
        if (isScanning
                || nowNs - lastPollNs
                        >= POLL_INTERVAL_NS * Math.ceilDiv(replicas.get().size(), GROUPS_PER_INTERVAL)) {
            lastPollNs = nowNs;
            scan(nowNs);
        }
        if (nowNs - lastLoadSampleNs >= LOAD_SAMPLE_INTERVAL_NS) {
            lastLoadSampleNs = nowNs;
            sampler.sample(nowNs);
        }
        if (nowNs - lastLatencySampleNs >= LATENCY_SAMPLE_INTERVAL_NS) {
            lastLatencySampleNs = nowNs;
            sampleLatency(nowNs);
        }
        // Always report no work, so that the thread sleeps between duty cycles and leaves the CPU to other threads.
        return 0;
    }

    /** Returns whether a row count or digest scan is in progress. Call only from the agent's thread. */
    public boolean isScanning() {
        return isScanning;
    }

    private void scan(long nowNs) {
        isScanning = false;
        for (MonitoredReplica replica : replicas.get()) {
            isScanning |= replica.scan(ROWS_PER_CYCLE, nowNs);
        }
    }

    /** Extends the measurement window at low request rates, so that the percentile is meaningful. */
    private void sampleLatency(long nowNs) {
        latency.sample();
        if (latency.requests() < ClientPressure.MIN_REQUESTS && nowNs - windowStartNs < MAX_LATENCY_WINDOW_NS) {
            return;
        }
        pressure.recordLatency(latency.p99Ns(), latency.requests(), isMigrating.getAsBoolean());
        latency.startInterval();
        windowStartNs = nowNs;
    }

    @Override
    public void onClose() {
        replicas.get().forEach(MonitoredReplica::close);
    }

    @Override
    public String roleName() {
        return "monitor";
    }
}
