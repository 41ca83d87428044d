package io.grape.client;

import io.grape.codecs.sbe.ChangesReplyDecoder;
import io.grape.codecs.sbe.CountReplyDecoder;
import io.grape.codecs.sbe.GetReplyDecoder;
import io.grape.codecs.sbe.SearchBatchReplyDecoder;
import io.grape.platform.HotPath;
import java.util.Objects;
import java.util.function.Supplier;
import org.agrona.concurrent.ManyToManyConcurrentArrayQueue;
import org.jspecify.annotations.Nullable;

/**
 * Non-blocking counts, scrolls, batch searches and change feeds on a single Raft group. Successful reads allocate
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
    private final ReplyPool<CountCursor> countPool;
    private final ReplyPool<PointCursor> scrollPool;
    private final ReplyPool<BatchHitCursor> searchBatchPool;
    private final ReplyPool<ChangeCursor> changesPool;

    GroupCallbacks(RequestRouter router, CollectionInfo collection, int groupId, int maxInFlight) {
        this.router = router;
        this.collection = Objects.requireNonNull(collection, "collection");
        this.groupId = groupId;
        this.countPool =
                new ReplyPool<>(maxInFlight, CountReplyDecoder.TEMPLATE_ID, CountCursor::new, CountCursor::wrap);
        this.scrollPool =
                new ReplyPool<>(maxInFlight, GetReplyDecoder.TEMPLATE_ID, PointCursor::new, PointCursor::wrap);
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
     * Counts the collection's points in this group.
     *
     * @param consistency consistency level of the read
     * @param callback receives the outcome
     * @return {@code true} if the request was submitted, or {@code false} if too few request slots are free
     */
    @HotPath
    public boolean count(Consistency consistency, ReplyCallback<CountCursor> callback) {
        return send(router.request().count(collection).withConsistency(consistency), countPool, callback);
    }

    /**
     * Reads this group's next page of points, in ascending unsigned id order. All pages of a scroll come from the
     * same snapshot. Concurrent scrolls each need their own offset and callback.
     *
     * @param offset the scroll's position, which is advanced before the callback is invoked
     * @param limit maximum number of points, 1 to {@link GrapeClient#maxBatchPoints()}
     * @param withVectors whether to include vectors and payloads
     * @param consistency consistency level of the snapshot; applies only to the first page
     * @param callback receives the outcome
     * @return {@code true} if the request was submitted, or {@code false} if too few request slots are free
     */
    @HotPath
    public boolean scroll(
            ScrollOffset offset, int limit, boolean withVectors, Consistency consistency, ScrollCallback callback) {
        ClientRequest request = router.request()
                .scroll(
                        collection,
                        limit,
                        withVectors,
                        offset.snapshotSequence(),
                        offset.afterIdHigh(),
                        offset.afterIdLow())
                .withConsistency(consistency);
        callback.offset = offset;
        // Later pages read the first page's snapshot, which any replica has once it has applied that page's index.
        return send(offset.isStart() ? request : request.atLeast(offset.index()), scrollPool, callback);
    }

    /**
     * Receives the pages of a scroll and advances its {@link ScrollOffset}. Methods are called on the client's polling
     * thread and must not block.
     */
    public abstract static class ScrollCallback implements ReplyCallback<PointCursor> {
        private @Nullable ScrollOffset offset;

        /** Constructor for subclasses. */
        protected ScrollCallback() {}

        /**
         * Called for each page, after the scroll's offset has advanced past it.
         *
         * @param page the page's points; valid only during this call
         */
        protected abstract void onPage(PointCursor page);

        @Override
        @HotPath
        public final void onReply(PointCursor page) {
            ScrollOffset current = offset;
            if (current != null) {
                current.advancePast(page);
            }
            onPage(page);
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
