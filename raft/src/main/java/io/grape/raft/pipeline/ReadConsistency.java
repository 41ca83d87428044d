package io.grape.raft.pipeline;

/**
 * Read consistency levels, as int constants for the hot path.
 *
 * @see <a href="https://raft.github.io/raft.pdf">Raft, section 8</a>, and section 6.4 of Ongaro's thesis
 */
public final class ReadConsistency {
    /** Reads this replica's current state, which may be stale. */
    public static final int LOCAL = 0;

    /** Waits until this replica has applied a given log index. */
    public static final int AT_LEAST_INDEX = 1;

    /** Observes every write acknowledged before the read arrived. Needs a read index from the leader. */
    public static final int LINEARIZABLE = 2;

    private ReadConsistency() {}
}
