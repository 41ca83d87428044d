package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.client.GrapeClient;
import io.grape.client.ReplicaPlacement;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.node.config.CheckpointSettings;
import io.grape.store.testing.Wait;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that an admin request is acknowledged only after the metadata group commits it. */
class AskedOfGroupZeroTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int GROUP = 1;

    @TempDir
    private Path directory;

    @Test
    void aReplicaThatNoMajorityMovesHasNotMoved() {
        try (TestNodes nodes = startedNodes();
                GrapeClient patient = nodes.connect(PATIENCE)) {
            int leader = leaderOfSettledNodes(nodes, patient);
            List<Integer> others = others(leader);
            patient.admin().moveReplica(GROUP, others.getFirst(), -1);
            assertThat(group(patient).isPinned())
                    .as("an acknowledged request has been applied")
                    .isTrue();

            isNotDoneWithout(others, nodes, client -> client.admin().moveReplica(GROUP, others.getLast(), -1));
        }
    }

    @Test
    void aPauseThatNoMajorityHasTakenIsNoPause() {
        try (TestNodes nodes = startedNodes();
                GrapeClient patient = nodes.connect(PATIENCE)) {
            int leader = leaderOfSettledNodes(nodes, patient);
            assertThat(patient.shards().pause().isPaused()).isTrue();
            assertThat(patient.shards().resume().isPaused()).isFalse();

            isNotDoneWithout(others(leader), nodes, client -> client.shards().pause());
        }
    }

    private TestNodes startedNodes() {
        TestNodes nodes = new TestNodes(directory, new CheckpointSettings(1_000, 1024, 300, 200, 256));
        nodes.startAll();
        return nodes;
    }

    private static int leaderOfSettledNodes(TestNodes nodes, GrapeClient client) {
        Wait.until("three settled replicas", PATIENCE, () -> group(client).isSettled());
        return nodes.node(1).leaderNodeId();
    }

    private static List<Integer> others(int leader) {
        return List.of(1, 2, 3).stream().filter(id -> id != leader).toList();
    }

    /** Stops the followers and sends the request before the leader detects the loss of its quorum. */
    private static void isNotDoneWithout(List<Integer> others, TestNodes nodes, Consumer<GrapeClient> wish) {
        try (GrapeClient client = nodes.connect(Duration.ofMillis(1_500))) {
            assertThat(client.admin().placement().groups()).isNotEmpty();
            others.forEach(nodes::stop);
            assertThatThrownBy(() -> wish.accept(client))
                    .isInstanceOfSatisfying(
                            GrapeException.class,
                            refused -> assertThat(refused.code()).isNotEqualTo(ErrorCode.INVALID_CONFIGURATION));
        }
    }

    private static ReplicaPlacement.Group group(GrapeClient client) {
        return client.admin().placement().groups().stream()
                .filter(group -> group.groupId() == GROUP)
                .findFirst()
                .orElseThrow();
    }
}
