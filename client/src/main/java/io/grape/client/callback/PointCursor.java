package io.grape.client.callback;

import io.grape.client.bulk.PointBatch;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.GetReplyDecoder;
import io.grape.codecs.sbe.GetReplyDecoder.PointsDecoder;
import io.grape.codecs.sbe.GroupSizeEncodingDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.PointIdDecoder;
import io.grape.platform.HotPath;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * An allocation-free cursor over the points returned by a get. It starts before the first point, and
 * reads directly from the reply buffer, which has this layout:
 *
 * <pre>
 * message header and fixed block
 * points    id, version and payload length of each point
 * vectors   total length, then dimension x float32 for each point that has a vector
 * payloads  total length, then the concatenated payloads
 * </pre>
 *
 * <p>A cursor passed to a callback is valid only on the polling thread, until the callback returns. Copy any values
 * that are needed later.
 */
public final class PointCursor {
    private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;
    private static final int ID_HIGH_OFFSET = PointsDecoder.idEncodingOffset() + PointIdDecoder.highEncodingOffset();
    private static final int ID_LOW_OFFSET = PointsDecoder.idEncodingOffset() + PointIdDecoder.lowEncodingOffset();
    private static final int VERSION_OFFSET = PointsDecoder.versionEncodingOffset();
    private static final int PAYLOAD_LENGTH_OFFSET = PointsDecoder.payloadLengthEncodingOffset();

    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final GetReplyDecoder reply = new GetReplyDecoder();
    private DirectBuffer buffer = new UnsafeBuffer(new byte[0]);
    private int pointOffset;
    private int pointLength;

    private int count;
    private int ordinal;
    private int vectorBytes;
    private int vectorOffset;
    private int vectorsEnd;
    private int payloadOffset;
    private int payloadLength;
    private int payloadsEnd;

    /** Creates an empty cursor for use with {@link #wrap}. Callbacks receive a cursor from the client instead. */
    public PointCursor() {}

    /**
     * Positions this cursor before the first point of a reply.
     *
     * @param source buffer that contains a validated {@code GetReply} frame
     * @param offset offset of the frame's message header
     * @return this cursor
     */
    @HotPath
    public PointCursor wrap(DirectBuffer source, int offset) {
        reply.wrapAndApplyHeader(source, offset, header);
        buffer = source;
        int groupOffset = reply.limit();
        pointLength =
                source.getShort(groupOffset + GroupSizeEncodingDecoder.blockLengthEncodingOffset(), ORDER) & 0xFFFF;
        count = source.getShort(groupOffset + GroupSizeEncodingDecoder.numInGroupEncodingOffset(), ORDER) & 0xFFFF;
        int firstPointOffset = groupOffset + GroupSizeEncodingDecoder.ENCODED_LENGTH;
        pointOffset = firstPointOffset - pointLength;
        ordinal = 0;
        vectorBytes = 0;
        payloadLength = 0;
        int vectorsHeaderOffset = firstPointOffset + count * pointLength;
        vectorOffset = vectorsHeaderOffset + GetReplyDecoder.vectorsHeaderLength();
        vectorsEnd = vectorOffset + source.getInt(vectorsHeaderOffset, ORDER);
        payloadOffset = vectorsEnd + GetReplyDecoder.payloadsHeaderLength();
        payloadsEnd = payloadOffset + source.getInt(vectorsEnd, ORDER);
        return this;
    }

    /**
     * Advances to the next point.
     *
     * @return {@code false} if there are no more points
     * @throws GrapeException with {@code MALFORMED_MESSAGE} if the point's vector or payload is truncated
     */
    @HotPath
    public boolean next() {
        if (ordinal == count) {
            return false;
        }
        ordinal++;
        pointOffset += pointLength;
        vectorOffset += vectorBytes;
        payloadOffset += payloadLength;
        boolean hasVector =
                buffer.getByte(pointOffset + PointsDecoder.hasVectorEncodingOffset()) == BooleanType.TRUE.value();
        vectorBytes = hasVector ? reply.dimension() * Float.BYTES : 0;
        payloadLength = buffer.getInt(pointOffset + PAYLOAD_LENGTH_OFFSET, ORDER);
        if (vectorBytes > vectorsEnd - vectorOffset
                || payloadLength < 0
                || payloadLength > payloadsEnd - payloadOffset) {
            throw truncatedReply();
        }
        return true;
    }

    private static GrapeException truncatedReply() {
        return new GrapeException(
                ErrorCode.MALFORMED_MESSAGE, "reply contains fewer vector or payload bytes than its points declare");
    }

    /** Returns the total number of entries, including those for points that do not exist. */
    public int count() {
        return count;
    }

    /** Returns the current point's unsigned numeric id, or the low 64 bits of its UUID. */
    @HotPath
    public long id() {
        return buffer.getLong(pointOffset + ID_LOW_OFFSET, ORDER);
    }

    /** Returns the high 64 bits of the current point's id, which are zero for a numeric id. */
    @HotPath
    public long idHigh() {
        return buffer.getLong(pointOffset + ID_HIGH_OFFSET, ORDER);
    }

    /**
     * Returns the current point's {@linkplain io.grape.model.query.Hit#version() version}, or {@link PointBatch#ABSENT_VERSION} if it
     * does not exist.
     */
    @HotPath
    public long version() {
        return buffer.getLong(pointOffset + VERSION_OFFSET, ORDER);
    }

    /** Returns whether the current point exists. */
    @HotPath
    public boolean isPresent() {
        return version() != PointBatch.ABSENT_VERSION;
    }

    /** Returns the number of dimensions of each vector, or 0 if vectors were not requested. */
    public int dimension() {
        return reply.dimension();
    }

    /**
     * Copies the current point's vector.
     *
     * @param target destination array with at least {@link #dimension} elements
     * @return the number of elements copied; 0 if the point does not exist or has no default vector, or if vectors were not requested
     */
    @HotPath
    public int copyVector(float[] target) {
        int dimensions = vectorBytes / Float.BYTES;
        for (int i = 0; i < dimensions; i++) {
            target[i] = buffer.getFloat(vectorOffset + i * Float.BYTES, ORDER);
        }
        return dimensions;
    }

    /**
     * Returns the length of the current point's payload in bytes, or 0 if it has none or payloads were not requested.
     */
    @HotPath
    public int payloadLength() {
        return payloadLength;
    }

    /**
     * Copies the current point's payload.
     *
     * @param target destination array of at least {@link #payloadLength} bytes
     * @return the number of bytes copied
     */
    @HotPath
    public int copyPayload(byte[] target) {
        buffer.getBytes(payloadOffset, target, 0, payloadLength);
        return payloadLength;
    }

    /** Returns the id of the Raft group that served the read, or of the last to respond if there were several. */
    public int groupId() {
        return reply.groupId();
    }

    /** Returns the log index at which {@link #groupId} served the read. */
    public long index() {
        return reply.index();
    }
}
