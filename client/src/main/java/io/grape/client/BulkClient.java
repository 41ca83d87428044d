package io.grape.client;

import io.grape.client.bulk.PointBatch;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.WriteResult;
import io.grape.client.internal.call.CatalogClient;
import io.grape.client.internal.routing.FutureReply;
import io.grape.client.internal.routing.ReplyDecoder;
import io.grape.client.internal.routing.RequestRouter;
import io.grape.codecs.Operation;
import io.grape.codecs.PublishRequest;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/**
 * Bulk ingestion: writes points that are already encoded, without an object per point. {@link BatchIngestor} fills and
 * pipelines the batches itself.
 *
 * <p>Thread-safe. Obtain an instance from {@link GrapeClient#bulk}. The rules of that class apply.
 */
public final class BulkClient {
    private final RequestRouter router;

    BulkClient(RequestRouter router) {
        this.router = router;
    }

    /**
     * Inserts or replaces points. See {@link PointBatch} for what is atomic.
     *
     * @param batch the points to write; may be reused as soon as this method returns
     * @throws io.grape.codecs.GrapeException with {@code EMPTY_BATCH} or {@code DIMENSION_MISMATCH} if the batch is invalid, or
     *     {@code VERSION_MISMATCH} if a {@linkplain PointBatch#ifVersion condition} fails
     */
    public WriteResult upsert(CollectionInfo collection, PointBatch batch) {
        router.checkNotPollingThread();
        return FutureReply.await(upsertAsync(collection, batch));
    }

    /** Asynchronous version of {@link #upsert}. Retries can reorder concurrent writes. */
    public CompletableFuture<WriteResult> upsertAsync(CollectionInfo collection, PointBatch batch) {
        var reply = new FutureReply<>(Operation.UPSERT.replyTemplateId(), ReplyDecoder::upsert);
        router.upsert(collection, batch, reply);
        return reply;
    }

    /**
     * Returns the API for resumable loads, whose writes are deduplicated across application restarts.
     *
     * @throws IllegalStateException on a view of a shared client, which may renumber writes
     */
    public SequencedWrites sequenced() {
        if (router.credential() != null) {
            throw new IllegalStateException("a shared client has no sequenced writes; use GrapeClient.connect instead");
        }
        return new SequencedWrites(router);
    }

    /**
     * Pins the collections that the key covers at one instant during this call. Changes of the catalog wait meanwhile, for at most
     * two seconds, as do all writes if the cluster has several data groups.
     *
     * @throws io.grape.codecs.GrapeException with {@code COMPACTED} if a hold ended early; try again after a pause
     */
    public ClusterSnapshot snapshot() {
        return ClusterSnapshot.take(router);
    }

    /**
     * Reads one instant of a collection. If the reader's rows turn out not to show one, it is called again, a few times.
     *
     * @param reader receives the definition and the rows, and must not publish its result before this method returns
     */
    public <T> T atOneInstant(CollectionInfo collection, BiFunction<CollectionInfo, RowTransfer, T> reader) {
        return new CollectionInstant(router, collection, Retries.DEFAULT).read(reader);
    }

    /**
     * Returns a collection as it was at the start of a second.
     *
     * @throws io.grape.codecs.GrapeException with {@code BAD_REQUEST} if its {@linkplain CollectionClient#history history} lacks that time
     */
    public PastCollection atTime(CollectionInfo collection, Instant time) {
        return PastCollection.open(router, collection, time);
    }

    /** Returns the API with which backups read and write the stored form of a collection's points. */
    public RowTransfer rows(CollectionInfo collection) {
        return new RowTransfer(router, collection, range -> RowTransfer.exportLatest(router, collection, range));
    }

    /**
     * Gives a loaded collection its final name and aliases in one step. Requests by name reach either the previous
     * collection or this one. Idempotent.
     *
     * @param mayReplace whether to drop a collection that has the name and inherit its aliases, and to take
     *     {@code aliases} from other collections
     * @throws io.grape.codecs.GrapeException with {@code COLLECTION_EXISTS} if a name is in use and cannot be replaced
     */
    public CollectionInfo publish(CollectionInfo collection, String name, List<String> aliases, boolean mayReplace) {
        return new CatalogClient(router).publish(collection, new PublishRequest(name, aliases, mayReplace));
    }
}
