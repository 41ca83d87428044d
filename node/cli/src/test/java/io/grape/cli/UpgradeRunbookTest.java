package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.admin.ClusterStatus;
import io.grape.client.admin.NodeStatus;
import io.grape.codecs.FeatureVersion;
import io.grape.model.Point;
import io.grape.model.schema.Metric;
import io.grape.node.GrapeNode;
import io.grape.node.TestEnvironments;
import io.grape.node.config.NodeConfig;
import io.grape.platform.testing.Wait;
import io.grape.raft.core.BootstrapPolicy;
import io.grape.shards.health.ClusterHealth;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Follows {@code docs/how-to/backup.md} under load. A synthetic feature version stands for the next release. */
@Timeout(120)
@Tag("extended")
class UpgradeRunbookTest {
    private static final int OLD = FeatureVersion.LATEST;
    private static final int NEW = OLD + 1;

    private final AtomicLong acknowledged = new AtomicLong();
    private volatile boolean isStopping;
    private CompletableFuture<Void> load;

    @TempDir
    private Path directory;

    @Test
    void clusterActivatesAVersionOnlyOnceEveryMemberSupportsIt() throws IOException {
        var settings = Map.of("GRAPE_CLUSTER_GROUPS", "2", "GRAPE_CHECKPOINT_ENTRIES", "1000");
        try (var runbook = new Runbook("backup.md", "### Upgrade the nodes");
                var nodes = new RecoveryFixture(directory, 3, settings)) {
            UnaryOperator<String> localize = command -> command.replace("/backup/grape", directory + "/backups")
                    .replace("localhost:9410", nodes.endpoint(1));
            nodes.setFeatureVersion(OLD);
            nodes.start(1, 2, 3);
            try (GrapeClient client = nodes.connect(1)) {
                CollectionClient points = client.createCollection("points", 2, Metric.DOT);
                load = CompletableFuture.runAsync(() -> writeAndRead(points), Thread.ofVirtual()::start);
                awaitProgress(client);
                assertThat(runbook.runNext(localize)).contains("complete  1 collection");
                assertThat(runbook.runNext(localize)).contains("verified");
                assertThat(runbook.runNext(localize)).contains("3 of 3 nodes up", "feature version " + OLD);
                restart(nodes, client, 1, NEW);
                restart(nodes, client, 2, NEW);
                restart(nodes, client, 1, OLD);
                restart(nodes, client, 3, NEW);
                ClusterStatus mixed = client.admin().status();
                assertThat(mixed.groups()).allMatch(group -> group.featureVersion() == OLD);
                assertThat(mixed.nodes())
                        .map(node -> node.status().supportedFeatureVersion())
                        .containsExactly(OLD, NEW, NEW);

                restart(nodes, client, 1, NEW);
                Wait.until(
                        "activation",
                        () -> client.admin().status().groups().stream()
                                .flatMap(group -> group.replicas().stream())
                                .allMatch(replica -> replica.activeFeatureVersion() == NEW));
                assertThat(runbook.runNext(localize)).contains("feature version " + NEW);
                assertRefusesOldRelease(nodes, client);

                isStopping = true;
                load.join();
                assertThat(points.describe().points()).isEqualTo(acknowledged.get());
                Wait.until(
                        "equal replicas",
                        () -> client.admin().status().groups().stream()
                                .allMatch(group -> group.replicas().size() == 3
                                        && group.replicas().stream()
                                                        .map(NodeStatus::stateHash)
                                                        .distinct()
                                                        .count()
                                                == 1));
            }
        }
    }

    private void assertRefusesOldRelease(RecoveryFixture nodes, GrapeClient client) {
        String refusal = "activated feature version " + NEW + ", but this node supports only up to " + OLD;
        assertThatThrownBy(() -> client.admin().join("localhost:1", "", 1, OLD)).hasMessageContaining(refusal);
        NodeConfig config = nodes.node(2).config();
        nodes.stop(2);
        assertThatThrownBy(() -> {
                    try (GrapeNode old = GrapeNode.launch(
                            config, BootstrapPolicy.ALL_MEMBERS, TestEnvironments.withFeatureVersion(OLD))) {
                        old.awaitShutdown();
                    }
                })
                .hasMessageContaining(refusal);
        nodes.start(2);
    }

    private void writeAndRead(CollectionClient points) {
        while (!isStopping) {
            points.upsert(Point.of(acknowledged.get(), new float[] {1, 2}));
            assertThat(points.count().points()).isEqualTo(acknowledged.incrementAndGet());
        }
    }

    private void restart(RecoveryFixture nodes, GrapeClient client, int nodeId, int version) {
        nodes.stop(nodeId);
        nodes.setFeatureVersion(version);
        nodes.start(nodeId);
        awaitProgress(client);
    }

    private void awaitProgress(GrapeClient client) {
        Wait.until("green", () -> client.admin().status().health() == ClusterHealth.GREEN);
        long target = acknowledged.get() + 20;
        Wait.until("more writes", () -> load.isDone() || acknowledged.get() >= target);
        assertThat(load).isNotDone();
    }
}
