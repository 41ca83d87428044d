package io.grape.store.capacity;

import io.grape.platform.HotPath;
import java.util.concurrent.TimeUnit;

/**
 * The signal by which a node's indexing, compaction, checkpoints and migration yield to its clients: a factor that divides
 * their rates. The factor is bounded, so each keeps a minimum rate. It is the larger of two:
 *
 * <ul>
 *   <li>{@link #MAX_MAINTENANCE_SLOWDOWN} while reads wait too long for a query worker.
 *   <li>During a migration, one that follows AIMD. The rate is halved while the p99 latency of requests is well above its
 *       moving average from before the migration, and increases linearly otherwise.
 * </ul>
 *
 * <p>Reads no clock. Each of the two inputs has one thread, and any thread may read the signal.
 */
public final class ClientPressure {
    /** The bound for work on which searches and disk space depend. */
    public static final int MAX_MAINTENANCE_SLOWDOWN = 4;

    /** Minimum number of requests for an interval's latency to be significant. */
    public static final long MIN_REQUESTS = 50;

    /** Intervals with few requests after which clients count as absent. An election also pauses responses. */
    static final int QUIET_INTERVALS = 5;

    private static final int MAX_SLOWDOWN = 64;
    private static final double SLOW_LATENCY_FACTOR = 1.5;
    private static final double RATE_INCREASE = 1.0 / 8;
    private static final double BASELINE_SMOOTHING = 0.2;
    private static final long LATE_READ_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(500);

    /** Not a round number, so that a thread which wakes periodically cannot miss every turn. */
    private static final long TURN_PERIOD_NS = 1 << 25;

    /** State of the node's client traffic. */
    public enum ClientLoad {
        /** There are too few requests to measure. */
        NONE,
        /** Background work runs at its full rate. */
        NORMAL,
        /** Background work is slowed down. */
        DEGRADED
    }

    private long lastLateReads;
    private long lastLateReadNs;
    private volatile boolean hasLateReads;
    private volatile boolean shouldYield;

    private double baselineNs;
    private volatile double rateFraction = 1;
    private volatile long halvings;
    private volatile int quietIntervals = QUIET_INTERVALS;

    /** Records the total number of reads that waited too long for a worker. Call about once per millisecond. */
    @HotPath
    public void recordLateReads(long lateReads, long nowNs) {
        if (lateReads != lastLateReads) {
            lastLateReads = lateReads;
            lastLateReadNs = nowNs;
            hasLateReads = true;
        } else if (nowNs - lastLateReadNs > LATE_READ_TIMEOUT_NS) {
            hasLateReads = false;
        }
        shouldYield = Math.floorMod(nowNs, TURN_PERIOD_NS) * maintenanceSlowdown() >= TURN_PERIOD_NS;
    }

    /** Records the p99 latency and the number of the requests in the last interval. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
    public void recordLatency(long p99Ns, long requests, boolean isMigrating) {
        boolean isSignificant = requests >= MIN_REQUESTS;
        quietIntervals = isSignificant ? 0 : Math.min(quietIntervals + 1, QUIET_INTERVALS);
        if (!isMigrating) {
            rateFraction = 1;
            if (isSignificant) {
                double weight = baselineNs == 0 ? 1 : BASELINE_SMOOTHING;
                baselineNs += weight * ((double) p99Ns - baselineNs);
            }
        } else if (isSignificant && baselineNs > 0 && (double) p99Ns > SLOW_LATENCY_FACTOR * baselineNs) {
            halvings++;
            rateFraction = Math.max(1.0 / MAX_SLOWDOWN, rateFraction / 2);
        } else {
            rateFraction = Math.min(1, rateFraction + RATE_INCREASE);
        }
    }

    /** Returns the factor, from 1 to 64. */
    public double slowdown() {
        return Math.max(hasLateReads ? MAX_MAINTENANCE_SLOWDOWN : 1, 1 / rateFraction);
    }

    /** Returns the factor for indexing, compaction and checkpoints, from 1 to {@link #MAX_MAINTENANCE_SLOWDOWN}. */
    public double maintenanceSlowdown() {
        return Math.min(slowdown(), MAX_MAINTENANCE_SLOWDOWN);
    }

    /** Returns whether work without a fixed rate should pause now, so as to keep to {@link #maintenanceSlowdown}. */
    public boolean shouldYield() {
        return shouldYield;
    }

    /** Returns the recent state of client traffic. */
    public ClientLoad clientLoad() {
        if (slowdown() > 1) {
            return ClientLoad.DEGRADED;
        }
        return quietIntervals < QUIET_INTERVALS ? ClientLoad.NORMAL : ClientLoad.NONE;
    }

    /** Returns how often latency has halved the rate. */
    public long halvings() {
        return halvings;
    }
}
