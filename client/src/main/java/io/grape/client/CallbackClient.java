package io.grape.client;

import io.grape.client.session.ClientCore;
import io.grape.platform.HotPath;
import java.util.Objects;
import org.agrona.concurrent.ManyToManyConcurrentArrayQueue;
import org.jspecify.annotations.Nullable;

/**
 * The client without waiting and without garbage: requests are encoded in place, and outcomes come to callbacks.
 *
 * <p>Any thread may call. Each method returns false, and does nothing, when all places for requests in flight are
 * taken: that is the back-pressure, and what to do about it is the caller's choice. Each callback is called exactly
 * once, on the polling thread, also at the deadline and when the client is closed, unless it says that it is cancelled. In steady state neither side
 * allocates, refusals apart. Obtained from {@link GrapeClient#callbacks}; it shares that client and needs no closing.
 */
public final class CallbackClient {
    /** More than are in flight: one more may be between its outcome and its return. */
    private static final int SPARE_REPLIES = 64;

    private final int maxInFlight;
    private final RequestRouter router;
    private final ManyToManyConcurrentArrayQueue<CallbackReply> spare;

    CallbackClient(ClientCore core, long timeoutNs) {
        this.maxInFlight = core.maxInFlight();
        this.router = new RequestRouter(core, false, timeoutNs);
        int count = maxInFlight + SPARE_REPLIES;
        this.spare = new ManyToManyConcurrentArrayQueue<>(count);
        for (int i = 0; i < count; i++) {
            spare.offer(new CallbackReply(spare));
        }
    }

    /**
     * Inserts or replaces points: all of the batch or none of it.
     *
     * @param collection where
     * @param batch      copied before this returns
     * @param callback   hears the outcome
     * @return false if there is no free place
     * @throws io.grape.codecs.GrapeException what no node would accept, before anything is sent
     */
    @HotPath
    public boolean upsert(CollectionInfo collection, PointBatch batch, WriteCallback callback) {
        Objects.requireNonNull(callback, "callback");
        return send(router.request().upsert(collection, batch), reply().forWrite(callback));
    }

    /**
     * Removes points; an absent one is not an error.
     *
     * @param collection where
     * @param ids        numeric ids, copied before this returns
     * @param callback   hears the outcome
     * @return false if there is no free place
     */
    @HotPath
    public boolean delete(CollectionInfo collection, long[] ids, WriteCallback callback) {
        Objects.requireNonNull(callback, "callback");
        return send(router.request().delete(collection, null, ids, null), reply().forWrite(callback));
    }

    /**
     * Removes points if all of them have the expected versions; VERSION_MISMATCH otherwise.
     *
     * @param collection       where
     * @param ids              numeric ids, copied before this returns
     * @param expectedVersions of each, as a read returned it, or {@link PointBatch#ANY_VERSION}
     * @param callback         hears the outcome
     * @return false if there is no free place
     */
    @HotPath
    public boolean deleteIf(CollectionInfo collection, long[] ids, long[] expectedVersions, WriteCallback callback) {
        RequestChecks.expectedVersions(ids, expectedVersions);
        Objects.requireNonNull(callback, "callback");
        return send(router.request().delete(collection, null, ids, expectedVersions), reply().forWrite(callback));
    }

    /**
     * Finds the k nearest points.
     *
     * @param collection  where
     * @param query       components of the query, copied before this returns
     * @param k           how many
     * @param consistency how new the answer must be
     * @param callback    hears the outcome
     * @return false if there is no free place
     */
    @HotPath
    public boolean search(
            CollectionInfo collection, float[] query, int k, Consistency consistency, SearchCallback callback) {
        return search(collection, query, k, consistency, SearchOptions.DEFAULT, callback);
    }

    /** The same, as the options say. */
    @HotPath
    public boolean search(
            CollectionInfo collection,
            float[] query,
            int k,
            Consistency consistency,
            SearchOptions options,
            SearchCallback callback) {
        Objects.requireNonNull(callback, "callback");
        ClientRequest request = router.request().search(collection, query, k, options);
        return send(request.at(consistency), reply().forSearch(callback));
    }

    /**
     * Reads points by id.
     *
     * @param collection  where
     * @param ids         numeric ids, copied before this returns
     * @param withVectors return vectors and payloads too
     * @param consistency how new the answer must be
     * @param callback    hears the outcome
     * @return false if there is no free place
     */
    @HotPath
    public boolean get(
            CollectionInfo collection, long[] ids, boolean withVectors, Consistency consistency, GetCallback callback) {
        Objects.requireNonNull(callback, "callback");
        ClientRequest request = router.request().get(collection, null, ids, withVectors);
        return send(request.at(consistency), reply().forGet(callback));
    }

    /**
     * Returns what is asked of a whole collection, of one group at a time: count, scroll, several searches at once, changes, another
     * name. Made once and kept: it pools a reply cursor for each request in flight.
     *
     * @param groupId one of {@link GrapeClient#groupIds}
     */
    public GroupCallbacks group(CollectionInfo collection, int groupId) {
        return new GroupCallbacks(router, collection, groupId, maxInFlight);
    }

    @HotPath
    private boolean send(ClientRequest request, CallbackReply reply) {
        boolean isSent = router.send(request, reply);
        if (!isSent) {
            reply.giveBack();
        }
        return isSent;
    }

    private CallbackReply reply() {
        @Nullable CallbackReply reply = spare.poll();
        return reply == null ? new CallbackReply(spare) : reply;
    }
}
