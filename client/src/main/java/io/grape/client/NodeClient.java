package io.grape.client;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Reads from exactly one node: what this replica, and no other, has applied.
 *
 * <p>Any thread may call. A node that does not answer within the request timeout yields TIMED_OUT naming it. Obtained
 * from {@link GrapeClient#node}; it shares that client's thread and sockets and needs no closing.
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

    /** Returns the node that is asked. */
    public int nodeId() {
        return nodeId;
    }

    /** Returns what the node knows of group 0 and of itself. */
    public NodeStatus status() {
        client.checkNotPolling();
        return GrapeClient.await(statusAsync());
    }

    /** Returns what the node knows of group 0 and of itself, without waiting. */
    public CompletableFuture<NodeStatus> statusAsync() {
        return statusAsync(RequestRouter.METADATA_GROUP);
    }

    /** Returns what the node knows of one of its groups, without waiting. */
    public CompletableFuture<NodeStatus> statusAsync(int groupId) {
        return router.call(router.request().status(groupId).toNode(nodeId), ReplyDecoder::status);
    }

    /** Returns the collections that the node has applied. */
    public List<CollectionInfo> listCollections() {
        client.checkNotPolling();
        ClientRequest request = router.request().listCollections().at(Consistency.LOCAL);
        return GrapeClient.await(router.call(request.toNode(nodeId), ReplyDecoder::collections));
    }

    /**
     * Returns the nearest points that the node has applied.
     *
     * @param collection where to search
     * @param query      components of the query
     * @param k          how many
     * @return the nearest, nearest first
     */
    public SearchResult search(CollectionInfo collection, float[] query, int k) {
        client.checkNotPolling();
        return GrapeClient.await(searchAsync(collection, query, k, Consistency.LOCAL));
    }

    /**
     * Returns the nearest points on this node, at a consistency that it can give.
     *
     * @param collection  where to search
     * @param query       components of the query
     * @param k           how many
     * @param consistency how new the answer must be
     * @return the nearest, nearest first
     */
    public CompletableFuture<SearchResult> searchAsync(
            CollectionInfo collection, float[] query, int k, Consistency consistency) {
        ClientRequest request = router.request().search(collection, query, k, SearchOptions.DEFAULT);
        return router.call(request.at(consistency).toNode(nodeId), ReplyDecoder::search);
    }

    /**
     * Returns points by id as the node has applied them.
     *
     * @param collection  where to look
     * @param ids         numeric ids
     * @param withVectors return vectors and payloads too
     * @return one for each id, in their order
     */
    public GetResult get(CollectionInfo collection, long[] ids, boolean withVectors) {
        client.checkNotPolling();
        return GrapeClient.await(getAsync(collection, ids, withVectors, Consistency.LOCAL));
    }

    /**
     * Returns points by id on this node, at a consistency that it can give.
     *
     * @param collection  where to look
     * @param ids         numeric ids
     * @param withVectors return vectors and payloads too
     * @param consistency how new the answer must be
     * @return one for each id, in their order
     */
    public CompletableFuture<GetResult> getAsync(
            CollectionInfo collection, long[] ids, boolean withVectors, Consistency consistency) {
        ClientRequest request = router.request().get(collection, null, ids, withVectors);
        return router.call(request.at(consistency).toNode(nodeId), ReplyDecoder::get);
    }
}
