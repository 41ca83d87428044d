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
    private record Image(long term, int votedFor, long commitIndex, List<Long> terms) {
        static Image of(GroupLog log) {
            List<Long> terms = new ArrayList<>();
            for (long index = 1; index <= log.lastIndex(); index++) {
                terms.add(log.termAt(index));
            }
            HardState state = log.hardState();
            return new Image(state.term(), state.votedFor(), state.commitIndex(), terms);
        }

        boolean endsWith(long index, long entryTerm) {
            return terms.size() == index && terms.getLast() == entryTerm;
        }
    }

    /** A batch of operations written to the journal together. */
    private record Write(long position, int operations, Image after) {}

    private static final long UNKNOWN = -1;

    private final int nodeId;
    private final TraceRecorder recorder;
    private final SpecificationTracer tracer;
    private final RaftTrace next;
    private final ArrayDeque<Write> unforced = new ArrayDeque<>();
    private Image forced = new Image(0, -1, 0, List.of());
    private HardState hardState = HardState.NEW;
    private final List<Long> terms = new ArrayList<>();
    private int staged;
    private long durablePosition;
    private long writtenPosition = UNKNOWN;

    TracedReplica(int nodeId, TraceRecorder recorder, SpecificationTracer tracer) {
        this.nodeId = nodeId;
        this.recorder = recorder;
        this.tracer = tracer;
        this.next = recorder.of(nodeId);
    }

    /** Records how many unsynced operations survived a crash. The specification checks whether that result is legal. */
    void restarting(GroupLog recovered) {
        Image left = Image.of(recovered);
        int survivors = left.equals(forced) ? 0 : -1;
        int operations = 0;
        for (Write write : unforced) {
            operations += write.operations;
            survivors = left.equals(write.after) ? operations : survivors;
        }
        if (survivors < 0) {
            throw new IllegalStateException("node " + nodeId + " recovered " + left + ", which matches neither the synced state " + forced + " nor a later write: " + unforced);
        }
        unforced.clear();
        forced = left;
        hardState = recovered.hardState();
        terms.clear();
        terms.addAll(left.terms);
        staged = 0;
        writtenPosition = UNKNOWN;
        recorder.restarting(nodeId, survivors, recovered);
    }

    void turnBegins(long durable) {
        durablePosition = durable;
        // A process has written nothing before its first duty cycle.
        writtenPosition = writtenPosition == UNKNOWN ? durable : writtenPosition;
    }

    void turnEnded(long written) {
        force(unforced.size());
        if (written > writtenPosition && staged > 0) {
            Image after =
                    new Image(hardState.term(), hardState.votedFor(), hardState.commitIndex(), List.copyOf(terms));
            unforced.add(new Write(written, staged, after));
            staged = 0;
        }
        writtenPosition = written;
    }

    /**
     * Records a sync of up to {@code writes} batches, limited by the durable position that the pipeline has observed.
     */
    private void force(int writes) {
        int operations = 0;
        for (int i = 0; i < writes && unforced.getFirst().position <= durablePosition; i++) {
            Write write = unforced.removeFirst();
            operations += write.operations;
            forced = write.after;
        }
        if (operations > 0) {
            recorder.forced(nodeId, operations);
        }
    }

    /** Records the sync as a separate event before the Raft core's reaction to it. */
    @Override
    public void durableTo(long index) {
        if (tracer.isOver()) {
            return;
        }
        int writes = 0;
        for (Write write : unforced) {
            writes++;
            if (write.after.endsWith(index, terms.get((int) index - 1))) {
                force(writes);
                break;
            }
        }
        next.durableTo(index);
    }

    @Override
    public void hardStateStaged(long term, int votedFor, long commitIndex) {
        if (!tracer.isOver()) {
            staged++;
            hardState = new HardState(term, votedFor, commitIndex);
            next.hardStateStaged(term, votedFor, commitIndex);
        }
    }

    @Override
    public void appended(long index, long term, short entryType, DirectBuffer payload, int offset, int length) {
        if (!tracer.isOver()) {
            staged++;
            terms.add(term);
            next.appended(index, term, entryType, payload, offset, length);
        }
    }

    @Override
    public void truncatedFrom(long index) {
        if (!tracer.isOver()) {
            staged++;
            terms.subList((int) index - 1, terms.size()).clear();
            next.truncatedFrom(index);
        }
    }

    @Override
    public void started(long term, int votedFor, long commitIndex, long lastIndex, long lastTerm) {
        next.started(term, votedFor, commitIndex, lastIndex, lastTerm);
    }

    @Override
    public void received(DirectBuffer message, int offset, int length) {
        if (!tracer.isOver()) {
            next.received(message, offset, length);
        }
    }

    @Override
    public void sent(int toNodeId, DirectBuffer message, int offset, int length) {
        if (!tracer.isOver()) {
            next.sent(toNodeId, message, offset, length);
        }
    }

    @Override
    public void beatReceived(boolean isAnswer, int fromNodeId, long term, long index, long indexTerm) {
        if (!tracer.isOver()) {
            next.beatReceived(isAnswer, fromNodeId, term, index, indexTerm);
        }
    }

    @Override
    public void beatSent(boolean isAnswer, int toNodeId, long term, long index, long indexTerm) {
        if (!tracer.isOver()) {
            next.beatSent(isAnswer, toNodeId, term, index, indexTerm);
        }
    }

    @Override
    public void roleTaken(Role role, long term, int leaderNodeId, RoleReason reason) {
        if (!tracer.isOver()) {
            next.roleTaken(role, term, leaderNodeId, reason);
        }
    }

    @Override
    public void committedTo(long index) {
        if (!tracer.isOver()) {
            next.committedTo(index);
        }
    }

    @Override
    public void snapshotInstalled(long index, long term) {
        throw new IllegalStateException("unexpected snapshot installation before the first compaction");
    }

    @Override
    public void compactedTo(long index) {
        tracer.end();
    }
}
