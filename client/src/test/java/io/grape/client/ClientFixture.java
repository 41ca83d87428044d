package io.grape.client;

import io.grape.client.bulk.PointBatch;
import io.grape.client.callback.GetCallback;
import io.grape.client.callback.HitCursor;
import io.grape.client.callback.PointCursor;
import io.grape.client.callback.SearchCallback;
import io.grape.client.callback.SearchOptions;
import io.grape.client.callback.WriteCallback;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Consistency;
import io.grape.client.collection.Position;
import io.grape.client.collection.WriteResult;
import io.grape.client.internal.routing.ClientRequest;
import io.grape.client.internal.routing.FutureReply;
import io.grape.client.internal.routing.ReplyDecoder;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.WriteReplyDecoder;
import io.grape.model.Payloads;
import io.grape.model.PointId;
import io.grape.model.query.Hit;
import io.grape.model.schema.CollectionDefinition;
import io.grape.model.schema.Metric;
import io.grape.transport.driver.DriverConfig;
import io.grape.transport.driver.DriverHandle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;

/** Base class for client tests that run against scripted nodes over Aeron on the loopback interface. */
abstract class ClientFixture {
    static final CollectionInfo WORDS =
            new CollectionInfo(CollectionDefinition.of(7, "words", 2, Metric.COSINE), 0, 0, 0);
    static DriverHandle driver;

    final FakeNode.ClusterState cluster = new FakeNode.ClusterState();
    final List<FakeNode> nodes = new ArrayList<>();

    /** Records each outcome as a line of text. */
    static final class RecordingCallback implements WriteCallback, SearchCallback, GetCallback {
        final List<String> lines = new CopyOnWriteArrayList<>();

        @Override
        public void onWritten(int groupId, long index, int changed, boolean duplicate) {
            lines.add("written " + index);
        }

        @Override
        public void onHits(HitCursor hits) {
            StringBuilder line = new StringBuilder("hits " + hits.index() + " of " + hits.scanned() + ":");
            while (hits.next()) {
                line.append(' ').append(hits.id()).append('@').append(hits.score());
                line.append('v').append(hits.version());
            }
            lines.add(line.toString());
        }

        @Override
        public void onPoints(PointCursor points) {
            StringBuilder line = new StringBuilder("points " + points.index() + ":");
            while (points.next()) {
                float[] vector = new float[points.dimension()];
                points.copyVector(vector);
                line.append(' ').append(points.id()).append('=');
                line.append(points.isPresent() ? points.version() + Arrays.toString(vector) : "absent");
                line.append(points.payloadLength() > 0 ? "+" + points.payloadLength() : "");
            }
            lines.add(line.toString());
        }

        @Override
        public void onError(GrapeException error) {
            lines.add(error.code() + " " + error.getMessage());
        }
    }

    @BeforeAll
    static void startDriver() {
        driver = DriverHandle.forClient(DriverConfig.embedded().withRequiredSpace(0), 77);
    }

    @AfterAll
    static void stopDriver() {
        driver.close();
    }

    @AfterEach
    void stopNodes() {
        nodes.forEach(FakeNode::close);
    }

    void startNodes(int count) {
        for (int id = 1; id <= count; id++) {
            cluster.endpoints.put(id, TestEndpoints.freeEndpoint());
        }
        for (int id = 1; id <= count; id++) {
            nodes.add(new FakeNode(id, cluster, driver));
        }
    }

    ClientConfig.Builder config() {
        return ClientConfig.builder()
                .endpoint(cluster.endpoints.get(1))
                .aeronDirectory(driver.directory())
                .attemptTimeout(Duration.ofMillis(300))
                .requestTimeout(Duration.ofSeconds(20));
    }

    /** Like {@link #config}, but with a long attempt timeout so that a slow machine does not cause resends. */
    ClientConfig.Builder configWithoutResends() {
        return config().attemptTimeout(Duration.ofSeconds(10));
    }

    static PointBatch batch(long... ids) {
        PointBatch batch = new PointBatch(2);
        for (long id : ids) {
            batch.add(id, new float[] {id, 1});
        }
        return batch;
    }

    /** The merged reply to a plain search. */
    record Found(List<Hit> hits, long scanned, boolean exact, int ef, List<Position> positions) {}

    /** The merged reply to a plain get, with an entry for each id. */
    record Fetched(List<Hit> points, List<Position> positions) {}

    static Hit hit(long id, float score, long version) {
        return new Hit(PointId.of(id), version, score, Payloads.empty(), Map.of(), null);
    }

    static Found search(GrapeClient client, float[] query, int k, Consistency level) {
        return FutureReply.await(searchAsync(client, query, k, level, SearchOptions.DEFAULT));
    }

    static CompletableFuture<Found> searchAsync(
            GrapeClient client, float[] query, int k, Consistency level, SearchOptions options) {
        ClientRequest request = client.router().request().search(WORDS, query, k, options);
        return client.router().call(request.withConsistency(level), (frame, offset, positions) -> {
            List<Hit> hits = new ArrayList<>();
            HitCursor cursor = new HitCursor().wrap(frame, offset);
            while (cursor.next()) {
                hits.add(hit(cursor.id(), cursor.score(), cursor.version()));
            }
            return new Found(hits, cursor.scanned(), cursor.exact(), cursor.ef(), positions);
        });
    }

    static Fetched get(GrapeClient client, long[] ids, boolean withVectors, Consistency level) {
        ClientRequest request = client.router().request().get(WORDS, ids, withVectors);
        return client.router().await(request.withConsistency(level), (frame, offset, positions) -> {
            List<Hit> points = new ArrayList<>();
            for (PointCursor cursor = new PointCursor().wrap(frame, offset); cursor.next(); ) {
                points.add(hit(cursor.id(), 1, cursor.version()));
            }
            return new Fetched(points, positions);
        });
    }

    static WriteResult delete(GrapeClient client, long... ids) {
        return deleteIf(client, ids, null);
    }

    static WriteResult deleteIf(GrapeClient client, long[] ids, long[] versions) {
        var reply = new FutureReply<>(WriteReplyDecoder.TEMPLATE_ID, ReplyDecoder::write);
        client.router().delete(WORDS, ids, versions, reply);
        return FutureReply.await(reply);
    }
}
