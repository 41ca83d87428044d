package io.grape.raft.pipeline;

import io.grape.codecs.sbe.AppendEntriesDecoder;
import io.grape.codecs.sbe.InstallSnapshotDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.platform.HotPath;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;

/**
 * Reads the routing fields of a Raft message without decoding it.
 *
 * <p>The block of every single-group Raft message starts with the group id and the sender's node id. A test verifies
 * this against the schema.
 */
final class RaftRoute {
    private static final int HEADER_LENGTH = MessageHeaderDecoder.ENCODED_LENGTH;

    private RaftRoute() {}

    /** Returns whether a message of this length is long enough to contain a group id. */
    @HotPath
    static boolean hasGroupId(int length) {
        return length >= HEADER_LENGTH + Integer.BYTES;
    }

    /** Returns the SBE template id. The caller must have checked the length. */
    @HotPath
    static int templateId(DirectBuffer message, int offset) {
        return message.getShort(offset + MessageHeaderDecoder.templateIdEncodingOffset(), ByteOrder.LITTLE_ENDIAN)
                & 0xFFFF;
    }

    /** Returns whether a message belongs to the replication of a log or a snapshot. The caller must have checked the length. */
    @HotPath
    static boolean isReplication(DirectBuffer message, int offset) {
        int templateId = templateId(message, offset);
        return templateId == AppendEntriesDecoder.TEMPLATE_ID || templateId == InstallSnapshotDecoder.TEMPLATE_ID;
    }

    /** Returns whether a single-group message names the given node as its sender. */
    @HotPath
    static boolean isFrom(int nodeId, DirectBuffer message, int offset, int length) {
        return length >= HEADER_LENGTH + 2 * Integer.BYTES
                && message.getInt(offset + HEADER_LENGTH + Integer.BYTES, ByteOrder.LITTLE_ENDIAN) == nodeId;
    }

    /** Returns the group id. The caller must have checked the length. */
    @HotPath
    static int groupId(DirectBuffer message, int offset) {
        return message.getInt(offset + HEADER_LENGTH, ByteOrder.LITTLE_ENDIAN);
    }
}
