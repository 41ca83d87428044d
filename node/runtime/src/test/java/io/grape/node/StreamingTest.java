package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.client.BatchIngestor;
import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.collection.WriteResult;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.Vector;
import io.grape.model.key.ShardKey;
import io.grape.model.query.Hit;
import io.grape.model.query.RetrieveRequest;
import io.grape.model.query.VectorSelector;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Metric;
import io.grape.model.schema.Sharding;
import io.grape.model.schema.StrictMode;
import io.grape.model.schema.StrictMode.Limit;
import io.grape.model.schema.VectorSpec;
import io.grape.node.config.CheckpointSettings;
import io.grape.node.config.OperationSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what {@link BatchIngestor} stores and rejects, on one node with two groups. */
@Tag("extended")
@SuppressWarnings("FutureReturnValueIgnored") // Closing an ingestor reports any failure.
class StreamingTest {
    private static final float[] ONE = {1};
    private static TestNodes nodes;
    private static GrapeClient client;

    @BeforeAll
    static void start(@TempDir Path directory) {
        nodes = new TestNodes(
                directory, CheckpointSettings.defaults(), 1, TestSettings.groups(8, 2), OperationSettings.embedded());
        nodes.startAll();
        client = nodes.connect(Duration.ofSeconds(60));
    }

    @AfterAll
    static void stop() {
        client.close();
        nodes.close();
    }

    /** Returns an ingestor whose writes share batches whatever the speed of the machine. */
    private static BatchIngestor lingering(CollectionClient collection) {
        return BatchIngestor.builder(client, collection.info())
                .linger(Duration.ofDays(1))
                .build();
    }

    private static ErrorCode codeOf(CompletableFuture<WriteResult> outcome) {
        return outcome.isCompletedExceptionally() ? ((GrapeException) outcome.exceptionNow()).code() : ErrorCode.OK;
    }

    @Test
    void examplesOfTheGuideRunAndMatchThePage() throws IOException {
        StreamingExample.stream(client);
        StreamingExample.streamDocuments(client);
        StreamingExample.streamWithoutAllocating(client, client.collection("films"));

        assertThat(client.collection("films").count().points()).isEqualTo(1001);
        assertThat(client.collection("notes").count().points()).isOne();
        String source = Files.readString(Path.of("src/test/java/io/grape/node/StreamingExample.java"));
        List<String> snippets = Pattern.compile("(?s)// PAGE begins\n(.*?)\n *// PAGE ends")
                .matcher(source)
                .results()
                .map(match -> "```java\n" + match.group(1).stripIndent() + "\n```")
                .toList();
        assertThat(snippets).hasSize(3);
        assertThat(Files.readString(Path.of("../../docs/how-to/streaming.md"))).contains(snippets);
    }

    @Test
    void pointIsCopiedAndItsLastWriteInABatchWins() {
        CollectionClient points = client.createCollection(
                "copies",
                CollectionSchema.of(1, Metric.DOT)
                        .withVector("dense", VectorSpec.dense(1, Metric.DOT))
                        .withVector("sparse", VectorSpec.sparse())
                        .withVector("multi", VectorSpec.multi(1, Metric.DOT)));
        float[] reused = {2};
        UUID id = UUID.randomUUID();
        Point last = Point.of(id)
                .vector("dense", reused)
                .vector("sparse", Vector.sparse(new int[] {5}, reused))
                .vector("multi", Vector.multi(reused, reused))
                .payload(Map.of("n", 2));
        BatchIngestor ingestor = lingering(points);
        var outcomes = List.of(ingestor.add(Point.of(id, ONE)), ingestor.delete(PointId.of(id)), ingestor.add(last));
        ingestor.add(1, ONE, null);
        ingestor.add(1, reused, null);
        reused[0] = 9;
        last.payload().put("n", 9);
        ingestor.close();

        assertThat(outcomes).allMatch(outcome -> outcome.isDone() && codeOf(outcome) == ErrorCode.OK);
        List<Hit> stored = points.retrieve(
                RetrieveRequest.of(List.of(PointId.of(id), PointId.of(1))).withVectors(VectorSelector.ALL));
        reused[0] = 2;
        assertThat(stored.getFirst().vectors()).isEqualTo(last.vectors());
        assertThat(stored.getFirst().payload().get("n").intValue()).isEqualTo(2);
        assertThat(stored.getLast().vectors()).containsValue(Vector.dense(2));
    }

