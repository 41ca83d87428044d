package io.grape.cluster.migration;

import io.grape.shards.migration.group.ShardViews;
import io.grape.store.group.HostedGroup;
import org.jspecify.annotations.Nullable;

/**
 * What this node knows of a shard in one of the two groups of its hand-off: from its own replica, or from what the group's leader said.
 * Always a state that the group was in; perhaps not the newest.
 *
 * @param local           the group, if this node holds a replica of it that is kept up to date
 * @param leaderNodeId    who leads the group, or -1
 * @param appliedIndex    of the group, as of these views or later
 * @param catalogRevision of the collections that the group knows, as of these views or later
 * @param views           of the shard
 */
record SeenShard(
        @Nullable HostedGroup local, int leaderNodeId, long appliedIndex, long catalogRevision, ShardViews views) {
    /** Returns whether this node leads the group. */
    boolean isLed() {
        return local != null && local.status().isLeader();
    }
}
