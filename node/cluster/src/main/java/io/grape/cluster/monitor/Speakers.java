package io.grape.cluster.monitor;

import io.grape.shards.ShardGroup;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import java.util.HashSet;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Computes the peers from which this node expects Raft traffic: the leaders of the groups that it follows and the
 * members of the groups that it leads. Confined to the pipeline thread.
 */
final class Speakers {
    private final HostedGroups groups;
    private final LongSupplier leaderChanges;
    private final int nodeId;
    private Set<Integer> known = Set.of();
    private long knownChanges = -1;
    private long knownEpoch;

    /** @param leaderChanges a counter that increases whenever a group's leader changes */
    Speakers(HostedGroups groups, LongSupplier leaderChanges, int nodeId) {
        this.groups = groups;
        this.leaderChanges = leaderChanges;
        this.nodeId = nodeId;
    }

    Set<Integer> now() {
        long changes = leaderChanges.getAsLong();
        long epoch = groups.router().table().epoch();
        if (changes != knownChanges || epoch != knownEpoch) {
            known = find();
            knownChanges = changes;
            knownEpoch = epoch;
        }
        return known;
    }

    private Set<Integer> find() {
        Set<Integer> speakers = new HashSet<>();
        for (HostedGroup group : groups.all()) {
            if (!group.status().isLeader()) {
                speakers.add(group.status().leaderNodeId());
            }
        }
        boolean leadsAll = groups.metadata().status().isLeader();
        for (ShardGroup group : groups.router().table().groups()) {
            // Every node that hosts a data group is also a member of the metadata group.
            HostedGroup here = groups.get(group.groupId());
            if (leadsAll || (here != null && here.status().isLeader())) {
                speakers.addAll(group.members());
            }
        }
        speakers.removeIf(speaker -> speaker < 0 || speaker == nodeId);
        return speakers;
    }
}
