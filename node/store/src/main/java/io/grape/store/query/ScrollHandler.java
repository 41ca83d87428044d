package io.grape.store.query;

import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.GetReplyEncoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.ScrollDecoder;
import io.grape.store.group.HostedGroup;
import io.grape.store.state.Collection;
import io.grape.store.state.CollectionStore;
import io.grape.store.state.Rejections;
import io.grape.store.state.ResponseSender;
import io.grape.store.state.StoreScanner;
import io.grape.vectors.query.WorkMeter;
import org.agrona.ExpandableDirectByteBuffer;

/**
 * Reads one page of points. A page is truncated to the maximum message length, and the next page resumes from there.
 */
final class ScrollHandler implements ReadHandler {
    private static final long LATEST_SNAPSHOT = -1;
    private static final int NO_MORE = 0;
    private static final int MORE = 1;
    private static final int POINT_BYTES = GetReplyEncoder.PointsEncoder.sbeBlockLength();
    private static final int FIXED_BYTES = 256;

    private final QueryContext context;
    private final ResponseSender replies;
    private final StoreReaderCache<StoreScanner> scanners;
    private final ExpandableDirectByteBuffer reply = new ExpandableDirectByteBuffer(4096);
    private final ExpandableDirectByteBuffer vectors = new ExpandableDirectByteBuffer(4096);
    private final ExpandableDirectByteBuffer payloads = new ExpandableDirectByteBuffer(4096);
    private final MessageHeaderEncoder replyHeader = new MessageHeaderEncoder();
    private final ScrollDecoder scroll = new ScrollDecoder();
    private final GetReplyEncoder page = new GetReplyEncoder();

    private final ShardOwnershipGuard ownership;

    ScrollHandler(QueryContext context, ResponseSender replies) {
        this.context = context;
        this.scanners = new StoreReaderCache<>(context.groups(), CollectionStore::newScanner, StoreScanner::close);
        this.replies = replies;
        this.ownership = new ShardOwnershipGuard(context.groups().metadata());
    }

    @Override
    public ErrorCode execute(RequestView request, HostedGroup group, WorkMeter meter) {
        request.decode(scroll);
        Collection collection = group.state().catalog().byId(scroll.collectionId());
        if (collection == null) {
            return context.missingCollectionError(request, group);
        }
        int limit = scroll.pageSize();
        if (limit < 1 || limit > context.limits().maxBatchPoints()) {
            return Rejections.invalidBatchSize(
                    request, limit, "points", context.limits().maxBatchPoints());
        }
        if (scroll.readSnapshot() < LATEST_SNAPSHOT) {
            return Rejections.fieldTooSmall(request, "readSnapshot", scroll.readSnapshot(), LATEST_SNAPSHOT);
        }
        long index = group.appliedIndex().getAsLong();
        boolean fromStart = scroll.fromStart() == BooleanType.TRUE;
        long afterHigh = scroll.after().high();
        long afterLow = scroll.after().low();
        StoreScanner scanner = scanners.get(group.groupId(), collection);
        try {
            ownership.begin(group);
            int scannedCount = scanner.scan(fromStart, afterHigh, afterLow, limit, scroll.readSnapshot());
            if (scannedCount == StoreScanner.COMPACTED) {
                return request.reject(
                        ErrorCode.COMPACTED,
                        "read snapshot " + scroll.readSnapshot() + " of group " + group.groupId()
                                + " has been compacted; restart the scroll");
            }
            if (scannedCount < 0) {
                return ErrorCode.POSITION_NOT_REACHED;
            }
            // Later pages read the first page's snapshot, so migrations since then do not affect them.
            ErrorCode ownershipCode = scroll.readSnapshot() == LATEST_SNAPSHOT ? ownership.end() : ErrorCode.OK;
            return ownershipCode != ErrorCode.OK
                    ? ownershipCode
                    : send(request, group.groupId(), index, collection.dimension(), scanner, scannedCount);
        } finally {
            scanner.finish();
        }
    }

    private ErrorCode send(
            RequestView request, int groupId, long index, int dimension, StoreScanner scanner, int scannedCount) {
        boolean withVectors = scroll.withVectors() == BooleanType.TRUE;
        int replyCount = countFitting(scanner, scannedCount, withVectors ? dimension * Float.BYTES : 0, withVectors);
        if (replyCount == 0 && scannedCount > 0) {
            int length = FIXED_BYTES + POINT_BYTES + dimension * Float.BYTES + scanner.payloadLength(0);
            return Rejections.replyTooLarge(request, 1, length, context.maxReplyLength());
        }
        GetReplyEncoder.PointsEncoder points = page.wrapAndApplyHeader(reply, 0, replyHeader)
                .sessionId(scroll.sessionId())
                .correlationId(scroll.correlationId())
                .groupId(groupId)
                .index(index)
                .dimension(withVectors ? dimension : 0)
                .readSnapshot(scanner.snapshotSequence())
                .more(replyCount < scannedCount || scanner.hasMore() ? MORE : NO_MORE)
                .shardCount(ownership.coverage().count())
                .shardsHash(ownership.coverage().hash())
                .pointsCount(replyCount);
        int vectorsLength = 0;
        int payloadsLength = 0;
        for (int i = 0; i < replyCount; i++) {
            int payloadLength = withVectors ? scanner.payloadLength(i) : 0;
            GetReplyEncoder.PointsEncoder point = points.next();
            point.id().high(scanner.idHigh(i)).low(scanner.idLow(i));
            point.version(scanner.version(i)).payloadLength(payloadLength);
            if (withVectors) {
                vectors.putBytes(vectorsLength, scanner.vector(i), 0, dimension * Float.BYTES);
                vectorsLength += dimension * Float.BYTES;
                payloads.putBytes(payloadsLength, scanner.payload(i), 0, payloadLength);
                payloadsLength += payloadLength;
            }
        }
        page.putVectors(vectors, 0, vectorsLength).putPayloads(payloads, 0, payloadsLength);
        replies.send(scroll.sessionId(), reply, MessageHeaderEncoder.ENCODED_LENGTH + page.encodedLength());
        return ErrorCode.OK;
    }

    /** Returns how many of the scanned points fit in one reply. */
    private int countFitting(StoreScanner scanner, int scannedCount, int vectorBytes, boolean withPayloads) {
        long bytes = FIXED_BYTES;
        for (int i = 0; i < scannedCount; i++) {
            bytes += POINT_BYTES + vectorBytes + (withPayloads ? scanner.payloadLength(i) : 0);
            if (bytes > context.maxReplyLength()) {
                return i;
            }
        }
        return scannedCount;
    }
}
