package io.grape.reads.points;

import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.GetDecoder;
import io.grape.codecs.sbe.GetReplyEncoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.engine.filter.Expiry;
import io.grape.engine.filter.KeyedRows;
import io.grape.model.key.StoredIds;
import io.grape.platform.HotPath;
import io.grape.shards.ShardHash;
import io.grape.store.catalog.Collection;
import io.grape.store.catalog.DenseVector;
import io.grape.store.group.HostedGroup;
import io.grape.store.ownership.ListedPoints;
import io.grape.store.ownership.OwnedShards;
import io.grape.store.request.Rejections;
import io.grape.store.request.ResponseSender;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.PrefetchingCursor;
import io.grape.vectors.search.StoreView;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads points by id from one snapshot. The request is rejected if the reply would exceed the maximum message length.
 *
 * <p>Allocates only on the first read of a collection, under a shard key, with an expiry field, and for large replies.
 */
public final class GetHandler implements ReadHandler {
    private static final long ABSENT = -1;

    private final QueryContext context;
    private final ResponseSender replies;
    private final ResultReservation reservation;
    private final CollectionRead read;
    private final Row row = new Row();
    private final int[] batch = new int[PrefetchingCursor.BATCH_ROWS];
    private ExpandableArrayBuffer reply = new ExpandableArrayBuffer();
    private ExpandableArrayBuffer vectors = new ExpandableArrayBuffer();
    private ExpandableArrayBuffer payloads = new ExpandableArrayBuffer();
    private MessageHeaderEncoder replyHeader = new MessageHeaderEncoder();
    private final GetDecoder get = new GetDecoder();
    private final ListedPoints points = new ListedPoints();
    private final DirectBuffer vectorName = new UnsafeBuffer(0, 0);
    private final UnsafeBuffer encodedKey = new UnsafeBuffer(0, 0);
    private final DecodeCache<StoredIds> shardKeys = DecodeCache.ofShardKeys();
    private GetReplyEncoder getReply = new GetReplyEncoder();

    private int vectorsLength;
    private int payloadsLength;

    public GetHandler(QueryContext context, ResponseSender replies) {
        this.context = context;
        this.read = new CollectionRead(context);
        this.replies = replies;
        this.reservation = new ResultReservation(context.resultBudget());
    }

    @Override
    @HotPath
    public ErrorCode execute(RequestView request, HostedGroup group, ReadMeter meter) {
        try {
            ErrorCode code = read.find(request, group);
            return code == ErrorCode.OK ? get(request, group.data().shards(), meter) : code;
        } finally {
            read.end(meter);
            releaseLargeBuffers();
            reservation.release();
        }
    }

    @HotPath
    private ErrorCode get(RequestView request, OwnedShards shards, ReadMeter meter) {
        if (request.hasShardKey() != ShardHash.isByKey(request.collectionId())) {
            return Rejections.shardingMismatch(request);
        }
        int count = request.pointCount();
        if (count == 0 || count > context.limits().maxBatchPoints()) {
            return Rejections.invalidBatchSize(
                    request, count, "points", context.limits().maxBatchPoints());
        }
        int entryLength = request.decode(get).points().actingBlockLength();
        get.limit(get.limit() + count * entryLength);
        get.wrapShardKey(encodedKey);
        points.wrap(request, shardKeys.get(encodedKey));
        get.wrapVectorName(vectorName);
        Collection collection = read.collection();
        boolean withVector = get.withVectors() == BooleanType.TRUE;
        DenseVector vector = withVector ? collection.denseVector(vectorName) : null;
        if (withVector && vector == null) {
            return Rejections.vectorMismatch(request, collection, vectorName, 0);
        }
        if (get.isOnlyVector() == BooleanType.TRUE
                && collection.schema().columns().size() > 1) {
            return ErrorCode.STALE_CATALOG;
        }
        StrictReads.admit(request, collection, meter, count);
        // Check before and after reading, because a shard may migrate in between.
        ErrorCode code = checkOwnership(shards);
        code = code == ErrorCode.OK ? read.begin() : code;
        code = code == ErrorCode.OK ? readPoints(request, vector, shards, meter) : code;
        code = code == ErrorCode.OK ? checkOwnership(shards) : code;
        if (code != ErrorCode.OK) {
            return code;
        }
        int length = getReply.putVectors(vectors, 0, vectorsLength)
                .putPayloads(payloads, 0, payloadsLength)
                .limit();
        if (length > context.maxReplyLength()) {
            return Rejections.replyTooLarge(request, count, length, context.maxReplyLength());
        }
        replies.send(request.sessionId(), reply, length);
        return ErrorCode.OK;
    }

