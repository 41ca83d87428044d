package io.grape.client.admin;

import io.grape.shards.health.Capacity;
import io.grape.shards.health.Problem;
import io.grape.shards.replicas.Layout;
import java.util.List;

/**
 * The status of a node and of its replica of one Raft group.
 *
 * @param nodeId id of the reporting node
 * @param groupId id of the Raft group
 * @param leaderNodeId the group's leader according to this node, or -1 if unknown
 * @param term current Raft term
 * @param lastIndex index of the last entry in the replica's log
 * @param durableIndex highest index that is durable under the node's sync policy
 * @param commitIndex highest index known to be committed
 * @param appliedIndex highest index applied to the state machine
 * @param stateHash hash of the applied state; identical on replicas with the same {@code appliedIndex}, or 0 if the
 *     replica is quarantined or in the middle of an entry
 * @param points number of points across all collections
 * @param processId the node's operating system process id
 * @param isParticipating false if the replica's storage is new, rolled back or under repair, so that it has no vote
 * @param syncPolicy journal sync policy: {@code force}, {@code async} or {@code none}
 * @param dataDirectory path of the node's data directory
 * @param version the Grape version that the node runs
 * @param corruption why the replica is quarantined, or an empty string if it is not
 * @param desiredReplicas number of voters that a data group should have; 0 for the metadata group
 * @param activeFeatureVersion the feature version that the replica has activated
 * @param supportedFeatureVersion the highest feature version that the node supports
 * @param lastBackupMs when the cluster's last backup succeeded, in milliseconds since the epoch, or 0
 * @param layout how the cluster divides its data, as far as this node knows
 * @param capacity the size of the replica, or for the metadata group of all replicas on the node
 * @param problems in the status of the metadata group, what the node observes about the progress and storage of all its
 *     groups; otherwise empty
 */
public record NodeStatus(
        int nodeId,
        int groupId,
        int leaderNodeId,
        long term,
        long lastIndex,
        long durableIndex,
        long commitIndex,
        long appliedIndex,
        long stateHash,
        long points,
        long processId,
        boolean isParticipating,
        String syncPolicy,
        String dataDirectory,
        String version,
        String corruption,
        int desiredReplicas,
        int activeFeatureVersion,
        int supportedFeatureVersion,
        long lastBackupMs,
        Layout layout,
        Capacity capacity,
        List<Problem> problems) {
    /** Returns whether the node considers itself the group's leader. */
    public boolean isLeader() {
        return nodeId == leaderNodeId;
    }

    /** Returns whether the replica has found corruption and no longer serves requests. */
    public boolean isQuarantined() {
        return !corruption.isEmpty();
    }
}
