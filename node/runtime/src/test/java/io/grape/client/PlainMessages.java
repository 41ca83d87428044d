package io.grape.client;

import io.grape.client.callback.HitCursor;
import io.grape.client.callback.PointCursor;
import io.grape.client.callback.SearchOptions;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.WriteResult;
import io.grape.client.internal.routing.FutureReply;
import io.grape.client.internal.routing.ReplyDecoder;
import io.grape.client.internal.routing.RequestRouter;
import io.grape.codecs.sbe.WriteReplyDecoder;
import io.grape.model.Payloads;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.query.Hit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Sends the messages of the callback API, and waits for their replies. */
public final class PlainMessages {
    private PlainMessages() {}

    /** Makes a client's collection API send every write as an {@code Update}. */
    public static void disablePlainMessages(GrapeClient client) {
        client.router().disablePlainMessages();
    }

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

    private static Hit hit(long id, long version, float score) {
        return new Hit(PointId.of(id), version, score, Payloads.empty(), Map.of(), null);
    }
}
