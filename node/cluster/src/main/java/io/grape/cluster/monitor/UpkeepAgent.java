package io.grape.cluster.monitor;

import io.grape.shards.migration.HandoffThrottle;
import io.grape.store.digest.GroupDigests;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Computes shard digests, counts rows, and samples shard load and client latency. Runs on the monitor thread, which
 * sleeps between duty cycles.
 */
public final class UpkeepAgent implements Agent {
    /** Half the short-term rate window. Each sample allocates for every active shard. */
    private static final long SAMPLE_NS = TimeUnit.SECONDS.toNanos(5);

    private static final long MEASURE_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long LONGEST_INTERVAL_NS = TimeUnit.SECONDS.toNanos(2);
    private static final int ROWS_A_TURN = 2048;

    /** Interval between polls of all groups while no scan is running. */
    private static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The poll interval is multiplied by the group count divided by this value, rounded up. */
    private static final int GROUPS_A_LOOK = 64;

    private final List<GroupDigests> digests;
    private final LoadSampler sampler;
    private final HandoffThrottle throttle;
    private final RequestLatency latency;
    private final BooleanSupplier isHandingOver;
    private final NanoClock clock;
    private boolean isWalking;
    private long lookedNs;
    private long sampledNs;
    private long measuredNs;
    private long beganNs;

    /** @param isHandingOver whether the local metadata state shows any unfinished migration */
    UpkeepAgent(
            List<GroupDigests> digests,
            LoadSampler sampler,
            HandoffThrottle throttle,
            RequestLatency latency,
            BooleanSupplier isHandingOver,
            NanoClock clock) {
        this.digests = List.copyOf(digests);
        this.sampler = sampler;
        this.throttle = throttle;
        this.latency = latency;
        this.isHandingOver = isHandingOver;
        this.clock = clock;
        this.sampledNs = clock.nanoTime();
        this.lookedNs = sampledNs;
        this.measuredNs = sampledNs;
        this.beganNs = sampledNs;
    }

    @Override
    public int doWork() {
        long nowNs = clock.nanoTime();
        if (isWalking || nowNs - lookedNs >= LOOK_NS * Math.ceilDiv(digests.size(), GROUPS_A_LOOK)) {
            lookedNs = nowNs;
            walk(nowNs);
        }
        if (nowNs - sampledNs >= SAMPLE_NS) {
            sampledNs = nowNs;
            sampler.sample(nowNs);
        }
        if (nowNs - measuredNs >= MEASURE_NS) {
            measuredNs = nowNs;
            measure(nowNs);
        }
        // Always report no work, so that the thread sleeps between duty cycles and leaves the CPU to other threads.
        return 0;
    }

    /** Returns whether a row count or digest scan is in progress. Call only from the agent's thread. */
    public boolean isWalking() {
        return isWalking;
    }

    private void walk(long nowNs) {
        isWalking = sampler.count(ROWS_A_TURN, nowNs);
        for (GroupDigests group : digests) {
            isWalking |= group.doWork(ROWS_A_TURN) > 0;
        }
    }

    /** Extends the measurement window at low request rates, so that the percentile is meaningful. */
    private void measure(long nowNs) {
        latency.sample();
        if (latency.requests() < HandoffThrottle.LEAST_REQUESTS && nowNs - beganNs < LONGEST_INTERVAL_NS) {
            return;
        }
        throttle.measured(latency.p99Ns(), latency.requests(), isHandingOver.getAsBoolean());
        latency.startInterval();
        beganNs = nowNs;
    }

    @Override
    public void onClose() {
        digests.forEach(GroupDigests::close);
        sampler.close();
    }

    @Override
    public String roleName() {
        return "monitor";
    }
}
