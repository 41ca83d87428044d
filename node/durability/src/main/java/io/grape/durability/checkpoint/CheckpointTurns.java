package io.grape.durability.checkpoint;

import io.grape.raft.core.membership.Membership;

/**
 * Offsets the checkpoints of a group's replicas without coordination, so that a majority is free to commit.
 *
 * <p>Turns lie at the log indexes that are multiples of a power of two: the largest that gives every replica a turn
 * before it reaches a limit. A turn belongs to the replica whose rank is the index modulo {@code count}. The owner of
 * an index thus depends neither on the spacing nor on earlier checkpoints, and the offsets survive restarts.
 *
 * @param count number of turns in a round; odd, so that the multiples of any power of two reach every rank
 */
record CheckpointTurns(int rank, int count) {
    /** Less progress neither justifies a checkpoint nor predicts when the limit will be reached. */
    private static final double MIN_PROGRESS = 1.0 / 8;

    /** Ranks are rotated by group, so that a node's groups also differ. */
    static CheckpointTurns of(Membership members, int nodeId, int groupId) {
        int position = 0;
        while (position < members.memberCount() && members.member(position) != nodeId) {
            position++;
        }
        int count = members.memberCount() | 1;
        return new CheckpointTurns((position + groupId) % count, count);
    }

    /**
     * Returns whether this replica has had a turn since its checkpoint at {@code lastIndex}.
     *
     * @param progress fraction of the nearest limit that has been used since then
     */
    boolean hasTurn(long lastIndex, long index, double progress) {
        if (count == 1 || progress < MIN_PROGRESS) {
            return false;
        }
        long entriesAtLimit = (long) ((index - lastIndex) / progress);
        long spacing = Long.highestOneBit(entriesAtLimit / count);
        if (spacing == 0) {
            return false;
        }
        for (long turn = index - index % spacing; turn > lastIndex; turn -= spacing) {
            if (turn % count == rank) {
                return true;
            }
        }
        return false;
    }
}
