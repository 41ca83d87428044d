package io.grape.codecs;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.Consistency;
import io.grape.codecs.sbe.DeleteDecoder;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.ExportRowsDecoder;
import io.grape.codecs.sbe.GroupSizeEncodingDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.PointIdDecoder;
import io.grape.platform.HotPath;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.sbe.MessageDecoderFlyweight;

/**
 * A flyweight that reads the {@linkplain RequestField common fields} of any request.
 *
 * <p>The frame must have passed {@link FrameValidator}. As in the generated decoders, an absent field reads as its
 * SBE null value. Only {@link #detach} and {@link #shardKey} allocate. Not thread-safe.
 */
public final class RequestView {
    /** The {@link #groupId} of a request that leaves the choice of group to the server. */
    public static final int NO_GROUP = Integer.MIN_VALUE;

    /** The {@link #nameHash} of a request that refers to its collection by id alone. */
    public static final long ANY_NAME = 0;

    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final UnsafeBuffer shardKeyView = new UnsafeBuffer(0, 0);
    private Operation operation = Operation.STATUS;
    private DirectBuffer buffer = new UnsafeBuffer(0, 0);
    private int offset;
    private int length;
    private int version;
    private boolean isDetached;
    private int blockLength;
    private ErrorCode rejectionCode = ErrorCode.OK;
    private String rejectionMessage = "";
    private ErrorDetails rejectionDetails = ErrorDetails.NONE;

    /** Points this view at a frame. Returns false, leaving the view unchanged, if the frame is not a request. */
    @HotPath
    public boolean tryWrap(DirectBuffer buffer, int offset, int length) {
        Operation found = Operation.of(header.wrap(buffer, offset).templateId());
        if (found == null) {
            return false;
        }
        this.operation = found;
        this.buffer = buffer;
        this.offset = offset;
        this.length = length;
        this.version = header.version();
        this.blockLength = header.blockLength();
        this.rejectionCode = ErrorCode.OK;
        this.isDetached = false;
        return true;
    }

    /** Points this view at a heap copy of its frame, unless it already has one, and returns the copy. */
    public MutableDirectBuffer detach() {
        if (!isDetached) {
            byte[] frame = new byte[length];
            buffer.getBytes(offset, frame);
            tryWrap(new UnsafeBuffer(frame), 0, length);
            isDetached = true;
        }
        return (MutableDirectBuffer) buffer;
    }

    /** Points the operation's generated decoder at the start of this request and returns it. */
    @HotPath
    public <D extends MessageDecoderFlyweight> D decode(D decoder) {
        // The other exports start with the fields of ExportRows.
        assert decoder.sbeTemplateId() == operation.templateId()
                        || (operation.isExport() && decoder instanceof ExportRowsDecoder)
                : "wrong decoder for " + operation;
        decoder.wrap(buffer, offset + MessageHeaderDecoder.ENCODED_LENGTH, blockLength, version);
        return decoder;
    }

    /**
     * Records why this request is rejected, for the code that sends the error reply. The frame is not modified.
     *
     * @param message the offending value, the limit or expectation, and the remedy
     * @return {@code code}
     */
    public ErrorCode reject(ErrorCode code, String message) {
        return reject(code, ErrorDetails.NONE, message);
    }

    /** Records an exception as the reason why this request is rejected, and returns its code. */
    public ErrorCode reject(GrapeException error) {
        return reject(error.code(), error.details(), error.getMessage());
    }

    /** Like {@link #reject(ErrorCode, String)}, with details. */
    public ErrorCode reject(ErrorCode code, ErrorDetails details, String message) {
        rejectionCode = code;
        rejectionDetails = details;
        rejectionMessage = message;
        return code;
    }

    /** Returns the message that {@link #reject} recorded for this request and error, or else {@code fallback}. */
    public String rejectionMessage(ErrorCode code, String fallback) {
        return code == rejectionCode ? rejectionMessage : fallback;
    }

    /** Returns the details that {@link #reject} recorded for this request and error, if any. */
    public ErrorDetails rejectionDetails(ErrorCode code) {
        return code == rejectionCode ? rejectionDetails : ErrorDetails.NONE;
    }

    /** Returns the request's descriptor. */
    public Operation operation() {
        return operation;
    }

    /** Returns the buffer that holds the frame. */
    public DirectBuffer buffer() {
        return buffer;
    }

    /** Returns the offset of the message header. */
    public int offset() {
        return offset;
    }

    /** Returns the length of the frame, including the message header. */
    public int length() {
        return length;
    }

    /** Returns whether this request has the field. */
    @HotPath
    public boolean has(RequestField field) {
        return operation.offsetOf(field) != Operation.NO_FIELD;
    }

    /** Returns the session that sent the request. */
    @HotPath
    public long sessionId() {
        return getLong(RequestField.SESSION_ID);
    }

    /** Returns the id that matches the reply to the request. */
    @HotPath
    public long correlationId() {
        return getLong(RequestField.CORRELATION_ID);
    }

    /** Returns the client whose writes are deduplicated. */
    @HotPath
    public long clientId() {
        return getLong(RequestField.CLIENT_ID);
    }

    /** Returns the write's sequence number. */
    @HotPath
    public long sequence() {
        return getLong(RequestField.SEQUENCE);
    }

    /** Returns the sequence number up to which the client has received all replies. */
    @HotPath
    public long acknowledgedThrough() {
        return getLong(RequestField.ACKNOWLEDGED_THROUGH);
    }

