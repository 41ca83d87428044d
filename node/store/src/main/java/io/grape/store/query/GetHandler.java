package io.grape.store.query;

import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.GetDecoder;
import io.grape.codecs.sbe.GetReplyEncoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.PointIdDecoder;
import io.grape.platform.HotPath;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.OwnedShards;
import io.grape.store.state.Collection;
import io.grape.store.state.CollectionStore;
import io.grape.store.state.Rejections;
import io.grape.store.state.ResponseSender;
import io.grape.store.state.StoreReader;
import io.grape.vectors.query.WorkMeter;
import org.agrona.ExpandableDirectByteBuffer;

/**
 * Reads points by id. The request is rejected if the reply would exceed the maximum message length.
 *
 * <p>Allocates only on the first read of a collection.
 */
final class GetHandler implements ReadHandler {
    private static final long ABSENT = -1;

    private final QueryContext context;
    private final ResponseSender replies;
    private final StoreReaderCache<StoreReader> readers;
    private final ExpandableDirectByteBuffer reply = new ExpandableDirectByteBuffer(4096);
    private final ExpandableDirectByteBuffer vectors = new ExpandableDirectByteBuffer(4096);
    private final ExpandableDirectByteBuffer payloads = new ExpandableDirectByteBuffer(4096);
    private final MessageHeaderEncoder replyHeader = new MessageHeaderEncoder();
    private final GetDecoder get = new GetDecoder();
    private final GetReplyEncoder getReply = new GetReplyEncoder();

    private int vectorsLength;
    private int payloadsLength;

    GetHandler(QueryContext context, ResponseSender replies) {
        this.context = context;
        this.readers = new StoreReaderCache<>(context.groups(), CollectionStore::newReader, StoreReader::close);
        this.replies = replies;
    }

    @Override
    @HotPath
    public ErrorCode execute(RequestView request, HostedGroup group, WorkMeter meter) {
        request.decode(get);
        long sessionId = get.sessionId();
        long correlationId = get.correlationId();
        Collection collection = group.state().catalog().byId(get.collectionId());
        if (collection == null) {
            return context.missingCollectionError(request, group);
        }
        boolean withVectors = get.withVectors() == BooleanType.TRUE;
        GetDecoder.PointsDecoder points = get.points();
        int count = points.count();
        if (count == 0 || count > context.limits().maxBatchPoints()) {
            return Rejections.invalidBatchSize(
                    request, count, "points", context.limits().maxBatchPoints());
        }
        long index = group.appliedIndex().getAsLong();
        GetReplyEncoder.PointsEncoder entries = getReply.wrapAndApplyHeader(reply, 0, replyHeader)
                .sessionId(sessionId)
                .correlationId(correlationId)
                .groupId(group.groupId())
                .index(index)
                .dimension(withVectors ? collection.dimension() : 0)
                .pointsCount(count);
        vectorsLength = 0;
        payloadsLength = 0;
        StoreReader reader = readers.get(group.groupId(), collection);
        while (points.hasNext()) {
            PointIdDecoder id = points.next().id();
            // Check before and after the lookup, because the shard may migrate in between.
            ErrorCode code = checkOwnership(group, collection, id.high(), id.low());
            if (code == ErrorCode.OK) {
                recordRead(group, collection, id.high(), id.low());
                put(entries.next(), reader, id.high(), id.low(), withVectors, collection.dimension());
                code = checkOwnership(group, collection, id.high(), id.low());
            }
            if (code != ErrorCode.OK) {
                return code;
            }
            if (vectorsLength + payloadsLength > context.maxReplyLength()) {
                return Rejections.replyTooLarge(
                        request, count, vectorsLength + payloadsLength, context.maxReplyLength());
            }
        }
        getReply.putVectors(vectors, 0, vectorsLength).putPayloads(payloads, 0, payloadsLength);
        int length = MessageHeaderEncoder.ENCODED_LENGTH + getReply.encodedLength();
        if (length > context.maxReplyLength()) {
            return Rejections.replyTooLarge(request, count, length, context.maxReplyLength());
        }
        replies.send(sessionId, reply, length);
        return ErrorCode.OK;
    }

    @HotPath
    private static void recordRead(HostedGroup group, Collection collection, long idHigh, long idLow) {
        if (group.state().commands() instanceof OwnedShards owned) {
            owned.counters().recordRead(owned.shardOf(collection.id(), idHigh, idLow));
        }
    }

    /** A migrating shard stays readable, because no other group accepts writes to it while this group owns it. */
    @HotPath
    private static ErrorCode checkOwnership(HostedGroup group, Collection collection, long idHigh, long idLow) {
        ErrorCode code = group.state().commands().checkOwnership(collection.id(), idHigh, idLow);
        return code == ErrorCode.MIGRATING ? ErrorCode.OK : code;
    }

    @HotPath
    private void put(
            GetReplyEncoder.PointsEncoder point,
            StoreReader reader,
            long idHigh,
            long idLow,
            boolean withVectors,
            int dimension) {
        point.id().high(idHigh).low(idLow);
        if (!reader.get(idHigh, idLow)) {
            point.version(ABSENT).payloadLength(0);
            return;
        }
        int payloadLength = 0;
        if (withVectors) {
            vectors.putBytes(vectorsLength, reader.vector(), 0, dimension * Float.BYTES);
            vectorsLength += dimension * Float.BYTES;
            payloadLength = reader.payloadLength();
            payloads.putBytes(payloadsLength, reader.payload(), 0, payloadLength);
            payloadsLength += payloadLength;
        }
        point.version(reader.version()).payloadLength(payloadLength);
    }
}
