package io.grape.cluster.placement;

import io.grape.cluster.metadata.ClusterState;
import io.grape.cluster.metadata.NodeRegistry;
import io.grape.cluster.metadata.ReplicaView;
import io.grape.raft.core.RaftGroup;
import io.grape.shards.replicas.GroupPhase;
import io.grape.shards.replicas.GroupReplicas;
import io.grape.shards.replicas.Layout;
import io.grape.shards.replicas.ReplicaPlanner;
import io.grape.store.group.HostedGroups;
import java.util.List;

/**
 * The placement settings that a node applies while it leads the metadata group.
 *
 * @param replicas replication factor, or {@link ReplicaPlanner#ALL_NODES}
 * @param initialLayout the layout with which this node bootstraps a new cluster
 * @param maxGroups highest group id; only tests set it below the limit of the shard table
 * @param replaceAfterNs time after which an unreachable node is drained, or 0 to disable automatic drains
 * @param electionTimeoutNs time within which a healthy node is expected to respond
 */
public record PlacementPolicy(
        int replicas, Layout initialLayout, int maxGroups, long replaceAfterNs, long electionTimeoutNs) {
    private static final int UNREACHABLE_AFTER_TIMEOUTS = 100;

    /** Returns whether data groups are never added or retired. */
    boolean keepsGroups(Layout committed) {
        return committed == Layout.FIXED || hasYetToFixGroups(committed);
    }

    /** A log cannot record fixed groups before feature version 6, which is activated only after the bootstrap. */
    boolean hasYetToFixGroups(Layout committed) {
        return initialLayout == Layout.FIXED && committed == Layout.AUTOMATIC;
    }

    /** Creates a replica planner for the given cluster state. */
    ReplicaPlanner plan(ReplicaView view, List<Integer> nodes, List<Integer> unreachable, NodeRegistry registry) {
        return new ReplicaPlanner(view.groups(), nodes, view.drains(), replicas, unreachable, registry.specs());
    }

    /**
     * Returns the id for a new group, reusing a parked group if possible, or 0 if the limit is reached. The id of a
     * lost group is never reused, because one of its replicas may reappear.
     */
    int nextGroupId(ReplicaView view) {
        int highest = HostedGroups.METADATA;
        for (GroupReplicas group : view.groups()) {
            if (group.phase() == GroupPhase.PARKED) {
                return group.groupId();
            }
            highest = Math.max(highest, group.groupId());
        }
        return highest < maxGroups ? highest + 1 : HostedGroups.METADATA;
    }

    /**
     * Returns the nodes that have been unreachable from the metadata leader for so long that planning proceeds
     * without them.
     */
    List<Integer> unreachableNodes(RaftGroup metadata, List<Integer> nodes, long nowNs) {
        return nodes.stream()
                .filter(node -> node != metadata.config().nodeId()
                        && !metadata.isRecentlyActive(node, UNREACHABLE_AFTER_TIMEOUTS * electionTimeoutNs, nowNs))
                .toList();
    }

    /**
     * Returns the unreachable nodes, except those under repair. Such a node briefly leaves the metadata group, which
     * must not cost it its assignments.
     */
    List<Integer> unassignableNodes(RaftGroup metadata, ReplicaView view, List<Integer> nodes, long nowNs) {
        return unreachableNodes(metadata, nodes, nowNs).stream()
                .filter(node -> metadata.membership().isMember(node) || !view.usesNode(node))
                .toList();
    }

    /**
     * Returns the placement including the assignments that the controller is about to propose. Between two
     * assignments, the committed placement alone looks settled although a group may still lack a replica.
     */
    ReplicaView plannedView(RaftGroup metadata, ClusterState cluster, long nowNs) {
        ReplicaView view = cluster.replicas();
        List<Integer> nodes = cluster.nodes();
        ReplicaPlanner plan = plan(view, nodes, unassignableNodes(metadata, view, nodes, nowNs), cluster.registry());
        return new ReplicaView(plan.plannedGroups(view.layout()), view.drains(), view.layout());
    }

    /**
     * Returns whether a node can be drained without reducing any group's replica count. Always false under full
     * replication.
     */
    boolean canDrain(ReplicaPlanner plan, int nodeId) {
        return replicas != ReplicaPlanner.ALL_NODES
                && plan.eligibleNodes().size() > replicas
                && plan.unplaceableGroups(nodeId).isEmpty();
    }
}
