package io.grape.raft.core.progress;

import io.grape.platform.HotPath;

/**
 * A token bucket that limits a learner's catch-up rate while the group is serving clients. The rate doubles every few
 * seconds, similar to TCP slow start (RFC 5681, section 3.1).
 *
 * <p>Commits do not wait for a learner, but it shares its node's stream, journal and apply thread with other groups.
 * New writes add {@value #WRITTEN_FACTOR} times their size to the budget, so the learner catches up under any write
 * load. Throttling ends for the term once all entries have been sent, the group has been idle for a second, or the
 * maximum rate is reached.
 *
 * <p>Confined to the group's pipeline thread. Does not allocate.
 */
public final class SlowStart {
    private static final long NS_PER_S = 1_000_000_000;

    /** Capacity of the token bucket. An append larger than the remaining budget makes the balance negative. */
    public static final int BURST_BYTES = 64 * 1024;

    /** Size at which no more entries are added to an append. */
    public static final int APPEND_BYTES = 16 * 1024;

    /** Cost of an entry in addition to its payload, because a small command can take as long to apply as a point. */
    public static final int ENTRY_BYTES = 512;

    /** The initial rate. */
    public static final long FIRST_BYTES_PER_S = 256 * 1024;

    /** The interval at which the rate doubles. */
    public static final long DOUBLING_NS = 5 * NS_PER_S;

    /** Number of doublings after which throttling ends, when the rate would reach 64 MiB/s. */
    public static final int DOUBLINGS = 8;

    /** Extra budget granted for each byte that clients write. */
    public static final int WRITTEN_FACTOR = 4;

    /** Time without writes or linearizable reads after which throttling ends. */
    public static final long QUIET_NS = NS_PER_S;

    private enum Phase {
        AHEAD,
        UNDER_WAY,
        OVER
    }

    private Phase phase = Phase.AHEAD;
    private long beganNs;
    private long filledNs;
    private long bytes;
    private long seenIndex;
    private long seenReads;
    private long requestedNs;

    /** Resets the limiter for a new term. */
    void reset() {
        phase = Phase.AHEAD;
    }

    /**
     * Refills the budget. The first call starts throttling.
     *
     * @param lastIndex last index of the leader's log
     * @param writtenBytes payload bytes of the entries after {@link #seenIndex}
     * @param reads any value that changes when the group receives a read
     */
    @HotPath
    public void look(long lastIndex, long writtenBytes, long reads, long nowNs) {
        long written = phase == Phase.AHEAD ? 0 : cost(lastIndex - seenIndex, writtenBytes);
        if (phase == Phase.AHEAD) {
            phase = Phase.UNDER_WAY;
            beganNs = nowNs;
            filledNs = nowNs;
            requestedNs = nowNs;
            bytes = BURST_BYTES;
        } else if (written > 0 || reads != seenReads) {
            requestedNs = nowNs;
        }
        seenIndex = lastIndex;
        seenReads = reads;
        long doublings = (nowNs - beganNs) / DOUBLING_NS;
        if (doublings >= DOUBLINGS || nowNs - requestedNs >= QUIET_NS) {
            end();
            return;
        }
        long earned = (FIRST_BYTES_PER_S << doublings) * (nowNs - filledNs) / NS_PER_S;
        // Keep the refill time until at least one byte has accrued, or frequent updates would never add any.
        if (earned > 0) {
            bytes = Math.min(BURST_BYTES, bytes + earned);
            filledNs = nowNs;
        }
        bytes += WRITTEN_FACTOR * written;
    }

    /** Returns the leader's last index at the last update. Valid only while throttling is active. */
    @HotPath
    public long seenIndex() {
        return seenIndex;
    }

    /** Returns whether an append may be sent now. */
    @HotPath
    public boolean admits() {
        return phase != Phase.UNDER_WAY || bytes > 0;
    }

    /**
     * Returns whether another entry may be added to an append of the given size. Also limits probes sent before
     * throttling starts.
     */
    @HotPath
    public boolean admitsMore(int entries, int payloadBytes) {
        return phase == Phase.OVER || cost(entries, payloadBytes) < APPEND_BYTES;
    }

    /** Deducts a sent append from the budget. */
    @HotPath
    void sent(int entries, int payloadBytes) {
        if (phase == Phase.UNDER_WAY) {
            bytes -= cost(entries, payloadBytes);
        }
    }

    @HotPath
    private static long cost(long entries, long payloadBytes) {
        return entries * ENTRY_BYTES + payloadBytes;
    }

    /** Ends throttling for this term. */
    @HotPath
    public void end() {
        phase = Phase.OVER;
    }

    /** Returns whether throttling has ended. */
    @HotPath
    public boolean isOver() {
        return phase == Phase.OVER;
    }

    /** Returns whether throttling is active. */
    @HotPath
    public boolean isUnderWay() {
        return phase == Phase.UNDER_WAY;
    }
}
