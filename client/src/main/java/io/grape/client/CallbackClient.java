package io.grape.client;

import io.grape.client.bulk.PointBatch;
import io.grape.client.callback.GetCallback;
import io.grape.client.callback.GetOptions;
import io.grape.client.callback.IdList;
import io.grape.client.callback.SearchCallback;
import io.grape.client.callback.SearchOptions;
import io.grape.client.callback.WriteCallback;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Consistency;
import io.grape.client.internal.routing.CallbackReply;
import io.grape.client.internal.routing.ClientRequest;
import io.grape.client.internal.routing.RequestRouter;
import io.grape.client.internal.routing.RequestValidator;
import io.grape.client.internal.session.ClientCore;
import io.grape.client.internal.session.Credential;
import io.grape.client.internal.session.RequestSlot;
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
 * client is closed, unless it is {@linkplain io.grape.client.callback.Cancellable cancelled}.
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

    private final int node;
    private final RequestRouter router;
    private final ManyToManyConcurrentArrayQueue<CallbackReply> freeList;

    CallbackClient(ClientCore core, long timeoutNs, @Nullable Credential credential) {
        this.node = RequestSlot.ANY_NODE;
        this.router = new RequestRouter(core, false, timeoutNs).withCredential(credential);
        int count = core.maxInFlight() + EXTRA_POOLED_REPLIES;
        this.freeList = new ManyToManyConcurrentArrayQueue<>(count);
        for (int i = 0; i < count; i++) {
            freeList.offer(new CallbackReply(freeList));
        }
    }

    private CallbackClient(CallbackClient shared, int node) {
        this.node = node;
        this.router = shared.router;
        this.freeList = shared.freeList;
    }

    /**
     * Inserts or replaces points. See {@link PointBatch} for what is atomic.
     *
     * @param collection the target collection
     * @param batch the points to write; may be reused as soon as this method returns
     * @param callback receives the outcome
     * @return {@code true} if the request was submitted, or {@code false} if too few request slots are free
     * @throws io.grape.codecs.GrapeException with {@code EMPTY_BATCH} or {@code DIMENSION_MISMATCH} if the batch is invalid
     */
    @HotPath
    public boolean upsert(CollectionInfo collection, PointBatch batch, WriteCallback callback) {
        Objects.requireNonNull(callback, "callback");
        CallbackReply reply = acquireReply().forWrite(callback);
        return releaseUnless(router.upsert(collection, batch, reply), reply);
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
        CallbackReply reply = acquireReply().forWrite(callback);
        return releaseUnless(router.delete(collection, ids, null, reply), reply);
    }

    /**
     * Deletes points if they have the expected versions, and fails with {@code VERSION_MISMATCH} otherwise. Each Raft
     * group evaluates its conditions independently, so the others may still delete their points.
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
        CallbackReply reply = acquireReply().forWrite(callback);
        return releaseUnless(router.delete(collection, ids, expectedVersions, reply), reply);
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
     * @param query vector with the dimension of the searched vector; copied
     * @param k maximum number of hits, from 1 to the server's limit
     * @param consistency consistency level of the read
     * @param options the filter, vector name, shard key, payloads and accuracy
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
        return send(request.readAt(consistency, node), acquireReply().forSearch(callback));
    }

    /**
     * Retrieves points by id.
     *
     * @param collection the target collection
     * @param ids 1 to {@link GrapeClient#maxBatchPoints()} unsigned numeric ids; copied
     * @param withVectors whether to include vectors and payloads
     * @param consistency consistency level of the read
     * @param callback receives the outcome
     * @return {@code true} if the request was submitted, or {@code false} if too few request slots are free
     */
    @HotPath
    public boolean get(
            CollectionInfo collection, long[] ids, boolean withVectors, Consistency consistency, GetCallback callback) {
        Objects.requireNonNull(callback, "callback");
        RequestValidator.checkLookup(ids.length, router.maxPoints());
        ClientRequest request = router.request().get(collection, ids, withVectors);
        return send(request.readAt(consistency, node), acquireReply().forGet(callback));
    }

    /**
     * Retrieves points by number or UUID. Like {@link CollectionClient#retrieve}, it takes no filter.
     *
     * @param collection the target collection
     * @param ids 1 to {@link GrapeClient#maxBatchPoints()} ids; copied
     * @param consistency consistency level of the read
     * @param options the shard key, and the vector and payloads to return
     * @param callback receives the outcome
     * @return {@code true} if the request was submitted, or {@code false} if too few request slots are free
     */
    @HotPath
    public boolean get(
            CollectionInfo collection, IdList ids, Consistency consistency, GetOptions options, GetCallback callback) {
        Objects.requireNonNull(callback, "callback");
        RequestValidator.checkLookup(ids.size(), router.maxPoints());
        ClientRequest request = router.request().get(collection, ids, options);
        return send(request.readAt(consistency, node), acquireReply().forGet(callback));
    }

    /** Returns a view that sends its reads to one node, and never redirects them; see {@link CollectionClient#onNode}. */
    public CallbackClient onNode(int nodeId) {
        return new CallbackClient(this, nodeId);
    }

    @HotPath
    private boolean send(ClientRequest request, CallbackReply reply) {
        return releaseUnless(router.send(request, reply), reply);
    }

    @HotPath
    private static boolean releaseUnless(boolean isSent, CallbackReply reply) {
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
