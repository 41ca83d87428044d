package io.grape.store.query;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.SearchBatchDecoder;
import io.grape.codecs.sbe.SearchBatchReplyEncoder;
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

/** Answers {@code SearchBatch}: one search after the other, all answers in one message. Thread: the query agent's. */
final class SearchBatchExecutor {
    private static final int HIT_BYTES = SearchBatchReplyEncoder.HitsEncoder.sbeBlockLength();
    private static final int QUERY_BYTES = SearchBatchReplyEncoder.QueriesEncoder.sbeBlockLength();
    private static final int FIXED_BYTES = 256;

    private final QueryContext context;
    private final ResponseSender replies;
    private final StoreReaders<StoreSearcher> searchers;
    private final ExpandableDirectByteBuffer reply = new ExpandableDirectByteBuffer(4096);
    private final ExpandableDirectByteBuffer found = new ExpandableDirectByteBuffer(4096);
    private final VectorCheck vectorCheck = new VectorCheck();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final MessageHeaderEncoder replyHeader = new MessageHeaderEncoder();
    private final SearchBatchDecoder request = new SearchBatchDecoder();
    private final SearchBatchReplyEncoder answer = new SearchBatchReplyEncoder();
    private int[] hitCounts = {};
    private long[] scanned = {};
    private boolean[] exact = {};
    private int[] beams = {};
    private final SearchWishes wishes = new SearchWishes();

    private final CoverPin pin;

    SearchBatchExecutor(QueryContext context, ResponseSender replies) {
        this.context = context;
        this.searchers = new StoreReaders<>(context.groups(), CollectionStore::newSearcher, StoreSearcher::close);
        this.pin = new CoverPin(context.groups().metadata());
        this.replies = replies;
    }

    void execute(HostedGroup group, DirectBuffer message, int offset) {
        request.wrapAndApplyHeader(message, offset, header);
        Collection collection = group.state().catalog().byId(request.collectionId());
        int length = request.vectorsLength();
        int vectors = request.limit() + SearchBatchDecoder.vectorsHeaderLength();
        ErrorCode code = collection == null
                ? context.absent(group, request.collectionId())
                : check(collection, message, vectors, length);
        if (code == ErrorCode.OK) {
            request.limit(vectors + length);
            code = wishes.read(request, message);
        }
        if (code == ErrorCode.OK && collection != null) {
            try {
                long index = group.appliedIndex().getAsLong();
                int queries = length / (collection.dimension() * Float.BYTES);
                pin.begin(group);
                int hits = search(group.groupId(), collection, message, vectors, queries);
                code = pin.end();
                if (code == ErrorCode.OK) {
                    pin.searched(queries);
                    send(group.groupId(), index, queries, hits);
                }
            } catch (VectorsException closed) {
                if (closed.reason() != Reason.STORE_CLOSED) {
                    throw closed;
                }
                boolean lives = group.state().catalog().byId(request.collectionId()) != null;
                code = lives ? ErrorCode.BACK_PRESSURE : ErrorCode.UNKNOWN_COLLECTION;
            }
        }
        if (code != ErrorCode.OK) {
            replies.refused(request.sessionId(), request.correlationId(), code);
        }
    }

    private ErrorCode check(Collection collection, DirectBuffer message, int vectors, int length) {
        int k = request.k();
        if (k < 1 || k > context.limits().maxK()) {
            return ErrorCode.INVALID_K;
        }
        int rowBytes = collection.dimension() * Float.BYTES;
        if (request.dimension() != collection.dimension() || length % rowBytes != 0) {
            return ErrorCode.DIMENSION_MISMATCH;
        }
        int queries = length / rowBytes;
        long hits = (long) queries * k;
        if (queries == 0) {
            return ErrorCode.EMPTY_BATCH;
        }
        if (queries > context.limits().maxBatchPoints()
                || hits > SearchExecutor.MOST_HITS
                || FIXED_BYTES + (long) queries * QUERY_BYTES + hits * HIT_BYTES > context.maxReplyLength()) {
            return ErrorCode.BATCH_TOO_LARGE;
        }
        for (int i = 0; i < queries; i++) {
            VectorCheck.Verdict verdict = vectorCheck.check(
                    message, vectors + i * rowBytes, collection.dimension(), Shapes.metric(collection.metric()));
            if (verdict != VectorCheck.Verdict.OK) {
                return Shapes.refusal(verdict);
            }
        }
        return ErrorCode.OK;
    }

    /** Searches, and leaves id, score and version of each hit in {@link #found}; returns the number of hits. */
    private int search(int groupId, Collection collection, DirectBuffer message, int vectors, int queries) {
        StoreSearcher searcher = searchers.of(groupId, collection);
        if (hitCounts.length < queries) {
            hitCounts = new int[queries];
            scanned = new long[queries];
            exact = new boolean[queries];
            beams = new int[queries];
        }
        int hits = 0;
        for (int i = 0; i < queries; i++) {
            int count = searcher.search(
                    message, vectors + i * collection.dimension() * Float.BYTES, request.k(), wishes.parameters());
            hitCounts[i] = count;
            scanned[i] = searcher.scanned();
            exact[i] = searcher.exact();
            beams[i] = searcher.beam();
            for (int hit = 0; hit < count; hit++) {
                int at = (hits + hit) * 4 * Long.BYTES;
                found.putLong(at, searcher.idMost(hit));
                found.putLong(at + Long.BYTES, searcher.idLeast(hit));
                found.putLong(at + 2 * Long.BYTES, searcher.version(hit));
                found.putFloat(at + 3 * Long.BYTES, searcher.score(hit));
            }
            hits += count;
        }
        return hits;
    }

    private void send(int groupId, long index, int queries, int hits) {
        answer.wrapAndApplyHeader(reply, 0, replyHeader)
                .sessionId(request.sessionId())
                .correlationId(request.correlationId())
                .groupId(groupId)
                .index(index)
                .shardCount(pin.cover().count())
                .shardsHash(pin.cover().hash());
        SearchBatchReplyEncoder.QueriesEncoder each = answer.queriesCount(queries);
        for (int i = 0; i < queries; i++) {
            each.next()
                    .hitCount(hitCounts[i])
                    .scanned(scanned[i])
                    .exact(exact[i] ? 1 : 0)
                    .ef(beams[i]);
        }
        SearchBatchReplyEncoder.HitsEncoder hit = answer.hitsCount(hits);
        for (int i = 0; i < hits; i++) {
            int at = i * 4 * Long.BYTES;
            hit.next().id().most(found.getLong(at)).least(found.getLong(at + Long.BYTES));
            hit.score(found.getFloat(at + 3 * Long.BYTES)).version(found.getLong(at + 2 * Long.BYTES));
        }
        replies.send(request.sessionId(), reply, MessageHeaderEncoder.ENCODED_LENGTH + answer.encodedLength());
    }
}
