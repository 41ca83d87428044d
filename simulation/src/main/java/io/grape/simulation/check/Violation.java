package io.grape.simulation.check;

/** Thrown when an invariant is violated. Ends the simulation run. */
public final class Violation extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** The properties that the simulator checks. */
    public enum Invariant {
        /** At most one leader is elected per term. */
        ELECTION_SAFETY,
        /** A leader never removes or replaces its entries. */
        LEADER_APPEND_ONLY,
        /** Logs that contain an entry with the same index and term are identical up to that entry. */
        LOG_MATCHING,
        /** A leader's log contains every entry committed in earlier terms. */
        LEADER_COMPLETENESS,
        /** All replicas apply the same entry at each index and reach the same state. */
        STATE_MACHINE_SAFETY,
        /** Every committed entry is durable on a quorum. */
        COMMITTED_IS_DURABLE,
        /** Synced data survives a restart. */
        SYNCED_IS_DURABLE,
        /** A replica never reverts its vote, term or commit index. */
        REPLICA_INVARIANT,
        /** Each write is executed only once. */
        EXACTLY_ONCE,
        /** An acknowledged write is committed at the index reported to the client. */
        ACKNOWLEDGED_IS_COMMITTED,
        /** At most one group accepts writes for a shard. */
        ONE_OWNER,
        /** A migration copies all rows, never changes its outcome, and leaves no residual state. */
        MIGRATION_SAFETY,
        /** The client history is linearizable. */
        LINEARIZABILITY,
        /** Reads show each acknowledged update once and in order, no rejected one, and the points that a filter matches. */
        UPDATES_MATCH_MODEL,
        /** Reads show all or none of each atomic write: all if it was acknowledged, and none if it was rejected. */
        ATOMICITY,
        /** A dropped collection is kept until some node's clock has shown the end of its retention. */
        DROP_IS_RETAINED,
        /** A collection has every acknowledged write, however often it was dropped and undropped. */
        UNDROP_RETURNS_WRITES,
        /** A point whose deadline was extended exists until some node's clock has shown the new deadline. */
        RENEWED_POINT_SURVIVES,
        /** A healed cluster makes progress. */
        LIVENESS,
        /** A node never throws an unexpected exception or reports corruption on an intact disk. */
        NODE_FAILURE
    }

    private final Invariant invariant;

    /**
     * Creates a violation.
     *
     * @param invariant the violated invariant
     * @param detail description of the evidence
     */
    public Violation(Invariant invariant, String detail) {
        super(invariant + ": " + detail);
        this.invariant = invariant;
    }

    /**
     * Creates a violation with a cause.
     *
     * @param invariant the violated invariant
     * @param detail description of the evidence
     * @param cause exception thrown by a node
     */
    public Violation(Invariant invariant, String detail, Throwable cause) {
        super(invariant + ": " + detail, cause);
        this.invariant = invariant;
    }

    /** Returns the violated invariant. */
    public Invariant invariant() {
        return invariant;
    }
}
