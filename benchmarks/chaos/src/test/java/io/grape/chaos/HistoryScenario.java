package io.grape.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.cli.GrapeCli;
import io.grape.cli.demo.cluster.ClusterSpec;
import io.grape.cli.demo.cluster.LocalCluster;
import io.grape.client.GrapeClient;
import io.grape.client.LayoutChange;
import io.grape.platform.testing.SeededTest;
import io.grape.platform.testing.Wait;
import io.grape.shards.health.ClusterHealth;
import io.grape.testbed.DiskMode;
import io.grape.testbed.FaultyCluster;
import io.grape.testbed.Mutant;
import io.grape.testbed.process.Directories;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares every noted time with the model, after faults that must cost no history. */
@Tag("slow")
class HistoryScenario {
    @TempDir
    private Path directory;

    private HistoryCheck check;
    private GrapeClient client;

    @SeededTest(cases = 1)
    void everyTimeSurvivesKillsRepairAndPartitioning(long seed) throws IOException {
        var spec = new ClusterSpec(
                3, directory, GrapeCli.class.getName(), "none", List.of("-Xmx384m", "-XX:TieredStopAtLevel=1"));
        try (LocalCluster cluster = LocalCluster.create(spec, false)) {
            cluster.setClusterKey("shards", 16);
            cluster.configure("checkpoint: {interval-s: 3}\n");
            cluster.startAll();
            check = new HistoryCheck(cluster, new SplittableRandom(seed));
            check.stop();
            try (GrapeClient connected = check.connect()) {
                client = connected;
                runRounds(5);
                cluster.nodeIds().forEach(cluster::kill);
                cluster.startAll();
                runRounds(4);

                cluster.kill(1);
                Directories.deleteRecursively(cluster.dataDirectory(1));
                runRounds(2);
                assertEveryTime();
                cluster.start(1);
                runRoundsUntil(() -> client.admin().status().health() == ClusterHealth.GREEN);

                LayoutChange partitioning = client.admin().partition();
                partitioning.start();
                runRoundsUntil(() -> partitioning.poll() == 0);
                runRounds(3);
                assertEveryTime();
                cluster.kill(2);
                assertEveryTime();
            }
        }
    }

    @Test
    void injectedDefectIsFound() throws IOException {
        var options = new FaultyCluster.Options(
                List.of("-Xmx384m", "-XX:TieredStopAtLevel=1"),
                1,
                _ -> "",
                DiskMode.SHARED,
                false,
                false,
                Mutant.HISTORY_WITHOUT_ARCHIVE);
        try (FaultyCluster cluster = FaultyCluster.start(directory, 1, options)) {
            check = new HistoryCheck(cluster.processes(), new SplittableRandom(1));
            check.stop();
            try (GrapeClient connected = check.connect()) {
                client = connected;
                runRounds(8);
                client.collection("history").compact();

                assertThatThrownBy(this::assertEveryTime).hasMessageContaining("differs from the model");
            }
        }
    }

    private void runRounds(int count) {
        IntStream.range(0, count).forEach(_ -> check.runRound(client));
    }

    private void runRoundsUntil(BooleanSupplier isDone) {
        Wait.until("the cluster to change", () -> {
            check.runRound(client);
            return isDone.getAsBoolean();
        });
    }

    private void assertEveryTime() {
        check.states().keySet().forEach(time -> check.compare(client, time));
        assertThat(check.unavailable()).isZero();
    }
}
