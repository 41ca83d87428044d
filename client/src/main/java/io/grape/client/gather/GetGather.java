package io.grape.client.gather;

import io.grape.client.session.ReplyHandler;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.GetReplyDecoder;
import io.grape.codecs.sbe.GetReplyEncoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/** Merges the points returned by several groups, restoring request order. */
public final class GetGather extends Gather {
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final GetReplyDecoder reply = new GetReplyDecoder();
    private final int[] owners;
    private final int[] partGroups;
    private final long[] idsHigh;
    private final long[] idsLow;
    private final long[] versions;
    private final byte[][] vectors;
    private final byte[][] payloads;
    private int dimension;

    /**
     * Creates a gather with one part per group.
     *
     * @param owners the owning group of each point, in request order
     * @param partGroups the group id of each part
     */
    public GetGather(ReplyHandler target, int[] owners, int[] partGroups) {
        super(target, GetReplyDecoder.TEMPLATE_ID, partGroups.length);
        this.owners = owners;
        this.partGroups = partGroups;
        this.idsHigh = new long[owners.length];
        this.idsLow = new long[owners.length];
        this.versions = new long[owners.length];
        this.vectors = new byte[owners.length][];
        this.payloads = new byte[owners.length][];
    }

    @Override
    void merge(int part, DirectBuffer buffer, int offset) {
        reply.wrapAndApplyHeader(buffer, offset, header);
        groupId = reply.groupId();
        index = reply.index();
        int partDimension = reply.dimension();
        dimension = Math.max(dimension, partDimension);
        int[] ordinals = ordinalsOwnedBy(partGroups[part]);
        GetReplyDecoder.PointsDecoder points = reply.points();
        if (points.count() != ordinals.length) {
            recordFailure(ErrorCode.INTERNAL, "expected " + ordinals.length + " points, but got " + points.count());
            return;
        }
        int[] payloadLengths = new int[ordinals.length];
        for (int i = 0; points.hasNext(); i++) {
            points.next();
            idsHigh[ordinals[i]] = points.id().high();
            idsLow[ordinals[i]] = points.id().low();
            versions[ordinals[i]] = points.version();
            payloadLengths[i] = points.payloadLength();
        }
        copyVectorsAndPayloads(ordinals, payloadLengths, partDimension);
    }

    private void copyVectorsAndPayloads(int[] ordinals, int[] payloadLengths, int partDimension) {
        byte[] allVectors = new byte[reply.vectorsLength()];
        reply.getVectors(allVectors, 0, allVectors.length);
        byte[] allPayloads = new byte[reply.payloadsLength()];
        reply.getPayloads(allPayloads, 0, allPayloads.length);
        int vectorBytes = partDimension * Float.BYTES;
        int vectorOffset = 0;
        int payloadOffset = 0;
        for (int i = 0; i < ordinals.length; i++) {
            boolean hasVector = versions[ordinals[i]] >= 0 && vectorBytes > 0;
            vectors[ordinals[i]] = slice(allVectors, vectorOffset, hasVector ? vectorBytes : 0);
            payloads[ordinals[i]] = slice(allPayloads, payloadOffset, payloadLengths[i]);
            vectorOffset += hasVector ? vectorBytes : 0;
            payloadOffset += payloadLengths[i];
        }
    }

    private static byte[] slice(byte[] bytes, int offset, int length) {
        byte[] slice = new byte[length];
        System.arraycopy(bytes, offset, slice, 0, length);
        return slice;
    }

    private int[] ordinalsOwnedBy(int group) {
        return IntStream.range(0, owners.length).filter(i -> owners[i] == group).toArray();
    }

    @Override
    void finish() {
        ExpandableArrayBuffer frame = new ExpandableArrayBuffer(1024);
        GetReplyEncoder merged = new GetReplyEncoder()
                .wrapAndApplyHeader(frame, 0, new MessageHeaderEncoder())
                .groupId(groupId)
                .index(index)
                .dimension(dimension);
        GetReplyEncoder.PointsEncoder points = merged.pointsCount(owners.length);
        for (int i = 0; i < owners.length; i++) {
            points.next()
                    .version(versions[i])
                    .payloadLength(payloads[i].length)
                    .id()
                    .high(idsHigh[i])
                    .low(idsLow[i]);
        }
        byte[] allVectors = concat(vectors);
        byte[] allPayloads = concat(payloads);
        merged.putVectors(allVectors, 0, allVectors.length).putPayloads(allPayloads, 0, allPayloads.length);
        int length = MessageHeaderEncoder.ENCODED_LENGTH + merged.encodedLength();
        target.onReply(GetReplyDecoder.TEMPLATE_ID, frame, 0, length);
    }

    private static byte[] concat(byte[][] parts) {
        int length = 0;
        for (byte[] part : parts) {
            length += part.length;
        }
        byte[] joined = new byte[length];
        int offset = 0;
        for (byte[] part : parts) {
            System.arraycopy(part, 0, joined, offset, part.length);
            offset += part.length;
        }
        return joined;
    }
}
