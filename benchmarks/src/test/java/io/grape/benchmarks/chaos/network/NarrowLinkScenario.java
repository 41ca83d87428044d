package io.grape.benchmarks.chaos.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.benchmarks.chaos.nodes.ChaosCluster;
import io.grape.benchmarks.chaos.nodes.Disks;
import io.grape.benchmarks.process.Program;
import io.grape.cli.demo.ClusterWatch;
import io.grape.client.CollectionInfo;
import io.grape.client.GrapeClient;
import io.grape.client.PointBatch;
import io.grape.codecs.sbe.Metric;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that a node catching up over a slow link causes little retransmission. Prints the catch-up time and the
 * traffic amplification.
 */
@Tag("slow")
class NarrowLinkScenario {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int BEHIND = 3;
    private static final int MEGABITS = 50;
    private static final int DIMENSION = 1_024;
    private static final int POINTS = 10_000;
    private static final int BATCH = 10;

    @ParameterizedTest(name = "snapshots: {0}")
    @ValueSource(booleans = {false, true})
    void whatANodeMissedCrossesItsLinkAboutOnce(boolean bySnapshots, @TempDir Path directory) throws IOException {
        System.out.print(Program.run(
                OwnNetwork.command(NarrowLinkScenario.class, directory.toString(), Boolean.toString(bySnapshots))));
    }

    public static void main(String[] arguments) throws IOException {
        boolean bySnapshots = Boolean.parseBoolean(arguments[1]);
        String configuration = "index:\n  enabled: false\n"
                + (bySnapshots ? "checkpoint:\n  entries: 100\n  trailing-entries: 10\n" : "");
        ChaosCluster.Build build =
                new ChaosCluster.Build(ChaosCluster.SHORT_LIVED, 0, _ -> configuration, Disks.SHARED, true, null);
        try (ChaosCluster cluster = ChaosCluster.start(Path.of(arguments[0]), 3, build);
                GrapeClient client = ClusterWatch.connect(cluster.processes(), PATIENCE, PATIENCE)) {
            ClusterWatch watch = new ClusterWatch(cluster.processes(), client);
            CollectionInfo points = client.createCollection("points", DIMENSION, Metric.DOT);
            watch.awaitSameState(PATIENCE);
            cluster.processes().kill(BEHIND);
            fill(client, points);
            cluster.network().narrow(BEHIND, MEGABITS);

            long before = cluster.network().carriedBytes();
            long beginNs = System.nanoTime();
            cluster.start(BEHIND);
            watch.awaitSameState(PATIENCE);

            double copies = (cluster.network().carriedBytes() - before) / ((double) POINTS * DIMENSION * Float.BYTES);
            System.out.printf(
                    Locale.ROOT,
                    "caught up in %.1f s, traffic amplification %.2f%n",
                    (System.nanoTime() - beginNs) / 1e9,
                    copies);
            String log = Files.readString(cluster.processes().log(BEHIND));
            assertThat(log.contains("Snapshot installed")).isEqualTo(bySnapshots);
            assertThat(copies).isBetween(1.0, 1.4);
        }
    }

    private static void fill(GrapeClient client, CollectionInfo points) {
        // Use non-zero values, because all-zero blocks are not transferred.
        float[] vector = new float[DIMENSION];
        Arrays.fill(vector, 1);
        for (int first = 0; first < POINTS; first += BATCH) {
            PointBatch batch = new PointBatch(DIMENSION);
            for (int id = first; id < first + BATCH; id++) {
                batch.add(id, vector);
            }
            client.upsert(points, batch);
        }
    }
}
