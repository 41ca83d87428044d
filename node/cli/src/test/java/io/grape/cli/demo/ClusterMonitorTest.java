package io.grape.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.admin.NodeStatus;
import io.grape.shards.health.Capacity;
import io.grape.shards.replicas.Layout;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterMonitorTest {
    private static NodeStatus node(int id, int leader, long last, long committed, long applied) {
        return new NodeStatus(
                id,
                1,
                leader,
                4,
                last,
                last,
                committed,
                applied,
                0,
                0,
                1,
                true,
                "force",
                "data",
                "1",
                "",
                0,
                1,
                1,
                0,
                Layout.AUTOMATIC,
                Capacity.UNKNOWN,
                List.of());
    }

    @Test
    void convergenceRequiresApplyingLeadersEntireLog() {
        assertThat(ClusterMonitor.isFullyApplied(List.of(node(1, -1, 90, 50, 50), node(2, -1, 90, 50, 50))))
                .as("no leader yet")
                .isFalse();
        assertThat(ClusterMonitor.isFullyApplied(List.of(node(1, 1, 91, 50, 50), node(2, 1, 90, 50, 50))))
                .as("the leader has committed nothing yet")
                .isFalse();
        assertThat(ClusterMonitor.isFullyApplied(List.of(node(1, 1, 91, 91, 91), node(2, 1, 91, 91, 50))))
                .as("a follower is lagging")
                .isFalse();
        assertThat(ClusterMonitor.isFullyApplied(List.of(node(1, 1, 91, 91, 91), node(2, 1, 91, 90, 91))))
                .isTrue();
    }
}
