package io.grape.benchmarks.micro;

import io.grape.raft.core.BootstrapPolicy;
import io.grape.raft.core.HardState;
import io.grape.raft.core.MessageList;
import io.grape.raft.core.NodeIncarnation;
import io.grape.raft.core.RaftConfig;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.core.RaftLimits;
import io.grape.raft.core.RaftLog;
import io.grape.raft.core.RaftOutput;
import io.grape.raft.core.RaftTiming;
import io.grape.raft.core.RaftTrace;
import io.grape.raft.core.Role;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures the cost of committing a batch of proposals in the Raft core, without threads, disk or network, for three
 * replicas and for a single voter.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(2)
public class CoreBenchmark {
    private static final int REPLICAS = 3;
    private static final int ENTRY_BYTES = 512;
    private static final short COMMAND = 1;
    private static final long CYCLE_NS = 100_000;
    private static final int EXCHANGES = 3;

    /** Proposals per duty cycle, which are replicated in a single append. */
    @Param({"1", "16", "256"})
    public int entries;

    private final RaftGroup[] groups = new RaftGroup[REPLICAS];
    private final RingLog[] logs = new RingLog[REPLICAS];
    private final RaftOutput[] outputs = new RaftOutput[REPLICAS];
    private final UnsafeBuffer payload = new UnsafeBuffer(new byte[ENTRY_BYTES]);
    private RaftGroup singleVoter;
    private RingLog singleVoterLog;
    private long nowNs;

    /** Creates a new replica with default settings, which never compacts its log. */
    static RaftGroup newGroup(int groupId, int nodeId, List<Integer> members, RaftLog log) {
        var identity = new NodeIncarnation(0, 0, BootstrapPolicy.TRUSTED, false);
        var config = new RaftConfig(groupId, nodeId, members, RaftTiming.DEFAULT, RaftLimits.DEFAULT, nodeId, identity);
        return new RaftGroup(config, log, new NoOpSnapshotStore(), HardState.NEW, 0, RaftTrace.NONE);
    }

    /** Creates both groups and elects node 0 as their leader. */
    @Setup(Level.Trial)
    public void electLeaders() {
        for (int i = 0; i < REPLICAS; i++) {
            logs[i] = new RingLog();
            outputs[i] = new RaftOutput(false, _ -> 0);
            groups[i] = newGroup(1, i, List.of(0, 1, 2), logs[i]);
        }
        singleVoterLog = new RingLog();
        singleVoter = newGroup(2, 0, List.of(0), singleVoterLog);
        nowNs = TimeUnit.SECONDS.toNanos(3);
        groups[0].tick(nowNs, outputs[0]);
        for (int i = 0; i < 2 * REPLICAS; i++) {
            exchange();
        }
        singleVoter.tick(nowNs, outputs[0]);
        singleVoter.onTermDurable(singleVoter.term(), nowNs, outputs[0]);
        flushSingleVoter();
        if (groups[0].role() != Role.LEADER || singleVoter.role() != Role.LEADER) {
            throw new IllegalStateException("no leader was elected during setup");
        }
    }

    /** Commits a batch on a leader and two followers, and returns the commit index. */
    @Benchmark
    public long proposeAppendAndCommit() {
        nowNs += CYCLE_NS;
        for (int i = 0; i < entries; i++) {
            groups[0].propose(COMMAND, payload, 0, ENTRY_BYTES, nowNs, outputs[0]);
        }
        groups[0].tick(nowNs, outputs[0]);
        for (int i = 0; i < EXCHANGES; i++) {
            exchange();
        }
        return groups[0].commitIndex();
    }

    /** Commits a batch in a single-voter group, and returns the commit index. */
    @Benchmark
    public long proposeSingleVoter() {
        nowNs += CYCLE_NS;
        for (int i = 0; i < entries; i++) {
            singleVoter.propose(COMMAND, payload, 0, ENTRY_BYTES, nowNs, outputs[0]);
        }
        singleVoter.tick(nowNs, outputs[0]);
        flushSingleVoter();
        return singleVoter.commitIndex();
    }

    private void flushSingleVoter() {
        singleVoter.endOfBatch(nowNs, outputs[0]);
        singleVoter.onDurable(
                singleVoterLog.termAt(singleVoterLog.lastIndex()), singleVoterLog.lastIndex(), nowNs, outputs[0]);
        outputs[0].clear();
    }

    /** Ends the batch on each replica, marks its log durable and delivers its messages. */
    private void exchange() {
        for (int i = 0; i < REPLICAS; i++) {
            groups[i].endOfBatch(nowNs, outputs[i]);
            groups[i].onDurable(logs[i].termAt(logs[i].lastIndex()), logs[i].lastIndex(), nowNs, outputs[i]);
            groups[i].onTermDurable(groups[i].term(), nowNs, outputs[i]);
            deliver(outputs[i].sendNow());
            deliver(outputs[i].sendOnceDurable());
            outputs[i].clear();
        }
    }

    private void deliver(MessageList messages) {
        for (int i = 0; i < messages.count(); i++) {
            int to = messages.destinationNodeId(i);
            groups[to].step(messages.buffer(), messages.offset(i), messages.length(i), nowNs, outputs[to]);
        }
    }
}
