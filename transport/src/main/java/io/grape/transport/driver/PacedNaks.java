package io.grape.transport.driver;

import io.grape.platform.HotPath;
import org.agrona.collections.Hashing;
import org.agrona.collections.Long2ObjectCache;

/**
 * Decides which of a receiver's NAKs are sent: that of a new gap at once, and the longer a gap is open, the more seldom.
 *
 * <p>A turn of Aeron's driver reads one datagram of a socket, and names every gap whose time has come. Where turns are as long as the time between
 * two NAKs, each datagram that is read costs one sent for each gap, sockets fill with what is stale, and what they drop makes the next gaps: receive
 * livelock (Mogul and Ramakrishnan, <i>Eliminating Receive Livelock in an Interrupt-Driven Kernel</i>, 1997, section 4.2; docs/adr/0110).
 *
 * <p>Thread: the driver's receiver. Allocates once for a stream, at its first gap.
 */
final class PacedNaks {
    /** Half of what a sender waits at most, which sends nothing again without a NAK. */
    static final long LONGEST_PAUSE_NS = PacedRetransmits.LONGEST_WAIT_NS / 2;

    /** A pause is this part of the gap's age. */
    private static final int AGE_PART = 4;

    /** Streams that are remembered, in sets; the gap of one that was forgotten is a new one. */
    private static final int SETS = 256;

    private static final int STREAMS_A_SET = 4;

    private final Long2ObjectCache<Gap> gaps = new Long2ObjectCache<>(SETS, STREAMS_A_SET, evicted -> {});

    /** The first gap of a stream. */
    private static final class Gap {
        /** Term id and offset; no offset is negative. */
        private long begin = -1;

        private long openedNs;
        private long dueNs;
    }

    /** Returns whether the gap that begins there is to be named now, which is then taken as done. */
    @HotPath
    boolean isDue(int sessionId, int streamId, int termId, int termOffset, long nowNs) {
        long stream = Hashing.compoundKey(sessionId, streamId);
        Gap known = gaps.get(stream);
        Gap gap = known != null ? known : remember(stream);
        long begin = Hashing.compoundKey(termId, termOffset);
        if (begin != gap.begin) {
            gap.begin = begin;
            gap.openedNs = nowNs;
        } else if (nowNs - gap.dueNs < 0) {
            return false;
        }
        gap.dueNs = nowNs + Math.min((nowNs - gap.openedNs) / AGE_PART, LONGEST_PAUSE_NS);
        return true;
    }

    private Gap remember(long stream) {
        Gap gap = new Gap();
        gaps.put(stream, gap);
        return gap;
    }
}
