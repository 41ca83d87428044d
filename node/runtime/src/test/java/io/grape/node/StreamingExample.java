package io.grape.node;

import io.grape.client.BatchIngestor;
import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.collection.WriteResult;
import io.grape.codecs.GrapeException;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.Vector;
import io.grape.model.key.ShardKey;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Metric;
import io.grape.model.schema.Sharding;
import io.grape.model.schema.VectorSpec;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.UUID;

/** The examples in docs/how-to/streaming.md. A test runs them and checks that the page matches the code between the markers. */
@SuppressWarnings("FutureReturnValueIgnored") // Closing an ingestor reports any failure.
final class StreamingExample {
    private StreamingExample() {}

    static void stream(GrapeClient client) {
        // PAGE begins
        CollectionClient films = client.createCollection("films", 3, Metric.COSINE);
        try (BatchIngestor ingestor = new BatchIngestor(client, films.info())) {
            ingestor.add(Point.of(1, new float[] {0.9f, 0.1f, 0f}, Map.of("title", "Alien")));
            ingestor.add(Point.of(2, new float[] {0f, 1f, 0f}, Map.of("title", "Heat")));
            ingestor.delete(PointId.of(2));
        } // Waits for every write, and throws if one has failed.
        // PAGE ends
    }

    static void streamDocuments(GrapeClient client) {
        // PAGE begins
        CollectionSchema schema = CollectionSchema.empty()
                .withVector("meaning", VectorSpec.dense(2, Metric.COSINE))
                .withVector("tokens", VectorSpec.multi(2, Metric.DOT))
                .withVector("words", VectorSpec.bm25())
                .sharding(Sharding.BY_KEY);
        CollectionClient notes = client.createCollection("notes", schema);
        ShardKey tenant = ShardKey.of("acme");
        notes.createShardKey(tenant);

        try (BatchIngestor ingestor = new BatchIngestor(client, notes.info())) {
            Point note = Point.of(UUID.randomUUID())
                    .vector("meaning", 0.2f, 0.7f)
                    .vector("tokens", Vector.multi(new float[] {1, 0}, new float[] {0, 1}))
                    .vector("words", Vector.text("a quiet place"));
            ingestor.add(tenant, note).whenComplete((result, error) -> {
                System.out.println(note.id() + (error == null ? " is stored" : " failed: " + error));
            });
        }
        // PAGE ends
    }

    static void streamWithoutAllocating(GrapeClient client, CollectionClient films) {
        // PAGE begins
        var listener = new BatchIngestor.Listener() {
            @Override
            public void onAcknowledged(long[] ids, int count, WriteResult result) {}

            @Override
            public void onFailed(long[] ids, int count, GrapeException error) {
                System.err.println(Arrays.toString(Arrays.copyOf(ids, count)) + ": " + error.getMessage());
            }
        };
        try (BatchIngestor ingestor = BatchIngestor.builder(client, films.info())
                .linger(Duration.ofMillis(1))
                .maxBufferedBytes(8 << 20)
                .listener(listener)
                .build()) {
            float[] vector = {1, 0, 0};
            byte[] payload = "{\"source\":\"feed\"}".getBytes(StandardCharsets.UTF_8);
            for (long id = 100; id < 1100; id++) {
                vector[1] = id;
                ingestor.add(id, vector, payload);
            }
        }
        // PAGE ends
    }
}
