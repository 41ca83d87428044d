package io.grape.shards.load;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Counts the work of each shard and keeps it as rates over a short and a long horizon.
 *
 * <p>A rate is an exponentially weighted moving average: a sample over {@code dt} seconds moves it by
 * {@code 1 - exp(-dt / horizon)} of the difference, so irregular sampling does not bend it. The short horizon shows what
 * happens; plans are made from the long one, or they would chase every burst.
 *
 * <p>A shard takes room once it has had work: a tracker of one group of a thousand knows of a thousand shards, and hears of
 * one. Not thread-safe.
 */
public final class ShardLoadTracker {
    /** Horizon of what is shown, seconds. */
    public static final double SHORT_HORIZON_S = 10;

    /** Horizon of what is planned by, seconds. */
    public static final double LONG_HORIZON_S = 300;

    private static final double NS_PER_S = 1e9;

    private final @Nullable Work[] shards;

    /** The same without gaps: each of a thousand groups has one shard of a thousand. */
    private final List<Work> working = new ArrayList<>();

    private long sampledNs;
    private boolean sampled;

    /** What was counted of one shard since the last sample, and its rates; an element for each measure. */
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
     * @param shardCount number of shards
     * @param nowNs      the injected monotonic clock now
     */
    public ShardLoadTracker(int shardCount, long nowNs) {
        if (shardCount < 1) {
            throw new GrapeException(ErrorCode.INVALID_CONFIGURATION, "a tracker of " + shardCount + " shards");
        }
        this.shards = new Work[shardCount];
        this.sampledNs = nowNs;
    }

    /** Counts work of a shard. */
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

    /** Takes what was counted since the last sample into the rates. A sample without time in between does nothing. */
    public void sample(long nowNs) {
        double seconds = (nowNs - sampledNs) / NS_PER_S;
        if (seconds <= 0) {
            return;
        }
        // The first sample is all that is known: averaging it with the zero of the beginning would say too little.
        double shortPart = sampled ? 1 - Math.exp(-seconds / SHORT_HORIZON_S) : 1;
        double longPart = sampled ? 1 - Math.exp(-seconds / LONG_HORIZON_S) : 1;
        for (Work work : working) {
            work.sample(seconds, shortPart, longPart);
        }
        sampledNs = nowNs;
        sampled = true;
    }

    /** Returns a rate of a shard over the last ten seconds or so. */
    public double shortRate(int shard, LoadMeasure measure) {
        Work work = shards[shard];
        return work == null ? 0 : work.shortRates[measure.row()];
    }

    /** Returns a rate of a shard over the last five minutes or so. */
    public double longRate(int shard, LoadMeasure measure) {
        Work work = shards[shard];
        return work == null ? 0 : work.longRates[measure.row()];
    }
}
