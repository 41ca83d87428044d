package io.grape.store.query;

import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderDecoder;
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
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorCheck;
import io.grape.vectors.model.VectorsException;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableDirectByteBuffer;

/** Answers {@code Search}. Thread: the query agent's. Allocates on the first search of a collection only. */
final class SearchExecutor {
    /** What a reply can count, whatever the node's limit is. */
    static final int MOST_HITS = 65_534;

    private final QueryContext context;
    private final ResponseSender replies;
    private final StoreReaders<StoreSearcher> searchers;
    private final ExpandableDirectByteBuffer reply = new ExpandableDirectByteBuffer(4096);
    private final VectorCheck vectorCheck = new VectorCheck();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final MessageHeaderEncoder replyHeader = new MessageHeaderEncoder();
    private final SearchDecoder request = new SearchDecoder();
    private final SearchWishes wishes = new SearchWishes();
    private final SearchReplyEncoder hits = new SearchReplyEncoder();
    private final CoverPin pin;
    private HostedGroup group;

    SearchExecutor(QueryContext context, ResponseSender replies) {
        this.context = context;
        this.searchers = new StoreReaders<>(context.groups(), CollectionStore::newSearcher, StoreSearcher::close);
        this.replies = replies;
        this.group = context.groups().metadata();
        this.pin = new CoverPin(group);
    }

    @HotPath
    void execute(HostedGroup answering, DirectBuffer message, int offset) {
        group = answering;
        request.wrapAndApplyHeader(message, offset, header);
        try {
            answer(message);
        } catch (VectorsException ex) {
            onClosed(ex);
        }
    }

    /** The collection was dropped, or its store gave way to an installed snapshot, after it was looked up. */
    private void onClosed(VectorsException closed) {
        if (closed.reason() != Reason.STORE_CLOSED) {
            throw closed;
        }
        boolean lives = group.state().catalog().byId(request.collectionId()) != null;
        replies.refused(
                request.sessionId(),
                request.correlationId(),
                lives ? ErrorCode.BACK_PRESSURE : ErrorCode.UNKNOWN_COLLECTION);
    }

    @HotPath
    private void answer(DirectBuffer message) {
        long sessionId = request.sessionId();
        long correlationId = request.correlationId();
        Collection collection = group.state().catalog().byId(request.collectionId());
        int vectorLength = request.vectorLength();
        int vectorOffset = request.limit() + SearchDecoder.vectorHeaderLength();
        ErrorCode code = collection == null
                ? context.absent(group, request.collectionId())
                : check(collection, message, vectorOffset, vectorLength);
        if (code == ErrorCode.OK) {
            request.limit(vectorOffset + vectorLength);
            code = wishes.read(request, message);
        }
        if (code != ErrorCode.OK || collection == null) {
            replies.refused(sessionId, correlationId, code);
            return;
        }
        long index = group.appliedIndex().getAsLong();
        StoreSearcher searcher = searchers.of(group.groupId(), collection);
        pin.begin(group);
        searcher.search(message, vectorOffset, request.k(), wishes.parameters());
        ErrorCode moved = pin.end();
        if (moved != ErrorCode.OK) {
            replies.refused(sessionId, correlationId, moved);
            return;
        }
        pin.searched(1);
        send(sessionId, correlationId, index, searcher);
    }

    @HotPath
    private ErrorCode check(Collection collection, DirectBuffer message, int vectorOffset, int vectorLength) {
        if (request.k() < 1 || request.k() > Math.min(context.limits().maxK(), MOST_HITS)) {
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
    private void send(long sessionId, long correlationId, long index, StoreSearcher searcher) {
        int count = searcher.count();
        ShardCover covered = pin.cover();
        DirectBuffer sealed = pin.sealed();
        SearchReplyEncoder.HitsEncoder each = hits.wrapAndApplyHeader(reply, 0, replyHeader)
                .sessionId(sessionId)
                .correlationId(correlationId)
                .groupId(group.groupId())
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
        replies.send(sessionId, reply, MessageHeaderEncoder.ENCODED_LENGTH + hits.encodedLength());
    }
}
