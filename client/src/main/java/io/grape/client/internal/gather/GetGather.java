package io.grape.client.internal.gather;

import io.grape.client.internal.session.ReplyHandler;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.GetReplyDecoder;
import io.grape.codecs.sbe.GetReplyEncoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.platform.HotPath;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.IntArrayList;
import org.jspecify.annotations.Nullable;

/** Merges the points returned by several groups, restoring request order. */
public final class GetGather extends Gather {
    /** A copy of one group's reply, and the position of the next point in it. */
    private static final class Part {
        final ExpandableArrayBuffer frame = new ExpandableArrayBuffer();
        final GetReplyDecoder reply = new GetReplyDecoder();
        GetReplyDecoder.@Nullable PointsDecoder points;
        int expectedPoints;
        int vectorBytes;
        int vectorOffset;
        int payloadOffset;
    }

    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final MessageHeaderEncoder mergedHeader = new MessageHeaderEncoder();
    private final GetReplyEncoder merged = new GetReplyEncoder();
    private final ExpandableArrayBuffer frame = new ExpandableArrayBuffer();
    private final List<Part> parts = new ArrayList<>();
    private final IntArrayList partOfPoint = new IntArrayList();
    private int dimension;
    private int vectorsLength;
    private int payloadsLength;

    /** Creates a reusable gather. Call {@link #reset} before each request. */
    public GetGather(ReplyHandler target) {
        super(target, GetReplyDecoder.TEMPLATE_ID);
    }

    /**
     * Starts a request with one part per group, and returns this gather.
     *
     * @param owners the owning group of each of {@code pointCount} points, in request order
     * @param groups the group id of each of {@code partCount} parts, in ascending order
     */
    public GetGather reset(int[] owners, int pointCount, int[] groups, int partCount) {
        expect(partCount);
        for (int part = 0; part < partCount; part++) {
            if (part == parts.size()) {
                parts.add(new Part());
            }
            parts.get(part).expectedPoints = 0;
        }
        partOfPoint.clear();
        for (int point = 0; point < pointCount; point++) {
            int part = Arrays.binarySearch(groups, 0, partCount, owners[point]);
            partOfPoint.addInt(part);
            parts.get(part).expectedPoints++;
        }
        dimension = 0;
        vectorsLength = 0;
        payloadsLength = 0;
        return this;
    }

    @Override
    void merge(int partIndex, DirectBuffer buffer, int offset) {
        Part part = parts.get(partIndex);
        GetReplyDecoder reply = part.reply.wrapAndApplyHeader(buffer, offset, header);
        groupId = reply.groupId();
        index = reply.index();
        if (dimension != 0 && dimension != reply.dimension()) {
            recordFailure(ErrorCode.STALE_CATALOG, "the vector's dimension changed during the read; repeat it");
            return;
        }
        dimension = reply.dimension();
        part.vectorBytes = reply.dimension() * Float.BYTES;
        GetReplyDecoder.PointsDecoder points = reply.points();
        if (points.count() != part.expectedPoints) {
            recordFailure(ErrorCode.INTERNAL, "expected " + part.expectedPoints + " points, but got " + points.count());
            return;
        }
        int vectors = 0;
        int payloads = 0;
        while (points.hasNext()) {
            vectors += points.next().hasVector() == BooleanType.TRUE ? part.vectorBytes : 0;
            payloads += Objects.checkIndex(points.payloadLength(), buffer.capacity());
        }
        part.vectorOffset = reply.limit() - offset + GetReplyDecoder.vectorsHeaderLength();
        Objects.checkFromIndexSize(0, vectors, reply.skipVectors());
        part.payloadOffset = reply.limit() - offset + GetReplyDecoder.payloadsHeaderLength();
        Objects.checkFromIndexSize(0, payloads, reply.skipPayloads());
        vectorsLength += vectors;
        payloadsLength += payloads;
        part.frame.putBytes(0, buffer, offset, reply.limit() - offset);
        part.points = reply.wrapAndApplyHeader(part.frame, 0, header).points();
    }

    @Override
    @HotPath
    void finish() {
        merged.wrapAndApplyHeader(frame, 0, mergedHeader)
                .groupId(groupId)
                .index(index)
                .dimension(dimension);
        GetReplyEncoder.PointsEncoder out = merged.pointsCount(partOfPoint.size());
        int pointsEnd = merged.limit() + partOfPoint.size() * GetReplyEncoder.PointsEncoder.sbeBlockLength();
        int vectors = putLength(pointsEnd, vectorsLength);
        int payloads = putLength(vectors + vectorsLength, payloadsLength);
        for (int i = 0; i < partOfPoint.size(); i++) {
            Part part = parts.get(partOfPoint.getInt(i));
            GetReplyDecoder.PointsDecoder point =
                    Objects.requireNonNull(part.points).next();
            out.next()
                    .version(point.version())
                    .payloadLength(point.payloadLength())
                    .hasVector(point.hasVector());
            out.id().high(point.id().high()).low(point.id().low());
            if (point.hasVector() == BooleanType.TRUE) {
                frame.putBytes(vectors, part.frame, part.vectorOffset, part.vectorBytes);
                vectors += part.vectorBytes;
                part.vectorOffset += part.vectorBytes;
            }
            frame.putBytes(payloads, part.frame, part.payloadOffset, point.payloadLength());
            payloads += point.payloadLength();
            part.payloadOffset += point.payloadLength();
        }
        target.onReply(GetReplyDecoder.TEMPLATE_ID, frame, 0, payloads);
    }

    /** Writes the header of a variable-length field, and returns the offset of its data. */
    private int putLength(int offset, int length) {
        frame.putInt(offset, length, ByteOrder.LITTLE_ENDIAN);
        return offset + Integer.BYTES;
    }
}
