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
public final class ReplicaGoal {
    private ReplicaGoal() {}

    /**
     * Returns the next move, or null if the membership has converged.
     *
     * @param wanted nodes that should be voters
     * @param members membership reported by the group's leader
     */
    public static @Nullable ReplicaMove next(int groupId, List<Integer> wanted, GroupMembers members) {
        int to = first(wanted, members.voters());
        int from = first(members.voters(), wanted);
        if (to == ReplicaMove.NOBODY && from == ReplicaMove.NOBODY) {
            from = first(members.learners(), wanted);
        }
        return to == from ? null : new ReplicaMove(groupId, from, to);
    }

    private static int first(List<Integer> nodes, List<Integer> others) {
        for (int node : nodes) {
            if (!others.contains(node)) {
                return node;
            }
        }
        return ReplicaMove.NOBODY;
    }
}
