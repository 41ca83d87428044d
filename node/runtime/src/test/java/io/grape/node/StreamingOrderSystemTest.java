package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.BatchIngestor;
import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.query.Hit;
import io.grape.model.query.RetrieveRequest;
import io.grape.model.query.ScrollRequest;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Metric;
import io.grape.model.schema.VectorSpec;
import io.grape.node.config.CheckpointSettings;
import io.grape.node.config.OperationSettings;
import io.grape.platform.testing.SeededTest;
import io.grape.platform.testing.Wait;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Streams from several threads into three nodes, while leaders stop and shards move. */
@Tag("extended")
@SuppressWarnings("FutureReturnValueIgnored") // Closing an ingestor reports any failure.
class StreamingOrderSystemTest {
    private static final long HOT_ID = 0;
    private static final int SHARDS = 8;
    /** The ids in use slide upwards, so the last writes to some id meet each fault. */
    private static final int WRITES_PER_ID = 8;

    private static final int ACTIVE_IDS = 32;

    @TempDir
    private Path directory;

    private final AtomicLong writes = new AtomicLong();
    private final Map<Long, Long> expected = new ConcurrentHashMap<>();
    private final List<Object> locks = Stream.generate(Object::new).limit(64).toList();
    private volatile boolean isStopped;
    private long lastHotValue;

    @SeededTest(cases = 1)
    void writesToOneIdKeepTheirOrderThroughFailoversAndShardMoves(long seed) {
        var groups = TestSettings.groups(SHARDS, 2);
        try (var nodes =
                new TestNodes(directory, CheckpointSettings.defaults(), 3, groups, OperationSettings.embedded())) {
            nodes.startAll();
            try (GrapeClient client = nodes.connect(Duration.ofSeconds(60))) {
                CollectionClient points = client.createCollection(
                        "points",
                        CollectionSchema.of(1, Metric.DOT).withVector("other", VectorSpec.dense(1, Metric.DOT)));
                var ingestor = BatchIngestor.builder(client, points.info())
                        .batchPoints(32)
                        .maxBufferedBytes(256 << 10)
                        .build();
                List<CompletableFuture<Void>> writers = IntStream.range(0, 3)
                        .mapToObj(i -> CompletableFuture.runAsync(
                                () -> write(ingestor, new Random(seed + i)), task -> new Thread(task).start()))
                        .toList();
                try {
                    disturb(nodes, client, points, ingestor, new Random(seed));
                } finally {
                    isStopped = true;
                }
                writers.forEach(CompletableFuture::join);
                ingestor.close();

                Map<Long, Long> stored = new HashMap<>();
                points.scrollAll(ScrollRequest.all().limit(5000))
                        .forEach(hit -> stored.put(hit.id().number(), valueOf(hit)));
                assertThat(ingestor.acknowledged()).isEqualTo(writes.get());
                assertThat(stored.equals(expected))
                        .as("each id has its last write")
                        .isTrue();
            }
        }
    }

    private void disturb(
            TestNodes nodes, GrapeClient client, CollectionClient points, BatchIngestor ingestor, Random random) {
        for (int group = 1; group <= 2; group++) {
            awaitProgress(points, ingestor);
            int shard = group == 1
                    ? client.shards().table().shardOf(points.info().id(), 0, HOT_ID)
                    : random.nextInt(SHARDS);
            int destination = 3 - client.shards().table().groupOf(shard);
            client.shards().move(shard, destination);
            Wait.until("the cutover", () -> client.shards().table().groupOf(shard) == destination);
            awaitProgress(points, ingestor);
            int leader = TestNodes.awaitStableLeader(client, group);
            nodes.stop(leader);
            awaitProgress(points, ingestor);
            nodes.start(leader);
        }
    }

    private void awaitProgress(CollectionClient points, BatchIngestor ingestor) {
        long target = writes.get() + 2000;
        Wait.until("further acknowledgements", () -> {
            for (Hit hit : points.retrieve(RetrieveRequest.of(HOT_ID))) {
                assertThat(valueOf(hit)).isGreaterThanOrEqualTo(lastHotValue);
                lastHotValue = valueOf(hit);
            }
            return ingestor.acknowledged() >= target;
        });
    }

    private static long valueOf(Hit hit) {
        return hit.payload().get("n").longValue();
    }

    private void write(BatchIngestor ingestor, Random random) {
        while (!isStopped) {
            long id = random.nextInt(20) == 0 ? HOT_ID : 1 + writes.get() / WRITES_PER_ID + random.nextInt(ACTIVE_IDS);
            synchronized (locks.get((int) (id % locks.size()))) {
                long value = writes.incrementAndGet();
                expected.put(id, value);
                switch (random.nextInt(10)) {
                    case 0 -> {
                        ingestor.delete(PointId.of(id));
                        expected.remove(id);
                    }
                    case 1 -> ingestor.add(Point.of(id).vector("other", 1).payload(Map.of("n", value)));
                    default ->
                        ingestor.add(id, new float[] {1}, ("{\"n\":" + value + "}").getBytes(StandardCharsets.UTF_8));
                }
            }
        }
    }
}
