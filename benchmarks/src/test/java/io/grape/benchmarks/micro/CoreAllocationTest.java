package io.grape.benchmarks.micro;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.grape.raft.core.MessageList;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.core.RaftOutput;
import io.grape.raft.core.Role;
import java.lang.management.ManagementFactory;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Verifies that proposing, replicating and committing an entry does not allocate. */
@Tag("extended")
class CoreAllocationTest {
    private final RaftGroup[] groups = new RaftGroup[3];
    private final RingLog[] logs = {new RingLog(), new RingLog(), new RingLog()};
    private final RaftOutput[] outputs = {
        new RaftOutput(false, _ -> 0), new RaftOutput(false, _ -> 0), new RaftOutput(false, _ -> 0)
    };
    private final UnsafeBuffer payload = new UnsafeBuffer(new byte[512]);
    private long nowNs;

    @Test
    void replicatedProposalAllocatesNothing() {
        for (int i = 0; i < 3; i++) {
            groups[i] = CoreBenchmark.newGroup(1, i, List.of(0, 1, 2), logs[i]);
        }
        nowNs = 3_000_000_000L;
        groups[0].tick(nowNs, outputs[0]);
        for (int i = 0; i < 6; i++) {
            exchange();
        }
        assertThat(groups[0].role()).isEqualTo(Role.LEADER);
        for (int i = 0; i < 20_000; i++) {
            proposeAndRead();
        }
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        // The JVM allocates sporadically, so take the minimum. An allocation in the core would appear in every window.
        long minBytes = Long.MAX_VALUE;
        for (int window = 0; window < 10 && minBytes > 0; window++) {
            long before = threads.getCurrentThreadAllocatedBytes();
            for (int i = 0; i < 10_000; i++) {
                proposeAndRead();
            }
            minBytes = Math.min(minBytes, threads.getCurrentThreadAllocatedBytes() - before);
        }
        assertThat(minBytes)
                .as("bytes allocated by 10,000 proposals and 20,000 reads")
                .isZero();
        assertThat(groups[0].commitIndex()).isGreaterThan(30_000);
        assertThat(groups[1].counters().followerReads()).isGreaterThan(20_000);
        assertThat(groups[1].commitIndex()).isEqualTo(groups[0].commitIndex());
    }

    @Test
    void singleVoterProposalAllocatesNothing() {
        RaftGroup group = CoreBenchmark.newGroup(1, 0, List.of(0), logs[0]);
        RaftOutput out = outputs[0];
        nowNs = 3_000_000_000L;
        group.tick(nowNs, out);
        group.onTermDurable(group.term(), nowNs, out);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long minBytes = Long.MAX_VALUE;
        for (int window = 0; window < 20 && minBytes > 0; window++) {
            long before = threads.getCurrentThreadAllocatedBytes();
            for (int i = 0; i < 10_000; i++) {
                nowNs += 100_000;
                group.propose((short) 1, payload, 0, 512, nowNs, out);
                group.tick(nowNs, out);
                group.endOfBatch(nowNs, out);
                group.onDurable(logs[0].termAt(logs[0].lastIndex()), logs[0].lastIndex(), nowNs, out);
                out.clear();
            }
            minBytes = Math.min(minBytes, threads.getCurrentThreadAllocatedBytes() - before);
        }
        assertThat(minBytes).isZero();
        assertThat(group.commitIndex()).isEqualTo(group.lastIndex()).isGreaterThan(9_000);
    }

    private void proposeAndRead() {
        nowNs += 100_000;
        groups[0].propose((short) 1, payload, 0, 512, nowNs, outputs[0]);
        groups[1].followerReadIndex(nowNs, nowNs);
        groups[0].readIndex(nowNs, nowNs, outputs[0]);
        groups[0].tick(nowNs, outputs[0]);
        exchange();
        exchange();
        exchange();
    }

    /** Ends the batch on each replica, marks its log durable and delivers its messages. */
    private void exchange() {
        for (int i = 0; i < 3; i++) {
            RaftGroup group = groups[i];
            group.endOfBatch(nowNs, outputs[i]);
            group.onDurable(logs[i].termAt(logs[i].lastIndex()), logs[i].lastIndex(), nowNs, outputs[i]);
            group.onTermDurable(group.term(), nowNs, outputs[i]);
            deliver(outputs[i].sendNow());
            deliver(outputs[i].sendOnceDurable());
            outputs[i].clear();
        }
    }

    private void deliver(MessageList list) {
        for (int i = 0; i < list.count(); i++) {
            int to = list.destinationNodeId(i);
            groups[to].step(list.buffer(), list.offset(i), list.length(i), nowNs, outputs[to]);
        }
    }
}
