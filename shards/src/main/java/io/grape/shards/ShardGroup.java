package io.grape.shards;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import java.util.HashSet;
import java.util.List;

/**
 * A Raft group's entry in the shard table.
 *
 * @param groupId group id, 0 to 32,767
 * @param leaderNodeId possibly stale leader hint, or {@link #NO_LEADER}
 * @param members node ids of the replicas, without duplicates
 * @param nonVoterCount number of the last members that serve reads, but do not vote
 */
public record ShardGroup(int groupId, int leaderNodeId, List<Integer> members, int nonVoterCount) {
    /** The leader is not known. */
    public static final int NO_LEADER = -1;

    public ShardGroup {
        if (groupId < 0 || groupId > Short.MAX_VALUE) {
            throw new GrapeException(
                    ErrorCode.MALFORMED_MESSAGE, "group id must be between 0 and 32767, but was " + groupId);
        }
        if (new HashSet<>(members).size() != members.size()) {
            throw new GrapeException(
                    ErrorCode.MALFORMED_MESSAGE, "group " + groupId + " has duplicate members: " + members);
        }
        if (nonVoterCount < 0 || nonVoterCount > members.size()) {
            throw new GrapeException(
                    ErrorCode.MALFORMED_MESSAGE,
                    "group " + groupId + " cannot have " + nonVoterCount + " non-voters among " + members);
        }
        members = List.copyOf(members);
    }

    /** Creates a group in which every member votes. */
    public ShardGroup(int groupId, int leaderNodeId, List<Integer> members) {
        this(groupId, leaderNodeId, members, 0);
    }

    /** Returns the members that count towards a quorum. */
    public List<Integer> voters() {
        return members.subList(0, members.size() - nonVoterCount);
    }

    /** Returns a copy with the given leader hint. */
    public ShardGroup withLeader(int nodeId) {
        return new ShardGroup(groupId, nodeId, members, nonVoterCount);
    }
}