    /** Returns a log index that was committed before the write was first sent. */
    @HotPath
    public long knownIndex() {
        return getLong(RequestField.KNOWN_INDEX);
    }

    /** Returns the epoch of the shard table that routed the write. */
    @HotPath
    public long tableEpoch() {
        return getLong(RequestField.TABLE_EPOCH);
    }

    /**
     * Returns the time since the epoch at which the leader proposed a write of points. From feature
     * version 6, the leader puts it in place of the {@link #tableEpoch}, which apply does not need.
     */
    @HotPath
    public long acceptedAtMs() {
        return tableEpoch();
    }

    /** Returns the log index that an at-least read waits for. */
    @HotPath
    public long minPosition() {
        return getLong(RequestField.MIN_POSITION);
    }

    /** Returns the time after which the node stops the read. Zero or less selects the default. */
    @HotPath
    public int timeoutMs() {
        return getInt(RequestField.TIMEOUT_MS);
    }

    /** Returns the destination group. */
    @HotPath
    public int groupId() {
        return getInt(RequestField.GROUP_ID);
    }

    /** Returns the target collection. */
    @HotPath
    public int collectionId() {
        return getInt(RequestField.COLLECTION_ID);
    }

    /** Returns the hash of a name or alias that the collection must still have, or {@link #ANY_NAME}. */
    @HotPath
    public long nameHash() {
        return has(RequestField.NAME_HASH) ? getLong(RequestField.NAME_HASH) : ANY_NAME;
    }

    /**
     * Returns whether the client has checked the request against its cached schema, and sends a new request if that or
     * its shard table is stale. This holds for every {@code Query} and {@code Update}.
     */
    @HotPath
    public boolean isChecked() {
        return has(RequestField.IS_CHECKED)
                ? buffer.getByte(offset + operation.offsetOf(RequestField.IS_CHECKED)) == BooleanType.TRUE.value()
                : has(RequestField.NAME_HASH);
    }

    /** Returns the read's consistency level. */
    @HotPath
    public Consistency consistency() {
        return has(RequestField.CONSISTENCY)
                ? Consistency.get(
                        (short) (buffer.getByte(offset + operation.offsetOf(RequestField.CONSISTENCY)) & 0xFF))
                : Consistency.NULL_VAL;
    }

    /** Returns the number of points in a request that is routed {@linkplain Operation.Routing#BY_POINT by point}. */
    @HotPath
    public int pointCount() {
        return buffer.getChar(pointsOffset() + GroupSizeEncodingDecoder.numInGroupEncodingOffset(), LITTLE_ENDIAN);
    }

    /** Returns the upper 64 bits of a point's id. */
    @HotPath
    public long idHigh(int point) {
        return buffer.getLong(pointOffset(point) + PointIdDecoder.highEncodingOffset(), LITTLE_ENDIAN);
    }

    /** Returns the lower 64 bits of a point's id. */
    @HotPath
    public long idLow(int point) {
        return buffer.getLong(pointOffset(point) + PointIdDecoder.lowEncodingOffset(), LITTLE_ENDIAN);
    }

    /** Returns the version that an upsert or delete expects a point to have. */
    @HotPath
    public long expectedVersion(int point) {
        return buffer.getLong(
                pointOffset(point) + DeleteDecoder.PointsDecoder.expectedVersionEncodingOffset(), LITTLE_ENDIAN);
    }

    /** Returns whether a search or the listed points belong to a shard key, which then determines their shard. */
    @HotPath
    public boolean hasShardKey() {
        return buffer.getInt(shardKeyOffset(), LITTLE_ENDIAN) > 0;
    }

    /** Returns that shard key in its encoded form, which is valid until the next call. */
    @HotPath
    public DirectBuffer shardKeyView() {
        int start = shardKeyOffset();
        shardKeyView.wrap(buffer, start + Integer.BYTES, buffer.getInt(start, LITTLE_ENDIAN));
        return shardKeyView;
    }

    /** Returns a copy of {@link #shardKeyView}. */
    public byte[] shardKey() {
        byte[] key = new byte[shardKeyView().capacity()];
        shardKeyView.getBytes(0, key);
        return key;
    }

    @HotPath
    private int shardKeyOffset() {
        return operation == Operation.SEARCH
                ? offset + MessageHeaderDecoder.ENCODED_LENGTH + blockLength
                : pointOffset(pointCount());
    }

    @HotPath
    private int pointsOffset() {
        assert operation.routing() == Operation.Routing.BY_POINT : operation + " does not list points";
        return offset + MessageHeaderDecoder.ENCODED_LENGTH + blockLength;
    }

    @HotPath
    private int pointOffset(int point) {
        int points = pointsOffset();
        int entryLength = buffer.getChar(points + GroupSizeEncodingDecoder.blockLengthEncodingOffset(), LITTLE_ENDIAN);
        return points + GroupSizeEncodingDecoder.ENCODED_LENGTH + point * entryLength;
    }

    @HotPath
    private long getLong(RequestField field) {
        return has(field) ? buffer.getLong(offset + operation.offsetOf(field), LITTLE_ENDIAN) : Long.MIN_VALUE;
    }

    @HotPath
    private int getInt(RequestField field) {
        return has(field) ? buffer.getInt(offset + operation.offsetOf(field), LITTLE_ENDIAN) : Integer.MIN_VALUE;
    }
}
