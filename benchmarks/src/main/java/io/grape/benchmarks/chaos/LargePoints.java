package io.grape.benchmarks.chaos;

import io.grape.client.CollectionInfo;
import io.grape.client.GrapeClient;
import io.grape.client.PointBatch;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Points with long payloads, each written once, for faults that need many bytes. Any thread.
 *
 * @param collection that they are written to
 * @param ledger     those that were acknowledged or seen, by id
 */
record LargePoints(CollectionInfo collection, Map<Long, ChaosClient.Kept> ledger) {
    private static final int PAYLOAD_BYTES = 60_000;

    LargePoints(CollectionInfo collection) {
        this(collection, new ConcurrentHashMap<>());
    }

    /** Writes a point, given by id and value. One that fails stays out of the ledger, and nothing is asked of it. */
    CompletableFuture<?> write(GrapeClient client, Map.Entry<Long, Integer> point) {
        long id = point.getKey();
        int value = point.getValue();
        PointBatch batch =
                new PointBatch(ChaosClient.DIMENSION).add(id, ChaosClient.vector(value), new byte[PAYLOAD_BYTES]);
        return client.upsertAsync(collection, batch)
                .thenAccept(result ->
                        ledger.put(id, new ChaosClient.Kept(result.position().index(), value)));
    }
}
