package io.grape.transport.driver;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.UnicastFlowControl;
import io.grape.platform.HotPath;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.NanoClock;

/**
 * Decides how much of a gap one publication sends again: a piece at a time, and the next when the receiver has got further.
 *
 * <p>A receiver names its first gap over and over until it is filled. Left alone, Aeron sends all of it every 10 ms, up to 100 MB/s for a window of
 * 1 MiB. Where link or receiver take less, the copies fill the queue in front of them and make the next gaps, in all streams: congestion collapse
 * (RFC 896; docs/adr/0102). So here the receiver's progress is the clock (Jacobson, <i>Congestion Avoidance and Control</i>, 1988, section 1):
 *
 * <table>
 * <caption>What a NAK is answered with</caption>
 * <tr><th>the gap begins</th><th>the last piece</th><th>answer</th></tr>
 * <tr><td>outside of the last piece</td><td>has arrived</td><td>a piece; twice as long, if the last was too short for its gap</td></tr>
 * <tr><td>further inside it than before</td><td>is arriving</td><td>nothing</td></tr>
 * <tr><td>inside it, unchanged for 10 ms</td><td>was lost in part</td><td>a piece half as long</td></tr>
 * <tr><td>with it, for 10, 20, 40 ... ms more</td><td>is lost, or in a queue</td><td>its first datagram</td></tr>
 * </table>
 *
 * <p>Aeron does not say here which term is meant: a gap at the same place of a later one is filled one wait later. What is sent for the first time is
 * bounded by the receiver's window, as ever. Thread: the driver's sender. Allocates nothing.
 */
final class PacedRetransmits extends UnicastFlowControl {
    static final long FIRST_WAIT_NS = TimeUnit.MILLISECONDS.toNanos(10);

    /** Well below an election timeout, since heartbeats stand behind the gap. */
    static final long LONGEST_WAIT_NS = TimeUnit.MILLISECONDS.toNanos(80);

    static final int FIRST_PIECE_BYTES = 32 * 1024;
    static final int LONGEST_PIECE_BYTES = 256 * 1024;

    /** Between two NAKs of one gap. Each counts as work: with Aeron's 0.1 ms a thread whose turns take longer would never sleep. */
    private static final long NAK_AGAIN_NS = TimeUnit.MILLISECONDS.toNanos(2);

    private final NanoClock clock;
    private int pieceBytes = FIRST_PIECE_BYTES;

    /** What the receiver misses of the last piece is {@code [missedFrom, sentTo)}, offsets in a term. */
    private int missedFrom;

    private int sentTo;
    private boolean wasCutShort;
    private boolean isArriving;
    private long waitNs;
    private long dueNs;

    /** @param clock monotonic */
    PacedRetransmits(NanoClock clock) {
        this.clock = clock;
    }

    /** Gives one to each publication of a driver that is about to start, in place of the driver's own wait between two copies. */
    static void installIn(MediaDriver.Context context) {
        context.unicastFlowControlSupplier((channel, streamId, registrationId) -> new PacedRetransmits(context.nanoClock()))
                .retransmitUnicastLingerNs(0)
                .nakUnicastRetryDelayRatio(Math.ceilDiv(NAK_AGAIN_NS, context.nakUnicastDelayNs()));
    }

    /** Called for each NAK; returns how many bytes from the begin of its gap are sent now, or 0. */
    @Override
    @HotPath
    public int maxRetransmissionLength(int termOffset, int resendLength, int termBufferLength, int mtuLength) {
        int gapBytes = Math.min(resendLength, termBufferLength - termOffset);
        if (termOffset < missedFrom || termOffset >= sentTo) {
            return beginPiece(termOffset, gapBytes, wasCutShort ? 2 * pieceBytes : pieceBytes, mtuLength);
        }
        if (termOffset > missedFrom) {
            missedFrom = termOffset;
            isArriving = true;
            waitFor(FIRST_WAIT_NS);
            return 0;
        }
        if (clock.nanoTime() - dueNs < 0) {
            return 0;
        }
        if (isArriving) {
            return beginPiece(termOffset, gapBytes, pieceBytes / 2, mtuLength);
        }
        waitFor(Math.min(2 * waitNs, LONGEST_WAIT_NS));
        return Math.min(gapBytes, mtuLength);
    }

    @HotPath
    private int beginPiece(int termOffset, int gapBytes, int wishedBytes, int mtuLength) {
        pieceBytes = Math.clamp(wishedBytes, mtuLength, LONGEST_PIECE_BYTES);
        wasCutShort = pieceBytes < gapBytes;
        missedFrom = termOffset;
        // Only whole frames are sent, so one that begins in the last datagram's length may be left out.
        sentTo = termOffset + (wasCutShort ? pieceBytes - mtuLength + 1 : gapBytes);
        isArriving = false;
        waitFor(FIRST_WAIT_NS);
        return Math.min(gapBytes, pieceBytes);
    }

    @HotPath
    private void waitFor(long nanos) {
        waitNs = nanos;
        dueNs = clock.nanoTime() + nanos;
    }
}
