package io.grape.raft.core;

import static io.grape.raft.core.TestReplica.MS;
import static io.grape.raft.core.TestReplica.only;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class PeerBacklogsTest {
    private static final int APPEND = RaftLimits.MAX_BYTES_PER_APPEND;

    @Test
    void aBatchCountsWithWhatWaitsAndLeavesRoomForAnotherGroupAndAnotherNode() {
        PeerBacklogs backlogs = new PeerBacklogs(_ -> 3 * APPEND);

        assertThat(backlogs.admit(1, APPEND, false)).isTrue();
        assertThat(backlogs.admit(1, APPEND, false)).isFalse();
        assertThat(backlogs.admit(1, APPEND, true)).isTrue();
        assertThat(backlogs.admit(2, APPEND, false)).isTrue();
        backlogs.clear();
        assertThat(backlogs.admit(1, APPEND, false)).isTrue();
    }

    @Test
    void entriesWaitForAStreamThatIsBackedUpAndFollowUnasked() {
        TestReplica leader = new TestReplica(3).leading();
        leader.accepted(1, 1, 1);
        leader.accepted(2, 1, 1);
        leader.backlogBytes.put(2, 2L << 20);
        leader.propose(100);
        assertThat(whoGetsEntries(leader.end())).containsExactly(1);

        leader.backlogBytes.clear();

        assertThat(leader.group.nextDueNs()).isLessThanOrEqualTo(leader.nowNs);
        assertThat(whoGetsEntries(leader.tick(MS))).containsExactly(2);
    }

    private static List<Integer> whoGetsEntries(List<Sent> sent) {
        return only(sent, Sent.Append.class).stream()
                .filter(append -> append.entries() > 0)
                .map(Sent::to)
                .toList();
    }
}
