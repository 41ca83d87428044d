package io.grape.raft.core;

import static io.grape.raft.core.TestReplica.MS;
import static io.grape.raft.core.TestReplica.only;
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
    private static final int PAYLOAD_BYTES = 1024 - SlowStart.ENTRY_BYTES;
    private static final long TICK_NS = 10 * MS;

    private final TestReplica leader = new TestReplica(new RaftConfig(
                    TestReplica.GROUP, 0, List.of(0, 1, 2), SimCluster.TIMING, RaftLimits.DEFAULT, 42, 1))
            .leading();
    private final long[] held = new long[LEARNER + 1];
    private int absent = RaftGroup.NO_NODE;

    private void answer(List<Sent> sent) {
        Deque<Sent.Append> appends = new ArrayDeque<>(only(sent, Sent.Append.class));
        for (Sent.Append append = appends.poll(); append != null; append = appends.poll()) {
            int node = append.to();
            if (node == absent) {
                continue;
            }
            if (append.prevLogIndex() > held[node]) {
                appends.addAll(only(leader.conflict(node, append.requestId(), 0, held[node] + 1), Sent.Append.class));
            } else {
                held[node] = Math.max(held[node], append.prevLogIndex() + append.entries());
                appends.addAll(only(leader.accepted(node, held[node], append.requestId()), Sent.Append.class));
            }
        }
    }

    /** Proposes entries that each count as 1 KiB against the rate limit. */
    private void write(int entries) {
        for (int i = 0; i < entries; i++) {
            assertThat(leader.propose(PAYLOAD_BYTES)).isPositive();
        }
        answer(leader.durable());
    }

    private void pass(long millis, int writesPerTick) {
        for (long ns = 0; ns < millis * MS; ns += TICK_NS) {
            write(writesPerTick);
            answer(leader.tick(TICK_NS));
        }
    }

    private void readFor(int seconds) {
        for (int read = 0; read < 2 * seconds; read++) {
            assertThat(leader.group.readIndex(leader.nowNs, leader.nowNs, leader.out))
                    .isTrue();
            pass(500, 0);
        }
    }

    private void addLearnerBehind(int entries) {
        pass(50, 0);
        write(entries);
        assertThat(leader.group.changeMembership(Membership.of(List.of(0, 1, 2), List.of(LEARNER)), leader.nowNs))
                .isPositive();
    }

    @Test
    void besideReadsALearnerGetsAQuarterOfAMebibyteASecondAndThenTwiceAsMuch() {
        addLearnerBehind(10_000);
        readFor(5);
        long first = held[LEARNER];
        assertThat(first).isBetween(5 * 256L, 5 * 256L + 100);
        readFor(5);
        assertThat(held[LEARNER] - first).isBetween(5 * 512L - 20, 5 * 512L + 20);
    }

    @Test
    void aLearnerThatIsHeldBackMayNotVoteHoweverFewEntriesItLacks() {
        addLearnerBehind(600);
        pass(500, 1);
        assertThat(leader.group.lastIndex() - held[LEARNER]).isBetween(1L, 1_000L);
        assertThat(leader.group.mayVote(LEARNER)).isFalse();
        pass(4_000, 1);
        assertThat(leader.group.mayVote(LEARNER)).isTrue();
    }

    @Test
    void aLearnerThatHasCaughtUpIsNotHeldBackAgain() {
        addLearnerBehind(10);
        pass(100, 1);
        write(3_000);
        assertThat(held[LEARNER]).isEqualTo(leader.group.lastIndex());
    }

    @Test
    void aLearnerGainsFromTheBeginningOnWritesThatAreFasterThanItsRate() {
        addLearnerBehind(10_000);
        pass(1_000, 20);
        assertThat(held[LEARNER]).isBetween(4 * 2_000L, 4 * 2_000L + 400);
        pass(700, 20);
        assertThat(held[LEARNER]).isEqualTo(leader.group.lastIndex());
    }

    @Test
    void withoutClientsItGetsAllAfterASecond() {
        addLearnerBehind(10_000);
        pass(1_100, 0);
        assertThat(held[LEARNER]).isEqualTo(leader.group.lastIndex());
    }

    @Test
    void aVoterThatComesBackIsNotHeldBack() {
        absent = 2;
        pass(50, 0);
        write(10_000);
        absent = RaftGroup.NO_NODE;
        pass(100, 1);
        assertThat(held[2]).isEqualTo(leader.group.lastIndex());
    }
}
