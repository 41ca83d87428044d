package io.grape.store.query;

import io.grape.codecs.Operation;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.GetDecoder;
import io.grape.codecs.sbe.GetReplyEncoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.NamedGetDecoder;
import io.grape.codecs.sbe.PointIdDecoder;
import io.grape.model.PointId;
import io.grape.model.schema.Sharding;
import io.grape.platform.HotPath;
import io.grape.store.catalog.Collection;
import io.grape.store.group.HostedGroup;
import io.grape.store.ownership.OwnedShards;
import io.grape.store.request.Rejections;
import io.grape.store.request.ResponseSender;
import io.grape.store.storage.CollectionStore;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Row;
import io.grape.vectors.query.StoreView;
import org.agrona.ExpandableArrayBuffer;

/**
 * Reads points by id from one snapshot. The request is rejected if the reply would exceed the maximum message length.
 *
 * <p>Allocates only on the first read of a collection, and for large replies.
 */
final class GetHandler implements ReadHandler {
    private static final long ABSENT = -1;

    /** The client repeats a larger {@code NamedGet} as a {@code Query}, which reads in pages. */
    private static final int MAX_NAMED_BYTES = 4 << 20;

    private final QueryContext context;
    private final ResponseSender replies;
    private final ResultReservation reservation;
    private final StoreReaderCache<StoreView> views;
    private final Row row = new Row();
    private final ShardOwnershipGuard ownership = new ShardOwnershipGuard();
    private ExpandableArrayBuffer reply = new ExpandableArrayBuffer();
    private ExpandableArrayBuffer vectors = new ExpandableArrayBuffer();
    private ExpandableArrayBuffer payloads = new ExpandableArrayBuffer();
    private MessageHeaderEncoder replyHeader = new MessageHeaderEncoder();
    private final GetDecoder get = new GetDecoder();
    private final NamedGetDecoder namedGet = new NamedGetDecoder();
    private GetReplyEncoder getReply = new GetReplyEncoder();

    private int vectorsLength;
    private int payloadsLength;

    GetHandler(QueryContext context, ResponseSender replies) {
        this.context = context;
        this.views = new StoreReaderCache<>(context.groups(), CollectionStore::newView, StoreView::close);
        this.replies = replies;
        this.reservation = new ResultReservation(context.resultBudget());
    }

    @Override
    @HotPath
    public ErrorCode execute(RequestView request, HostedGroup group, ReadMeter meter) {
        try {
            return read(request, group, meter);
        } finally {
            releaseLargeBuffers();
            reservation.release();
        }
    }

