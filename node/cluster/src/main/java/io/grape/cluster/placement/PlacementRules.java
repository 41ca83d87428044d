package io.grape.cluster.placement;

import io.grape.cluster.metadata.ReplicaView;
import io.grape.raft.core.RaftGroup;
import io.grape.shards.replicas.GroupPhase;
import io.grape.shards.replicas.GroupReplicas;
import io.grape.shards.replicas.PlacementPlan;
import io.grape.shards.table.NodeSpec;
import io.grape.store.group.HostedGroups;
import java.util.List;
import java.util.Map;

/**
 * What a node that leads group 0 goes by.
 *
 * @param replicas          of each group, or {@link PlacementPlan#EVERY_NODE}
 * @param grows             whether nodes that join get groups of their own
 * @param maxGroups         most data groups
 * @param replaceAfterNs    after which a node that is not heard is emptied; 0 for never
 * @param electionTimeoutNs within which a node that lives is heard
 * @param special           nodes with a zone or a weight
 */
public record PlacementRules(
        int replicas,
        boolean grows,
        int maxGroups,
        long replaceAfterNs,
        long electionTimeoutNs,
        Map<Integer, NodeSpec> special) {
    private static final int SILENT_AFTER_TIMEOUTS = 100;

    /** With nodes that are all alike. */
    public PlacementRules(int replicas, boolean grows, int maxGroups, long replaceAfterNs, long electionTimeoutNs) {
        this(replicas, grows, maxGroups, replaceAfterNs, electionTimeoutNs, Map.of());
    }

    /** Returns where replicas should stand, as the leader of group 0 sees it now. */
    PlacementPlan plan(ReplicaView view, List<Integer> nodes, List<Integer> silent) {
        return new PlacementPlan(view.groups(), nodes, view.drains(), replicas, silent, special);
    }

    /**
     * Returns the number of the next group: one that was parked, or a new one; 0 if there may be no more. One that was lost is not used
     * again: a replica of it may come back.
     */
    int nextGroup(ReplicaView view) {
        int highest = HostedGroups.METADATA;
        for (GroupReplicas group : view.groups()) {
            if (group.phase() == GroupPhase.PARKED) {
                return group.groupId();
            }
            highest = Math.max(highest, group.groupId());
        }
        return highest < maxGroups ? highest + 1 : HostedGroups.METADATA;
    }

    /** Returns the nodes that the leader of group 0 has not heard for so long that nothing waits for them. */
    List<Integer> silent(RaftGroup metadata, List<Integer> nodes, long nowNs) {
        return nodes.stream()
                .filter(node -> node != metadata.config().nodeId()
                        && !metadata.hasHeard(node, SILENT_AFTER_TIMEOUTS * electionTimeoutNs, nowNs))
                .toList();
    }

    /** Whether a node that is down can be emptied with every group keeping its replicas; where every node holds all, it cannot. */
    boolean hasPlaces(PlacementPlan plan, int nodeId) {
        return replicas != PlacementPlan.EVERY_NODE
                && plan.placeable().size() > replicas
                && plan.groupsWithoutPlace(nodeId).isEmpty();
    }
}
