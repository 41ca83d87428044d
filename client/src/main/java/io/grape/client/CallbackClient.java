package io.grape.client;

import io.grape.client.session.ClientCore;
import io.grape.client.session.Credential;
import io.grape.platform.HotPath;
import java.util.Objects;
import org.agrona.concurrent.ManyToManyConcurrentArrayQueue;
import org.jspecify.annotations.Nullable;

/**
 * A non-blocking, callback-based API for applications that are sensitive to latency or garbage collection.
 *
 * <p>Methods do not wait for a request slot. If too few of the {@link ClientConfig#maxInFlight()} slots are free,
 * they send nothing and return {@code false}; the caller decides whether to retry or to shed load. A request that
 * fails client-side validation throws {@link io.grape.codecs.GrapeException}. In both cases the callback is not
 * invoked.
 *
 * <p>Otherwise, the callback receives exactly one outcome on the polling thread, even if the request times out or the
 * client is closed, unless it is {@linkplain Cancellable cancelled}.
 *
 * <p>In steady state, a successful request allocates nothing, however many Raft groups it involves. Errors, retries
 * during a shard migration, and batches or results larger than {@link io.grape.codecs.MessageLimits#PART_BYTES} do allocate.
 *
 * <p>Thread-safe. Obtain an instance from {@link GrapeClient#callbacks} and reuse it. It shares that client's
 * resources and does not need to be closed.
 */
public final class CallbackClient {
    /** Headroom for handlers whose request has completed but that have not yet returned to the pool. */
    private static final int EXTRA_POOLED_REPLIES = 64;

    private final int maxInFlight;
    private final RequestRouter router;
    private final ManyToManyConcurrentArrayQueue<CallbackReply> freeList;

    CallbackClient(ClientCore core, long timeoutNs, @Nullable Credential credential) {
        this.maxInFlight = core.maxInFlight();
        this.router = new RequestRouter(core, false, timeoutNs).withCredential(credential);
        int count = maxInFlight + EXTRA_POOLED_REPLIES;
        this.freeList = new ManyToManyConcurrentArrayQueue<>(count);
        for (int i = 0; i < count; i++) {
            freeList.offer(new CallbackReply(freeList));
        }
    }

    /**
     * Inserts or replaces points. The write is atomic within each Raft group, but not across groups.
     *
     * @param collection the target collection
     * @param batch the points to write; may be reused as soon as this method returns
     * @param callback receives the outcome
     * @return {@code true} if the request was submitted, or {@code false} if too few request slots are free
     * @throws io.grape.codecs.GrapeException with {@code EMPTY_BATCH}, {@code DIMENSION_MISMATCH} or
     *     {@code BATCH_TOO_LARGE} if the batch is invalid
     */
    @HotPath
    public boolean upsert(CollectionInfo collection, PointBatch batch, WriteCallback callback) {
        Objects.requireNonNull(callback, "callback");
        return send(router.request().upsert(collection, batch), acquireReply().forWrite(callback));
    }

    /**
     * Deletes points. Ids that do not exist are ignored.
     *
     * @param collection the target collection
     * @param ids at least one unsigned numeric id; copied
     * @param callback receives the outcome
     * @return {@code true} if the request was submitted, or {@code false} if too few request slots are free
     */
    @HotPath
    public boolean delete(CollectionInfo collection, long[] ids, WriteCallback callback) {
        Objects.requireNonNull(callback, "callback");
        return send(
                router.request().delete(collection, null, ids, null),
                acquireReply().forWrite(callback));
    }

    /**
     * Deletes points if they have the expected versions, and fails with {@code VERSION_MISMATCH} otherwise. Each Raft
     * group evaluates its conditions independently; see {@link GrapeClient#deleteIf}.
     *
     * @param collection the target collection
     * @param ids at least one unsigned numeric id; copied
     * @param expectedVersions for each id, the version returned by a read, or {@link PointBatch#ANY_VERSION}
     * @param callback receives the outcome
     * @return {@code true} if the request was submitted, or {@code false} if too few request slots are free
     */
    @HotPath
    public boolean deleteIf(CollectionInfo collection, long[] ids, long[] expectedVersions, WriteCallback callback) {
        RequestValidator.checkExpectedVersions(ids, expectedVersions);
        Objects.requireNonNull(callback, "callback");
        return send(
                router.request().delete(collection, null, ids, expectedVersions),
                acquireReply().forWrite(callback));
    }

    /**
     * Searches for the {@code k} points nearest to {@code query}, using {@link SearchOptions#DEFAULT}.
     *
     * @param collection the target collection
     * @param query vector with the collection's dimension; copied
     * @param k maximum number of hits, from 1 to the server's limit
     * @param consistency consistency level of the read
     * @param callback receives the outcome
     * @return {@code true} if the request was submitted, or {@code false} if too few request slots are free
     */
    @HotPath
    public boolean search(
            CollectionInfo collection, float[] query, int k, Consistency consistency, SearchCallback callback) {
        return search(collection, query, k, consistency, SearchOptions.DEFAULT, callback);
    }

    /**
     * Searches for the {@code k} points nearest to {@code query}.
     *
     * @param collection the target collection
     * @param query vector with the collection's dimension; copied
     * @param k maximum number of hits, from 1 to the server's limit
     * @param consistency consistency level of the read
     * @param options accuracy and filter settings
     * @param callback receives the outcome
     * @return {@code true} if the request was submitted, or {@code false} if too few request slots are free
     */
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
        return send(request.withConsistency(consistency), acquireReply().forSearch(callback));
    }

    /**
     * Retrieves points by id.
     *
     * @param collection the target collection
     * @param ids at least one unsigned numeric id; copied
     * @param withVectors whether to include vectors and payloads
     * @param consistency consistency level of the read
     * @param callback receives the outcome
     * @return {@code true} if the request was submitted, or {@code false} if too few request slots are free
     */
    @HotPath
    public boolean get(
            CollectionInfo collection, long[] ids, boolean withVectors, Consistency consistency, GetCallback callback) {
        Objects.requireNonNull(callback, "callback");
        ClientRequest request = router.request().get(collection, null, ids, withVectors);
        return send(request.withConsistency(consistency), acquireReply().forGet(callback));
    }

    /**
     * Returns the callback API for batch searches and change feeds on a single Raft group. Reuse the
     * returned object, because it pools its reply cursors.
     *
     * @param collection the target collection
     * @param groupId one of {@link GrapeClient#groupIds}
     * @return a new view of the collection in that group
     */
    public GroupCallbacks group(CollectionInfo collection, int groupId) {
        return new GroupCallbacks(router, collection, groupId, maxInFlight);
    }

    @HotPath
    private boolean send(ClientRequest request, CallbackReply reply) {
        boolean isSent = router.send(request, reply);
        if (!isSent) {
            reply.release();
        }
        return isSent;
    }

    private CallbackReply acquireReply() {
        @Nullable CallbackReply reply = freeList.poll();
        return reply == null ? new CallbackReply(freeList) : reply;
    }
}
