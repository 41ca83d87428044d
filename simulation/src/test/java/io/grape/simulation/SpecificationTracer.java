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
    private boolean isStopped;

    SpecificationTracer(int groupId) {
        this.groupId = groupId;
    }

    /** Returns whether recording has stopped. */
    boolean isStopped() {
        return isStopped;
    }

    int count() {
        return recorder.count();
    }

    List<TraceEvent> finish() {
        isStopped = true;
        return recorder.finish();
    }

    /** Stops recording. Called when a replica compacts its log. */
    void stop() {
        isStopped = true;
    }

    @Override
    public RaftTrace onStart(int nodeId, GroupLog recovered) {
        if (isStopped || recovered.groupId() != groupId) {
            return RaftTrace.NONE;
        }
        TracedReplica replica = replicas.get(nodeId);
        if (replica == null) {
            replica = new TracedReplica(nodeId, recorder, this);
            replicas.put(nodeId, replica);
        } else {
            replica.onRestart(recovered);
        }
        return replica;
    }

    @Override
    public void onCycleStart(int nodeId, long durablePosition) {
        if (!isStopped) {
            replicas.get(nodeId).onCycleStart(durablePosition);
        }
    }

    @Override
    public void onCycleEnd(int nodeId, long writtenPosition) {
        if (!isStopped) {
            replicas.get(nodeId).onCycleEnd(writtenPosition);
        }
    }
}
