package io.grape.raft.core;

import io.grape.platform.HotPath;
import java.util.HashSet;
import java.util.List;

/**
 * Startup configuration of one replica of a Raft group.
 *
 * @param groupId group id, sent in every message
 * @param nodeId local node id, non-negative
 * @param members node ids of the initial voters; if empty, the replica stays passive until it is added to the group
 * @param timing timeouts and intervals
 * @param limits size and flow control limits
 * @param seed seed for randomized timeouts, which makes runs reproducible
 * @param identity local storage id and incarnation, sent in every message
 */
public record RaftConfig(
        int groupId,
        int nodeId,
        List<Integer> members,
        RaftTiming timing,
        RaftLimits limits,
        long seed,
        NodeIncarnation identity) {
    /** Rejects negative or duplicate ids. */
    public RaftConfig {
        members = List.copyOf(members);
        if (groupId < 0 || nodeId < 0) {
            throw new IllegalArgumentException(
                    "groupId and nodeId must not be negative: groupId=" + groupId + " nodeId=" + nodeId);
        }
        if (new HashSet<>(members).size() != members.size()) {
            throw new IllegalArgumentException("duplicate node id in members: " + members);
        }
        for (int member : members) {
            if (member < 0) {
                throw new IllegalArgumentException("member node ids must not be negative: " + members);
            }
        }
    }

    /** Returns the local incarnation, which is sent in every message. */
    @HotPath
    public long incarnation() {
        return identity.incarnation();
    }

    /** Returns the local storage id, or 0 if identity tracking is disabled. */
    @HotPath
    public long storageId() {
        return identity.storageId();
    }
}
