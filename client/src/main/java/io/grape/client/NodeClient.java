package io.grape.client;

import io.grape.client.admin.NodeStatus;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Consistency;
import io.grape.client.internal.routing.ClientRequest;
import io.grape.client.internal.routing.FutureReply;
import io.grape.client.internal.routing.ReplyDecoder;
import io.grape.client.internal.routing.RequestRouter;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Reports the state of one specific node. To read its points, use {@link CollectionClient#onNode}.
 *
 * <p>Requests are never redirected. They fail with {@code TIMED_OUT} if the node does not respond within the request
 * timeout.
 *
 * <p>Thread-safe. Obtain an instance from {@link GrapeClient#node}. It shares that client's resources and does not
 * need to be closed.
 */
public final class NodeClient {
    private final RequestRouter router;
    private final int nodeId;

    NodeClient(RequestRouter router, int nodeId) {
        this.router = router;
        this.nodeId = nodeId;
    }

    /** Returns the id of the node that serves the requests. */
    public int nodeId() {
        return nodeId;
    }

    /** Returns the status of the node and its metadata group replica. */
    public NodeStatus status() {
        router.checkNotPollingThread();
        return FutureReply.await(statusAsync());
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
        ClientRequest request = router.request().listCollections("").withConsistency(Consistency.LOCAL);
        return router.await(request.toNode(nodeId), ReplyDecoder::collections).collections();
    }
}
