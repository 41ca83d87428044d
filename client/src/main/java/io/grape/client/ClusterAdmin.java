package io.grape.client;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.PlacementWish;

/**
 * Changes the cluster itself. Any thread but the client's polling one; obtained from {@link GrapeClient#admin}.
 *
 * <p>A call returns when group 0 has committed what is wanted; the groups follow, one change of members after the other.
 */
public final class ClusterAdmin {
    private static final int NO_NODE = -1;
    private static final int NO_GROUP = 0;

    private final RequestRouter router;

    ClusterAdmin(RequestRouter router) {
        this.router = router;
    }

    /**
     * Lets a node join: it becomes a learner of group 0, and a voter once it has caught up; then it is given replicas, and a group of
     * its own where each node has one. The node is started with the first members and itself, marked {@code joining}, in its
     * configuration.
     *
     * @param nodeId   its number, which no other node ever had
     * @param endpoint host:port
     * @throws GrapeException INVALID_CONFIGURATION if the number is that of a node at another endpoint
     */
    public void addNode(int nodeId, String endpoint) {
        if (endpoint.isBlank()) {
            throw new GrapeException(ErrorCode.INVALID_CONFIGURATION, "A node that joins has an endpoint, host:port.");
        }
        execute(router.request().changeNode(nodeId, endpoint, false));
    }

    /**
     * Lets a node leave that was emptied with {@link #drain}.
     *
     * @param nodeId its number
     * @throws GrapeException NODE_NOT_EMPTY while it holds replicas, or is to hold them
     */
    public void removeNode(int nodeId) {
        execute(router.request().changeNode(nodeId, "", false));
    }

    /**
     * Lets a node leave every group, whether others have room for its replicas or not, because it does not come back. The last voter of
     * a group stays, whatever is asked.
     *
     * @param nodeId its number
     */
    public void forceRemoveNode(int nodeId) {
        execute(router.request().changeNode(nodeId, "", true));
    }

    /** Returns where the replicas stand, and where they should, as the leader of group 0 knows it. */
    public ReplicaPlacement placement() {
        return GrapeClient.await(router.call(router.request().placementQuery(), ReplyDecoder::placement));
    }

    /**
     * Asks for one replica of a group to go from a node to another. Returns when the leader of group 0 has taken it up; the
     * {@link #placement} tells when it is done. The plan leaves the group as it is from then on, as long as its nodes stay.
     *
     * @param groupId a group that holds points
     * @param from    node that it leaves
     * @param to      node that it comes to
     * @throws GrapeException INVALID_CONFIGURATION, naming why it cannot be
     */
    public void moveReplica(int groupId, int from, int to) {
        execute(router.request().changePlacement(PlacementWish.MOVE_REPLICA, groupId, from, to));
    }

    /**
     * Asks for all replicas of a node to go elsewhere, so that it can be removed. Returns when it is taken up.
     *
     * @throws GrapeException INVALID_CONFIGURATION, naming the groups for whose replicas no other node has room
     */
    public void drain(int nodeId) {
        execute(router.request().changePlacement(PlacementWish.DRAIN_NODE, NO_GROUP, nodeId, NO_NODE));
    }

    /** Ends a drain; what has moved stays where it is until the plan moves it. */
    public void cancelDrain(int nodeId) {
        execute(router.request().changePlacement(PlacementWish.CANCEL_DRAIN, NO_GROUP, nodeId, NO_NODE));
    }

    /**
     * Asks for all replicas of a node, which may be down, to go to another one. Returns when it is taken up.
     *
     * @param down node that is left
     * @param with node that takes them, which must have joined
     */
    public void replace(int down, int with) {
        execute(router.request().changePlacement(PlacementWish.REPLACE_NODE, NO_GROUP, down, with));
    }

    private void execute(ClientRequest request) {
        GrapeClient.await(router.call(request, ReplyDecoder::write));
    }
}
