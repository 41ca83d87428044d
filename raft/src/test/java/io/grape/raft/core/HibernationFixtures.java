package io.grape.raft.core;

import static io.grape.raft.core.TestReplica.MS;

import io.grape.codecs.sbe.HeartbeatState;
import java.util.List;

/** Creates hibernating replicas for tests. */
final class HibernationFixtures {
    static final RaftTiming TIMING = SimCluster.LEASES.withHibernationAfter(30 * MS);

    private HibernationFixtures() {}

    /** Creates the leader of a three-node group whose peers are fully caught up. */
    static TestReplica awakeLeader(RaftRules rules) {
        TestReplica leader = new TestReplica(TestReplica.configOf(3, TIMING), rules, true).becomeLeader();
        leader.appendAccepted(1, 1, 1);
        leader.appendAccepted(2, 1, 1);
        leader.drainHeartbeats();
        return leader;
    }

    /** Advances time by heartbeat intervals. Both peers respond to all heartbeats except the last. */
    static void idleTicks(TestReplica leader, int ticks) {
        for (int i = 0; i < ticks; i++) {
            leader.tick(20 * MS);
            if (i < ticks - 1) {
                respondToLastRequest(leader, 1, HeartbeatState.AWAKE);
                respondToLastRequest(leader, 2, HeartbeatState.AWAKE);
            }
        }
    }

    static void respondToLastRequest(TestReplica leader, int peer, HeartbeatState state) {
        leader.heartbeatResponse(
                peer, leader.group.term(), leader.group.state().peers.find(peer).lastRequestId(), 0, state);
    }

    static TestReplica leader(RaftRules rules) {
        TestReplica leader = awakeLeader(rules);
        idleTicks(leader, 3);
        respondToLastRequest(leader, 1, HeartbeatState.HIBERNATING);
        respondToLastRequest(leader, 2, HeartbeatState.HIBERNATING);
        leader.drainHeartbeats();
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
        RaftConfig config =
                new RaftConfig(groupId, 0, List.of(0, 1, 2), TIMING, SimCluster.LIMITS, 42, TestGroups.untracked(1));
        TestReplica follower = new TestReplica(config, rules, true);
        follower.groupId = groupId;
        follower.append(1, 1, 0, 0, 0, 1);
        follower.sync();
        follower.heartbeat(1, 1, 1, 1, 7, 0, HeartbeatState.HIBERNATING);
        follower.nowNs += 30 * MS;
        if (!follower.group.isHibernating()) {
            throw new AssertionError("follower did not hibernate");
        }
        return follower;
    }
}
