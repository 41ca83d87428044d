package io.grape.shards.migration;

import io.grape.platform.HotPath;

/**
 * How fast a node sends or takes chunks of shards: a token bucket for each direction, whose rate is halved when requests of clients
 * become slow and regained step by step when they are not.
 *
 * <p>Slow is a p99 above {@value #SLOW_FACTOR} times the baseline, which is the moving average of the p99 while nothing is handed over.
 * Pure: times and measurements come in. The bucket belongs to the thread that sends; {@link #measured} may be another's.
 */
public final class HandoffThrottle {
    /** Above so many times the baseline, requests are slow. */
    public static final double SLOW_FACTOR = 1.5;

    /** Fewer requests in an interval say nothing. */
    public static final long LEAST_REQUESTS = 50;

    /** Intervals with few requests after which clients are gone: those that wait for an election get no answers either. */
    static final int QUIET_INTERVALS = 5;

    private static final double NS_PER_S = 1e9;
    private static final int LOWEST_PART = 64;
    private static final double REGAINED_PART = 1.0 / 8;
    private static final double NEW_PART = 0.2;

    private final double mostBytesPerS;
    private final Bucket out;
    private final Bucket in;
    private volatile double bytesPerS;
    private volatile double baselineNs;
    private volatile long halvings;
    private volatile int quietIntervals = QUIET_INTERVALS;

    /** How clients of the node fare. */
    public enum Clients {
        /** There are too few requests to tell. */
        NONE,
        /** They wait no longer than usual, or nobody knows what is usual. */
        SERVED,
        /** They wait longer than usual, or did a moment ago. */
        WAITING
    }

    /** Tokens of one direction. One thread. */
    private final class Bucket {
        private final double capacity;
        private double tokens;
        private long filledNs;

        Bucket(double capacity, long nowNs) {
            this.capacity = capacity;
            this.tokens = capacity;
            this.filledNs = nowNs;
        }

        @HotPath
        boolean has(long bytes, long nowNs) {
            double filled = tokens + (double) (nowNs - filledNs) / NS_PER_S * bytesPerS;
            filledNs = nowNs;
            tokens = Math.min(capacity, filled);
            // A chunk that is larger than the bucket goes when the bucket is full, and leaves a debt.
            return tokens >= Math.min((double) bytes, capacity);
        }

        @HotPath
        boolean take(long bytes, long nowNs) {
            boolean isThere = has(bytes, nowNs);
            tokens -= isThere ? (double) bytes : 0;
            return isThere;
        }
    }

    /**
     * @param mostBytesPerS highest rate of each direction, bytes a second
     * @param nowNs         the injected clock now
     */
    public HandoffThrottle(long mostBytesPerS, long nowNs) {
        if (mostBytesPerS < LOWEST_PART) {
            throw new IllegalArgumentException("a rate of " + mostBytesPerS + " bytes a second");
        }
        this.mostBytesPerS = (double) mostBytesPerS;
        this.bytesPerS = this.mostBytesPerS;
        // A quarter of a second's worth may go at once.
        this.out = new Bucket(this.mostBytesPerS / 4, nowNs);
        this.in = new Bucket(this.mostBytesPerS / 4, nowNs);
    }

    /** Takes tokens for a chunk that leaves this node; false if it has to wait. The sending thread. */
    @HotPath
    public boolean takeOut(long bytes, long nowNs) {
        return out.take(bytes, nowNs);
    }

    /** Takes tokens for a chunk that comes to this node; false if it has to wait. The taking thread. */
    @HotPath
    public boolean takeIn(long bytes, long nowNs) {
        return in.take(bytes, nowNs);
    }

    /** Takes tokens of both directions, or none, for a chunk that this node sends to itself; the thread that does either. */
    @HotPath
    public boolean takeBoth(long bytes, long nowNs) {
        return out.has(bytes, nowNs) && in.take(bytes, nowNs) && out.take(bytes, nowNs);
    }

    /**
     * Takes in what requests of clients took in the last interval.
     *
     * @param p99Ns        nanoseconds
     * @param requests     that it is of; few of them say nothing
     * @param isHandingOver whether any shard is on its way
     */
    @SuppressWarnings("NonAtomicVolatileUpdate") // one writer
    public void measured(long p99Ns, long requests, boolean isHandingOver) {
        quietIntervals = requests >= LEAST_REQUESTS ? 0 : Math.min(quietIntervals + 1, QUIET_INTERVALS);
        if (!isHandingOver) {
            bytesPerS = mostBytesPerS;
            if (requests >= LEAST_REQUESTS) {
                baselineNs = baselineNs == 0 ? (double) p99Ns : baselineNs + NEW_PART * ((double) p99Ns - baselineNs);
            }
            return;
        }
        boolean isSlow = requests >= LEAST_REQUESTS && baselineNs > 0 && (double) p99Ns > SLOW_FACTOR * baselineNs;
        if (isSlow) {
            halvings++;
            bytesPerS = Math.max(mostBytesPerS / LOWEST_PART, bytesPerS / 2);
        } else {
            bytesPerS = Math.min(mostBytesPerS, bytesPerS + mostBytesPerS * REGAINED_PART);
        }
    }

    /** Returns how clients fared lately. Any thread. */
    public Clients clients() {
        if (part() < 1) {
            return Clients.WAITING;
        }
        return quietIntervals < QUIET_INTERVALS ? Clients.SERVED : Clients.NONE;
    }

    /** Returns the rate now, bytes a second. Any thread. */
    public double bytesPerS() {
        return bytesPerS;
    }

    /** Returns the part of the highest rate that the rate is now, above 0 and at most 1. Any thread. */
    public double part() {
        return bytesPerS / mostBytesPerS;
    }

    /** Returns the p99 that requests are compared with, nanoseconds; 0 while there is none. Any thread. */
    public double baselineNs() {
        return baselineNs;
    }

    /** Returns how often the rate was halved. Any thread. */
    public long halvings() {
        return halvings;
    }
}
