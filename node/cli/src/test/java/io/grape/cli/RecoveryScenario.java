package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.cluster.recovery.ClusterRecovery;
import io.grape.durability.recovery.ClusterIdentity;
import io.grape.node.DataDirectory;
import io.grape.platform.testing.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.agrona.IoUtil;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests recoveries after membership changes, and that a recovered node stays apart from its former cluster. */
@Tag("extended")
class RecoveryScenario {
    @TempDir
    private Path directory;

    @Test
    void restartedMembersAndTheirClientsStayApartFromTheRecoveredNode() {
        try (RecoveryFixture nodes = new RecoveryFixture(directory, 3)) {
            nodes.start(1, 2, 3);
            nodes.awaitReady(1, 2, 3);
            try (GrapeClient early = nodes.connect(1)) {
                RecoveryFixture.createPoints(early, 100);
                Path old = nodes.stopAndMoveAside(1);
                nodes.stop(2, 3);
                nodes.recover(old, 1);
                nodes.start(2);
                nodes.awaitPage(1, "/cluster/health", "nodes [2] of another cluster");
                nodes.start(3);
                nodes.awaitPage(1, "/cluster/health", "yellow");

                try (GrapeClient gateway = GrapeClient.connect(nodes.node(2)
                                .clientConfig()
                                .requestTimeout(RecoveryFixture.TIMEOUT)
                                .build());
                        GrapeClient recovered = nodes.connect(1)) {
                    RecoveryFixture.upsertPoints(gateway, 150);
                    assertThat(RecoveryFixture.countPoints(gateway)).isEqualTo(150);
                    assertThat(RecoveryFixture.countPoints(early)).isEqualTo(150);
                    assertThat(RecoveryFixture.countPoints(recovered)).isEqualTo(100);
                }
            }
        }
    }

    @Test
    void clientDoesNotFollowAnAddressToANewCluster() {
        try (RecoveryFixture nodes = new RecoveryFixture(directory, 1)) {
            nodes.start(1);
            try (GrapeClient early = nodes.connect(1)) {
                RecoveryFixture.createPoints(early, 1);
                assertThat(early.admin().clusterUid()).isNotEmpty();
                CollectionClient films = early.collection("films").withTimeout(Duration.ofMillis(500));
                nodes.wipe(1);
                nodes.start(1);
                try (GrapeClient late = nodes.connect(1)) {
                    RecoveryFixture.createPoints(late, 5);
                    Wait.until(
                            "the client to notice the other cluster",
                            () -> catchThrowable(() -> films.delete(0))
                                    .getMessage()
                                    .contains("belong to another cluster"));
                    assertThat(RecoveryFixture.countPoints(late)).isEqualTo(5);
                }
            }
        }
    }

    @Test
    void recoversClusterThatGrewAndAdmitsNewNode() {
        try (RecoveryFixture nodes = new RecoveryFixture(directory, 1)) {
            nodes.start(1);
            try (GrapeClient client = nodes.connect(1)) {
                RecoveryFixture.createPoints(client, 100);
                nodes.join(client, 2);
            }
            Path old = nodes.stopAndMoveAside(1);
            nodes.wipe(2);
            nodes.recover(old, 1);
            try (GrapeClient client = nodes.connect(1)) {
                assertThat(RecoveryFixture.countPoints(client)).isEqualTo(100);
                RecoveryFixture.upsertPoints(client, 150);
                nodes.join(client, 3);
                nodes.awaitReady(3);
            }
            assertThat(ClusterIdentity.read(nodes.data(3)))
                    .isEqualTo(ClusterIdentity.of(
                            ClusterIdentity.read(nodes.data(1)).clusterId()));

            // Recover the same directory again, while the former peer keeps running.
            nodes.recover(old, 1);
            try (GrapeClient client = nodes.connect(1)) {
                assertThat(RecoveryFixture.countPoints(client)).isEqualTo(100);
                assertThat(client.memberIds()).containsExactly(1);
            }

            for (String part : List.of("checkpoints/1", "collections/1", "journal")) {
                IoUtil.delete(old.resolve(part).toFile(), false);
            }
            assertThat(ClusterRecovery.recover(old, DataDirectory.origin(old), directory.resolve("partial"), 1)
                            .losses()
                            .problems())
                    .anyMatch(problem -> problem.contains("neither a checkpoint nor a log of group 1"));
        }
    }

    @Test
    void wipedMemberRejoinsOnlyItsOwnCluster() throws IOException {
        try (RecoveryFixture nodes = new RecoveryFixture(directory, 3)) {
            nodes.start(1, 2, 3);
            nodes.awaitReady(1, 2, 3);
            try (GrapeClient client = nodes.connect(1)) {
                RecoveryFixture.createPoints(client, 100);
            }
            nodes.wipe(3);
            nodes.start(3);
            assertNodeThreeRejoins(nodes);

            // The node now belongs to another cluster, whose other members never start.
            nodes.wipe(3);
            new ClusterIdentity(7, List.of(1, 2, 3), List.of(0, 1, 2, 3)).write(Files.createDirectory(nodes.data(3)));
            nodes.start(3);
            assertNodeThreeHasNoVote(nodes);
            assertThat(nodes.node(3).leaderNodeId()).isNegative();
        }
    }

    private static void assertNodeThreeRejoins(RecoveryFixture nodes) {
        nodes.awaitReady(3);
        try (GrapeClient client = nodes.connect(1)) {
            assertThat(client.node(3).statusAsync(0).join().points()).isEqualTo(100);
        }
    }

    private static void assertNodeThreeHasNoVote(RecoveryFixture nodes) {
        try (GrapeClient client = nodes.connect(1)) {
            assertThat(ClusterReport.of(client).allNodesReachable()).isFalse();
            nodes.awaitPage(1, "/cluster/health", "yellow");
        }
        try (GrapeClient client = nodes.connect(3)) {
            assertThat(client.node(3).statusAsync(0).join().isParticipating()).isFalse();
        }
        assertThat(nodes.page(3, "/readyz")).contains("unavailable", "group 0 on node 3 has no vote");
    }
}
