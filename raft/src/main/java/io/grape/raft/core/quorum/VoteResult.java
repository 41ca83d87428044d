package io.grape.raft.core.quorum;

/** State of an election. */
public enum VoteResult {
    /** The election is undecided. */
    PENDING,
    /** A majority of every voter set granted the vote. */
    WON,
    /** Some set of voters can no longer reach a majority. */
    LOST;

    /** Returns the result for one voter set. An empty set counts as won. */
    public static VoteResult of(int granted, int rejected, int voters) {
        if (voters == 0 || granted >= Quorum.majority(voters)) {
            return WON;
        }
        return voters - rejected < Quorum.majority(voters) ? LOST : PENDING;
    }

    /** Combines the results for the two voter sets of a joint configuration. */
    public VoteResult and(VoteResult other) {
        if (this == LOST || other == LOST) {
            return LOST;
        }
        return this == WON && other == WON ? WON : PENDING;
    }
}
