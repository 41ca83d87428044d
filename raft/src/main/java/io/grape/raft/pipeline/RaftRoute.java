package io.grape.raft.pipeline;

import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.platform.HotPath;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;

/**
 * Finds out which group a Raft message is for, before any decoder is put on it.
 *
 * <p>Every Raft message of one group begins its block with the ids of the group and of its sender; a test compares this with the schema.
 */
final class RaftRoute {
    private static final int HEADER = MessageHeaderDecoder.ENCODED_LENGTH;

    private RaftRoute() {}

    /** Tells whether the message is long enough to name a group. */
    @HotPath
    static boolean namesGroup(int length) {
        return length >= HEADER + Integer.BYTES;
    }

    /** Returns the template id of a message that is long enough. */
    @HotPath
    static int templateId(DirectBuffer message, int offset) {
        return message.getShort(offset + MessageHeaderDecoder.templateIdEncodingOffset(), ByteOrder.LITTLE_ENDIAN)
                & 0xFFFF;
    }

    /** Tells whether a message of one group says that it is from this node. */
    @HotPath
    static boolean isFrom(int nodeId, DirectBuffer message, int offset, int length) {
        return length >= HEADER + 2 * Integer.BYTES
                && message.getInt(offset + HEADER + Integer.BYTES, ByteOrder.LITTLE_ENDIAN) == nodeId;
    }

    /** Returns the group id of a message that is long enough. */
    @HotPath
    static int groupId(DirectBuffer message, int offset) {
        return message.getInt(offset + HEADER, ByteOrder.LITTLE_ENDIAN);
    }
}
