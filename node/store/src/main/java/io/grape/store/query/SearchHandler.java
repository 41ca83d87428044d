package io.grape.store.query;

import io.grape.codecs.Operation;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.SearchDecoder;
import io.grape.codecs.sbe.SearchReplyEncoder;
import io.grape.model.schema.Sharding;
import io.grape.platform.HotPath;
import io.grape.shards.ShardCoverage;
import io.grape.store.catalog.Collection;
import io.grape.store.group.HostedGroup;
import io.grape.store.request.Rejections;
import io.grape.store.request.ResponseSender;
import io.grape.store.storage.CollectionStore;
import io.grape.vectors.model.VectorValidator;
import io.grape.vectors.query.Hits;
import io.grape.vectors.query.RowFilter;
import io.grape.vectors.query.StoreView;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableDirectByteBuffer;

/** Finds the nearest neighbours of one vector. Allocates only on the first search of a collection, or if shards are hidden. */
final class SearchHandler implements ReadHandler {

    private final QueryContext context;
    private final ResponseSender replies;
    private final StoreReaderCache<StoreView> views;
    private final ExpandableDirectByteBuffer reply = new ExpandableDirectByteBuffer(4096);
    private final VectorValidator vectorValidator = new VectorValidator();
    private final MessageHeaderEncoder replyHeader = new MessageHeaderEncoder();
    private final SearchDecoder search = new SearchDecoder();
    private final SearchParametersReader options = new SearchParametersReader();
    private final SearchReplyEncoder hits = new SearchReplyEncoder();
    private final SearchHitsWriter namedReply = new SearchHitsWriter();
    private final ShardOwnershipGuard ownership = new ShardOwnershipGuard();

    SearchHandler(QueryContext context, ResponseSender replies) {
        this.context = context;
        this.views = new StoreReaderCache<>(context.groups(), CollectionStore::newView, StoreView::close);
        this.replies = replies;
    }

    @Override
    @HotPath
    public ErrorCode execute(RequestView request, HostedGroup group, ReadMeter meter) {
        request.decode(search);
        DirectBuffer message = request.buffer();
        // Begin before the lookup, because a snapshot installation replaces both the shards and the store.
        ownership.begin(group);
        Collection collection = group.data().catalog().byId(search.collectionId());
        int vectorLength = search.vectorLength();
        int vectorOffset = search.limit() + SearchDecoder.vectorHeaderLength();
        ErrorCode code = collection == null
                ? context.missingCollectionError(request, group)
                : validate(request, collection, vectorOffset, vectorLength);
        if (code == ErrorCode.OK && collection != null) {
            code = options.read(
                    request, collection.schema().defaultEf(), search.ef(), search.exact(), search.scoreLimit());
        }
        if (code != ErrorCode.OK || collection == null) {
            return code;
        }
        StrictReads.admitSearches(request, collection, meter, 1, search.k(), search.ef(), search.exact());
        long index = group.appliedIndex().getAsLong();
        StoreView view = views.get(group.groupId(), collection).begin();
        try {
            // Once the snapshot is pinned, a migration cannot change the result, however long the search takes.
            code = ownership.end();
            if (code != ErrorCode.OK) {
                return code;
            }
            options.parameters().share(ownership.share(collection.schema()));
            RowFilter visible = ownership.searchFilter(collection, view, meter);
            Hits results = view.search(
                    Objects.requireNonNull(collection.defaultColumn()),
                    message,
                    vectorOffset,
                    search.k(),
                    options.parameters().meter(meter).filter(visible));
            meter.trace().setSearchPlan(results);
            ownership.recordSearches(1);
            if (request.operation() == Operation.SEARCH) {
                send(group.groupId(), index, view, results);
                return ErrorCode.OK;
            }
            namedReply.begin(reply, request, group.groupId(), index, ownership);
            long points = visible == null ? view.size() : visible.estimate();
            code = namedReply.putHits(request, collection, view, points, results, meter);
            if (code == ErrorCode.OK) {
                replies.send(search.sessionId(), reply, namedReply.length());
            }
            return code;
        } finally {
            meter.trace().addRowsRead(view.rowsRead());
            view.end();
        }
    }

    @Override
    public boolean isSearch() {
        return true;
    }

    @HotPath
    private ErrorCode validate(RequestView request, Collection collection, int vectorOffset, int vectorLength) {
        if (!collection.matchesName(request.nameHash())) {
            return ErrorCode.STALE_CATALOG;
        }
        if (collection.schema().sharding() == Sharding.BY_KEY) {
            return Rejections.needsKeyedRead(request, collection);
        }
        int maxK = context.limits().maxK();
        if (search.k() < 1 || search.k() > maxK) {
            return Rejections.invalidK(request, search.k(), maxK);
        }
        if (collection.dimension() == 0 || vectorLength != collection.dimension() * Float.BYTES) {
            return Rejections.dimensionMismatch(request, vectorLength / Float.BYTES, collection);
        }
        boolean isValid = vectorValidator.isValid(request.buffer(), vectorOffset, collection.dimension());
        return isValid
                ? ErrorCode.OK
                : Rejections.invalidVector(request, "the query", vectorOffset, collection.dimension());
    }

    @HotPath
    private void send(int groupId, long index, StoreView view, Hits results) {
        int count = results.count();
        ShardCoverage coverage = ownership.coverage();
        DirectBuffer sealed = ownership.sealedShards();
        SearchReplyEncoder.HitsEncoder entries = hits.wrapAndApplyHeader(reply, 0, replyHeader)
                .sessionId(search.sessionId())
                .correlationId(search.correlationId())
                .groupId(groupId)
                .index(index)
                .tableEpoch(context.groups().router().table().epoch())
                .shardCount(coverage.count())
                .shardsHash(coverage.hash())
                .scanned(results.scannedRows())
                .exact(results.isExact() ? BooleanType.TRUE : BooleanType.FALSE)
                .ef(results.ef())
                .hitsCount(count);
        for (int i = 0; i < count; i++) {
            SearchReplyEncoder.HitsEncoder hit = entries.next();
            hit.id().high(view.idHigh(results.row(i))).low(view.idLow(results.row(i)));
            hit.score(results.score(i)).version(view.version(results.row(i)));
        }
        hits.putSealedShards(sealed, 0, sealed.capacity());
        replies.send(search.sessionId(), reply, MessageHeaderEncoder.ENCODED_LENGTH + hits.encodedLength());
    }
}
