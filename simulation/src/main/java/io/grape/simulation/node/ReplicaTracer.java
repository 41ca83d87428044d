package io.grape.simulation.node;

import io.grape.raft.core.RaftTrace;
import io.grape.raft.journal.GroupLog;

/**
 * Traces replicas for validation against the TLA+ specification in {@code raft/src/spec}. The Raft core reports
 * protocol events, and this interface adds disk progress. Positions refer to the journal, which all groups on a node
 * share.
 */
public interface ReplicaTracer {
    /** A tracer that records nothing. */
    ReplicaTracer NONE = new ReplicaTracer() {
        @Override
        public RaftTrace onStart(int nodeId, GroupLog recovered) {
            return RaftTrace.NONE;
        }

        @Override
        public void onCycleStart(int nodeId, long durablePosition) {}

        @Override
        public void onCycleEnd(int nodeId, long writtenPosition) {}
    };

    /**
     * Called before a replica is constructed from its recovered log.
     *
     * @return the trace that receives the replica's events during this incarnation
     */
    RaftTrace onStart(int nodeId, GroupLog recovered);

    /** Called before a pipeline duty cycle, with the durable position that the pipeline will observe. */
    void onCycleStart(int nodeId, long durablePosition);

    /** Called after a pipeline duty cycle, with the position written so far, which may not be durable yet. */
    void onCycleEnd(int nodeId, long writtenPosition);
}
