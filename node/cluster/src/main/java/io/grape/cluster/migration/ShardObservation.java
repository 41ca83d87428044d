package io.grape.cluster.migration;

import io.grape.shards.migration.group.ShardViews;
import io.grape.store.group.HostedGroup;
import org.jspecify.annotations.Nullable;

/**
 * The state of a shard in the source or destination group, read from the local replica or reported by the group's
 * leader. It is always applied state, but may be stale.
 *
 * @param localGroup the local replica, or null if this node has no active replica of the group
 * @param leaderNodeId the group's leader, or -1 if unknown
 * @param appliedIndex the group's applied index, at least as recent as {@code views}
 * @param catalogRevision the group's catalog revision, at least as recent as {@code views}
 * @param views the shard's migration state
 */
record ShardObservation(
        @Nullable HostedGroup localGroup, int leaderNodeId, long appliedIndex, long catalogRevision, ShardViews views) {
    /** Returns whether this node leads the group. */
    boolean isLocalLeader() {
        return localGroup != null && localGroup.status().isLeader();
    }
}
