package io.grape.simulation;

import io.grape.raft.core.RaftTrace;
import io.grape.raft.journal.GroupLog;
import io.grape.raft.spec.TraceEvent;
import io.grape.raft.spec.TraceRecorder;
import io.grape.simulation.node.ReplicaTracer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Records the Raft and disk events of one group until the first log compaction, which the specification does not
 * model.
 */
final class SpecificationTracer implements ReplicaTracer {
    private final int groupId;
    private final TraceRecorder recorder = new TraceRecorder();
    private final Map<Integer, TracedReplica> replicas = new HashMap<>();
    private boolean isOver;

    SpecificationTracer(int groupId) {
        this.groupId = groupId;
    }

    /** Returns whether recording has stopped. */
    boolean isOver() {
        return isOver;
    }

    int count() {
        return recorder.count();
    }

    List<TraceEvent> finish() {
        isOver = true;
        return recorder.finish();
    }

    /** Stops recording. Called when a replica compacts its log. */
    void end() {
        isOver = true;
    }

    @Override
    public RaftTrace starting(int nodeId, GroupLog recovered) {
        if (isOver || recovered.groupId() != groupId) {
            return RaftTrace.NONE;
        }
        TracedReplica replica = replicas.get(nodeId);
        if (replica == null) {
            replica = new TracedReplica(nodeId, recorder, this);
            replicas.put(nodeId, replica);
        } else {
            replica.restarting(recovered);
        }
        return replica;
    }

    @Override
    public void turnBegins(int nodeId, long durablePosition) {
        if (!isOver) {
            replicas.get(nodeId).turnBegins(durablePosition);
        }
    }

    @Override
    public void turnEnded(int nodeId, long writtenPosition) {
        if (!isOver) {
            replicas.get(nodeId).turnEnded(writtenPosition);
        }
    }
}
