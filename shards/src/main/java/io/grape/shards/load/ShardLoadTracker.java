package io.grape.shards.load;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Maintains short-term and long-term load rates for each shard.
 *
 * <p>Each rate is an exponentially weighted moving average. A sample covering {@code dt} seconds has weight {@code 1
 * - exp(-dt / horizon)}, so irregular sampling does not bias the result. Monitoring uses the short horizon. Planning
 * uses the long one to avoid reacting to bursts.
 *
 * <p>Per-shard state is allocated lazily because a group may own only a few of the cluster's shards. Not thread-safe.
 */
public final class ShardLoadTracker {
    /** Time constant of the short-term average, in seconds. */
    public static final double SHORT_HORIZON_S = 10;

    /** Time constant of the long-term average, in seconds. */
    public static final double LONG_HORIZON_S = 300;

    private static final double NS_PER_S = 1e9;

    private final @Nullable Work[] shards;

    /** The non-null elements of {@code shards}, for fast iteration. */
    private final List<Work> working = new ArrayList<>();

    private long sampledNs;
    private boolean sampled;

    /** One shard's moving averages and its counts since the last sample, indexed by metric. */
    private static final class Work {
        private final long[] counted = new long[LoadMeasure.COUNT];
        private final double[] shortRates = new double[LoadMeasure.COUNT];
        private final double[] longRates = new double[LoadMeasure.COUNT];

        private void sample(double seconds, double shortPart, double longPart) {
            for (int row = 0; row < LoadMeasure.COUNT; row++) {
                double rate = counted[row] / seconds;
                shortRates[row] += shortPart * (rate - shortRates[row]);
                longRates[row] += longPart * (rate - longRates[row]);
                counted[row] = 0;
            }
        }
    }

    /**
     * Creates a tracker with all rates at zero.
     *
     * @param shardCount number of shards
     * @param nowNs current monotonic time
     */
    public ShardLoadTracker(int shardCount, long nowNs) {
        if (shardCount < 1) {
            throw new GrapeException(ErrorCode.INVALID_CONFIGURATION, "shard count must be at least 1, but was " + shardCount);
        }
        this.shards = new Work[shardCount];
        this.sampledNs = nowNs;
    }

    /** Adds {@code amount} to a shard's count for the current sampling interval. */
    public void add(int shard, LoadMeasure measure, long amount) {
        Work work = shards[shard];
        if (work == null) {
            if (amount == 0) {
                return;
            }
            work = new Work();
            shards[shard] = work;
            working.add(work);
        }
        work.counted[measure.row()] += amount;
    }

    /** Folds the counts since the last sample into the averages. Does nothing if no time has elapsed. */
    public void sample(long nowNs) {
        double seconds = (nowNs - sampledNs) / NS_PER_S;
        if (seconds <= 0) {
            return;
        }
        // The first sample initializes the averages, which would otherwise be biased towards zero.
        double shortPart = sampled ? 1 - Math.exp(-seconds / SHORT_HORIZON_S) : 1;
        double longPart = sampled ? 1 - Math.exp(-seconds / LONG_HORIZON_S) : 1;
        for (Work work : working) {
            work.sample(seconds, shortPart, longPart);
        }
        sampledNs = nowNs;
        sampled = true;
    }

    /** Returns a shard's per-second rate averaged over about ten seconds. */
    public double shortRate(int shard, LoadMeasure measure) {
        Work work = shards[shard];
        return work == null ? 0 : work.shortRates[measure.row()];
    }

    /** Returns a shard's per-second rate averaged over about five minutes. */
    public double longRate(int shard, LoadMeasure measure) {
        Work work = shards[shard];
        return work == null ? 0 : work.longRates[measure.row()];
    }
}
