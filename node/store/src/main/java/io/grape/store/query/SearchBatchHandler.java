package io.grape.store.query;

import io.grape.codecs.MessageLimits;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.SearchBatchDecoder;
import io.grape.codecs.sbe.SearchBatchReplyEncoder;
import io.grape.model.schema.Sharding;
import io.grape.store.catalog.Collection;
import io.grape.store.group.HostedGroup;
import io.grape.store.request.Rejections;
import io.grape.store.request.ResponseSender;
import io.grape.store.storage.CollectionStore;
import io.grape.store.trace.RequestTrace;
import io.grape.vectors.model.VectorValidator;
import io.grape.vectors.query.Hits;
import io.grape.vectors.query.StoreView;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableDirectByteBuffer;

/** Runs several searches sequentially and returns all hits in one reply. */
final class SearchBatchHandler implements ReadHandler {

    private final QueryContext context;
    private final ResponseSender replies;
    private final StoreReaderCache<StoreView> views;
    private final ExpandableDirectByteBuffer reply = new ExpandableDirectByteBuffer(4096);
    private final ExpandableDirectByteBuffer hitBuffer = new ExpandableDirectByteBuffer(4096);
    private final VectorValidator vectorValidator = new VectorValidator();
    private final MessageHeaderEncoder replyHeader = new MessageHeaderEncoder();
    private final SearchBatchDecoder batch = new SearchBatchDecoder();
    private final SearchBatchReplyEncoder batchReply = new SearchBatchReplyEncoder();
    private int[] hitCounts = {};
    private long[] scanned = {};
    private boolean[] exact = {};
    private int[] efs = {};
    private final SearchParametersReader options = new SearchParametersReader();

    private final ShardOwnershipGuard ownership = new ShardOwnershipGuard();

    SearchBatchHandler(QueryContext context, ResponseSender replies) {
        this.context = context;
        this.views = new StoreReaderCache<>(context.groups(), CollectionStore::newView, StoreView::close);
        this.replies = replies;
    }

    @Override
    public ErrorCode execute(RequestView request, HostedGroup group, ReadMeter meter) {
        // Begin before the lookup, because a snapshot installation replaces both the shards and the store.
        ownership.begin(group);
        Collection collection = group.data().catalog().byId(request.collectionId());
        if (collection == null) {
            return context.missingCollectionError(request, group);
        }
        if (collection.schema().sharding() == Sharding.BY_KEY) {
            return Rejections.needsKeyedRead(request, collection);
        }
        DirectBuffer message = request.buffer();
        int length = request.decode(batch).vectorsLength();
        int vectors = batch.limit() + SearchBatchDecoder.vectorsHeaderLength();
        ErrorCode code = validate(request, collection, vectors, length);
        if (code == ErrorCode.OK) {

            code = options.read(
                    request, collection.schema().defaultEf(), batch.ef(), batch.exact(), batch.scoreLimit());
        }
        if (code != ErrorCode.OK) {
            return code;
        }
        long index = group.appliedIndex().getAsLong();
        int queries = length / (collection.dimension() * Float.BYTES);
        StrictReads.admitSearches(request, collection, meter, queries, batch.k(), batch.ef(), batch.exact());
        StoreView view = views.get(group.groupId(), collection).begin();
        int hits;
        try {
            code = ownership.end();
            if (code != ErrorCode.OK) {
                return code;
            }
            options.parameters().share(ownership.share(collection.schema()));
            options.parameters().meter(meter).filter(ownership.searchFilter(collection, view, meter));
            hits = search(view, collection, message, vectors, queries, meter.trace());
        } finally {
            meter.trace().addRowsRead(view.rowsRead());
            view.end();
        }
        ownership.recordSearches(queries);
        send(group.groupId(), index, queries, hits);
        return ErrorCode.OK;
    }

    @Override
    public boolean isSearch() {
        return true;
    }

