package io.grape.client.internal.call;

import io.grape.client.callback.PointCursor;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Consistency;
import io.grape.client.collection.Position;
import io.grape.client.internal.routing.ClientRequest;
import io.grape.client.internal.routing.FutureReply;
import io.grape.client.internal.routing.ReplyDecoder;
import io.grape.client.internal.routing.RequestRouter;
import io.grape.client.internal.session.RequestSlot;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.SearchHitsDecoder;
import io.grape.model.PointId;
import io.grape.model.Vector;
import io.grape.model.query.PayloadSelector;
import io.grape.model.query.Query;
import io.grape.model.query.QueryRequest;
import io.grape.model.query.VectorSelector;
import io.grape.model.schema.Metric;
import io.grape.model.schema.Sharding;
import io.grape.model.stage.Ranking;
import io.grape.model.stage.Stage;
import io.grape.model.stage.StageHit;
import io.grape.model.stage.StagePlan;
import io.grape.model.stage.StageResult;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A stage as a {@code NamedSearch} or {@code NamedGet}. The reply is decoded into what a {@code Query} would have
 * returned, so the coordinator merges both alike.
 */
record CompactRead(ClientRequest request, FutureReply.Decoder<Map<Position, List<StageResult>>> decoder) {
    private static final Set<ErrorCode> UNSUITABLE = Set.of(
            ErrorCode.UNKNOWN_VECTOR,
            ErrorCode.DIMENSION_MISMATCH,
            ErrorCode.NOT_FINITE,
            ErrorCode.INVALID_K,
            ErrorCode.BATCH_TOO_LARGE,
            ErrorCode.MESSAGE_TOO_LARGE);
    private static final StagePlan LOOKUP = new StagePlan("id_order", true, 0, List.of(), 0, 0, 0);
    private static final VectorSelector DEFAULT_VECTOR = VectorSelector.of(Vector.DEFAULT_NAME);

    /** Returns whether a rejected read must be repeated as a {@code Query}, which succeeds or gives the error to report. */
    static boolean needsQuery(GrapeException rejection) {
        return UNSUITABLE.contains(rejection.code());
    }

    /** Encodes a stage, or returns null if only a {@code Query} can express it. */
    static @Nullable CompactRead of(
            Stage.Points stage, CollectionInfo collection, RequestRouter router, ReadOptions options) {
        if (collection.schema().sharding() == Sharding.BY_KEY
                || stage.shardKey() != null
                || options.shardKeys() != null) {
            return null;
        }
        QueryRequest query = stage.request();
        boolean withPayload = query.withPayload().mode() == PayloadSelector.Mode.ALL;
        boolean hasProjection = !withPayload && query.withPayload().mode() != PayloadSelector.Mode.NONE;
        if (!router.allowsCompactMessages() || hasProjection || !query.filter().isAll() || stage.groupBy() != null) {
            return null;
        }
        boolean withVectors =
                query.withVectors().all() || !query.withVectors().names().isEmpty();
        if (query.query() instanceof Query.Nearest(Vector.Dense(float[] vector), Query.Mmr mmr)) {
            boolean fitsDefaultVector = query.using().equals(Vector.DEFAULT_NAME)
                    && vector.length > 0
                    && vector.length == collection.dimension();
            if (fitsDefaultVector
                    && mmr == null
                    && query.idfCorpus() == null
                    && !withVectors
                    && stage.prefetched().isEmpty()) {
                return new CompactRead(
                        router.request().namedSearch(collection, vector, query, withPayload),
                        (frames, offset, positions) ->
                                searchResults(ReplyDecoder.bodies(frames, offset, positions), query));
            }
        } else if (query.query() instanceof Query.IdOrder && stage.prefetched().size() == 1 && stage.from() == null) {
            Set<PointId> ids = stage.prefetched().getFirst().keySet();
            // With a stale shard table, asking only the owners would skip the group that the position belongs to.
            boolean needsAllGroups = options.consistency().kind() == Consistency.Kind.AT_LEAST_POSITION
                    && options.node() == RequestSlot.ANY_NODE;
            if (!needsAllGroups
                    && ids.size() <= router.maxPoints()
                    && (!withVectors || isOnlyVector(query.withVectors(), collection))) {
                return new CompactRead(
                        router.request().namedGet(collection, ids, withPayload, withVectors),
                        (frame, offset, positions) -> points(new PointCursor().wrap(frame, offset)));
            }
        }
        return null;
    }

    private static boolean isOnlyVector(VectorSelector selector, CollectionInfo collection) {
        return (selector.all() || selector.equals(DEFAULT_VECTOR))
                && collection.dimension() > 0
                && collection.schema().columns().size() == 1;
    }

    private static Map<Position, List<StageResult>> searchResults(
            Map<Position, ByteBuffer> bodies, QueryRequest query) {
        Map<Position, List<StageResult>> results = new HashMap<>();
        bodies.forEach((position, body) -> results.put(position, List.of(hits(body, query.scoreThreshold()))));
        return results;
    }

    private static StageResult hits(ByteBuffer body, @Nullable Float threshold) {
        var reply = new SearchHitsDecoder()
                .wrapAndApplyHeader(new UnsafeBuffer(body), body.position(), new MessageHeaderDecoder());
        List<StageHit> hits = new ArrayList<>();
        for (SearchHitsDecoder.HitsDecoder hit : reply.hits()) {
            PointId id = new PointId(hit.id().high(), hit.id().low());
            byte[] payload = new byte[Objects.checkIndex(hit.payloadLength(), body.remaining())];
            hit.getPayload(payload, 0, payload.length);
            hits.add(new StageHit(id, hit.version(), hit.score(), null, payload, Map.of(), List.of()));
        }
        Metric metric = Metric.valueOf(reply.metric());
        if (threshold != null) {
            // The scoreLimit of the message would also pass a score that equals the threshold.
            hits.removeIf(hit -> Ranking.isAscending(metric) ? hit.score() >= threshold : hit.score() <= threshold);
        }
        boolean isExact = reply.exact() == BooleanType.TRUE;
        var plan = new StagePlan(
                reply.strategy(), isExact, reply.points(), List.of(), reply.ef(), reply.scanned(), reply.visited());
        return new StageResult.Points(hits, metric, null, plan);
    }

    private static Map<Position, List<StageResult>> points(PointCursor cursor) {
        List<StageHit> hits = new ArrayList<>();
        while (cursor.next()) {
            if (cursor.isPresent()) {
                byte[] payload = new byte[cursor.payloadLength()];
                cursor.copyPayload(payload);
                float[] vector = new float[cursor.dimension()];
                Map<String, Vector> vectors =
                        cursor.copyVector(vector) == 0 ? Map.of() : Map.of(Vector.DEFAULT_NAME, Vector.dense(vector));
                PointId id = new PointId(cursor.idHigh(), cursor.id());
                hits.add(new StageHit(id, cursor.version(), 1, null, payload, vectors, List.of()));
            }
        }
        return Map.of(
                new Position(cursor.groupId(), cursor.index()),
                List.of(new StageResult.Points(hits, Metric.DOT, null, LOOKUP)));
    }
}
