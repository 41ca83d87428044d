package io.grape.raft.core;

import static io.grape.raft.core.TestReplica.MS;

import io.grape.codecs.sbe.BeatState;
import java.util.List;

/** Creates hibernating replicas for tests. */
final class Resting {
    static final RaftTiming TIMING = SimCluster.LEASES.withHibernationAfter(30 * MS);

    private Resting() {}

    /** Creates the leader of a three-node group whose peers are fully caught up. */
    static TestReplica awakeLeader(RaftRules rules) {
        TestReplica leader = new TestReplica(TestReplica.configOf(3, TIMING), rules, true).leading();
        leader.accepted(1, 1, 1);
        leader.accepted(2, 1, 1);
        leader.beats();
        return leader;
    }

    /** Advances time by heartbeat intervals. Both peers respond to all heartbeats except the last. */
    static void quietTicks(TestReplica leader, int ticks) {
        for (int i = 0; i < ticks; i++) {
            leader.tick(20 * MS);
            if (i < ticks - 1) {
                answerAll(leader, 1, BeatState.AWAKE);
                answerAll(leader, 2, BeatState.AWAKE);
            }
        }
    }

    static void answerAll(TestReplica leader, int peer, BeatState state) {
        leader.answer(
                peer, leader.group.term(), leader.group.state().peers.find(peer).lastRequestId(), 0, state);
    }

    static TestReplica leader(RaftRules rules) {
        TestReplica leader = awakeLeader(rules);
        quietTicks(leader, 3);
        answerAll(leader, 1, BeatState.HIBERNATING);
        answerAll(leader, 2, BeatState.HIBERNATING);
        leader.beats();
        leader.nowNs += 30 * MS;
        if (!leader.group.isHibernating()) {
            throw new AssertionError("leader did not hibernate");
        }
        return leader;
    }

    /** Creates a hibernating follower of node 1 with one log entry. */
    static TestReplica follower(RaftRules rules) {
        return follower(rules, TestReplica.GROUP);
    }

    static TestReplica follower(RaftRules rules, int groupId) {
        RaftConfig config = new RaftConfig(groupId, 0, List.of(0, 1, 2), TIMING, SimCluster.LIMITS, 42, 1);
        TestReplica follower = new TestReplica(config, rules, true);
        follower.groupId = groupId;
        follower.append(1, 1, 0, 0, 0, 1);
        follower.durable();
        follower.heartbeat(1, 1, 1, 1, 7, 0, BeatState.HIBERNATING);
        follower.nowNs += 30 * MS;
        if (!follower.group.isHibernating()) {
            throw new AssertionError("follower did not hibernate");
        }
        return follower;
    }
}
