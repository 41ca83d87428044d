package io.grape.gateway.admin;

import io.grape.client.ClusterAdmin;
import io.grape.client.GrapeClient;
import io.grape.client.ShardAdmin;
import io.grape.client.admin.ClusterStatus;
import io.grape.client.admin.Rebalance;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.gateway.core.ApiException;
import io.grape.shards.health.ShardView;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reports and changes the state of the cluster.
 *
 * <p>{@link #cluster}, {@link #members} and {@link #shards} need no quorum. The other methods need the metadata
 * leader, and throw {@link GrapeException} after five seconds without one. All methods may block, and none checks the
 * caller's role. Stateless and thread-safe.
 */
public final class AdminService {
    private static final Duration STATUS_TIMEOUT = Duration.ofMillis(1500);
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(5);

    private final GrapeClient client;
    private final int localNodeId;
    private final ShardView localShards;
    private final ClusterAdmin membership;
    private final ShardAdmin rebalancer;

    /**
     * Creates the service of one node. The caller retains ownership of the client.
     *
     * @throws ApiException with 503 if {@code localShards} is null because the node is starting
     */
    public AdminService(GrapeClient client, int localNodeId, @Nullable ShardView localShards) {
        if (localShards == null) {
            throw new ApiException(503, "Service unavailable: the node is starting; retry, or use another node");
        }
        this.client = client;
        this.localNodeId = localNodeId;
        this.localShards = localShards;
        this.membership = client.admin().withTimeout(LEADER_TIMEOUT);
        this.rebalancer = client.shards().withTimeout(LEADER_TIMEOUT);
    }

    /** Queries every node. One that does not respond within 1.5 seconds is reported as unreachable. */
    public ClusterState cluster() {
        ClusterStatus status = membership.withTimeout(STATUS_TIMEOUT).status();
        return new ClusterState(
                localNodeId,
                status.health(),
                status.reasons(),
                status.leaderNodeId(),
                status.shards(),
                status.points(),
                status.nodes().stream()
                        .map(node -> ClusterState.Member.of(status, node))
                        .toList(),
                status.groups().stream()
                        .map(group -> ClusterState.Group.of(status, group))
                        .toList(),
                status.atomicity(),
                status.lastBackup().map(Instant::toString).orElse(""),
                status.advice());
    }

    /** Returns the members of {@link #cluster}. */
    public List<ClusterState.Member> members() {
        return cluster().members();
    }

    /** Returns the shard table, health and load without contacting another node. */
    public ShardMap shards() {
        return ShardMap.of(localShards);
    }

    /** Adds a node; see {@link ClusterAdmin#addNode}. */
    public void addNode(int nodeId, String endpoint) {
        membership.addNode(nodeId, endpoint);
    }

    /** Starts moving all replicas and shards off a node, so that it can be removed. */
    public void drainNode(int nodeId) {
        requireMember(nodeId);
        membership.drain(nodeId);
    }

    /** Removes a drained node or, with {@code force}, a node that has failed permanently. */
    public void removeNode(int nodeId, boolean force) {
        requireMember(nodeId);
        if (force) {
            membership.forceRemoveNode(nodeId);
        } else {
            membership.removeNode(nodeId);
        }
    }

    private void requireMember(int nodeId) {
        if (!client.memberIds().contains(nodeId) && !membership.placement().hasNode(nodeId)) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "node " + nodeId + " is not a cluster member; use one of " + client.memberIds());
        }
    }

    /** Computes the moves that a rebalance would make now. */
    public Rebalance planRebalance() {
        return rebalancer.plan();
    }

    /** Starts a rebalance, unless one is running or no shard needs to move. */
    public Rebalance runRebalance() {
        return rebalancer.run();
    }

    /** Returns the progress of the current or most recent rebalance. */
    public Rebalance rebalanceStatus() {
        return rebalancer.rebalance();
    }
}
