package io.grape.client.callback;

import io.grape.client.bulk.PointBatch;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.GetReplyDecoder;
import io.grape.codecs.sbe.GetReplyDecoder.PointsDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.PointIdDecoder;
import io.grape.platform.HotPath;
import java.nio.ByteOrder;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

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
 */
public final class PointCursor extends ReplyCursor {
    private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;

    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final GetReplyDecoder reply = new GetReplyDecoder();
    private @Nullable PointsDecoder points;
    private int vectorBytes;
    private int vectorOffset;
    private int vectorsEnd;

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
        points = reply.wrapAndApplyHeader(source, offset, header).points();
        vectorBytes = 0;
        int vectorsHeaderOffset = reply.limit() + points.count() * points.actingBlockLength();
        vectorOffset = vectorsHeaderOffset + GetReplyDecoder.vectorsHeaderLength();
        vectorsEnd = vectorOffset + source.getInt(vectorsHeaderOffset, ORDER);
        wrapPayloads(vectorsEnd);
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
        if (points == null || !points.hasNext()) {
            return false;
        }
        points.next();
        vectorOffset += vectorBytes;
        vectorBytes = points.hasVector() == BooleanType.TRUE ? reply.dimension() * Float.BYTES : 0;
        nextPayload(points.payloadLength());
        if (vectorBytes > vectorsEnd - vectorOffset) {
            throw truncatedReply();
        }
        return true;
    }

    private PointsDecoder current() {
        return Objects.requireNonNull(points);
    }

    /** Returns the total number of entries, including those for points that do not exist. */
    public int count() {
        return points == null ? 0 : points.count();
    }

    @Override
    PointIdDecoder currentId() {
        return current().id();
    }

    @Override
    public DirectBuffer buffer() {
        return reply.buffer();
    }

    /**
     * Returns the current point's {@linkplain io.grape.model.query.Hit#version() version}, or {@link PointBatch#ABSENT_VERSION} if it
     * does not exist.
     */
    @HotPath
    public long version() {
        return current().version();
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
     * @return the number of elements copied; 0 if the point does not exist or lacks the vector, or if vectors were not requested
     */
    @HotPath
    public int copyVector(float[] target) {
        int dimensions = vectorBytes / Float.BYTES;
        if (target.length < dimensions) {
            throw tooShort(target.length, "dimension()", dimensions);
        }
        for (int i = 0; i < dimensions; i++) {
            target[i] = reply.buffer().getFloat(vectorOffset + i * Float.BYTES, ORDER);
        }
        return dimensions;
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
