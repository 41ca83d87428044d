package io.grape.store.query;

import io.grape.codecs.GrapeException;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.QueryDecoder;
import io.grape.codecs.sbe.QueryReplyEncoder;
import io.grape.model.stage.Stage;
import io.grape.model.stage.StageCodec;
import io.grape.model.stage.StageResult;
import io.grape.model.stage.StageResultCodec;
import io.grape.query.index.PayloadSearcher;
import io.grape.query.stage.StageContext;
import io.grape.query.stage.StageExecutor;
import io.grape.query.trace.PlanText;
import io.grape.shards.ShardCoverage;
import io.grape.store.catalog.Collection;
import io.grape.store.group.HostedGroup;
import io.grape.store.ownership.ReadableShards;
import io.grape.store.request.ResponseSender;
import io.grape.store.storage.CollectionStore;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.query.StoreView;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.io.ExpandableDirectBufferOutputStream;

/** Runs the stages of a {@code Query} on one read snapshot. */
final class QueryHandler implements ReadHandler {
    private final QueryContext context;
    private final ResponseSender replies;
    private final ResultReservation reservation;
    private final StoreReaderCache<StoreView> views;
    private final ShardOwnershipGuard ownership = new ShardOwnershipGuard();
    private final QueryDecoder query = new QueryDecoder();

    QueryHandler(QueryContext context, ResponseSender replies) {
        this.context = context;
        this.replies = replies;
        this.reservation = new ResultReservation(context.resultBudget());
        this.views = new StoreReaderCache<>(context.groups(), CollectionStore::newView, StoreView::close);
    }

    @Override
    public ErrorCode execute(RequestView request, HostedGroup group, ReadMeter meter) {
        try {
            return read(request, group, meter);
        } finally {
            reservation.release();
        }
    }

    private ErrorCode read(RequestView request, HostedGroup group, ReadMeter meter) {
        byte[] body = new byte[request.decode(query).bodyLength()];
        query.getBody(body, 0, body.length);
        List<Stage> stages = StageCodec.decode(body);
        // Begin before the lookup, because a snapshot installation replaces both the shards and the store.
        ownership.begin(group);
        Collection collection = group.data().catalog().byId(request.collectionId());
        if (collection == null) {
            return context.missingCollectionError(request, group);
        }
        if (!collection.matchesName(query.nameHash())) {
            return ErrorCode.STALE_CATALOG;
        }
        StrictReads.admitStages(request, collection, meter, stages);
        StageShards shards = new StageShards(stages, group.data().shards(), collection.id());
        long index = group.appliedIndex().getAsLong();
        StoreView view = views.get(group.groupId(), collection).begin();
        List<StageResult> results;
        try {
            // Once the snapshot is pinned, a migration cannot change the result, however long the stages take.
            ErrorCode code = ownership.end();
            if (code != ErrorCode.OK) {
                return code;
            }
            results = run(stages, shards, collection, view, meter);
        } finally {
            meter.trace().addRowsRead(view.rowsRead());
            view.end();
        }
        shards.recordLoad();
        return send(request, group.groupId(), index, shards.coverage(ownership.coverage()), results);
    }

    @Override
    public boolean isSearch() {
        return true;
    }

    private List<StageResult> run(
            List<Stage> stages, StageShards shards, Collection collection, StoreView view, ReadMeter meter) {
        boolean ownsAllShards = ownership.coverage().count()
                == context.groups().router().table().shardCount();
        var schema = collection.schema();
        try (PayloadSearcher searcher =
                collection.store().payloadIndex().searcher(view, schema, ownership.hidden(collection), meter)) {
            StageExecutor executor = new StageExecutor(
                    new StageContext(view, schema, searcher, meter, ownsAllShards, ownership.share(schema)),
                    context.limits().maxK(),
                    context.maxReplyLength(),
                    reservation::growTo);
            List<StageResult> results = new ArrayList<>();
            meter.trace().setPlan(() -> PlanText.ofRead(stages, results));
            for (int i = 0; i < stages.size(); i++) {
                results.add(executor.execute(stages.get(i), shards.ownedKeys(i)));
            }
            return results;
        } catch (VectorsException failure) {
            throw switch (failure.reason()) {
                case INVALID_VECTOR ->
                    new GrapeException(ErrorCode.NOT_FINITE, "the query is invalid: " + failure.getMessage(), failure);
                case INVALID_EF ->
                    new GrapeException(ErrorCode.INVALID_EF, String.valueOf(failure.getMessage()), failure);
                default -> failure;
            };
        }
    }

    private ErrorCode send(
            RequestView request, int groupId, long index, ShardCoverage coverage, List<StageResult> results) {
        // The coordinator can remove duplicate hits and keys of a shard that two groups serve, but not duplicate
        // counts.
        DirectBuffer sealed = results.stream()
                        .allMatch(result -> result instanceof StageResult.Points || result instanceof StageResult.Keys)
                ? ownership.sealedShards()
                : ReadableShards.NONE.sealed();
        ExpandableArrayBuffer frame = new ExpandableArrayBuffer(1024);
        QueryReplyEncoder reply = new QueryReplyEncoder()
                .wrapAndApplyHeader(frame, 0, new MessageHeaderEncoder())
                .sessionId(request.sessionId())
                .correlationId(request.correlationId())
                .groupId(groupId)
                .index(index)
                .shardCount(coverage.count())
                .shardsHash(coverage.hash())
                .putSealedShards(sealed, 0, sealed.capacity());
        var body = new ExpandableDirectBufferOutputStream(frame, reply.limit() + QueryReplyEncoder.bodyHeaderLength());
        StageResultCodec.encode(results, body);
        frame.putInt(reply.limit(), body.position(), ByteOrder.LITTLE_ENDIAN);
        int length = body.offset() + body.position();
        if (length > context.maxReplyLength()) {
            throw StageExecutor.tooLarge(length, context.maxReplyLength());
        }
        replies.send(request.sessionId(), frame, length);
        return ErrorCode.OK;
    }
}
