package io.grape.raft.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.raft.core.RaftConfig;
import io.grape.raft.core.liveness.HeartbeatBatch;
import io.grape.raft.core.liveness.HeartbeatPublisher;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StallDetectorTest {
    @TempDir
    Path directory;

    @Test
    void hibernatingGroupFailsOverOnlyOnceTheStallIsReported() throws Exception {
        try (var cluster =
                new GroupCluster(3, 1, GroupNode.TIMING.withHibernationAfter(400 * GroupCluster.MS), directory)) {
            cluster.awaitLeaders(2_000);
            GroupNode leader = Objects.requireNonNull(cluster.leaderOf(0));
            var detector = new StallDetector(
                    leader.inbound,
                    leader.groups,
                    _ -> List.of(0, 1, 2),
                    (to, frame, offset, length) -> cluster.node(to).inbound.offerRaft(frame, offset, length),
                    cluster::nowNs);
            run(cluster, leader, () -> assertThat(detector.doWork()).isZero());

            leader.pausedUntilNs = Long.MAX_VALUE;
            run(cluster, leader, () -> {});
            assertThat(cluster.leaderOf(0)).isSameAs(leader);
            run(cluster, leader, detector::doWork);
            assertThat(cluster.leaderOf(0)).isNotNull().isNotSameAs(leader);
        }
    }

    /** Runs for two seconds, with the keepalives of another pipeline on the leader's node. */
    private static void run(GroupCluster cluster, GroupNode leader, Runnable ingress) throws Exception {
        RaftConfig config = leader.groups.config();
        var publisher = new HeartbeatPublisher(leader.nodeId, config.incarnation(), config.storageId());
        for (int i = 0; i < 100; i++) {
            for (int step = 1; step <= 2; step++) {
                publisher.sendHeartbeats(
                        new HeartbeatBatch(),
                        (leader.nodeId + step) % 3,
                        true,
                        (to, frame, offset, length) -> cluster.node(to).inbound.offerRaft(frame, offset, length));
            }
            ingress.run();
            cluster.run(20);
        }
    }
}
