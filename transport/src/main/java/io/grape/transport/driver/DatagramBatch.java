package io.grape.transport.driver;

import io.grape.platform.HotPath;
import java.nio.ByteBuffer;
import java.util.function.ToIntFunction;
import org.agrona.BufferUtil;

/**
 * Batches consecutive equal-length datagrams, such as the fragments of a message, into one socket write. The last
 * datagram may be shorter. Contents, boundaries and order are preserved.
 *
 * <p>There is no linger time: the batch is flushed after the first duty cycle that adds nothing to it. Confined to
 * the driver thread.
 */
final class DatagramBatch implements AutoCloseable {
    /** A batch must not exceed the maximum UDP datagram length. */
    static final int MAX_BYTES = 63 * 1024;

    /** Value of {@code UDP_MAX_SEGMENTS} in the oldest kernels that support segmentation offload. */
    static final int MAX_DATAGRAMS = 64;

    /**
     * Number of batches sent without offload after a rejected write. All offloaded writes fail if the path MTU is too
     * small.
     */
    static final int FALLBACK_BATCH_COUNT = 4_096;

    private final ToIntFunction<ByteBuffer> socket;
    private final Segmenter segmenter;
    private final int mtuLength;
    private final ByteBuffer batchBuffer = ByteBuffer.allocateDirect(MAX_BYTES);
    private int datagramLength;
    private int start;
    private int end;
    private boolean appendedThisCycle;
    private int remainingFallbackBatches;

    /** Sends multiple datagrams in one write. */
    interface Segmenter {
        /** Indicates that the write failed for a reason other than a full send buffer. */
        int REJECTED = -1;

        /** Writes all datagrams or none. Returns the bytes sent, 0 if the send buffer is full, or {@link #REJECTED}. */
        int write(ByteBuffer datagrams, int datagramLength);
    }

    /**
     * @param socket sends one datagram and returns its length, or 0 if it must be retried
     * @param mtuLength MTU of the streams that use the socket
     */
    DatagramBatch(ToIntFunction<ByteBuffer> socket, Segmenter segmenter, int mtuLength) {
        this.socket = socket;
        this.segmenter = segmenter;
        this.mtuLength = mtuLength;
    }

    /**
     * Returns whether a datagram is long enough to start a batch. If it fills at most half the MTU, Aeron would
     * already have combined it with a pending one of the same length.
     */
    @HotPath
    static boolean canStartBatch(int length, int mtuLength) {
        return 2 * length > mtuLength && length <= mtuLength && 2 * mtuLength <= MAX_BYTES;
    }

    /** Sends or buffers a datagram. Returns its length, or 0 if the send buffer is full. */
    @HotPath
    int send(ByteBuffer datagram) {
        int length = datagram.remaining();
        if (end > 0 && !fits(length) && !flush()) {
            return 0;
        }
        if (end == 0) {
            if (!canStartBatch(length, mtuLength)) {
                return socket.applyAsInt(datagram);
            }
            datagramLength = length;
        }
        batchBuffer.clear().position(end).put(datagram);
        end += length;
        appendedThisCycle = true;
        return length;
    }

    @HotPath
    private boolean fits(int length) {
        return length <= datagramLength
                && end % datagramLength == 0
                && end + length <= Math.min(MAX_BYTES, MAX_DATAGRAMS * datagramLength);
    }

    /** Flushes the batch unless this duty cycle added to it. Returns true if the flush was deferred. */
    @HotPath
    boolean onDutyCycleEnd() {
        if (appendedThisCycle) {
            appendedThisCycle = false;
            return true;
        }
        flush();
        return false;
    }

    /** Sends the buffered datagrams. Returns false if some remain because the send buffer is full. */
    @HotPath
    boolean flush() {
        if (end - start > datagramLength) {
            int bytesSent = sendSegmented();
            if (bytesSent == 0) {
                return false;
            }
            start += Math.max(0, bytesSent);
        }
        for (; start < end; start += datagramLength) {
            if (socket.applyAsInt(batchBuffer
                            .limit(Math.min(end, start + datagramLength))
                            .position(start))
                    == 0) {
                return false;
            }
        }
        start = 0;
        end = 0;
        return true;
    }

    @HotPath
    private int sendSegmented() {
        if (remainingFallbackBatches > 0) {
            remainingFallbackBatches--;
            return Segmenter.REJECTED;
        }
        int bytesSent = segmenter.write(batchBuffer.limit(end).position(start), datagramLength);
        remainingFallbackBatches = bytesSent == Segmenter.REJECTED ? FALLBACK_BATCH_COUNT : 0;
        return bytesSent;
    }

    /** Frees the direct buffer eagerly, because clients disconnect far more often than the garbage collector runs. */
    @Override
    public void close() {
        BufferUtil.free(batchBuffer);
    }
}
