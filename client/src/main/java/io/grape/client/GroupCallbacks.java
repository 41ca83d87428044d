package io.grape.client;

import io.grape.codecs.sbe.ChangesReplyDecoder;
import io.grape.codecs.sbe.SearchBatchReplyDecoder;
import io.grape.platform.HotPath;
import java.util.Objects;
import java.util.function.Supplier;
import org.agrona.concurrent.ManyToManyConcurrentArrayQueue;
import org.jspecify.annotations.Nullable;

/**
 * Non-blocking batch searches and change feeds on a single Raft group. Successful reads allocate
 * nothing in steady state.
 *
 * <p>To cover a whole collection, query each of {@link GrapeClient#groupIds} and merge the results, or use
 * {@link CollectionClient}, which does that and also accounts for shard migrations. The backpressure and callback
 * rules of {@link CallbackClient} apply.
 *
 * <p>Thread-safe. Obtain an instance from {@link CallbackClient#group} and reuse it.
 */
public final class GroupCallbacks {
    private final RequestRouter router;
    private final CollectionInfo collection;
    private final int groupId;
    private final ReplyPool<BatchHitCursor> searchBatchPool;
    private final ReplyPool<ChangeCursor> changesPool;

    GroupCallbacks(RequestRouter router, CollectionInfo collection, int groupId, int maxInFlight) {
        this.router = router;
        this.collection = Objects.requireNonNull(collection, "collection");
        this.groupId = groupId;
        this.searchBatchPool = new ReplyPool<>(
                maxInFlight, SearchBatchReplyDecoder.TEMPLATE_ID, BatchHitCursor::new, BatchHitCursor::wrap);
        this.changesPool =
                new ReplyPool<>(maxInFlight, ChangesReplyDecoder.TEMPLATE_ID, ChangeCursor::new, ChangeCursor::wrap);
    }

    /** A pool of reply handlers for one reply type, filled on demand. */
    private static final class ReplyPool<C> {
        private final ManyToManyConcurrentArrayQueue<CursorReply<C>> freeList;
        private final int templateId;
        private final Supplier<C> cursorFactory;
        private final CursorReply.CursorWrapper<C> wrapper;

        ReplyPool(int capacity, int templateId, Supplier<C> cursorFactory, CursorReply.CursorWrapper<C> wrapper) {
            this.freeList = new ManyToManyConcurrentArrayQueue<>(Math.max(2, capacity));
            this.templateId = templateId;
            this.cursorFactory = cursorFactory;
            this.wrapper = wrapper;
        }

        @HotPath
        CursorReply<C> acquire(ReplyCallback<C> callback) {
            @Nullable CursorReply<C> reply = freeList.poll();
            return (reply == null ? newReply() : reply).forCallback(callback);
        }

        private CursorReply<C> newReply() {
            return new CursorReply<>(freeList, templateId, cursorFactory.get(), wrapper);
        }
    }

    /**
     * Finds this group's {@code k} nearest points to each of several queries.
     *
     * @param queries vectors with the collection's dimension; copied
     * @param k maximum number of hits per query
     * @param options search options, applied to every query
     * @param consistency consistency level of the read
     * @param callback receives the outcome
     * @return {@code true} if the request was submitted, or {@code false} if too few request slots are free
     */
    @HotPath
    public boolean searchBatch(
            float[][] queries,
            int k,
            SearchOptions options,
            Consistency consistency,
            ReplyCallback<BatchHitCursor> callback) {
        ClientRequest request = router.request().searchBatch(collection, queries, k, options);
        return send(request.withConsistency(consistency), searchBatchPool, callback);
    }

    /**
     * Reads one page of this group's committed changes, across all collections.
     *
     * @param fromIndex first log index to read, at least 1
     * @param callback receives the outcome
     * @return {@code true} if the request was submitted, or {@code false} if too few request slots are free
     */
    @HotPath
    public boolean changes(long fromIndex, ReplyCallback<ChangeCursor> callback) {
        return send(router.request().readChanges(groupId, fromIndex), changesPool, callback);
    }

    /**
     * Renames the collection throughout the cluster. Unlike the other methods, this one allocates.
     *
     * @param name an unused name of 1 to 128 characters from {@code a-z}, {@code 0-9}, {@code _} and {@code -}
     * @param callback receives the outcome
     * @return {@code true} if the request was submitted, or {@code false} if too few request slots are free
     */
    public boolean rename(String name, WriteCallback callback) {
        Objects.requireNonNull(callback, "callback");
        CallbackReply reply = new CallbackReply(new ManyToManyConcurrentArrayQueue<>(2)).forWrite(callback);
        return router.send(router.request().renameCollection(collection, name), reply);
    }

    @HotPath
    private <C> boolean send(ClientRequest request, ReplyPool<C> pool, ReplyCallback<C> callback) {
        CursorReply<C> reply = pool.acquire(Objects.requireNonNull(callback, "callback"));
        boolean isSent = router.send(request.toGroup(groupId), reply);
        if (!isSent) {
            reply.release();
        }
        return isSent;
    }
}
