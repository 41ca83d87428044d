package io.grape.simulation.check;

/** Thrown when an invariant is violated. Ends the simulation run. */
public final class Violation extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** The properties that the simulator checks. */
    public enum Rule {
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
        FORCED_IS_KEPT,
        /** A replica never reverts its vote, term or commit index. */
        REPLICA_INVARIANT,
        /** Each write is executed only once. */
        EXACTLY_ONCE,
        /** An acknowledged write is committed at the index reported to the client. */
        ACKNOWLEDGED_IS_COMMITTED,
        /** At most one group accepts writes for a shard. */
        ONE_OWNER,
        /** A migration copies all rows, never changes its outcome, and leaves no residual state. */
        HANDOFF,
        /** The client history is linearizable. */
        LINEARIZABILITY,
        /** A healed cluster makes progress. */
        LIVENESS,
        /** A node never throws an unexpected exception or reports corruption on an intact disk. */
        NODE_FAILURE
    }

    private final Rule rule;

    /**
     * Creates a violation.
     *
     * @param rule the violated invariant
     * @param what description of the evidence
     */
    public Violation(Rule rule, String what) {
        super(rule + ": " + what);
        this.rule = rule;
    }

    /**
     * Creates a violation with a cause.
     *
     * @param rule the violated invariant
     * @param what description of the evidence
     * @param cause exception thrown by a node
     */
    public Violation(Rule rule, String what, Throwable cause) {
        super(rule + ": " + what, cause);
        this.rule = rule;
    }

    /** Returns the violated invariant. */
    public Rule rule() {
        return rule;
    }
}
