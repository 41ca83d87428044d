package io.grape.cluster.monitor;

import io.grape.shards.ShardGroup;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import java.util.HashSet;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Computes the peers from which this node expects Raft traffic: the leaders of the groups that it follows and the
 * members of the groups that it leads. Confined to the ingress thread.
 */
final class MonitoredPeers {
    private final HostedGroups groups;
    private final LongSupplier leaderChanges;
    private Set<Integer> cachedPeers = Set.of();
    private long cachedLeaderChanges = -1;
    private long cachedEpoch;

    /** @param leaderChanges a counter that increases whenever a group's leader changes */
    MonitoredPeers(HostedGroups groups, LongSupplier leaderChanges) {
        this.groups = groups;
        this.leaderChanges = leaderChanges;
    }

    Set<Integer> current() {
        long changes = leaderChanges.getAsLong();
        long epoch = groups.router().table().epoch();
        if (changes != cachedLeaderChanges || epoch != cachedEpoch) {
            cachedPeers = compute();
            cachedLeaderChanges = changes;
            cachedEpoch = epoch;
        }
        return cachedPeers;
    }

    private Set<Integer> compute() {
        Set<Integer> peers = new HashSet<>();
        for (HostedGroup group : groups.all()) {
            if (!group.status().isLeader()) {
                peers.add(group.status().leaderNodeId());
            }
        }
        boolean isMetadataLeader = groups.metadata().status().isLeader();
        for (ShardGroup group : groups.router().table().groups()) {
            // Every node that hosts a data group is also a member of the metadata group.
            HostedGroup localGroup = groups.get(group.groupId());
            if (isMetadataLeader || (localGroup != null && localGroup.status().isLeader())) {
                peers.addAll(group.members());
            }
        }
        peers.removeIf(peer -> peer < 0 || peer == groups.nodeId());
        return peers;
    }
}