    @Test
    void invalidPointsFailAloneAndLeaveEarlierWritesToTheirIds() {
        CollectionClient points = client.createCollection("invalid", 1, Metric.DOT);
        BatchIngestor ingestor = lingering(points);
        IntStream.range(0, 100).forEach(id -> ingestor.add(id, ONE, null));
        ingestor.add(1, ONE, "{\"a\":1,\"a\":2}".getBytes(StandardCharsets.UTF_8));
        var outcomes = List.of(
                ingestor.add(Point.of(2, new float[] {Float.NaN})),
                ingestor.add(Point.of(3, new float[2])),
                ingestor.add(Point.of(4).vector("absent", 1)),
                ingestor.add(Point.of(5, ONE, Map.of("text", "x".repeat(5 << 20)))),
                ingestor.add(ShardKey.of("key"), Point.of(6, ONE)),
                ingestor.add(Point.of(7).vector("", new Vector.Document("text", ""))),
                ingestor.delete(PointId.of(2)));

        assertThatThrownBy(ingestor::close).hasMessageContaining("7 of 108 points");
        assertThat(outcomes)
                .map(StreamingTest::codeOf)
                .containsExactly(
                        ErrorCode.NOT_FINITE,
                        ErrorCode.DIMENSION_MISMATCH,
                        ErrorCode.UNKNOWN_VECTOR,
                        ErrorCode.PAYLOAD_TOO_LARGE,
                        ErrorCode.BAD_REQUEST,
                        ErrorCode.BAD_REQUEST,
                        ErrorCode.OK);
        assertThat(points.count().points()).isEqualTo(99);
    }

    @Test
    void ingestorCreatesUnknownShardKeys() {
        CollectionClient points = client.createCollection(
                "keyed", CollectionSchema.of(1, Metric.DOT).sharding(Sharding.BY_KEY));
        List<ShardKey> keys = IntStream.range(0, 10)
                .mapToObj(i -> ShardKey.of(i < 6 ? "k".repeat(500) + i : "tenant" + i))
                .toList();
        List<ShardKey> existing = List.of(keys.get(0), keys.get(1), keys.get(2), keys.get(6), keys.get(7));
        points.createShardKeys(existing);
        BatchIngestor ingestor = lingering(points);
        var outcomes = IntStream.range(0, 200)
                .mapToObj(i -> ingestor.add(keys.get(i % 10), Point.of(i / 10, ONE)))
                .toList();

        ingestor.close();

        assertThat(outcomes).map(StreamingTest::codeOf).containsOnly(ErrorCode.OK);
        assertThat(points.count().points()).isEqualTo(200);
    }

    @Test
    void ingestorFollowsChangesOfTheSchema() {
        VectorSpec spec = VectorSpec.dense(1, Metric.DOT);
        CollectionClient points = client.createCollection(
                "changed", CollectionSchema.of(1, Metric.DOT).withVector("old", spec));
        BatchIngestor ingestor = lingering(points);
        points.dropVector("old");
        points.addVector("new", spec);
        points.setStrictMode(StrictMode.enabled(true).limit(Limit.UPSERT_MAX_BATCHSIZE, 7));
        for (int id = 0; id < 100; id++) {
            ingestor.add(id, ONE, null);
            ingestor.add(Point.of(100 + id).vector(id % 10 == 0 ? "old" : "new", 1));
        }

        assertThatThrownBy(ingestor::close)
                .hasMessageContaining("10 of 200 points")
                .hasMessageContaining("old");
        assertThat(points.count().points()).isEqualTo(190);
    }

    @Test
    void droppedCollectionFailsEveryPoint() {
        BatchIngestor ingestor = lingering(client.createCollection("dropped", 1, Metric.DOT));
        client.dropCollection("dropped");
        var outcomes =
                List.of(ingestor.add(Point.of(1, ONE)), ingestor.add(Point.of(2)), ingestor.delete(PointId.of(3)));

        assertThatThrownBy(ingestor::close).hasMessageContaining("3 of 3 points");
        assertThat(outcomes).map(StreamingTest::codeOf).containsOnly(ErrorCode.UNKNOWN_COLLECTION);
    }
}
