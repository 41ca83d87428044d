package io.grape.raft.core.progress;

import io.grape.platform.HotPath;

/**
 * How fast a learner is sent the log that it lacks while its group has clients: slowly at first, and twice as fast every few seconds, after the slow start
 * of TCP (RFC 5681, section 3.1).
 *
 * <p>Nobody waits for a learner, but the stream, the journal and the apply thread that take its entries are those of every group of its node. What is written meanwhile
 * comes on top of the rate, {@value #WRITTEN_FACTOR} times over, so a learner gains on any load from the beginning. It is over, for the term, once the learner was sent everything, the group has had no request for a second,
 * or the rate is no limit any more.
 *
 * <p>Thread: the group's pipeline. Allocates nothing.
 */
public final class SlowStart {
    private static final long NS_PER_S = 1_000_000_000;

    /** What may go at once; an append that is longer than what is left of it leaves a debt. */
    public static final int BURST_BYTES = 64 * 1024;

    /** From which on an append takes no further entry. */
    public static final int APPEND_BYTES = 16 * 1024;

    /** Counted for each entry beside its payload: a short one may be a command that takes as long to apply as a point does. */
    public static final int ENTRY_BYTES = 512;

    /** The rate at the beginning. */
    public static final long FIRST_BYTES_PER_S = 256 * 1024;

    /** After which it is twice as high. */
    public static final long DOUBLING_NS = 5 * NS_PER_S;

    /** So many make it 64 MiB a second. */
    public static final int DOUBLINGS = 8;

    /** So many times what clients write may be sent besides. */
    public static final int WRITTEN_FACTOR = 4;

    /** A group without a write or a linearizable read for so long has no clients to spare. */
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

    /** A term begins. */
    void reset() {
        phase = Phase.AHEAD;
    }

    /**
     * Lets time pass; the first call begins it.
     *
     * @param lastIndex    of the leader's log
     * @param writtenBytes payload of its entries behind {@link #seenIndex}
     * @param reads        any number that changes when the group takes a read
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
        // Looks may be closer to each other than a byte takes.
        if (earned > 0) {
            bytes = Math.min(BURST_BYTES, bytes + earned);
            filledNs = nowNs;
        }
        bytes += WRITTEN_FACTOR * written;
    }

    /** Returns the leader's last index at the last look, while it is under way. */
    @HotPath
    public long seenIndex() {
        return seenIndex;
    }

    /** Returns whether an append may go now. */
    @HotPath
    public boolean admits() {
        return phase != Phase.UNDER_WAY || bytes > 0;
    }

    /** Returns whether an append of so many entries and payload bytes may have another entry; a probe before the beginning is short too. */
    @HotPath
    public boolean admitsMore(int entries, int payloadBytes) {
        return phase == Phase.OVER || cost(entries, payloadBytes) < APPEND_BYTES;
    }

    /** Notes an append. */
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

    /** Nothing is held back from now on. */
    @HotPath
    public void end() {
        phase = Phase.OVER;
    }

    /** Returns whether it has ended. */
    @HotPath
    public boolean isOver() {
        return phase == Phase.OVER;
    }

    /** Returns whether entries are being held back. */
    @HotPath
    public boolean isUnderWay() {
        return phase == Phase.UNDER_WAY;
    }
}
