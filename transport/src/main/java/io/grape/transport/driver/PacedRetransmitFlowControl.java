package io.grape.transport.driver;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.UnicastFlowControl;
import io.grape.platform.HotPath;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.NanoClock;

/**
 * Paces a publication's retransmissions by sending a gap one chunk at a time as the receiver makes progress.
 *
 * <p>A receiver repeats the NAK for its earliest gap until the gap is filled. By default Aeron retransmits the entire
 * gap every 10 ms, which is up to 100 MB/s for a 1 MiB window. On a slower link or receiver, the duplicates overflow
 * queues and cause loss on every stream, leading to congestion collapse (RFC 896). This class makes retransmission
 * self-clocking (Jacobson, <i>Congestion Avoidance and Control</i>, 1988, section 1):
 *
 * <table>
 *   <caption>Response to a NAK</caption>
 *   <tr><th>Start of the gap</th><th>State of the last chunk</th><th>Retransmission</th></tr>
 *   <tr><td>outside the last chunk</td><td>received</td><td>a new chunk, doubled in size if the last did not cover its
 *       gap</td></tr>
 *   <tr><td>advanced within the chunk</td><td>in transit</td><td>none</td></tr>
 *   <tr><td>within the chunk, unchanged for 10 ms</td><td>partly lost</td><td>a chunk of half the size</td></tr>
 *   <tr><td>at the chunk's start after 10, 20, 40 ... ms</td><td>lost or queued</td><td>the first datagram
 *       only</td></tr>
 * </table>
 *
 * <p>Aeron does not pass the term id, so a gap at the same offset in a later term is delayed by one timeout. New data
 * is still limited only by the receiver window. Confined to the driver's sender thread. Does not allocate.
 */
final class PacedRetransmitFlowControl extends UnicastFlowControl {
    static final long INITIAL_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(10);

    /** Must be well below the election timeout, because a gap blocks Raft heartbeats. */
    static final long MAX_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(80);

    static final int INITIAL_CHUNK_BYTES = 32 * 1024;
    static final int MAX_CHUNK_BYTES = 256 * 1024;

    /**
     * Delay between NAKs for the same gap. Each NAK counts as work, so with Aeron's default of 0.1 ms a thread with a
     * longer duty cycle would never idle.
     */
    private static final long NAK_RETRY_DELAY_NS = TimeUnit.MILLISECONDS.toNanos(2);

    private final NanoClock clock;
    private int chunkBytes = INITIAL_CHUNK_BYTES;

    /** Term offset of the first byte of the last chunk that the receiver is still missing. */
    private int gapOffset;

    private int chunkEndOffset;
    private boolean wasTruncated;
    private boolean hasProgressed;
    private long timeoutNs;
    private long deadlineNs;

    /** @param clock monotonic clock */
    PacedRetransmitFlowControl(NanoClock clock) {
        this.clock = clock;
    }

    /**
     * Installs this flow control for all unicast publications and disables the retransmit linger. Must be called
     * before the driver is launched.
     */
    static void install(MediaDriver.Context context) {
        context.unicastFlowControlSupplier(
                        (channel, streamId, registrationId) -> new PacedRetransmitFlowControl(context.nanoClock()))
                .retransmitUnicastLingerNs(0)
                .nakUnicastRetryDelayRatio(Math.ceilDiv(NAK_RETRY_DELAY_NS, context.nakUnicastDelayNs()));
    }

    /** Called for each NAK. Returns the number of bytes to retransmit from the start of the gap, possibly 0. */
    @Override
    @HotPath
    public int maxRetransmissionLength(int termOffset, int resendLength, int termBufferLength, int mtuLength) {
        int gapBytes = Math.min(resendLength, termBufferLength - termOffset);
        if (termOffset < gapOffset || termOffset >= chunkEndOffset) {
            return startChunk(termOffset, gapBytes, wasTruncated ? 2 * chunkBytes : chunkBytes, mtuLength);
        }
        if (termOffset > gapOffset) {
            gapOffset = termOffset;
            hasProgressed = true;
            resetTimer(INITIAL_TIMEOUT_NS);
            return 0;
        }
        if (clock.nanoTime() - deadlineNs < 0) {
            return 0;
        }
        if (hasProgressed) {
            return startChunk(termOffset, gapBytes, chunkBytes / 2, mtuLength);
        }
        resetTimer(Math.min(2 * timeoutNs, MAX_TIMEOUT_NS));
        return Math.min(gapBytes, mtuLength);
    }

    @HotPath
    private int startChunk(int termOffset, int gapBytes, int targetBytes, int mtuLength) {
        chunkBytes = Math.clamp(targetBytes, mtuLength, MAX_CHUNK_BYTES);
        wasTruncated = chunkBytes < gapBytes;
        gapOffset = termOffset;
        // Only complete frames are sent, so a frame starting within one MTU of the chunk's end may be omitted.
        chunkEndOffset = termOffset + (wasTruncated ? chunkBytes - mtuLength + 1 : gapBytes);
        hasProgressed = false;
        resetTimer(INITIAL_TIMEOUT_NS);
        return Math.min(gapBytes, chunkBytes);
    }

    @HotPath
    private void resetTimer(long delayNs) {
        timeoutNs = delayNs;
        deadlineNs = clock.nanoTime() + delayNs;
    }
}
