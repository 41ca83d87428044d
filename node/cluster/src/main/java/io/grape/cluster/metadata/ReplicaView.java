package io.grape.cluster.metadata;

import io.grape.shards.ShardGroup;
import io.grape.shards.ShardTable;
import io.grape.shards.replicas.Drain;
import io.grape.shards.replicas.GroupPhase;
import io.grape.shards.replicas.GroupReplicas;
import io.grape.shards.replicas.Layout;
import io.grape.store.group.HostedGroups;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An immutable view of the current and target replica placement of the data groups, as applied on this node.
 *
 * @param groups the data groups, ordered by id
 * @param drains the nodes being drained, ordered by id
 * @param layout how the data should be divided
 */
public record ReplicaView(List<GroupReplicas> groups, List<Drain> drains, Layout layout) {
    public ReplicaView {
        groups = List.copyOf(groups);
        drains = List.copyOf(drains);
    }

    /** Returns the group with the given id, or null if there is none. */
    public @Nullable GroupReplicas group(int groupId) {
        // Fast path: group ids are assigned consecutively from 1.
        int index = groupId - 1;
        if (index >= 0 && index < groups.size() && groups.get(index).groupId() == groupId) {
            return groups.get(index);
        }
        for (GroupReplicas group : groups) {
            if (group.groupId() == groupId) {
                return group;
            }
        }
        return null;
    }

    /** Returns the data groups that may own shards, in table order. Retiring groups are excluded. */
    public List<Integer> eligibleOwners(ShardTable table) {
        return table.groups().stream()
                .map(ShardGroup::groupId)
                .filter(groupId -> groupId != HostedGroups.METADATA && !isRetiring(groupId))
                .toList();
    }

    /** Returns whether the group is retiring, which means that its shards must migrate to other groups. */
    public boolean isRetiring(int groupId) {
        GroupReplicas group = group(groupId);
        return group != null && group.phase() == GroupPhase.RETIRING;
    }

    /** Returns whether any group is retiring. */
    public boolean isAnyRetiring() {
        return groups.stream().anyMatch(group -> group.phase() == GroupPhase.RETIRING);
    }

    /** Returns whether the node hosts, or has been assigned, a replica of any data group. */
    public boolean usesNode(int nodeId) {
        return groups.stream().anyMatch(group -> group.references(nodeId));
    }

    /** Returns whether the node is being drained. */
    public boolean isDraining(int nodeId) {
        return drains.stream().anyMatch(drain -> drain.nodeId() == nodeId);
    }
}
