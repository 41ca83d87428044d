package io.grape.benchmarks.replication;

import io.grape.client.CallbackClient;
import io.grape.client.ClientConfig;
import io.grape.client.CollectionInfo;
import io.grape.client.GrapeClient;
import io.grape.client.PointBatch;
import io.grape.client.WriteCallback;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.schema.Metric;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.agrona.concurrent.ManyToManyConcurrentArrayQueue;

/**
 * Grape client. Sends each entry through the full write path as a single-point upsert whose vector has the entry
 * size. Entries are acknowledged after commit and apply. Point ids wrap around to keep the collection small.
 */
final class GrapeLogClient implements LogClient {
    static final int ID_COUNT = 8192;

    /** Long enough for the members to start on a busy machine. */
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(90);

    private final GrapeClient client;
    private final CallbackClient callbacks;
    private final CommitListener listener;
    private final ManyToManyConcurrentArrayQueue<PooledCallback> callbackPool =
            new ManyToManyConcurrentArrayQueue<>(2 * ClientConfig.MAX_IN_FLIGHT_LIMIT);
    private final Map<Integer, CollectionInfo> collections = new HashMap<>();

    private CollectionInfo collection;
    private PointBatch batch;
    private float[] vector;

    /** Holds the correlation id of one in-flight entry and returns to the pool on completion. */
    private final class PooledCallback implements WriteCallback {
        private volatile long correlationId;

        @Override
        public void onWritten(int groupId, long index, int changed, boolean duplicate) {
            listener.onCommit(correlationId);
            callbackPool.offer(this);
        }

        @Override
        public void onError(ErrorCode code, String text) {
            listener.onFailure(correlationId, code + ": " + text);
            callbackPool.offer(this);
        }
    }

    GrapeLogClient(List<String> endpoints, String idleStrategy, CommitListener listener) {
        this.listener = listener;
        this.client = GrapeClient.connect(ClientConfig.builder()
                .endpoints(endpoints)
                .idleStrategy(idleStrategy)
                .connectTimeout(CONNECT_TIMEOUT)
                .requestTimeout(CONNECT_TIMEOUT)
                .maxInFlight(ClientConfig.MAX_IN_FLIGHT_LIMIT)
                .build());
        this.callbacks = client.callbacks(Duration.ofSeconds(10));
        for (int i = 0; i < callbackPool.capacity(); i++) {
            callbackPool.offer(new PooledCallback());
        }
        setEntryBytes(Float.BYTES);
    }

    @Override
    public void setEntryBytes(int bytes) {
        int dimension = Math.max(1, bytes / Float.BYTES);
        collection = collections.computeIfAbsent(
                dimension, _ -> client.createCollection("replication-" + dimension, dimension, Metric.DOT));
        batch = new PointBatch(dimension);
        vector = new float[dimension];
    }

    @Override
    public boolean offer(long correlationId) {
        PooledCallback callback = callbackPool.poll();
        if (callback == null) {
            return false;
        }
        callback.correlationId = correlationId;
        vector[0] = correlationId;
        batch.clear();
        batch.add(correlationId % ID_COUNT, vector);
        if (callbacks.upsert(collection, batch, callback)) {
            return true;
        }
        callbackPool.offer(callback);
        return false;
    }

    @Override
    public int poll() {
        return 0;
    }

    @Override
    public void close() {
        client.close();
    }
}
