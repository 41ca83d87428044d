package io.grape.cluster.monitor;

import io.grape.shards.migration.HandoffThrottle;
import io.grape.store.digest.GroupDigests;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/** Walks digests, counts rows, samples loads, and measures what clients wait. Thread: its own, which sleeps between its turns. */
public final class UpkeepAgent implements Agent {
    /** Half of what the rates look back on; each sample makes an object for each shard that has work. */
    private static final long SAMPLE_NS = TimeUnit.SECONDS.toNanos(5);

    private static final long MEASURE_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long LONGEST_INTERVAL_NS = TimeUnit.SECONDS.toNanos(2);
    private static final int ROWS_A_TURN = 2048;

    /** Between two looks at all groups while there is nothing to count or to compare. */
    private static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** More groups are looked at less often, in proportion. */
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

    /**
     * @param isHandingOver whether any shard of the cluster is on its way, as far as this node knows
     */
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
        // It never says that it worked: the pause between two turns is what leaves the machine to others.
        return 0;
    }

    /** Whether rows are being counted or compared. Its own thread. */
    public boolean isWalking() {
        return isWalking;
    }

    private void walk(long nowNs) {
        isWalking = sampler.count(ROWS_A_TURN, nowNs);
        for (GroupDigests group : digests) {
            isWalking |= group.doWork(ROWS_A_TURN) > 0;
        }
    }

    /** Where clients ask seldom, an interval is longer, so that it says something. */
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
        return "upkeep";
    }
}
