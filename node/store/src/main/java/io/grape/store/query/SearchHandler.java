package io.grape.store.query;

import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.SearchDecoder;
import io.grape.codecs.sbe.SearchReplyEncoder;
import io.grape.platform.HotPath;
import io.grape.shards.ShardCover;
import io.grape.store.group.HostedGroup;
import io.grape.store.state.Collection;
import io.grape.store.state.CollectionStore;
import io.grape.store.state.ResponseSender;
import io.grape.store.state.Shapes;
import io.grape.store.state.StoreSearcher;
import io.grape.vectors.model.VectorCheck;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableDirectByteBuffer;

/** Finds the nearest neighbours of one vector. Allocates only on the first search of a collection. */
final class SearchHandler implements ReadHandler {
    /** Maximum number of entries in an SBE repeating group, regardless of the configured limit. */
    static final int MAX_HITS = 65_534;

    private final QueryContext context;
    private final ResponseSender replies;
    private final StoreReaders<StoreSearcher> searchers;
    private final ExpandableDirectByteBuffer reply = new ExpandableDirectByteBuffer(4096);
    private final VectorCheck vectorCheck = new VectorCheck();
    private final MessageHeaderEncoder replyHeader = new MessageHeaderEncoder();
    private final SearchDecoder search = new SearchDecoder();
    private final SearchWishes options = new SearchWishes();
    private final SearchReplyEncoder hits = new SearchReplyEncoder();
    private final CoverPin ownership;

    SearchHandler(QueryContext context, ResponseSender replies) {
        this.context = context;
        this.searchers = new StoreReaders<>(context.groups(), CollectionStore::newSearcher, StoreSearcher::close);
        this.replies = replies;
        this.ownership = new CoverPin(context.groups().metadata());
    }

    @Override
    @HotPath
    public ErrorCode execute(RequestView request, HostedGroup group) {
        request.decode(search);
        DirectBuffer message = request.buffer();
        Collection collection = group.state().catalog().byId(search.collectionId());
        int vectorLength = search.vectorLength();
        int vectorOffset = search.limit() + SearchDecoder.vectorHeaderLength();
        ErrorCode code = collection == null
                ? context.absent(group, search.collectionId())
                : check(collection, message, vectorOffset, vectorLength);
        if (code == ErrorCode.OK) {
            search.limit(vectorOffset + vectorLength);
            code = options.read(search, message);
        }
        if (code != ErrorCode.OK || collection == null) {
            return code;
        }
        long index = group.appliedIndex().getAsLong();
        StoreSearcher searcher = searchers.of(group.groupId(), collection);
        ownership.begin(group);
        searcher.search(message, vectorOffset, search.k(), options.parameters());
        ErrorCode moved = ownership.end();
        if (moved != ErrorCode.OK) {
            return moved;
        }
        ownership.searched(1);
        send(group.groupId(), index, searcher);
        return ErrorCode.OK;
    }

    @Override
    public boolean isSearch() {
        return true;
    }

    @HotPath
    private ErrorCode check(Collection collection, DirectBuffer message, int vectorOffset, int vectorLength) {
        if (search.k() < 1 || search.k() > Math.min(context.limits().maxK(), MAX_HITS)) {
            return ErrorCode.INVALID_K;
        }
        if (vectorLength != collection.dimension() * Float.BYTES) {
            return ErrorCode.DIMENSION_MISMATCH;
        }
        VectorCheck.Verdict verdict =
                vectorCheck.check(message, vectorOffset, collection.dimension(), Shapes.metric(collection.metric()));
        return Shapes.refusal(verdict);
    }

    @HotPath
    private void send(int groupId, long index, StoreSearcher searcher) {
        int count = searcher.count();
        ShardCover covered = ownership.cover();
        DirectBuffer sealed = ownership.sealed();
        SearchReplyEncoder.HitsEncoder each = hits.wrapAndApplyHeader(reply, 0, replyHeader)
                .sessionId(search.sessionId())
                .correlationId(search.correlationId())
                .groupId(groupId)
                .index(index)
                .tableEpoch(context.groups().router().table().epoch())
                .shardCount(covered.count())
                .shardsHash(covered.hash())
                .scanned(searcher.scanned())
                .exact(searcher.exact() ? BooleanType.TRUE : BooleanType.FALSE)
                .ef(searcher.beam())
                .hitsCount(count);
        for (int i = 0; i < count; i++) {
            SearchReplyEncoder.HitsEncoder hit = each.next();
            hit.id().most(searcher.idMost(i)).least(searcher.idLeast(i));
            hit.score(searcher.score(i)).version(searcher.version(i));
        }
        hits.putSealedShards(sealed, 0, sealed.capacity());
        replies.send(search.sessionId(), reply, MessageHeaderEncoder.ENCODED_LENGTH + hits.encodedLength());
    }
}
