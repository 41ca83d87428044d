package io.grape.raft.core;

import static io.grape.raft.core.TestReplica.MS;
import static io.grape.raft.core.TestReplica.ofType;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class PeerFlowControlTest {
    private static final int APPEND_BYTES = RaftLimits.MAX_BYTES_PER_APPEND;

    @Test
    void limitIsPerNodeIncludesBacklogAndReservesCapacityForIdleGroups() {
        PeerFlowControl flowControl = new PeerFlowControl(_ -> 3 * APPEND_BYTES);

        assertThat(flowControl.tryAcquire(1, APPEND_BYTES, false)).isTrue();
        assertThat(flowControl.tryAcquire(1, APPEND_BYTES, false)).isFalse();
        assertThat(flowControl.tryAcquire(1, APPEND_BYTES, true)).isTrue();
        assertThat(flowControl.tryAcquire(2, APPEND_BYTES, false)).isTrue();
        flowControl.clear();
        assertThat(flowControl.tryAcquire(1, APPEND_BYTES, false)).isTrue();
    }

    @Test
    void appendsPauseWhileStreamIsCongestedAndResumeAutomatically() {
        TestReplica leader = new TestReplica(3).becomeLeader();
        leader.appendAccepted(1, 1, 1);
        leader.appendAccepted(2, 1, 1);
        leader.backlogBytes.put(2, 2L << 20);
        leader.propose(100);
        assertThat(entryRecipients(leader.endBatch())).containsExactly(1);

        leader.backlogBytes.clear();

        assertThat(leader.group.nextDueNs()).isLessThanOrEqualTo(leader.nowNs);
        assertThat(entryRecipients(leader.tick(MS))).containsExactly(2);
    }

    private static List<Integer> entryRecipients(List<SentMessage> sent) {
        return ofType(sent, SentMessage.Append.class).stream()
                .filter(append -> append.entries() > 0)
                .map(SentMessage::to)
                .toList();
    }
}