    @HotPath
    private ErrorCode read(RequestView request, HostedGroup group, ReadMeter meter) {
        request.decode(get);
        long sessionId = get.sessionId();
        long correlationId = get.correlationId();
        // A follower may install a snapshot meanwhile, whose shards say nothing about the store that is looked up here.
        ownership.begin(group);
        Collection collection = group.data().catalog().byId(get.collectionId());
        if (collection == null) {
            return context.missingCollectionError(request, group);
        }
        if (!collection.matchesName(request.nameHash())) {
            return ErrorCode.STALE_CATALOG;
        }
        if (collection.schema().sharding() == Sharding.BY_KEY) {
            return Rejections.needsKeyedRead(request, collection);
        }
        boolean withVectors = get.withVectors() == BooleanType.TRUE;
        GetDecoder.PointsDecoder points = get.points();
        int count = points.count();
        if (count == 0 || count > context.limits().maxBatchPoints()) {
            return Rejections.invalidBatchSize(
                    request, count, "points", context.limits().maxBatchPoints());
        }
        StrictReads.admit(request, collection, meter, count);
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
        // Check before and after reading, because a shard may migrate in between.
        ErrorCode code = checkOwnership(request, group, collection);
        if (code == ErrorCode.OK) {
            StoreView view = views.get(group.groupId(), collection).begin();
            try {
                code = ownership.end();
                code = code == ErrorCode.OK ? readPoints(request, group, collection, view, entries, meter) : code;
            } finally {
                meter.trace().addRowsRead(view.rowsRead());
                view.end();
            }
        }
        code = code == ErrorCode.OK ? checkOwnership(request, group, collection) : code;
        if (code != ErrorCode.OK) {
            return code;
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
        OwnedShards owned = group.data().shards();
        owned.counters().recordRead(owned.shardOf(collection.id(), idHigh, idLow));
    }

    /** A migrating shard stays readable, because no other group accepts writes to it while this group owns it. */
    @HotPath
    private ErrorCode checkOwnership(RequestView request, HostedGroup group, Collection collection) {
        GetDecoder.PointsDecoder points = request.decode(get).points();
        while (points.hasNext()) {
            PointIdDecoder id = points.next().id();
            ErrorCode code = group.data().shards().checkOwnership(collection.id(), id.high(), id.low());
            if (code != ErrorCode.OK && code != ErrorCode.MIGRATING) {
                return code;
            }
        }
        return ErrorCode.OK;
    }

    @HotPath
    private ErrorCode readPoints(
            RequestView request,
            HostedGroup group,
            Collection collection,
            StoreView view,
            GetReplyEncoder.PointsEncoder entries,
            ReadMeter meter) {
        boolean isNamed = request.operation() == Operation.NAMED_GET;
        boolean withVector = get.withVectors() == BooleanType.TRUE;
        boolean withPayload = isNamed ? request.decode(namedGet).withPayload() == BooleanType.TRUE : withVector;
        int maxBytes = Math.min(context.maxReplyLength(), isNamed ? MAX_NAMED_BYTES : Integer.MAX_VALUE);
        Column column = collection.defaultColumn();
        if (isNamed
                && withVector
                && (column == null || collection.schema().columns().size() > 1)) {
            return request.reject(
                    ErrorCode.UNKNOWN_VECTOR, "a dense default vector is not the collection's only one; send a Query");
        }
        GetDecoder.PointsDecoder points = request.decode(get).points();
        while (points.hasNext()) {
            PointIdDecoder id = points.next().id();
            recordRead(group, collection, id.high(), id.low());
            int number = view.find(id.high(), id.low());
            entries.next().id().high(id.high()).low(id.low());
            entries.version(number == StoreView.NO_ROW ? ABSENT : view.version(number))
                    .payloadLength(0);
            if (number == StoreView.NO_ROW) {
                continue;
            }
            // Only the selected values are read, so damage to another one does not fail the request.
            if (withVector) {
                if (column == null || !view.hasVector(number, column.id())) {
                    return noDefaultVector(request, collection, id);
                }
                view.read(number, column.id(), row).getDense(column, vectors, vectorsLength);
                vectorsLength += column.dimension() * Float.BYTES;
                meter.charge(row.valueBytes());
            }
            if (withPayload) {
                int length = view.read(number, Row.PAYLOAD, row).length(Row.PAYLOAD);
                payloads.putBytes(payloadsLength, row.buffer(), row.offset(Row.PAYLOAD), length);
                payloadsLength += length;
                entries.payloadLength(length);
                meter.charge(length);
            }
            if (vectorsLength + payloadsLength > maxBytes) {
                return Rejections.replyTooLarge(request, points.count(), vectorsLength + payloadsLength, maxBytes);
            }
            reservation.growTo((long) vectorsLength + payloadsLength);
        }
        return ErrorCode.OK;
    }

    private static ErrorCode noDefaultVector(RequestView request, Collection collection, PointIdDecoder id) {
        return request.reject(
                ErrorCode.DIMENSION_MISMATCH,
                "point " + new PointId(id.high(), id.low()) + " in collection '" + collection.name()
                        + "' has no unnamed dense vector, which get returns for every point; use retrieve instead");
    }

    private void releaseLargeBuffers() {
        if (vectorsLength + payloadsLength > ResultReservation.UNRESERVED_BYTES) {
            reply = new ExpandableArrayBuffer();
            vectors = new ExpandableArrayBuffer();
            payloads = new ExpandableArrayBuffer();
            // The flyweights refer to the old buffer.
            replyHeader = new MessageHeaderEncoder();
            getReply = new GetReplyEncoder();
        }
    }
}
