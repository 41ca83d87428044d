package io.grape.transport;

import io.aeron.Publication;
import io.grape.platform.HotPath;
import io.grape.transport.tls.TlsStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import javax.net.ssl.SSLException;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A connection that encrypts its messages.
 *
 * <p>A TLS engine is sequential, and costs more per record than per byte. Senders therefore only copy their messages to
 * a queue, and the polling thread encrypts all that have accumulated. Messages may share and span
 * records. The plain text is a sequence of little-endian frames, whose version is given by the {@link StreamId}:
 *
 * <pre>
 * offset  size  field
 *      0     4  length of the message
 *      4     8  cluster id between nodes, otherwise 0
 *     12        message
 * </pre>
 */
final class TlsConnection extends Connection {
    private static final int FRAME_HEADER_BYTES = PlaintextQueue.FRAME_HEADER_BYTES;
    private static final int MAX_RECORD_MESSAGE_BYTES = 16 << 10;

    /** Leaves space for the TLS and Aeron headers, so that two records fit in a loopback datagram. */
    private static final int RECORD_OVERHEAD_BYTES = 128;

    private static final int INITIAL_BUFFER_BYTES = 1024;
    private static final long TRIM_INTERVAL_NS = TimeUnit.SECONDS.toNanos(5);

    private final TlsStream tls;
    private final TlsStream.RecordSink sink = this::offerRecord;
    private final LongSupplier clusterId;
    private final NanoClock clock;
    private final int maxInboundLength;
    private final UnsafeBuffer receivedView = new UnsafeBuffer();
    private final PlaintextQueue accepted;

    private ByteBuffer encrypting = allocate(0);
    private ByteBuffer received = allocate(INITIAL_BUFFER_BYTES);
    private int deliveredBytes;
    private int peakReceivedBytes;
    private boolean isRedelivery;
    private long senderClusterId;
    private long lastTrimNs;

    TlsConnection(
            Publication publication, LongSupplier clusterId, TlsStream tls, int maxInboundLength, NanoClock clock) {
        super(publication, () -> 0);
        this.clusterId = clusterId;
        this.tls = tls;
        this.accepted = new PlaintextQueue(
                publication.termBufferLength() / 2,
                Math.min(MAX_RECORD_MESSAGE_BYTES, maxMessageLength()) - RECORD_OVERHEAD_BYTES);
        this.maxInboundLength = maxInboundLength;
        this.clock = clock;
        this.lastTrimNs = clock.nanoTime();
    }

    @Override
    @HotPath
    SendOutcome offer(DirectBuffer header, int headerLength, DirectBuffer body, int offset, int length) {
        if (!isConnected()) {
            return SendOutcome.NOT_CONNECTED;
        }
        return accepted.offer(clusterId.getAsLong(), header, headerLength, body, offset, length)
                ? SendOutcome.SENT
                : SendOutcome.BACK_PRESSURED;
    }

    @Override
    @HotPath
    int flush() {
        int records = tls.encrypt(encrypting, sink);
        // The limit keeps continuous senders from occupying the polling thread.
        for (int bytes = accepted.sizeBytes(); bytes > 0 && !encrypting.hasRemaining(); bytes -= encrypting.limit()) {
            ByteBuffer page = accepted.poll();
            if (page == null) {
                break;
            }
            encrypting = page;
            records += tls.encrypt(page, sink);
        }
        long nowNs = clock.nanoTime();
        tls.checkTrust(nowNs);
        if (nowNs - lastTrimNs >= TRIM_INTERVAL_NS) {
            lastTrimNs = nowNs;
            trimBuffers();
        }
        return records;
    }

    /** Releases unused space, so that a past burst does not hold memory for as long as the client stays. */
    private void trimBuffers() {
        accepted.trim();
        int neededBytes = peakReceivedBytes + TlsStream.MAX_RECORD_BYTES;
        if (received.position() == 0 && received.capacity() > 2 * neededBytes) {
            received = allocate(neededBytes);
            receivedView.wrap(received);
        }
        peakReceivedBytes = 0;
    }

    private boolean offerRecord(DirectBuffer record, int length) throws SSLException {
        SendOutcome outcome = super.offer(record, 0, record, 0, length);
        if (outcome == SendOutcome.MAX_POSITION_EXCEEDED) {
            throw new SSLException("the stream has reached its maximum length");
        }
        return outcome == SendOutcome.SENT;
    }

    @Override
    boolean receive(DirectBuffer records, int offset, int length, int sessionId, MessageHandler handler) {
        if (!isRedelivery) {
            received = withSpace(received, TlsStream.MAX_RECORD_BYTES);
            if (!tls.decrypt(records, offset, length, received)) {
                return false;
            }
        }
        isRedelivery = false;
        peakReceivedBytes = Math.max(peakReceivedBytes, received.position());
        receivedView.wrap(received);
        while (failure() == null && received.position() - deliveredBytes >= FRAME_HEADER_BYTES) {
            int start = deliveredBytes;
            int messageLength = received.getInt(start);
            if (messageLength < 0 || messageLength > maxInboundLength) {
                tls.fail("a message has " + messageLength + " bytes, but the maximum is " + maxInboundLength);
                break;
            }
            if (start + FRAME_HEADER_BYTES + messageLength > received.position()) {
                break;
            }
            senderClusterId = received.getLong(start + Integer.BYTES);
            // Advances first, so that a message whose handler throws is skipped, as it is by Aeron.
            deliveredBytes += FRAME_HEADER_BYTES + messageLength;
            if (!handler.onMessage(receivedView, start + FRAME_HEADER_BYTES, messageLength, sessionId)) {
                deliveredBytes = start;
                isRedelivery = true;
                return false;
            }
        }
        if (deliveredBytes > 0) {
            received.flip().position(deliveredBytes).compact();
            deliveredBytes = 0;
        }
        return true;
    }

    /** Returns the cluster id of the message that is being delivered. */
    long senderClusterId() {
        return senderClusterId;
    }

    @Override
    boolean isConnected() {
        return tls.isEstablished() && failure() == null && super.isConnected();
    }

    @Override
    long backlogBytes() {
        return super.backlogBytes() + accepted.sizeBytes();
    }

    @Override
    @Nullable
    Exception failure() {
        return tls.failure();
    }

    private static ByteBuffer withSpace(ByteBuffer buffer, int bytes) {
        return buffer.remaining() >= bytes
                ? buffer
                : allocate(Math.max(buffer.position() + bytes, buffer.capacity() * 3 / 2))
                        .put(buffer.flip());
    }

    /** The JDK's AES-GCM works on arrays, and would copy a direct buffer. */
    private static ByteBuffer allocate(int bytes) {
        return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }
}
