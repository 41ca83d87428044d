package io.grape.client.callback;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.PointIdDecoder;
import io.grape.model.PointId;
import io.grape.platform.HotPath;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;

/**
 * The id and payload of a cursor's current point. Only {@link #pointId} allocates.
 *
 * <p>A payload is one JSON object in UTF-8, or no bytes if the point has none or it was not requested. {@link
 * io.grape.model.Payloads#parse(byte[])} converts a copy to a tree.
 *
 * <p>A cursor passed to a callback, and its buffer, are valid only on the polling thread, until the callback returns.
 * Copy any values that are needed later.
 */
public abstract sealed class ReplyCursor permits HitCursor, PointCursor {
    private int payloadOffset;
    private int payloadLength;
    private int payloadsEnd;

    ReplyCursor() {}

    abstract PointIdDecoder currentId();

    /** Moves before the first of the concatenated payloads, whose total length is at an offset of the buffer. */
    @HotPath
    final void wrapPayloads(int offset) {
        payloadOffset = offset + Integer.BYTES;
        payloadLength = 0;
        payloadsEnd = payloadOffset + buffer().getInt(offset, ByteOrder.LITTLE_ENDIAN);
    }

    @HotPath
    final void nextPayload(int length) {
        payloadOffset += payloadLength;
        payloadLength = length;
        if (length < 0 || length > payloadsEnd - payloadOffset) {
            throw truncatedReply();
        }
    }

    static GrapeException truncatedReply() {
        return new GrapeException(
                ErrorCode.MALFORMED_MESSAGE, "reply contains fewer vector or payload bytes than its points declare");
    }

    static IndexOutOfBoundsException tooShort(int length, String method, int needed) {
        return new IndexOutOfBoundsException(
                "the array has " + length + " elements, but " + method + " is " + needed + "; pass a larger one");
    }

    /** Returns the unsigned numeric id, or the least significant bits of the UUID. */
    @HotPath
    public long id() {
        return currentId().low();
    }

    /** Returns {@link PointId#high()}, which is zero for a numeric id, and may differ from {@link #uuidHigh}. */
    @HotPath
    public long idHigh() {
        return currentId().high();
    }

    /** Returns whether the id is a UUID. */
    public boolean isUuid() {
        return idHigh() != 0;
    }

    /** Returns the most significant bits of the UUID, or 0 for a numeric id. */
    public long uuidHigh() {
        return isUuid() ? PointId.uuidHighOf(idHigh()) : 0;
    }

    /** Returns the id as a new object. */
    public PointId pointId() {
        return new PointId(idHigh(), id());
    }

    /** Returns the reply buffer, from which the payload can be read in place. It must not be modified. */
    public abstract DirectBuffer buffer();

    /** Returns the offset of the payload in {@link #buffer}. */
    public int payloadOffset() {
        return payloadOffset;
    }

    /** Returns the length of the payload in bytes. */
    public int payloadLength() {
        return payloadLength;
    }

    /** Copies the payload into an array of at least {@link #payloadLength} bytes, and returns that length. */
    @HotPath
    public int copyPayload(byte[] target) {
        if (target.length < payloadLength) {
            throw tooShort(target.length, "payloadLength()", payloadLength);
        }
        buffer().getBytes(payloadOffset, target, 0, payloadLength);
        return payloadLength;
    }
}
