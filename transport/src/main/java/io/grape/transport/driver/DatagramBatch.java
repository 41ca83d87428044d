package io.grape.transport.driver;

import io.grape.platform.HotPath;
import java.nio.ByteBuffer;
import java.util.function.ToIntFunction;
import org.agrona.BufferUtil;

/**
 * Gathers datagrams of one socket that follow each other and are equally long, as the fragments of a message are, so that they leave in one call.
 * The last may be shorter. Their bytes, lengths and order stay as they were.
 *
 * <p>Nothing waits for a datagram that is still to be made: the batch leaves with the first turn of the driver that adds nothing. Thread: the
 * driver's.
 */
final class DatagramBatch implements AutoCloseable {
    /** Together they must be a valid datagram. */
    static final int MAX_BYTES = 63 * 1024;

    /** {@code UDP_MAX_SEGMENTS} of the first kernels that had it. */
    static final int MAX_DATAGRAMS = 64;

    /** Batches that go one by one after one was refused; a path whose MTU is below ours refuses all. */
    static final int BATCHES_AFTER_REFUSAL = 4_096;

    private final ToIntFunction<ByteBuffer> socket;
    private final Segmenter segmenter;
    private final int mtuLength;
    private final ByteBuffer gathered = ByteBuffer.allocateDirect(MAX_BYTES);
    private int datagramLength;
    private int begin;
    private int end;
    private boolean hasGrown;
    private int batchesOneByOne;

    /** Sends many datagrams in one call. */
    interface Segmenter {
        /** Nothing was sent, for another reason than a full socket. */
        int REFUSED = -1;

        /** Returns the bytes sent, which is all or 0, or {@link #REFUSED}. */
        int write(ByteBuffer datagrams, int datagramLength);
    }

    /**
     * @param socket    sends one datagram; returns its bytes, or 0 if it is to be tried again
     * @param mtuLength of the streams that use the socket
     */
    DatagramBatch(ToIntFunction<ByteBuffer> socket, Segmenter segmenter, int mtuLength) {
        this.socket = socket;
        this.segmenter = segmenter;
        this.mtuLength = mtuLength;
    }

    /** Returns whether a datagram may be the first of several. If another like it were waiting and had fitted, Aeron would have made one of both. */
    @HotPath
    static boolean mayBegin(int length, int mtuLength) {
        return 2 * length > mtuLength && length <= mtuLength && 2 * mtuLength <= MAX_BYTES;
    }

    /** Sends or keeps a datagram; returns its bytes, or 0 if the socket is full. */
    @HotPath
    int send(ByteBuffer datagram) {
        int length = datagram.remaining();
        if (end > 0 && !fits(length) && !flush()) {
            return 0;
        }
        if (end == 0) {
            if (!mayBegin(length, mtuLength)) {
                return socket.applyAsInt(datagram);
            }
            datagramLength = length;
        }
        gathered.clear().position(end).put(datagram);
        end += length;
        hasGrown = true;
        return length;
    }

    @HotPath
    private boolean fits(int length) {
        return length <= datagramLength
                && end % datagramLength == 0
                && end + length <= Math.min(MAX_BYTES, MAX_DATAGRAMS * datagramLength);
    }

    /** The driver has had a turn; returns whether it added something, which then waits for the next one. */
    @HotPath
    boolean endTurn() {
        if (hasGrown) {
            hasGrown = false;
            return true;
        }
        flush();
        return false;
    }

    /** Sends what was gathered; returns false if the socket is full, and some of it is left. */
    @HotPath
    boolean flush() {
        if (end - begin > datagramLength) {
            int sent = sendAtOnce();
            if (sent == 0) {
                return false;
            }
            begin += Math.max(0, sent);
        }
        for (; begin < end; begin += datagramLength) {
            if (socket.applyAsInt(gathered.limit(Math.min(end, begin + datagramLength))
                            .position(begin))
                    == 0) {
                return false;
            }
        }
        begin = 0;
        end = 0;
        return true;
    }

    @HotPath
    private int sendAtOnce() {
        if (batchesOneByOne > 0) {
            batchesOneByOne--;
            return Segmenter.REFUSED;
        }
        int sent = segmenter.write(gathered.limit(end).position(begin), datagramLength);
        batchesOneByOne = sent == Segmenter.REFUSED ? BATCHES_AFTER_REFUSAL : 0;
        return sent;
    }

    /** Gives its memory back at once: clients come and go far more often than garbage is collected. */
    @Override
    public void close() {
        BufferUtil.free(gathered);
    }
}
