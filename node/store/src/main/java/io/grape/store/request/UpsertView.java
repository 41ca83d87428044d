package io.grape.store.request;

import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.UpsertDecoder;
import io.grape.platform.HotPath;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A flyweight with random access to the ids, vectors and payloads of an {@code Upsert}.
 *
 * <p>The frame's bounds must already be validated; {@link #isConsistent()} checks the remaining constraints. Not
 * thread-safe. Does not allocate.
 */
public final class UpsertView {
    /** Expected version for an unconditional write. */
    public static final long ANY_VERSION = UpsertDecoder.PointsDecoder.expectedVersionNullValue();

    /** Expected version of a point that must not exist. */
    public static final long ABSENT_VERSION = -1;

    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final UpsertDecoder decoder = new UpsertDecoder();

    private final DirectBuffer vectorName = new UnsafeBuffer(0, 0);
    private DirectBuffer buffer = new UnsafeBuffer(0, 0);
    private int count;
    private int elementsOffset;
    private int elementLength;
    private int vectorsOffset;
    private int vectorsLength;
    private int payloadsOffset;
    private int payloadsLength;

    /**
     * Wraps a message.
     *
     * @param message buffer that contains the message and its header
     * @param offset offset of the message header
     */
    @HotPath
    public UpsertView wrap(DirectBuffer message, int offset) {
        buffer = message;
        header.wrap(message, offset);
        decoder.wrap(message, offset + MessageHeaderDecoder.ENCODED_LENGTH, header.blockLength(), header.version());
        UpsertDecoder.PointsDecoder points = decoder.points();
        count = points.count();
        elementsOffset = decoder.limit();
        elementLength = points.actingBlockLength();
        decoder.limit(elementsOffset + count * elementLength);
        decoder.skipShardKey();
        decoder.wrapVectorName(vectorName);
        vectorsLength = decoder.vectorsLength();
        vectorsOffset = decoder.limit() + UpsertDecoder.vectorsHeaderLength();
        decoder.limit(vectorsOffset + vectorsLength);
        payloadsLength = decoder.payloadsLength();
        payloadsOffset = decoder.limit() + UpsertDecoder.payloadsHeaderLength();
        return this;
    }

    /** Returns whether the value is {@link #ANY_VERSION}, {@link #ABSENT_VERSION} or a non-negative version. */
    @HotPath
    public static boolean isValidExpectedVersion(long version) {
        return version >= ABSENT_VERSION || version == ANY_VERSION;
    }

    /**
     * Returns whether the vector and payload sections match the declared lengths, and all lengths and expected
     * versions are valid.
     */
    @HotPath
    public boolean isConsistent() {
        if ((long) count * dimension() * Float.BYTES != vectorsLength) {
            return false;
        }
        long payloads = 0;
        for (int i = 0; i < count; i++) {
            int length = payloadLength(i);
            if (length < 0 || !isValidExpectedVersion(expectedVersion(i))) {
                return false;
            }
            payloads += length;
        }
        return payloads == payloadsLength;
    }

    /** Returns the buffer that contains the message. */
    public DirectBuffer buffer() {
        return buffer;
    }

    /** Returns the name of the vector in UTF-8. */
    public DirectBuffer vectorName() {
        return vectorName;
    }

    /** Returns the number of points. */
    public int count() {
        return count;
    }

    /** Returns the vector dimension. */
    @HotPath
    public int dimension() {
        return decoder.dimension();
    }

    /** Returns the length of a point's payload in bytes. */
    @HotPath
    public int payloadLength(int i) {
        return buffer.getInt(
                elementOffset(i) + UpsertDecoder.PointsDecoder.payloadLengthEncodingOffset(), UpsertDecoder.BYTE_ORDER);
    }

    /** Returns a point's expected version, which may be {@link #ANY_VERSION} or {@link #ABSENT_VERSION}. */
    @HotPath
    public long expectedVersion(int i) {
        return buffer.getLong(
                elementOffset(i) + UpsertDecoder.PointsDecoder.expectedVersionEncodingOffset(),
                UpsertDecoder.BYTE_ORDER);
    }

    /** Returns the offset of a point's vector in {@link #buffer()}. */
    @HotPath
    public int vectorOffset(int i) {
        return vectorsOffset + i * dimension() * Float.BYTES;
    }

    /** Returns the offset of the first payload in {@link #buffer()}. Payloads are contiguous. */
    public int payloadsOffset() {
        return payloadsOffset;
    }

    private int elementOffset(int i) {
        return elementsOffset + i * elementLength;
    }
}
