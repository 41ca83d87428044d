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
 * What is asked of a whole collection, of one group at a time, without waiting and without garbage.
 *
 * <p>Where points are spread over several groups, the caller asks each of {@link GrapeClient#groupIds} and puts the answers together
 * as it needs them; {@link CollectionClient} does so for those who wait or use futures. Any thread may call; each method returns false,
 * and does nothing, when all places for requests in flight are taken. Obtained from {@link CallbackClient#group}; made once and kept.
 */
public final class GroupCallbacks {
    private final RequestRouter router;
    private final CollectionInfo collection;
    private final int groupId;
    private final Pool<CountCursor> counts;
    private final Pool<PointCursor> pages;
    private final Pool<BatchHitCursor> batches;
    private final Pool<ChangeCursor> feeds;

    GroupCallbacks(RequestRouter router, CollectionInfo collection, int groupId, int maxInFlight) {
        this.router = router;
        this.collection = Objects.requireNonNull(collection, "collection");
        this.groupId = groupId;
        this.counts = new Pool<>(maxInFlight, CountReplyDecoder.TEMPLATE_ID, CountCursor::new, CountCursor::wrap);
        this.pages = new Pool<>(maxInFlight, GetReplyDecoder.TEMPLATE_ID, PointCursor::new, PointCursor::wrap);
        this.batches = new Pool<>(
                maxInFlight, SearchBatchReplyDecoder.TEMPLATE_ID, BatchHitCursor::new, BatchHitCursor::wrap);
        this.feeds =
                new Pool<>(maxInFlight, ChangesReplyDecoder.TEMPLATE_ID, ChangeCursor::new, ChangeCursor::wrap);
    }

    /** Replies of one kind that are free. */
    private static final class Pool<C> {
        private final ManyToManyConcurrentArrayQueue<CursorReply<C>> spare;
        private final int templateId;
        private final Supplier<C> cursors;
        private final CursorReply.Wrapping<C> wrapping;

        Pool(int inFlight, int templateId, Supplier<C> cursors, CursorReply.Wrapping<C> wrapping) {
            this.spare = new ManyToManyConcurrentArrayQueue<>(Math.max(2, inFlight));
            this.templateId = templateId;
            this.cursors = cursors;
            this.wrapping = wrapping;
        }

        @HotPath
        CursorReply<C> take(ReplyCallback<C> callback) {
            @Nullable CursorReply<C> reply = spare.poll();
            return (reply == null ? another() : reply).forCallback(callback);
        }

        private CursorReply<C> another() {
            return new CursorReply<>(spare, templateId, cursors.get(), wrapping);
        }
    }

    /** Counts the live points of the group. */
    @HotPath
    public boolean count(Consistency consistency, ReplyCallback<CountCursor> callback) {
        return send(router.request().count(collection).at(consistency), counts, callback);
    }

    /**
     * Reads the group's next page of points by ascending unsigned id.
     *
     * @param place       where the scroll stands; it has moved on when the callback is called
     * @param limit       most points
     * @param withVectors return vectors and payloads too
     * @param consistency how new the moment must be; only the first page asks for it
     * @param callback    hears the outcome; keep it with the place
     */
    @HotPath
    public boolean scroll(
            ScrollPlace place, int limit, boolean withVectors, Consistency consistency, ScrollCallback callback) {
        ClientRequest request = router.request()
                .scroll(collection, limit, withVectors, place.moment(), place.afterMost(), place.afterLeast())
                .at(consistency);
        callback.place = place;
        // Later pages read the first page's snapshot, which any replica has once it has applied that page's index.
        return send(place.isStart() ? request : request.atLeast(place.index()), pages, callback);
    }

    /** Hears a page of a scroll; to be extended by the caller. */
    public abstract static class ScrollCallback implements ReplyCallback<PointCursor> {
        private @Nullable ScrollPlace place;

        /** Makes one. */
        protected ScrollCallback() {}

        /** A page; the place stands behind it already. */
        protected abstract void onPage(PointCursor page);

        @Override
        @HotPath
        public final void onReply(PointCursor page) {
            ScrollPlace current = place;
            if (current != null) {
                current.pass(page);
            }
            onPage(page);
        }
    }

    /**
     * Finds the group's k nearest points to each of several queries.
     *
     * @param queries components of each, copied before this returns
     */
    @HotPath
    public boolean searchBatch(
            float[][] queries,
            int k,
            SearchOptions options,
            Consistency consistency,
            ReplyCallback<BatchHitCursor> callback) {
        ClientRequest request = router.request().searchBatch(collection, queries, k, options);
        return send(request.at(consistency), batches, callback);
    }

    /**
     * Reads what was written to the group, in all its collections, from an index of its log on.
     *
     * @param fromIndex first entry wanted, at least 1
     */
    @HotPath
    public boolean changes(long fromIndex, ReplyCallback<ChangeCursor> callback) {
        return send(router.request().readChanges(groupId, fromIndex), feeds, callback);
    }

    /**
     * Gives the collection another name. The bytes of the name are made anew: this is not done often.
     *
     * @param name that no other collection has
     */
    public boolean rename(String name, WriteCallback callback) {
        Objects.requireNonNull(callback, "callback");
        CallbackReply reply = new CallbackReply(new ManyToManyConcurrentArrayQueue<>(2)).forWrite(callback);
        return router.send(router.request().renameCollection(collection, name), reply);
    }

    @HotPath
    private <C> boolean send(ClientRequest request, Pool<C> pool, ReplyCallback<C> callback) {
        CursorReply<C> reply = pool.take(Objects.requireNonNull(callback, "callback"));
        boolean isSent = router.send(request.toGroup(groupId), reply);
        if (!isSent) {
            reply.giveBack();
        }
        return isSent;
    }
}
