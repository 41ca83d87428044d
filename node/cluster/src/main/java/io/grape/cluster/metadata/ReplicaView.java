package io.grape.cluster.metadata;

import io.grape.shards.ShardGroup;
import io.grape.shards.ShardTable;
import io.grape.shards.replicas.Drain;
import io.grape.shards.replicas.GroupPhase;
import io.grape.shards.replicas.GroupReplicas;
import io.grape.store.group.HostedGroups;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Where the replicas of the data groups stand and should stand, as group 0 is applied here. Immutable; any thread.
 *
 * @param groups by ascending id
 * @param drains nodes that are emptied, by ascending id
 */
public record ReplicaView(List<GroupReplicas> groups, List<Drain> drains) {
    public ReplicaView {
        groups = List.copyOf(groups);
        drains = List.copyOf(drains);
    }

    /** Returns a group, or null if there is none of this id. */
    public @Nullable GroupReplicas of(int groupId) {
        // Numbers are given one after the other: it is almost always there.
        int place = groupId - 1;
        if (place >= 0 && place < groups.size() && groups.get(place).groupId() == groupId) {
            return groups.get(place);
        }
        for (GroupReplicas group : groups) {
            if (group.groupId() == groupId) {
                return group;
            }
        }
        return null;
    }

    /** Returns the groups of a table that may own shards, by the table's order: those that retire may not. */
    public List<Integer> owners(ShardTable table) {
        return table.groups().stream()
                .map(ShardGroup::groupId)
                .filter(groupId -> groupId != HostedGroups.METADATA && !isRetiring(groupId))
                .toList();
    }

    /** Returns whether the shards of a group are to go to other groups. */
    public boolean isRetiring(int groupId) {
        GroupReplicas group = of(groupId);
        return group != null && group.phase() == GroupPhase.RETIRING;
    }

    /** Returns whether the shards of any group are to go to other groups. */
    public boolean isAnyRetiring() {
        return groups.stream().anyMatch(group -> group.phase() == GroupPhase.RETIRING);
    }

    /** Returns whether a replica of any data group stands on the node, or is to stand there. */
    public boolean names(int nodeId) {
        return groups.stream().anyMatch(group -> group.names(nodeId));
    }

    /** Returns whether the node is being emptied. */
    public boolean isDraining(int nodeId) {
        return drains.stream().anyMatch(drain -> drain.nodeId() == nodeId);
    }
}
