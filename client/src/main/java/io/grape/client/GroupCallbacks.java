package io.grape.client;

import io.grape.client.session.ClientCore;
import io.grape.client.session.RequestSlot;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ChangesReplyDecoder;
import io.grape.codecs.sbe.CountReplyDecoder;
import io.grape.codecs.sbe.ErrorCode;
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
    private static final int METADATA = 0;
    private static final Consistency AT_PLACE = new Consistency(Consistency.Kind.AT_LEAST_POSITION, 0);

    private final ClientCore core;
    private final CollectionRequests[] encoders;
    private final CollectionInfo collection;
    private final int groupId;
    private final long timeoutNs;
    private final Pool<CountCursor> counts;
    private final Pool<PointCursor> pages;
    private final Pool<BatchHitCursor> batches;
    private final Pool<ChangeCursor> feeds;

    GroupCallbacks(ClientCore core, CollectionInfo collection, int groupId, long timeoutNs) {
        this.core = core;
        this.collection = Objects.requireNonNull(collection, "collection");
        this.groupId = groupId;
        this.timeoutNs = timeoutNs;
        this.encoders = new CollectionRequests[core.maxInFlight()];
        for (int i = 0; i < encoders.length; i++) {
            encoders[i] = new CollectionRequests();
        }
        this.counts = new Pool<>(encoders.length, CountReplyDecoder.TEMPLATE_ID, CountCursor::new, CountCursor::wrap);
        this.pages = new Pool<>(encoders.length, GetReplyDecoder.TEMPLATE_ID, PointCursor::new, PointCursor::wrap);
        this.batches = new Pool<>(
                encoders.length, SearchBatchReplyDecoder.TEMPLATE_ID, BatchHitCursor::new, BatchHitCursor::wrap);
        this.feeds =
                new Pool<>(encoders.length, ChangesReplyDecoder.TEMPLATE_ID, ChangeCursor::new, ChangeCursor::wrap);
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
        Objects.requireNonNull(callback, "callback");
        Objects.requireNonNull(consistency, "consistency");
        RequestSlot slot = core.tryAcquire();
        if (slot == null) {
            return false;
        }
        int length = encoders[slot.index()].count(
                slot.buffer(), collection.id(), consistency, consistency.minPosition(groupId));
        core.submit(slot, length, false, target(consistency), groupId, counts.take(callback), timeoutNs);
        return true;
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
        RequestChecks.count(limit, core.maxBatchPoints());
        Objects.requireNonNull(consistency, "consistency");
        callback.place = place;
        RequestSlot slot = core.tryAcquire();
        if (slot == null) {
            return false;
        }
        // The following pages are of the first one's moment, which another replica reaches by its index.
        Consistency asked = place.isStart() ? consistency : AT_PLACE;
        long minPosition = place.isStart() ? consistency.minPosition(groupId) : place.index();
        CollectionRequests encoder = encoders[slot.index()];
        encoder.scroll(slot.buffer(), collection.id(), place.isStart(), limit, withVectors, asked, minPosition);
        int length = encoder.scrollFrom(place.moment(), place.afterMost(), place.afterLeast());
        core.submit(slot, length, false, target(asked), groupId, pages.take(callback), timeoutNs);
        return true;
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
        Objects.requireNonNull(callback, "callback");
        Objects.requireNonNull(consistency, "consistency");
        RequestChecks.count(queries.length, core.maxBatchPoints());
        RequestChecks.options(options);
        for (int i = 0; i < queries.length; i++) {
            RequestChecks.dimension("The query", queries[i].length, collection);
        }
        RequestSlot slot = core.tryAcquire();
        if (slot == null) {
            return false;
        }
        int length = encoders[slot.index()].searchBatch(
                slot.buffer(), collection, queries, k, options, consistency, consistency.minPosition(groupId));
        if (length > core.maxMessageLength()) {
            core.abandon(slot);
            throw tooLong(length);
        }
        core.submit(slot, length, false, target(consistency), groupId, batches.take(callback), timeoutNs);
        return true;
    }

    private GrapeException tooLong(int length) {
        return new GrapeException(
                ErrorCode.MESSAGE_TOO_LARGE,
                "The request takes " + length + " bytes and the nodes accept " + core.maxMessageLength() + ".");
    }

    /**
     * Reads what was written to the group, in all its collections, from an index of its log on.
     *
     * @param fromIndex first entry wanted, at least 1
     */
    @HotPath
    public boolean changes(long fromIndex, ReplyCallback<ChangeCursor> callback) {
        Objects.requireNonNull(callback, "callback");
        RequestSlot slot = core.tryAcquire();
        if (slot == null) {
            return false;
        }
        int length = encoders[slot.index()].changes(slot.buffer(), groupId, fromIndex, ChangeFeed.PAGE_BYTES);
        core.submit(slot, length, false, RequestSlot.ANY_NODE, groupId, feeds.take(callback), timeoutNs);
        return true;
    }

    /**
     * Gives the collection another name. The bytes of the name are made anew: this is not done often.
     *
     * @param name that no other collection has
     */
    public boolean rename(String name, WriteCallback callback) {
        Objects.requireNonNull(callback, "callback");
        Objects.requireNonNull(name, "name");
        RequestSlot slot = core.tryAcquire();
        if (slot == null) {
            return false;
        }
        int length = encoders[slot.index()].rename(slot.buffer(), collection.id(), name);
        CallbackReply reply = new CallbackReply(new ManyToManyConcurrentArrayQueue<>(2)).forWrite(callback);
        core.submit(slot, length, true, RequestSlot.LEADER, METADATA, reply, timeoutNs);
        return true;
    }

    @HotPath
    private static int target(Consistency consistency) {
        return CallbackClient.target(consistency);
    }
}
