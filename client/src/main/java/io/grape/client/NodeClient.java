package io.grape.client;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Reads from the replicas on one specific node, for example to monitor it or to compare replicas.
 *
 * <p>Requests are never redirected. They fail with {@code TIMED_OUT} if the node does not respond within the request
 * timeout.
 *
 * <p>Thread-safe. Obtain an instance from {@link GrapeClient#node}. It shares that client's resources and does not
 * need to be closed.
 */
public final class NodeClient {
    private final GrapeClient client;
    private final RequestRouter router;
    private final int nodeId;

    NodeClient(GrapeClient client, RequestRouter router, int nodeId) {
        this.client = client;
        this.router = router;
        this.nodeId = nodeId;
    }

    /** Returns the id of the node that serves the requests. */
    public int nodeId() {
        return nodeId;
    }

    /** Returns the status of the node and its metadata group replica. */
    public NodeStatus status() {
        client.checkNotPollingThread();
        return GrapeClient.await(statusAsync());
    }

    /**
     * Asynchronous version of {@link #status}.
     *
     * @return a future for the status
     */
    public CompletableFuture<NodeStatus> statusAsync() {
        return statusAsync(RequestRouter.METADATA_GROUP);
    }

    /**
     * Asynchronously fetches the status of the node and one of its replicas.
     *
     * @param groupId a Raft group that has a replica on the node
     * @return a future for the status
     */
    public CompletableFuture<NodeStatus> statusAsync(int groupId) {
        return router.call(router.request().status(groupId).toNode(nodeId), ReplyDecoder::status);
    }

    /** Returns the collections in the node's local state, which may be stale. */
    public List<CollectionInfo> listCollections() {
        client.checkNotPollingThread();
        ClientRequest request = router.request().listCollections("").withConsistency(Consistency.LOCAL);
        return GrapeClient.await(router.call(request.toNode(nodeId), ReplyDecoder::collections))
                .collections();
    }

    /**
     * Searches the node's replicas with {@link Consistency#LOCAL}.
     *
     * @param collection the target collection
     * @param query vector with the collection's dimension; copied
     * @param k maximum number of hits, from 1 to the server's limit
     * @return up to {@code k} hits, best first
     */
    public SearchResult search(CollectionInfo collection, float[] query, int k) {
        client.checkNotPollingThread();
        return GrapeClient.await(searchAsync(collection, query, k, Consistency.LOCAL));
    }

    /**
     * Searches the node's replicas asynchronously.
     *
     * @param collection the target collection
     * @param query vector with the collection's dimension; copied
     * @param k maximum number of hits, from 1 to the server's limit
     * @param consistency consistency level of the read; must be one that this node can serve
     * @return a future for up to {@code k} hits, best first
     */
    public CompletableFuture<SearchResult> searchAsync(
            CollectionInfo collection, float[] query, int k, Consistency consistency) {
        ClientRequest request = router.request().search(collection, query, k, SearchOptions.DEFAULT);
        return router.call(request.withConsistency(consistency).toNode(nodeId), ReplyDecoder::search);
    }

    /**
     * Retrieves points from the node's replicas with {@link Consistency#LOCAL}.
     *
     * @param collection the target collection
     * @param ids at least one unsigned numeric id; copied
     * @param withVectors whether to include vectors and payloads
     * @return one entry per id, in request order, including entries for points that do not exist
     */
    public GetResult get(CollectionInfo collection, long[] ids, boolean withVectors) {
        client.checkNotPollingThread();
        return GrapeClient.await(getAsync(collection, ids, withVectors, Consistency.LOCAL));
    }

    /**
     * Retrieves points from the node's replicas asynchronously.
     *
     * @param collection the target collection
     * @param ids at least one unsigned numeric id; copied
     * @param withVectors whether to include vectors and payloads
     * @param consistency consistency level of the read; must be one that this node can serve
     * @return a future for the points, in request order
     */
    public CompletableFuture<GetResult> getAsync(
            CollectionInfo collection, long[] ids, boolean withVectors, Consistency consistency) {
        ClientRequest request = router.request().get(collection, null, ids, withVectors);
        return router.call(request.withConsistency(consistency).toNode(nodeId), ReplyDecoder::get);
    }
}
