package io.grape.raft.core.membership;

import io.grape.codecs.sbe.GroupConfigurationDecoder;
import io.grape.codecs.sbe.GroupConfigurationEncoder;
import io.grape.codecs.sbe.GroupConfigurationEncoder.VotersEncoder;
import io.grape.codecs.sbe.GroupSizeEncodingDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes the payload of a CONFIGURATION entry, which is a GroupConfiguration message including its
 * header.
 */
public final class ConfigurationCodec {
    private static final int GROUP_COUNT = 3;
    private static final int GROUP_HEADER_LENGTH = GroupSizeEncodingDecoder.ENCODED_LENGTH;

    private ConfigurationCodec() {}

    /** Encodes a membership into a new buffer. */
    public static DirectBuffer encode(Membership membership) {
        int nodeCount = membership.incomingCount() + membership.outgoingCount() + membership.learnerCount();
        MutableDirectBuffer buffer = new UnsafeBuffer(
                new byte
                        [MessageHeaderEncoder.ENCODED_LENGTH
                                + GroupConfigurationEncoder.BLOCK_LENGTH
                                + GROUP_COUNT * GROUP_HEADER_LENGTH
                                + nodeCount * VotersEncoder.sbeBlockLength()]);
        GroupConfigurationEncoder encoder =
                new GroupConfigurationEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
        VotersEncoder voters = encoder.votersCount(membership.incomingCount());
        for (int i = 0; i < membership.incomingCount(); i++) {
            int node = membership.incoming(i);
            voters.next().nodeId(node).storageId(membership.storageId(node));
        }
        GroupConfigurationEncoder.OutgoingEncoder outgoing = encoder.outgoingCount(membership.outgoingCount());
        for (int i = 0; i < membership.outgoingCount(); i++) {
            int node = membership.outgoing(i);
            outgoing.next().nodeId(node).storageId(membership.storageId(node));
        }
        GroupConfigurationEncoder.LearnersEncoder learners = encoder.learnersCount(membership.learnerCount());
        for (int i = 0; i < membership.learnerCount(); i++) {
            int node = membership.learner(i);
            learners.next().nodeId(node).storageId(membership.storageId(node));
        }
        return buffer;
    }

    /** Decodes a membership, or returns null if the input is malformed. */
    public static @Nullable Membership decode(DirectBuffer buffer, int offset, int length) {
        int headerLength = MessageHeaderDecoder.ENCODED_LENGTH;
        if (length < headerLength || offset < 0 || length > buffer.capacity() - offset) {
            return null;
        }
        MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(buffer, offset);
        if (header.schemaId() != MessageHeaderDecoder.SCHEMA_ID
                || header.templateId() != GroupConfigurationDecoder.TEMPLATE_ID) {
            return null;
        }
        int[][] sets = new int[GROUP_COUNT][];
        Long2LongHashMap storageIds = new Long2LongHashMap(0);
        int position = offset + headerLength + header.blockLength();
        int end = offset + length;
        GroupSizeEncodingDecoder size = new GroupSizeEncodingDecoder();
        for (int g = 0; g < GROUP_COUNT; g++) {
            if (end - position < GROUP_HEADER_LENGTH) {
                return null;
            }
            size.wrap(buffer, position);
            int blockLength = size.blockLength();
            int count = size.numInGroup();
            position += GROUP_HEADER_LENGTH;
            if (blockLength < Integer.BYTES || (long) blockLength * count > end - position) {
                return null;
            }
            sets[g] = new int[count];
            for (int i = 0; i < count; i++) {
                sets[g][i] = buffer.getInt(position, java.nio.ByteOrder.LITTLE_ENDIAN);
                if (sets[g][i] < 0) {
                    return null;
                }
                if (blockLength >= Integer.BYTES + Long.BYTES) {
                    long storageId = buffer.getLong(position + Integer.BYTES, java.nio.ByteOrder.LITTLE_ENDIAN);
                    if (storageId != 0) {
                        storageIds.put(sets[g][i], storageId);
                    }
                }
                position += blockLength;
            }
        }
        return Membership.of(sets[0], sets[1], sets[2], storageIds::get);
    }
}
