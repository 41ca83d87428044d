package io.grape.raft.core.liveness;

import io.grape.codecs.sbe.BeatState;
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
public final class BeatAdapter {
    /** Returned by {@link #wrap} for an invalid frame. */
    public static final int MALFORMED = -1;

    private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;
    private static final int HEADER = MessageHeaderDecoder.ENCODED_LENGTH;
    private static final int GROUP_HEADER = NodeHeartbeatDecoder.GroupsDecoder.sbeHeaderSize();

    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final UnsafeBuffer frame = new UnsafeBuffer(0, 0);
    private boolean answers;
    private int sourceNodeId;
    private long incarnation;
    private long diskId;
    private int elementLength;
    private int at;
    private int left;

    /** Creates a reusable adapter. */
    public BeatAdapter() {}

    /** Returns whether this adapter decodes the given template. */
    @HotPath
    public static boolean reads(int templateId) {
        return templateId == NodeHeartbeatDecoder.TEMPLATE_ID || templateId == NodeHeartbeatReplyDecoder.TEMPLATE_ID;
    }

    /**
     * Validates a frame and positions the adapter before its first group. Returns the template id or
     * {@link #MALFORMED}.
     */
    @HotPath
    public int wrap(DirectBuffer buffer, int offset, int length) {
        left = 0;
        if (offset < 0 || length < HEADER || length > buffer.capacity() - offset) {
            return MALFORMED;
        }
        header.wrap(buffer, offset);
        int template = header.templateId();
        int block = header.blockLength();
        boolean beats = template == NodeHeartbeatDecoder.TEMPLATE_ID;
        answers = template == NodeHeartbeatReplyDecoder.TEMPLATE_ID;
        int known = beats ? NodeHeartbeatDecoder.BLOCK_LENGTH : NodeHeartbeatReplyDecoder.BLOCK_LENGTH;
        if (header.schemaId() != MessageHeaderDecoder.SCHEMA_ID
                || (!beats && !answers)
                || block < known
                || (long) HEADER + block + GROUP_HEADER > length) {
            return MALFORMED;
        }
        int body = offset + HEADER;
        int groups = body + block;
        elementLength = buffer.getShort(groups, ORDER) & 0xFFFF;
        int count = buffer.getShort(groups + Short.BYTES, ORDER) & 0xFFFF;
        int element = beats
                ? NodeHeartbeatDecoder.GroupsDecoder.sbeBlockLength()
                : NodeHeartbeatReplyDecoder.GroupsDecoder.sbeBlockLength();
        long end = (long) groups - offset + GROUP_HEADER + (long) elementLength * count;
        if (elementLength < element || end > length) {
            return MALFORMED;
        }
        sourceNodeId = buffer.getInt(body, ORDER);
        incarnation = buffer.getLong(body + NodeHeartbeatDecoder.incarnationEncodingOffset(), ORDER);
        diskId = buffer.getLong(body + NodeHeartbeatDecoder.diskIdEncodingOffset(), ORDER);
        if (sourceNodeId < 0) {
            return MALFORMED;
        }
        frame.wrap(buffer, groups + GROUP_HEADER, elementLength * count);
        at = -elementLength;
        left = count;
        return template;
    }

    /** Advances to the next group, or returns false if there is none. */
    @HotPath
    public boolean next() {
        if (left == 0) {
            return false;
        }
        left--;
        at += elementLength;
        return true;
    }

    /** Returns whether the frame contains responses. */
    public boolean isAnswer() {
        return answers;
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
    public long diskId() {
        return diskId;
    }

    /** Returns the id of the current group. */
    @HotPath
    public int groupId() {
        return frame.getInt(at, ORDER);
    }

    /** Returns the sender's term in the current group. */
    @HotPath
    public long term() {
        return frame.getLong(at + NodeHeartbeatDecoder.GroupsDecoder.termEncodingOffset(), ORDER);
    }

    /** Returns the index that the follower may commit. Not valid for responses. */
    @HotPath
    public long index() {
        return frame.getLong(at + NodeHeartbeatDecoder.GroupsDecoder.indexEncodingOffset(), ORDER);
    }

    /** Returns the term of the entry at {@link #index()}. Not valid for responses. */
    @HotPath
    public long indexTerm() {
        return frame.getLong(at + NodeHeartbeatDecoder.GroupsDecoder.indexTermEncodingOffset(), ORDER);
    }

    /** Returns the request id. */
    @HotPath
    public long requestId() {
        int offset = answers
                ? NodeHeartbeatReplyDecoder.GroupsDecoder.requestIdEncodingOffset()
                : NodeHeartbeatDecoder.GroupsDecoder.requestIdEncodingOffset();
        return frame.getLong(at + offset, ORDER);
    }

    /** Returns the id of the ReadIndex round. */
    @HotPath
    public long readId() {
        int offset = answers
                ? NodeHeartbeatReplyDecoder.GroupsDecoder.readIdEncodingOffset()
                : NodeHeartbeatDecoder.GroupsDecoder.readIdEncodingOffset();
        return frame.getLong(at + offset, ORDER);
    }

    /** Returns the SBE value of {@code HeartbeatState}, or AWAKE if the value is unknown. */
    @HotPath
    public short state() {
        int offset = answers
                ? NodeHeartbeatReplyDecoder.GroupsDecoder.stateEncodingOffset()
                : NodeHeartbeatDecoder.GroupsDecoder.stateEncodingOffset();
        short raw = (short) (frame.getByte(at + offset) & 0xFF);
        return raw <= BeatState.BEHIND.value() ? raw : BeatState.AWAKE.value();
    }
}
