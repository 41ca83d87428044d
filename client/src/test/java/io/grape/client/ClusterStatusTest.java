package io.grape.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.admin.ClusterStatus;
import io.grape.client.admin.NodeStatus;
import io.grape.client.internal.status.StatusCollector;
import io.grape.codecs.FeatureVersion;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.shards.ShardGroup;
import io.grape.shards.ShardTable;
import io.grape.shards.health.Capacity;
import io.grape.shards.health.ClusterHealth;
import io.grape.shards.health.Problem;
import io.grape.shards.replicas.Layout;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;

class ClusterStatusTest {
    private int desiredReplicas;
    private List<Problem> problems = List.of();

    @Test
    void healthyClusterReportsLeadersPointsAndLag() {
        ClusterStatus status = collect((node, group) -> replica(node, group, 2, true, ""));

        assertThat(status.health()).isEqualTo(ClusterHealth.GREEN);
        assertThat(status.reasons()).isEmpty();
        assertThat(status.leaderNodeId()).isEqualTo(2);
        assertThat(status.groupsLedBy(2)).containsExactly(0, 1);
        assertThat(status.points()).isEqualTo(40);
        assertThat(status.lagOf(1)).isEqualTo(2);
        assertThat(status.groups().getLast())
                .extracting(ClusterStatus.Group::shards, ClusterStatus.Group::term, ClusterStatus.Group::maxLag)
                .containsExactly(16, 7L, 2L);
    }

    @Test
    void unreachableNodeIsReportedOnce() {
        ClusterStatus status = collect((node, group) -> node == 3 ? null : replica(node, group, 2, true, ""));

        assertThat(status.health()).isEqualTo(ClusterHealth.YELLOW);
        assertThat(status.reasons()).containsExactly("node 3 at c:1 is unreachable");
        assertThat(status.nodes().getLast().error()).startsWith("TIMED_OUT");
    }

    @Test
    void replicaWithoutAVoteDoesNotCountTowardsTheQuorum() {
        ClusterStatus status = collect((node, group) -> node == 3 ? null : replica(node, group, 2, node == 2, ""));

        assertThat(status.health()).isEqualTo(ClusterHealth.RED);
        assertThat(status.reasons())
                .contains("group 1 has no quorum: 1 of 3 replicas follow a leader, but 2 must")
                .anyMatch(reason -> reason.startsWith("the replica of group 1 on node 1 has no vote"));
    }

    @Test
    void groupIsRedOnlyIfEveryReplicaIsQuarantined() {
        ClusterStatus one = collect((node, group) -> replica(node, group, 2, true, node == 1 ? "bad row" : ""));
        ClusterStatus all = collect((node, group) -> replica(node, group, 2, true, "bad row"));

        assertThat(one.health()).isEqualTo(ClusterHealth.YELLOW);
        assertThat(one.reasons()).contains("the replica of group 1 on node 1 is quarantined: bad row");
        assertThat(all.health()).isEqualTo(ClusterHealth.RED);
    }

    @Test
    void leadershipTransferIsNotAnOutage() {
        AtomicInteger replies = new AtomicInteger();
        ClusterStatus status = collect(
                (node, group) -> replica(node, group, group == 1 && replies.incrementAndGet() <= 4 ? -1 : 2, true, ""));

        assertThat(status.reasons()).isEmpty();
    }

    @Test
    void groupThatStaysWithoutALeaderIsRed() {
        ClusterStatus status = collect((node, group) -> replica(node, group, group == 1 ? -1 : 2, true, ""));

        assertThat(status.health()).isEqualTo(ClusterHealth.RED);
    }

    private static ClusterStatus collect(BiFunction<Integer, Integer, NodeStatus> replicas) {
        ShardTable table = ShardTable.of(16, new ShardGroup(1, 2, List.of(1, 2, 3)));
        return StatusCollector.collect(Map.of(1, "a:1", 2, "b:1", 3, "c:1"), table, (node, group) -> {
            NodeStatus status = replicas.apply(node, group);
            return status == null
                    ? CompletableFuture.failedFuture(new GrapeException(ErrorCode.TIMED_OUT, "no response"))
                    : CompletableFuture.completedFuture(status);
        });
    }

    private NodeStatus replica(int node, int group, int leader, boolean votes, String corruption) {
        long index = 10L + node;
        return new NodeStatus(
                node,
                group,
                leader,
                7,
                index,
                index,
                index,
                index,
                0,
                40,
                1,
                votes,
                "force",
                "",
                "",
                corruption,
                desiredReplicas,
                FeatureVersion.BASELINE,
                FeatureVersion.LATEST,
                0,
                Layout.AUTOMATIC,
                Capacity.UNKNOWN,
                problems);
    }

    @Test
    void groupThatLacksAnAssignedReplicaIsYellow() {
        desiredReplicas = 4;
        ClusterStatus status = collect((node, group) -> replica(node, group, 2, true, ""));
        assertThat(status.health()).isEqualTo(ClusterHealth.YELLOW);
        assertThat(status.reasons()).contains("group 1 has 3 of 4 replicas");
    }

    @Test
    void problemsThatNodesObserveDecideTheHealth() {
        problems = List.of(Problem.of(Problem.Kind.APPLY_STALLED, 2, 1, true, "frozen"));
        ClusterStatus status = collect((node, group) -> replica(node, group, 2, true, ""));

        assertThat(status.health()).isEqualTo(ClusterHealth.RED);
        assertThat(status.reasons()).containsExactly("frozen");
    }
}
