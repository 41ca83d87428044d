package io.grape.client;

import io.grape.codecs.GrapeException;
import io.grape.shards.ShardTable;
import java.util.concurrent.CompletableFuture;

/**
 * Writes with caller-assigned sequence numbers, for exactly-once semantics across application restarts.
 *
 * <p>After a crash, the application replays its unconfirmed writes with the same {@link ClientConfig#clientId()} and
 * sequence numbers. For a write that it has already applied, the cluster returns the original outcome. The
 * application must follow these rules:
 *
 * <ul>
 *   <li>Call {@link GrapeClient#acknowledgeThrough} before the first write, and stay within
 *       {@value ClientConfig#MAX_IN_FLIGHT_LIMIT} of the acknowledged sequence number.
 *   <li>Use increasing sequence numbers. Gaps are allowed.
 *   <li>Never reuse a sequence number for a different write.
 *   <li>Limit each write to points of one Raft group, according to {@link #table}.
 *   <li>Do not use the same client for any other writes.
 * </ul>
 *
 * <p>Not thread-safe. Obtain an instance from {@link GrapeClient#sequenced}.
 */
public final class SequencedWrites {
    private final RequestRouter router;

    SequencedWrites(RequestRouter router) {
        this.router = router;
    }

    /** Returns the latest known shard table, for partitioning points by group. */
    public ShardTable table() {
        return router.table();
    }

    /**
     * Inserts or replaces points of one group atomically.
     *
     * <p>The future fails with {@code SEQUENCE_OUT_OF_WINDOW} if the sequence number is out of range. It fails with
     * {@code NOT_OWNER} if a migration has spread the points over several groups, or has caused the group to reject
     * this sequence number permanently. After {@code NOT_OWNER}, nothing has been written: partition the points again
     * and use new sequence numbers.
     *
     * @param collection the target collection
     * @param batch the points to write; may be reused as soon as this method returns
     * @param sequence a number greater than every sequence number that this client instance has used
     * @return a future that completes when the write is committed
     * @throws GrapeException with {@code NOT_OWNER} if the points belong to several groups, or another code if the
     *     batch is invalid; nothing is sent
     */
    public CompletableFuture<WriteResult> upsertAsync(CollectionInfo collection, PointBatch batch, long sequence) {
        return router.callSequenced(router.request().upsert(collection, batch), sequence);
    }

    /**
     * Deletes points of one group atomically. Ids that do not exist are ignored. Fails in the same ways as
     * {@link #upsertAsync}.
     *
     * @param collection the target collection
     * @param ids at least one unsigned numeric id; copied
     * @param sequence a number greater than every sequence number that this client instance has used
     * @return a future that completes when the write is committed
     */
    public CompletableFuture<WriteResult> deleteAsync(CollectionInfo collection, long[] ids, long sequence) {
        return router.callSequenced(router.request().delete(collection, null, ids, null), sequence);
    }
}
