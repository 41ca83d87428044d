package io.grape.raft.core.liveness;

import io.grape.codecs.sbe.HeartbeatState;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.NodeHeartbeatDecoder;
import io.grape.codecs.sbe.NodeHeartbeatReplyDecoder;
import io.grape.platform.HotPath;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Decodes frames of coalesced heartbeats and responses. Every length is bounds-checked before use, and invalid input
 * never throws.
 *
 * <p>Fields appended by newer schema versions are skipped. An unknown state is read as AWAKE, which at worst prevents
 * hibernation.
 *
 * <p>Confined to the pipeline thread.
 */
public final class HeartbeatAdapter {
    /** Returned by {@link #wrap} for an invalid frame. */
    public static final int MALFORMED = -1;

    private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;
    private static final int HEADER_LENGTH = MessageHeaderDecoder.ENCODED_LENGTH;
    private static final int GROUP_HEADER_LENGTH = NodeHeartbeatDecoder.GroupsDecoder.sbeHeaderSize();

    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final UnsafeBuffer frame = new UnsafeBuffer(0, 0);
    private boolean isResponse;
    private int sourceNodeId;
    private long incarnation;
    private long storageId;
    private int elementLength;
    private int elementOffset;
    private int remaining;

    /** Creates a reusable adapter. */
    public HeartbeatAdapter() {}

    /** Returns whether this adapter decodes the given template. */
    @HotPath
    public static boolean supportsTemplate(int templateId) {
        return templateId == NodeHeartbeatDecoder.TEMPLATE_ID || templateId == NodeHeartbeatReplyDecoder.TEMPLATE_ID;
    }

    /**
     * Validates a frame and positions the adapter before its first group. Returns the template id or
     * {@link #MALFORMED}.
     */
    @HotPath
    public int wrap(DirectBuffer buffer, int offset, int length) {
        remaining = 0;
        if (offset < 0 || length < HEADER_LENGTH || length > buffer.capacity() - offset) {
            return MALFORMED;
        }
        header.wrap(buffer, offset);
        int template = header.templateId();
        int blockLength = header.blockLength();
        boolean isHeartbeat = template == NodeHeartbeatDecoder.TEMPLATE_ID;
        isResponse = template == NodeHeartbeatReplyDecoder.TEMPLATE_ID;
        int minBlockLength = isHeartbeat ? NodeHeartbeatDecoder.BLOCK_LENGTH : NodeHeartbeatReplyDecoder.BLOCK_LENGTH;
        if (header.schemaId() != MessageHeaderDecoder.SCHEMA_ID
                || (!isHeartbeat && !isResponse)
                || blockLength < minBlockLength
                || (long) HEADER_LENGTH + blockLength + GROUP_HEADER_LENGTH > length) {
            return MALFORMED;
        }
        int bodyOffset = offset + HEADER_LENGTH;
        int groupsOffset = bodyOffset + blockLength;
        elementLength = buffer.getShort(groupsOffset, ORDER) & 0xFFFF;
        int count = buffer.getShort(groupsOffset + Short.BYTES, ORDER) & 0xFFFF;
        int minElementLength = isHeartbeat
                ? NodeHeartbeatDecoder.GroupsDecoder.sbeBlockLength()
                : NodeHeartbeatReplyDecoder.GroupsDecoder.sbeBlockLength();
        long end = (long) groupsOffset - offset + GROUP_HEADER_LENGTH + (long) elementLength * count;
        if (elementLength < minElementLength || end > length) {
            return MALFORMED;
        }
        sourceNodeId = buffer.getInt(bodyOffset, ORDER);
        incarnation = buffer.getLong(bodyOffset + NodeHeartbeatDecoder.incarnationEncodingOffset(), ORDER);
        storageId = buffer.getLong(bodyOffset + NodeHeartbeatDecoder.storageIdEncodingOffset(), ORDER);
        if (sourceNodeId < 0) {
            return MALFORMED;
        }
        frame.wrap(buffer, groupsOffset + GROUP_HEADER_LENGTH, elementLength * count);
        elementOffset = -elementLength;
        remaining = count;
        return template;
    }

    /** Advances to the next group, or returns false if there is none. */
    @HotPath
    public boolean next() {
        if (remaining == 0) {
            return false;
        }
        remaining--;
        elementOffset += elementLength;
        return true;
    }

    /** Returns whether the frame contains responses. */
    public boolean isResponse() {
        return isResponse;
    }

    /** Returns the sender's node id, which is non-negative. */
    public int sourceNodeId() {
        return sourceNodeId;
    }

    /** Returns the sender's incarnation. */
    public long incarnation() {
        return incarnation;
    }

    /** Returns the sender's storage id, or 0 if it has none. */
    public long storageId() {
        return storageId;
    }

    /** Returns the id of the current group. */
    @HotPath
    public int groupId() {
        return frame.getInt(elementOffset, ORDER);
    }

    /** Returns the sender's term in the current group. */
    @HotPath
    public long term() {
        return frame.getLong(elementOffset + NodeHeartbeatDecoder.GroupsDecoder.termEncodingOffset(), ORDER);
    }

    /** Returns the index that the follower may commit. Not valid for responses. */
    @HotPath
    public long index() {
        return frame.getLong(elementOffset + NodeHeartbeatDecoder.GroupsDecoder.indexEncodingOffset(), ORDER);
    }

    /** Returns the term of the entry at {@link #index()}. Not valid for responses. */
    @HotPath
    public long indexTerm() {
        return frame.getLong(elementOffset + NodeHeartbeatDecoder.GroupsDecoder.indexTermEncodingOffset(), ORDER);
    }

    /** Returns the request id. */
    @HotPath
    public long requestId() {
        int offset = isResponse
                ? NodeHeartbeatReplyDecoder.GroupsDecoder.requestIdEncodingOffset()
                : NodeHeartbeatDecoder.GroupsDecoder.requestIdEncodingOffset();
        return frame.getLong(elementOffset + offset, ORDER);
    }

    /** Returns the id of the ReadIndex round. */
    @HotPath
    public long readId() {
        int offset = isResponse
                ? NodeHeartbeatReplyDecoder.GroupsDecoder.readIdEncodingOffset()
                : NodeHeartbeatDecoder.GroupsDecoder.readIdEncodingOffset();
        return frame.getLong(elementOffset + offset, ORDER);
    }

    /** Returns the SBE value of {@code HeartbeatState}, or AWAKE if the value is unknown. */
    @HotPath
    public short state() {
        int offset = isResponse
                ? NodeHeartbeatReplyDecoder.GroupsDecoder.stateEncodingOffset()
                : NodeHeartbeatDecoder.GroupsDecoder.stateEncodingOffset();
        short raw = (short) (frame.getByte(elementOffset + offset) & 0xFF);
        return raw <= HeartbeatState.BEHIND.value() ? raw : HeartbeatState.AWAKE.value();
    }
}
