package io.grape.benchmarks.replication;

import io.grape.benchmarks.harness.CallbackFuture;
import io.grape.client.CallbackClient;
import io.grape.client.ClientConfig;
import io.grape.client.GrapeClient;
import io.grape.client.bulk.PointBatch;
import io.grape.client.collection.CollectionInfo;
import io.grape.model.schema.Metric;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Grape client. Sends each entry through the full write path as a single-point upsert whose vector has the entry
 * size. Entries are acknowledged after commit and apply. Every point is new, so the id map keeps growing.
 */
final class GrapeLogClient implements LogClient {

    /** Long enough for the members to start on a busy machine. */
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(90);

    private final GrapeClient client;
    private final CallbackClient callbacks;
    private final Map<Integer, CollectionInfo> collections = new HashMap<>();

    private CollectionInfo collection;
    private PointBatch batch;
    private float[] vector;

    GrapeLogClient(List<String> endpoints, String idleStrategy) {
        this.client = GrapeClient.connect(ClientConfig.builder()
                .endpoints(endpoints)
                .idleStrategy(idleStrategy)
                .connectTimeout(CONNECT_TIMEOUT)
                .requestTimeout(CONNECT_TIMEOUT)
                .maxInFlight(ClientConfig.MAX_IN_FLIGHT_LIMIT)
                .build());
        this.callbacks = client.callbacks(Duration.ofSeconds(10));
    }

    @Override
    public void setEntryBytes(int bytes) {
        int dimension = Math.max(1, bytes / Float.BYTES);
        collection = collections.computeIfAbsent(
                dimension,
                _ -> client.createCollection("replication-" + dimension, dimension, Metric.DOT)
                        .info());
        batch = new PointBatch(dimension);
        vector = new float[dimension];
    }

    @Override
    public CompletableFuture<?> append(long number) {
        vector[0] = (float) number;
        batch.clear();
        batch.add(number, vector);
        return CallbackFuture.send(reply -> callbacks.upsert(collection, batch, reply));
    }

    @Override
    public void close() {
        client.close();
    }
}