    private ErrorCode validate(RequestView request, Collection collection, int vectors, int length) {
        int k = batch.k();
        if (k < 1 || k > context.limits().maxK()) {
            return Rejections.invalidK(request, k, context.limits().maxK());
        }
        int rowBytes = collection.dimension() * Float.BYTES;
        if (collection.dimension() == 0 || batch.dimension() != collection.dimension()) {
            return Rejections.dimensionMismatch(request, batch.dimension(), collection);
        }
        if (length % rowBytes != 0) {
            return Rejections.dimensionMismatch(request, length % rowBytes / Float.BYTES, collection);
        }
        int queries = length / rowBytes;
        if (queries == 0 || queries > context.limits().maxBatchPoints()) {
            return Rejections.invalidBatchSize(
                    request, queries, "queries", context.limits().maxBatchPoints());
        }
        int maxQueries = MessageLimits.MAX_BATCH_HITS / k;
        if (queries > maxQueries) {
            return request.reject(
                    ErrorCode.BATCH_TOO_LARGE,
                    "the batch has " + queries + " queries with k=" + k + ", but the results of at most " + maxQueries
                            + " fit in one response; use smaller batches or lower k");
        }
        for (int i = 0; i < queries; i++) {
            boolean isValid = vectorValidator.isValid(request.buffer(), vectors + i * rowBytes, collection.dimension());
            if (!isValid) {
                return Rejections.invalidVector(request, "query " + i, vectors + i * rowBytes, collection.dimension());
            }
        }
        return ErrorCode.OK;
    }

    /**
     * Runs the queries and stores the id, score and version of each hit in {@link #hitBuffer}. Returns the number of
     * hits.
     */
    private int search(
            StoreView view, Collection collection, DirectBuffer message, int vectors, int queries, RequestTrace trace) {
        if (hitCounts.length < queries) {
            hitCounts = new int[queries];
            scanned = new long[queries];
            exact = new boolean[queries];
            efs = new int[queries];
        }
        int hits = 0;
        for (int i = 0; i < queries; i++) {
            Hits results = view.search(
                    Objects.requireNonNull(collection.defaultColumn()),
                    message,
                    vectors + i * collection.dimension() * Float.BYTES,
                    batch.k(),
                    options.parameters());
            trace.setSearchPlan(results);
            int count = results.count();
            hitCounts[i] = count;
            scanned[i] = results.scannedRows();
            exact[i] = results.isExact();
            efs[i] = results.ef();
            for (int hit = 0; hit < count; hit++) {
                int position = (hits + hit) * 4 * Long.BYTES;
                hitBuffer.putLong(position, view.idHigh(results.row(hit)));
                hitBuffer.putLong(position + Long.BYTES, view.idLow(results.row(hit)));
                hitBuffer.putLong(position + 2 * Long.BYTES, view.version(results.row(hit)));
                hitBuffer.putFloat(position + 3 * Long.BYTES, results.score(hit));
            }
            hits += count;
        }
        return hits;
    }

    private void send(int groupId, long index, int queries, int hits) {
        batchReply
                .wrapAndApplyHeader(reply, 0, replyHeader)
                .sessionId(batch.sessionId())
                .correlationId(batch.correlationId())
                .groupId(groupId)
                .index(index)
                .shardCount(ownership.coverage().count())
                .shardsHash(ownership.coverage().hash());
        SearchBatchReplyEncoder.QueriesEncoder entries = batchReply.queriesCount(queries);
        for (int i = 0; i < queries; i++) {
            entries.next()
                    .hitCount(hitCounts[i])
                    .scanned(scanned[i])
                    .exact(exact[i] ? 1 : 0)
                    .ef(efs[i]);
        }
        SearchBatchReplyEncoder.HitsEncoder hit = batchReply.hitsCount(hits);
        for (int i = 0; i < hits; i++) {
            int position = i * 4 * Long.BYTES;
            hit.next().id().high(hitBuffer.getLong(position)).low(hitBuffer.getLong(position + Long.BYTES));
            hit.score(hitBuffer.getFloat(position + 3 * Long.BYTES))
                    .version(hitBuffer.getLong(position + 2 * Long.BYTES));
        }
        replies.send(batch.sessionId(), reply, MessageHeaderEncoder.ENCODED_LENGTH + batchReply.encodedLength());
    }
}
