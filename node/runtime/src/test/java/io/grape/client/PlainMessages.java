package io.grape.client;

import io.grape.client.callback.HitCursor;
import io.grape.client.callback.PointCursor;
import io.grape.client.callback.SearchOptions;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.WriteResult;
import io.grape.client.internal.routing.FutureReply;
import io.grape.client.internal.routing.ReplyDecoder;
import io.grape.client.internal.routing.RequestRouter;
import io.grape.client.session.ClientCore;
import io.grape.client.session.RequestSlot;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.SearchBatchEncoder;
import io.grape.codecs.sbe.SearchBatchReplyDecoder;
import io.grape.codecs.sbe.WriteReplyDecoder;
import io.grape.model.Payloads;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.query.Hit;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Sends the messages of the callback API and of 0.2.0 clients, and waits for their replies. */
public final class PlainMessages {
    private PlainMessages() {}

    public static List<Hit> search(
            GrapeClient client, CollectionInfo collection, float[] query, int k, SearchOptions options) {
        RequestRouter router = client.router();
        return router.await(router.request().search(collection, query, k, options), (frame, offset, _) -> {
            List<Hit> hits = new ArrayList<>();
            for (HitCursor hit = new HitCursor().wrap(frame, offset); hit.next(); ) {
                hits.add(hit(hit.id(), hit.version(), hit.score()));
            }
            return hits;
        });
    }

    /** Returns the ids, vectors and payloads of the points that exist. */
    public static List<Point> get(GrapeClient client, CollectionInfo collection, long... ids) {
        RequestRouter router = client.router();
        return router.await(router.request().get(collection, ids, true), (frame, offset, _) -> {
            List<Point> points = new ArrayList<>();
            for (PointCursor point = new PointCursor().wrap(frame, offset); point.next(); ) {
                float[] vector = new float[point.dimension()];
                byte[] payload = new byte[point.payloadLength()];
                point.copyVector(vector);
                point.copyPayload(payload);
                if (point.isPresent()) {
                    points.add(Point.of(point.id(), vector).payload(Payloads.parse(payload)));
                }
            }
            return points;
        });
    }

    public static WriteResult delete(GrapeClient client, CollectionInfo collection, long[] ids, long[] versions) {
        var reply = new FutureReply<>(WriteReplyDecoder.TEMPLATE_ID, ReplyDecoder::write);
        client.router().delete(collection, ids, versions, reply);
        return FutureReply.await(reply);
    }

    /** Returns the hits of all queries in group 1, one query after another. */
    public static List<Hit> searchBatch(GrapeClient client, CollectionInfo collection, int k, float[]... queries) {
        ByteBuffer vectors = ByteBuffer.allocate(queries.length * queries[0].length * Float.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN);
        Stream.of(queries).forEach(vectors.asFloatBuffer()::put);
        ClientCore core = client.router().core();
        RequestSlot slot = core.acquire(0);
        var request = new SearchBatchEncoder()
                .wrapAndApplyHeader(slot.buffer(), 0, new MessageHeaderEncoder())
                .collectionId(collection.id())
                .consistency(io.grape.codecs.sbe.Consistency.LINEARIZABLE)
                .minPosition(0)
                .k(k)
                .dimension(queries[0].length)
                .exact(BooleanType.FALSE)
                .ef(0)
                .scoreLimit(Float.NaN)
                .putVectors(vectors.array(), 0, vectors.capacity());
        var reply = new FutureReply<List<Hit>>(SearchBatchReplyDecoder.TEMPLATE_ID, (frame, offset, _) -> {
            var results = new SearchBatchReplyDecoder().wrapAndApplyHeader(frame, offset, new MessageHeaderDecoder());
            results.queries().forEach(_ -> {});
            List<Hit> hits = new ArrayList<>();
            results.hits().forEach(hit -> hits.add(hit(hit.id().low(), hit.version(), hit.score())));
            return hits;
        });
        core.submit(
                slot,
                request.limit(),
                false,
                RequestSlot.LEADER,
                1,
                reply,
                client.router().timeoutNs());
        return FutureReply.await(reply);
    }

    private static Hit hit(long id, long version, float score) {
        return new Hit(PointId.of(id), version, score, Payloads.empty(), Map.of(), null);
    }
}
