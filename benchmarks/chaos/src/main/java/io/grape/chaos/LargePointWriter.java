package io.grape.chaos;

import io.grape.client.GrapeClient;
import io.grape.client.bulk.PointBatch;
import io.grape.client.collection.CollectionInfo;
import io.grape.testbed.RandomPayload;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Writes ledger points with large payloads, for faults that need a high data volume. Thread-safe.
 *
 * @param collection target collection
 * @param ledger points that were acknowledged or read, by id
 */
record LargePointWriter(CollectionInfo collection, Map<Long, ChaosClient.LedgerEntry> ledger) {
    private static final byte[] PAYLOAD = RandomPayload.ofLength(60_000, new SplittableRandom(1));

    LargePointWriter(CollectionInfo collection) {
        this(collection, new ConcurrentHashMap<>());
    }

    /** Writes an (id, value) point and adds it to the ledger once acknowledged. Failed writes are not verified. */
    CompletableFuture<?> write(GrapeClient client, Map.Entry<Long, Integer> point) {
        long id = point.getKey();
        int value = point.getValue();
        PointBatch batch = new PointBatch(ChaosClient.DIMENSION).add(id, ChaosClient.vector(value), PAYLOAD);
        return client.bulk()
                .upsertAsync(collection, batch)
                .thenAccept(result -> ledger.put(
                        id, new ChaosClient.LedgerEntry(result.position().index(), value)));
    }
}
