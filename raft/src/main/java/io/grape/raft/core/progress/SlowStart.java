package io.grape.raft.core.progress;

import io.grape.platform.HotPath;

/**
 * A token bucket that limits a learner's catch-up rate while the group is serving clients. The rate doubles every few
 * seconds, similar to TCP slow start (RFC 5681, section 3.1).
 *
 * <p>Commits do not wait for a learner, but it shares its node's stream, journal and apply thread with other groups.
 * New writes add {@value #WRITE_CREDIT_FACTOR} times their size to the budget, so the learner catches up under any
 * write load. Throttling ends for the term once all entries have been sent, the group has been idle for a second, or
 * the maximum rate is reached.
 *
 * <p>Confined to the group's pipeline thread. Does not allocate.
 */
public final class SlowStart {
    private static final long NS_PER_S = 1_000_000_000;

    /** Capacity of the token bucket. An append larger than the remaining budget makes the balance negative. */
    public static final int BURST_BYTES = 64 * 1024;

    /** Size at which no more entries are added to an append. */
    public static final int TARGET_APPEND_BYTES = 16 * 1024;

    /** Cost of an entry in addition to its payload, because a small command can take as long to apply as a point. */
    public static final int ENTRY_OVERHEAD_BYTES = 512;

    /** The initial rate. */
    public static final long INITIAL_BYTES_PER_S = 256 * 1024;

    /** The interval at which the rate doubles. */
    public static final long DOUBLING_INTERVAL_NS = 5 * NS_PER_S;

    /** Number of doublings after which throttling ends, when the rate would reach 64 MiB/s. */
    public static final int MAX_DOUBLINGS = 8;

    /** Extra budget granted for each byte that clients write. */
    public static final int WRITE_CREDIT_FACTOR = 4;

    /** Time without writes or linearizable reads after which throttling ends. */
    public static final long IDLE_TIMEOUT_NS = NS_PER_S;

    private enum Phase {
        NOT_STARTED,
        ACTIVE,
        FINISHED
    }

    private Phase phase = Phase.NOT_STARTED;
    private long startNs;
    private long lastRefillNs;
    private long availableBytes;
    private long lastSeenIndex;
    private long lastSeenReadRound;
    private long lastRequestNs;

    /** Resets the limiter for a new term. */
    void reset() {
        phase = Phase.NOT_STARTED;
    }

    /**
     * Refills the budget. The first call starts throttling.
     *
     * @param lastIndex last index of the leader's log
     * @param writtenBytes payload bytes of the entries after {@link #lastSeenIndex}
     * @param readRound any value that changes when the group receives a read
     */
    @HotPath
    public void update(long lastIndex, long writtenBytes, long readRound, long nowNs) {
        long writeCost = phase == Phase.NOT_STARTED ? 0 : cost(lastIndex - lastSeenIndex, writtenBytes);
        if (phase == Phase.NOT_STARTED) {
            phase = Phase.ACTIVE;
            startNs = nowNs;
            lastRefillNs = nowNs;
            lastRequestNs = nowNs;
            availableBytes = BURST_BYTES;
        } else if (writeCost > 0 || readRound != lastSeenReadRound) {
            lastRequestNs = nowNs;
        }
        lastSeenIndex = lastIndex;
        lastSeenReadRound = readRound;
        long doublings = (nowNs - startNs) / DOUBLING_INTERVAL_NS;
        if (doublings >= MAX_DOUBLINGS || nowNs - lastRequestNs >= IDLE_TIMEOUT_NS) {
            finish();
            return;
        }
        long refillBytes = (INITIAL_BYTES_PER_S << doublings) * (nowNs - lastRefillNs) / NS_PER_S;
        // Keep the refill time until at least one byte has accrued, or frequent updates would never add any.
        if (refillBytes > 0) {
            availableBytes = Math.min(BURST_BYTES, availableBytes + refillBytes);
            lastRefillNs = nowNs;
        }
        availableBytes += WRITE_CREDIT_FACTOR * writeCost;
    }

    /** Returns the leader's last index at the last update. Valid only while throttling is active. */
    @HotPath
    public long lastSeenIndex() {
        return lastSeenIndex;
    }

    /** Returns whether an append may be sent now. */
    @HotPath
    public boolean canSend() {
        return phase != Phase.ACTIVE || availableBytes > 0;
    }

    /**
     * Returns whether another entry may be added to an append of the given size. Also limits probes sent before
     * throttling starts.
     */
    @HotPath
    public boolean canAddEntry(int entries, int payloadBytes) {
        return phase == Phase.FINISHED || cost(entries, payloadBytes) < TARGET_APPEND_BYTES;
    }

    /** Deducts a sent append from the budget. */
    @HotPath
    void onSend(int entries, int payloadBytes) {
        if (phase == Phase.ACTIVE) {
            availableBytes -= cost(entries, payloadBytes);
        }
    }

    @HotPath
    private static long cost(long entries, long payloadBytes) {
        return entries * ENTRY_OVERHEAD_BYTES + payloadBytes;
    }

    /** Ends throttling for this term. */
    @HotPath
    public void finish() {
        phase = Phase.FINISHED;
    }

    /** Returns whether throttling has ended. */
    @HotPath
    public boolean isFinished() {
        return phase == Phase.FINISHED;
    }

    /** Returns whether throttling is active. */
    @HotPath
    public boolean isActive() {
        return phase == Phase.ACTIVE;
    }
}
