package io.grape.chaos.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.cli.demo.ClusterMonitor;
import io.grape.cli.demo.cluster.ClusterSpec;
import io.grape.cli.demo.cluster.LocalCluster;
import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.admin.NodeStatus;
import io.grape.codecs.FeatureVersion;
import io.grape.model.filter.Filter;
import io.grape.model.update.Selector;
import io.grape.platform.testing.Wait;
import io.grape.shards.health.ClusterHealth;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Upgrades three processes of the real release 0.5.0 to the code under test, one at a time and under load. */
@Tag("slow")
class RollingUpgradeScenario {
    private static final String RELEASE_0_5_0 = "60193ec7b";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String SCRIPT = "grape.sh";
    private static final int EXIT_ON_SIGTERM = 143;

    /** Runs the script in the directory of the node's configuration file, which follows {@code serve --config}. */
    private static final List<String> PROGRAM = List.of("sh", "-c", "exec sh \"${3%/*}/" + SCRIPT + "\" \"$@\"", "sh");

    /** A short log, so that a restarted node loads a checkpoint of the other release and may receive its snapshot. */
    private static final String CONFIGURATION = """
            journal: { segment-mib: 16 }
            checkpoint: { entries: 150, trailing-entries: 100 }
            """;

    @TempDir
    private Path directory;

    @Test
    void noRequestFailsAndNoReplicaDiverges() throws Exception {
        Release old = Release.build(RELEASE_0_5_0);
        Release current = Release.current();
        String backups = directory.resolve("backups").toString();
        try (LocalCluster cluster = start(old);
                GrapeClient client = ClusterMonitor.connect(cluster, TIMEOUT, TIMEOUT)) {
            awaitGreen(cluster, client);
            long keptPoints;
            try (var load = new UpgradeLoad(cluster, client)) {
                load.awaitProgress();
                old.run("backup", "create", backups, "-e", cluster.endpoint(1));

                replace(cluster, client, load, 1, current);
                replace(cluster, client, load, 2, current);
                replace(cluster, client, load, 1, old);
                replace(cluster, client, load, 3, current);
                replace(cluster, client, load, 1, current);

                // Clients are upgraded last.
                assertThat(old.run("status", "-e", cluster.endpoint(1))).contains("3 of 3 nodes up");
                old.run("backup", "create", backups + "-after", "-e", cluster.endpoint(2));
                keptPoints = load.finish();
            }
            Wait.until(
                    "expiry",
                    () -> client.collection(UpgradeLoad.NATIVE).count().points() == keptPoints);
            current.run(
                    "backup",
                    "restore",
                    backups,
                    "--collection",
                    UpgradeLoad.REST,
                    "--as",
                    "restored",
                    "-e",
                    cluster.endpoint(3));
            assertThat(client.collection("restored").count().points()).isPositive();
            current.run(
                    "backup",
                    "restore",
                    backups,
                    "--collection",
                    UpgradeLoad.WORDS,
                    "--as",
                    "old-words",
                    "-e",
                    cluster.endpoint(3));
            CollectionClient words = client.collection("old-words");
            assertThat(UpgradeLoad.countAdding(words))
                    .isPositive()
                    .isEqualTo(words.count().points());
            assertConverged(cluster, client);
            assertThat(UpgradeLoad.takeOverExpiredLease(client, 0).inserted()).isOne();
            assertHasHistory(cluster, client, current, keptPoints);
        }
    }

    private static void assertHasHistory(LocalCluster cluster, GrapeClient client, Release current, long points)
            throws Exception {
        CollectionClient collection = client.collection(UpgradeLoad.NATIVE);
        Instant upgraded = collection.history().until().plusSeconds(1);
        Wait.until("a later second", () -> collection.history().until().isAfter(upgraded));
        collection.delete(Selector.where(Filter.all()));

        current.run(
                "collection",
                "rewind",
                UpgradeLoad.NATIVE,
                "--to",
                upgraded.toString(),
                "--yes",
                "-e",
                cluster.endpoint(1));

        assertThat(collection.count().points()).isEqualTo(points);
    }

    private LocalCluster start(Release release) throws IOException {
        LocalCluster cluster = LocalCluster.create(new ClusterSpec(3, directory, PROGRAM, "force"), false);
        // Each node leads a group, so that both releases lead and follow.
        cluster.setClusterKey("groups", 3);
        cluster.configure(CONFIGURATION);
        for (int node : cluster.nodeIds()) {
            release.install(scriptOf(node));
        }
        cluster.startAll();
        return cluster;
    }

    private Path scriptOf(int node) {
        return directory.resolve("node-" + node).resolve(SCRIPT);
    }

    private void replace(LocalCluster cluster, GrapeClient client, UpgradeLoad load, int node, Release release)
            throws Exception {
        load.setBalanced(node, false);
        assertThat(cluster.stop(node, TIMEOUT)).as("exit code of node %d", node).isEqualTo(EXIT_ON_SIGTERM);
        load.awaitProgress();
        release.install(scriptOf(node));
        cluster.start(node);
        awaitGreen(cluster, client);
        load.setBalanced(node, true);
        var monitor = new ClusterMonitor(cluster, client);
        Wait.until(
                "node " + node + " to lead a group",
                () -> client.groupIds().stream()
                        .flatMap(group -> monitor.status(node, group).stream())
                        .anyMatch(NodeStatus::isLeader));
        load.awaitProgress();
        // Compares the state hashes while the replicas run different releases.
        load.whilePaused(() -> monitor.awaitConvergence(TIMEOUT));
    }

    private static void awaitGreen(LocalCluster cluster, GrapeClient client) {
        cluster.awaitGateways(TIMEOUT);
        Wait.until("green", () -> client.admin().status().health() == ClusterHealth.GREEN);
    }

    private static void assertConverged(LocalCluster cluster, GrapeClient client) throws IOException {
        Wait.until(
                "activation of the latest feature version",
                () -> client.admin().status().groups().stream()
                        .allMatch(group -> group.featureVersion() == FeatureVersion.LATEST));
        new ClusterMonitor(cluster, client).awaitConvergence(TIMEOUT);
        for (int node : cluster.nodeIds()) {
            // A replica that differed for a while would have been quarantined and repaired.
            assertThat(Files.readString(cluster.log(node)))
                    .as("log of node %d", node)
                    .contains("Checkpoint loaded")
                    .doesNotContain("quarantined", "diverged", "corrupt", "Fatal error");
        }
    }
}
