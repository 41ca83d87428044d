package io.grape.simulation;

import io.grape.raft.core.HardState;
import io.grape.raft.core.RaftTrace;
import io.grape.raft.core.Role;
import io.grape.raft.core.RoleReason;
import io.grape.raft.journal.GroupLog;
import io.grape.raft.spec.TraceRecorder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;

/**
 * Forwards a replica's Raft trace and adds journal events: which staged operations each sync covered when the
 * pipeline observed it, and which survived a crash. The journal writes and recovers whole batches only.
 */
final class TracedReplica implements RaftTrace {
    /** The hard state and entry terms of a log after a sequence of operations. */
    private record LogState(long term, int votedFor, long commitIndex, List<Long> terms) {
        static LogState of(GroupLog log) {
            List<Long> terms = new ArrayList<>();
            for (long index = 1; index <= log.lastIndex(); index++) {
                terms.add(log.termAt(index));
            }
            HardState state = log.hardState();
            return new LogState(state.term(), state.votedFor(), state.commitIndex(), terms);
        }

        boolean endsWith(long index, long entryTerm) {
            return terms.size() == index && terms.getLast() == entryTerm;
        }
    }

    /** A batch of operations written to the journal together. */
    private record Write(long position, int operations, LogState stateAfter) {}

    private static final long UNKNOWN = -1;

    private final int nodeId;
    private final TraceRecorder recorder;
    private final SpecificationTracer tracer;
    private final RaftTrace delegate;
    private final ArrayDeque<Write> unsyncedWrites = new ArrayDeque<>();
    private LogState syncedState = new LogState(0, -1, 0, List.of());
    private HardState hardState = HardState.NEW;
    private final List<Long> terms = new ArrayList<>();
    private int stagedOperations;
    private long durablePosition;
    private long writtenPosition = UNKNOWN;

    TracedReplica(int nodeId, TraceRecorder recorder, SpecificationTracer tracer) {
        this.nodeId = nodeId;
        this.recorder = recorder;
        this.tracer = tracer;
        this.delegate = recorder.traceFor(nodeId);
    }

    /** Records how many unsynced operations survived a crash. The specification checks whether that result is legal. */
    void onRestart(GroupLog recovered) {
        LogState recoveredState = LogState.of(recovered);
        int survivingOperations = recoveredState.equals(syncedState) ? 0 : -1;
        int operations = 0;
        for (Write write : unsyncedWrites) {
            operations += write.operations;
            survivingOperations = recoveredState.equals(write.stateAfter) ? operations : survivingOperations;
        }
        if (survivingOperations < 0) {
            throw new IllegalStateException(
                    "node " + nodeId + " recovered " + recoveredState + ", which matches neither the synced state "
                            + syncedState + " nor a later write: " + unsyncedWrites);
        }
        unsyncedWrites.clear();
        syncedState = recoveredState;
        hardState = recovered.hardState();
        terms.clear();
        terms.addAll(recoveredState.terms);
        stagedOperations = 0;
        writtenPosition = UNKNOWN;
        recorder.restarting(nodeId, survivingOperations, recovered);
    }

    void onCycleStart(long durable) {
        durablePosition = durable;
        // A process has written nothing before its first duty cycle.
        writtenPosition = writtenPosition == UNKNOWN ? durable : writtenPosition;
    }

    void onCycleEnd(long written) {
        recordSync(unsyncedWrites.size());
        if (written > writtenPosition && stagedOperations > 0) {
            LogState stateAfter =
                    new LogState(hardState.term(), hardState.votedFor(), hardState.commitIndex(), List.copyOf(terms));
            unsyncedWrites.add(new Write(written, stagedOperations, stateAfter));
            stagedOperations = 0;
        }
        writtenPosition = written;
    }

    /**
     * Records a sync of up to {@code writes} batches, limited by the durable position that the pipeline has observed.
     */
    private void recordSync(int writes) {
        int operations = 0;
        for (int i = 0; i < writes && unsyncedWrites.getFirst().position <= durablePosition; i++) {
            Write write = unsyncedWrites.removeFirst();
            operations += write.operations;
            syncedState = write.stateAfter;
        }
        if (operations > 0) {
            recorder.synced(nodeId, operations);
        }
    }

    /** Records the sync as a separate event before the Raft core's reaction to it. */
    @Override
    public void durableTo(long index) {
        if (tracer.isStopped()) {
            return;
        }
        int writes = 0;
        for (Write write : unsyncedWrites) {
            writes++;
            if (write.stateAfter.endsWith(index, terms.get((int) index - 1))) {
                recordSync(writes);
                break;
            }
        }
        delegate.durableTo(index);
    }

    @Override
    public void hardStateStaged(long term, int votedFor, long commitIndex) {
        if (!tracer.isStopped()) {
            stagedOperations++;
            hardState = new HardState(term, votedFor, commitIndex);
            delegate.hardStateStaged(term, votedFor, commitIndex);
        }
    }

    @Override
    public void appended(long index, long term, short entryType, DirectBuffer payload, int offset, int length) {
        if (!tracer.isStopped()) {
            stagedOperations++;
            terms.add(term);
            delegate.appended(index, term, entryType, payload, offset, length);
        }
    }

    @Override
    public void truncatedFrom(long index) {
        if (!tracer.isStopped()) {
            stagedOperations++;
            terms.subList((int) index - 1, terms.size()).clear();
            delegate.truncatedFrom(index);
        }
    }

    @Override
    public void started(long term, int votedFor, long commitIndex, long lastIndex, long lastTerm) {
        delegate.started(term, votedFor, commitIndex, lastIndex, lastTerm);
    }

    @Override
    public void received(DirectBuffer message, int offset, int length) {
        if (!tracer.isStopped()) {
            delegate.received(message, offset, length);
        }
    }

    @Override
    public void sent(int toNodeId, DirectBuffer message, int offset, int length) {
        if (!tracer.isStopped()) {
            delegate.sent(toNodeId, message, offset, length);
        }
    }

    @Override
    public void heartbeatReceived(boolean isResponse, int fromNodeId, long term, long index, long indexTerm) {
        if (!tracer.isStopped()) {
            delegate.heartbeatReceived(isResponse, fromNodeId, term, index, indexTerm);
        }
    }

    @Override
    public void heartbeatSent(boolean isResponse, int toNodeId, long term, long index, long indexTerm) {
        if (!tracer.isStopped()) {
            delegate.heartbeatSent(isResponse, toNodeId, term, index, indexTerm);
        }
    }

    @Override
    public void roleChanged(Role role, long term, int leaderNodeId, RoleReason reason) {
        if (tracer.isStopped()) {
            return;
        }
        if (role == Role.LEADER && syncedState.term() < term) {
            // The election has waited for the sync of the first write in this term.
            long earlierWrites = unsyncedWrites.stream()
                    .filter(write -> write.stateAfter.term() < term)
                    .count();
            recordSync((int) earlierWrites + 1);
        }
        delegate.roleChanged(role, term, leaderNodeId, reason);
    }

    @Override
    public void committedTo(long index) {
        if (!tracer.isStopped()) {
            delegate.committedTo(index);
        }
    }

    @Override
    public void snapshotInstalled(long index, long term) {
        throw new IllegalStateException("unexpected snapshot installation before the first compaction");
    }

    @Override
    public void compactedTo(long index) {
        tracer.stop();
    }
}