    /** A migrating shard stays readable, because no other group accepts writes to it while this group owns it. */
    @HotPath
    private ErrorCode checkOwnership(OwnedShards shards) {
        for (int i = 0, count = points.count(); i < count; i++) {
            ErrorCode code = shards.checkShard(points.shard(i, shards));
            if (code != ErrorCode.OK && code != ErrorCode.MIGRATING) {
                return code;
            }
        }
        return ErrorCode.OK;
    }

    @HotPath
    private ErrorCode readPoints(
            RequestView request, @Nullable DenseVector vector, OwnedShards shards, ReadMeter meter) {
        StoreView view = read.view();
        StoredIds key = points.key();
        boolean isKeyAbsent = key != null && !KeyedRows.exists(view, key, row);
        int maxBytes = Math.min(context.maxReplyLength(), get.maxBytes() > 0 ? get.maxBytes() : Integer.MAX_VALUE);
        GetReplyEncoder.PointsEncoder entries = getReply.wrapAndApplyHeader(reply, 0, replyHeader)
                .sessionId(request.sessionId())
                .correlationId(request.correlationId())
                .groupId(read.groupId())
                .index(read.index())
                .dimension(vector == null ? 0 : vector.dimension())
                .pointsCount(points.count());
        Expiry expiry = read.expiry();
        vectorsLength = 0;
        payloadsLength = 0;
        for (int i = 0, count = points.count(); i < count; i++) {
            shards.counters().recordRead(points.shard(i, shards));
            if (i % batch.length == 0) {
                findBatch(request, i, vector);
            }
            int number = batch[i % batch.length];
            entries.next().id().high(request.idHigh(i)).low(request.idLow(i));
            entries.version(ABSENT).payloadLength(0).hasVector(BooleanType.FALSE);
            if (!isKeyAbsent && number != StoreView.NO_ROW && !expiry.includes(view, number, meter)) {
                readValues(view, number, vector, entries.version(view.version(number)), meter);
            }
            if (vectorsLength + payloadsLength > maxBytes) {
                return Rejections.replyTooLarge(request, count, vectorsLength + payloadsLength, maxBytes);
            }
            reservation.growTo((long) vectorsLength + payloadsLength);
        }
        return ErrorCode.OK;
    }

    /** Finds the rows of the points from index {@code first}, and prefetches their selected values. */
    @HotPath
    private void findBatch(RequestView request, int first, @Nullable DenseVector vector) {
        StoreView view = read.view();
        StoredIds key = points.key();
        boolean prefetchesVectors = true;
        boolean prefetchesPayloads = get.withPayload() == BooleanType.TRUE;
        for (int i = first; i < Math.min(points.count(), first + batch.length); i++) {
            int number = key == null
                    ? view.find(request.idHigh(i), request.idLow(i))
                    : KeyedRows.find(view, key, points.keyedId(i).id(), row);
            batch[i - first] = number;
            prefetchesVectors = prefetchesVectors
                    && vector != null
                    && view.prefetch(number, vector.column().id());
            prefetchesPayloads = prefetchesPayloads && view.prefetch(number, Row.PAYLOAD);
        }
    }

    /** Reads only the selected values, so that damage to another one does not fail the request. */
    @HotPath
    private void readValues(
            StoreView view,
            int number,
            @Nullable DenseVector vector,
            GetReplyEncoder.PointsEncoder entry,
            ReadMeter meter) {
        if (vector != null && view.hasVector(number, vector.column().id())) {
            view.read(number, vector.column().id(), row).getDense(vector.column(), vectors, vectorsLength);
            vectorsLength += vector.dimension() * Float.BYTES;
            entry.hasVector(BooleanType.TRUE);
            meter.charge(row.valueBytes());
        }
        if (get.withPayload() == BooleanType.TRUE) {
            int length = view.read(number, Row.PAYLOAD, row).length(Row.PAYLOAD);
            payloads.putBytes(payloadsLength, row.buffer(), row.offset(Row.PAYLOAD), length);
            payloadsLength += length;
            entry.payloadLength(length);
            meter.charge(length);
        }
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
