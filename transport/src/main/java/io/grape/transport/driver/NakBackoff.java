package io.grape.transport.driver;

import io.grape.platform.HotPath;
import org.agrona.collections.Hashing;
import org.agrona.collections.Long2ObjectCache;

/**
 * Rate limits a receiver's NAKs. The first NAK for a gap is sent immediately; repeats back off as the gap ages.
 *
 * <p>In each duty cycle, Aeron's driver reads one datagram per socket and sends a NAK for every gap whose timer has
 * expired. If a duty cycle lasts as long as the NAK delay, every datagram read costs one NAK per gap. Socket buffers
 * then fill with stale datagrams, and the resulting drops create more gaps. This is receive livelock (Mogul and
 * Ramakrishnan, <i>Eliminating Receive Livelock in an Interrupt-Driven Kernel</i>, 1997, section 4.2).
 *
 * <p>Confined to the driver's receiver thread. Allocates once per stream, on its first gap.
 */
final class NakBackoff {
    /** Half the sender's maximum retransmit timeout, because the sender retransmits only in response to a NAK. */
    static final long MAX_DELAY_NS = PacedRetransmitFlowControl.MAX_TIMEOUT_NS / 2;

    /** The delay between NAKs is the gap's age divided by this value. */
    private static final int GAP_AGE_DIVISOR = 4;

    /** Number of sets in the gap cache. The gap of an evicted stream is treated as new. */
    private static final int CACHE_SETS = 256;

    private static final int CACHE_SET_SIZE = 4;

    private final Long2ObjectCache<Gap> gaps = new Long2ObjectCache<>(CACHE_SETS, CACHE_SET_SIZE, evicted -> {});

    /** Backoff state for the earliest gap in a stream. */
    private static final class Gap {
        /** Packed term id and term offset. The initial value matches no gap because offsets are non-negative. */
        private long start = -1;

        private long detectedNs;
        private long nextNakNs;
    }

    /** Returns whether a NAK may be sent now for the gap at the given position, and if so records it as sent. */
    @HotPath
    boolean tryAcquire(int sessionId, int streamId, int termId, int termOffset, long nowNs) {
        long streamKey = Hashing.compoundKey(sessionId, streamId);
        Gap cached = gaps.get(streamKey);
        Gap gap = cached != null ? cached : addGap(streamKey);
        long start = Hashing.compoundKey(termId, termOffset);
        if (start != gap.start) {
            gap.start = start;
            gap.detectedNs = nowNs;
        } else if (nowNs - gap.nextNakNs < 0) {
            return false;
        }
        gap.nextNakNs = nowNs + Math.min((nowNs - gap.detectedNs) / GAP_AGE_DIVISOR, MAX_DELAY_NS);
        return true;
    }

    private Gap addGap(long streamKey) {
        Gap gap = new Gap();
        gaps.put(streamKey, gap);
        return gap;
    }
}
