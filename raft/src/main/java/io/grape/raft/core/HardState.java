package io.grape.raft.core;

/**
 * The state that must survive a restart in addition to the log (Raft paper, figure 2, "persistent state").
 *
 * @param term latest term seen
 * @param votedFor node voted for in that term, or {@link RaftGroup#NO_NODE}
 * @param commitIndex lower bound on the commit index; at most the last index of the recovered log
 */
public record HardState(long term, int votedFor, long commitIndex) {
    /** The initial state of a new replica. */
    public static final HardState NEW = new HardState(0, RaftGroup.NO_NODE, 0);

    /** Rejects a negative term or commit index. */
    public HardState {
        if (term < 0 || commitIndex < 0) {
            throw new IllegalArgumentException(
                    "term and commitIndex must not be negative: term=" + term + " commitIndex=" + commitIndex);
        }
    }
}
