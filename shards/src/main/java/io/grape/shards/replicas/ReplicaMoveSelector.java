package io.grape.shards.replicas;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Selects a group's next replica move by comparing desired and actual voters. An addition and a removal are paired
 * into a replacement.
 *
 * <p>Stateless and thread-safe, so a new leader can resume at any step and the desired voters can change during a
 * move.
 */
public final class ReplicaMoveSelector {
    private ReplicaMoveSelector() {}

    /**
     * Returns the next move, or null if the voters have converged and no learner is left over.
     *
     * @param desiredVoters nodes that should be voters
     * @param desiredNonVoters nodes that may remain learners
     * @param members membership reported by the group's leader
     */
    public static @Nullable ReplicaMove next(
            int groupId, List<Integer> desiredVoters, List<Integer> desiredNonVoters, GroupMembers members) {
        int to = firstNotIn(desiredVoters, members.voters());
        int from = firstNotIn(members.voters(), desiredVoters);
        if (to == ReplicaMove.NO_NODE && from == ReplicaMove.NO_NODE) {
            from = firstNotIn(members.learners(), desiredNonVoters);
        }
        return to == from ? null : new ReplicaMove(groupId, from, to);
    }

    private static int firstNotIn(List<Integer> nodes, List<Integer> excluded) {
        for (int node : nodes) {
            if (!excluded.contains(node)) {
                return node;
            }
        }
        return ReplicaMove.NO_NODE;
    }
}
