package io.grape.raft.core;

import static io.grape.raft.core.TestReplica.MS;
import static io.grape.raft.core.TestReplica.ofType;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.raft.core.membership.Membership;
import io.grape.raft.core.progress.SlowStart;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests slow start for learners. Node 0 is the leader, nodes 1 and 2 are voters, and node 3 is a learner. All respond
 * immediately.
 */
class LearnerCatchUpTest {
    private static final int LEARNER = 3;
    private static final int PAYLOAD_BYTES = 1024 - SlowStart.ENTRY_OVERHEAD_BYTES;
    private static final long TICK_NS = 10 * MS;

    private final TestReplica leader = new TestReplica(new RaftConfig(
                    TestReplica.GROUP,
                    0,
                    List.of(0, 1, 2),
                    SimCluster.TIMING,
                    RaftLimits.DEFAULT,
                    42,
                    TestGroups.untracked(1)))
            .becomeLeader();
    private final long[] matchIndices = new long[LEARNER + 1];
    private int unreachableNode = RaftGroup.NO_NODE;

    private void respondTo(List<SentMessage> sent) {
        Deque<SentMessage.Append> appends = new ArrayDeque<>(ofType(sent, SentMessage.Append.class));
        for (SentMessage.Append append = appends.poll(); append != null; append = appends.poll()) {
            int node = append.to();
            if (node == unreachableNode) {
                continue;
            }
            if (append.prevLogIndex() > matchIndices[node]) {
                appends.addAll(ofType(
                        leader.appendConflict(node, append.requestId(), 0, matchIndices[node] + 1),
                        SentMessage.Append.class));
            } else {
                matchIndices[node] = Math.max(matchIndices[node], append.prevLogIndex() + append.entries());
                appends.addAll(ofType(
                        leader.appendAccepted(node, matchIndices[node], append.requestId()), SentMessage.Append.class));
            }
        }
    }

    /** Proposes entries that each count as 1 KiB against the rate limit. */
    private void write(int entries) {
        for (int i = 0; i < entries; i++) {
            assertThat(leader.propose(PAYLOAD_BYTES)).isPositive();
        }
        respondTo(leader.sync());
    }

    private void runFor(long millis, int writesPerTick) {
        for (long ns = 0; ns < millis * MS; ns += TICK_NS) {
            write(writesPerTick);
            respondTo(leader.tick(TICK_NS));
        }
    }

    private void readFor(int seconds) {
        for (int read = 0; read < 2 * seconds; read++) {
            assertThat(leader.group.readIndex(leader.nowNs, leader.nowNs, leader.out))
                    .isTrue();
            runFor(500, 0);
        }
    }

    private void addLaggingLearner(int entries) {
        runFor(50, 0);
        write(entries);
        assertThat(leader.group.changeMembership(Membership.of(List.of(0, 1, 2), List.of(LEARNER)), leader.nowNs))
                .isPositive();
    }

    @Test
    void learnerRateStartsAt256KibPerSecondAndDoubles() {
        addLaggingLearner(10_000);
        readFor(5);
        long first = matchIndices[LEARNER];
        assertThat(first).isBetween(5 * 256L, 5 * 256L + 100);
        readFor(5);
        assertThat(matchIndices[LEARNER] - first).isBetween(5 * 512L - 20, 5 * 512L + 20);
    }

    @Test
    void throttledLearnerIsNotPromotable() {
        addLaggingLearner(600);
        runFor(500, 1);
        assertThat(leader.group.lastIndex() - matchIndices[LEARNER]).isBetween(1L, 1_000L);
        assertThat(leader.group.isPromotable(LEARNER)).isFalse();
        runFor(4_000, 1);
        assertThat(leader.group.isPromotable(LEARNER)).isTrue();
    }

    @Test
    void learnerUnderRepairIsPromotableOnlyAfterItReportsTheEnd() {
        leader.isUnderRepair = 1;
        addLaggingLearner(10);
        runFor(1_500, 0);
        assertThat(leader.group.isPromotable(LEARNER)).isFalse();

        leader.isUnderRepair = 0;
        runFor(100, 0);
        assertThat(leader.group.isPromotable(LEARNER))
                .as("without any new entry")
                .isTrue();
    }

    @Test
    void caughtUpLearnerIsNotThrottledAgain() {
        addLaggingLearner(10);
        runFor(100, 1);
        write(3_000);
        assertThat(matchIndices[LEARNER]).isEqualTo(leader.group.lastIndex());
    }

    @Test
    void learnerCatchesUpWhenWritesExceedInitialRate() {
        addLaggingLearner(10_000);
        runFor(1_000, 20);
        assertThat(matchIndices[LEARNER]).isBetween(4 * 2_000L, 4 * 2_000L + 400);
        runFor(700, 20);
        assertThat(matchIndices[LEARNER]).isEqualTo(leader.group.lastIndex());
    }

    @Test
    void throttlingEndsAfterOneIdleSecond() {
        addLaggingLearner(10_000);
        runFor(1_100, 0);
        assertThat(matchIndices[LEARNER]).isEqualTo(leader.group.lastIndex());
    }

    @Test
    void returningVoterIsNotThrottled() {
        unreachableNode = 2;
        runFor(50, 0);
        write(10_000);
        unreachableNode = RaftGroup.NO_NODE;
        runFor(100, 1);
        assertThat(matchIndices[2]).isEqualTo(leader.group.lastIndex());
    }
}
