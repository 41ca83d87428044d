package io.grape.chaos.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.cli.demo.ClusterMonitor;
import io.grape.client.GrapeClient;
import io.grape.client.collection.CollectionInfo;
import io.grape.model.Point;
import io.grape.model.schema.Metric;
import io.grape.testbed.DiskMode;
import io.grape.testbed.FaultyCluster;
import io.grape.testbed.process.Subprocess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that a node catching up over a slow link causes little retransmission. Prints the catch-up time and the
 * traffic amplification.
 */
@Tag("slow")
class ThrottledLinkScenario {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int LAGGING_NODE = 3;
    private static final int RATE_MBPS = 50;
    private static final int DIMENSION = 1_024;
    private static final int POINTS = 10_000;
    private static final int BATCH_SIZE = 10;

    @ParameterizedTest(name = "snapshots: {0}")
    @ValueSource(booleans = {false, true})
    void catchUpTransfersMissedDataAboutOnce(boolean useSnapshots, @TempDir Path directory) throws IOException {
        System.out.print(Subprocess.run(NamespaceLauncher.command(
                ThrottledLinkScenario.class, directory.toString(), Boolean.toString(useSnapshots))));
    }

    public static void main(String[] arguments) throws IOException {
        boolean useSnapshots = Boolean.parseBoolean(arguments[1]);
        String configuration = "index:\n  enabled: false\n"
                + (useSnapshots ? "checkpoint:\n  entries: 100\n  trailing-entries: 10\n" : "");
        FaultyCluster.Options options = new FaultyCluster.Options(
                FaultyCluster.FAST_START_JVM_OPTIONS, 0, _ -> configuration, DiskMode.SHARED, true, false, null);
        try (FaultyCluster cluster = FaultyCluster.start(Path.of(arguments[0]), 3, options);
                GrapeClient client = ClusterMonitor.connect(cluster.processes(), TIMEOUT, TIMEOUT)) {
            ClusterMonitor monitor = new ClusterMonitor(cluster.processes(), client);
            CollectionInfo collection =
                    client.createCollection("points", DIMENSION, Metric.DOT).info();
            monitor.awaitConvergence(TIMEOUT);
            cluster.processes().kill(LAGGING_NODE);
            fill(client, collection);
            cluster.network().throttle(LAGGING_NODE, RATE_MBPS);

            long initialBytes = cluster.network().bytesSentToNodes();
            long startNs = System.nanoTime();
            cluster.start(LAGGING_NODE);
            monitor.awaitConvergence(TIMEOUT);

            double amplification =
                    (cluster.network().bytesSentToNodes() - initialBytes) / ((double) POINTS * DIMENSION * Float.BYTES);
            System.out.printf(
                    Locale.ROOT,
                    "caught up in %.1f s, traffic amplification %.2f%n",
                    (System.nanoTime() - startNs) / 1e9,
                    amplification);
            String log = Files.readString(cluster.processes().log(LAGGING_NODE));
            assertThat(log.contains("Snapshot installed")).isEqualTo(useSnapshots);
            assertThat(amplification).isBetween(1.0, 1.4);
        }
    }

    private static void fill(GrapeClient client, CollectionInfo collection) {
        // Use non-zero values, because all-zero blocks are not transferred.
        float[] vector = new float[DIMENSION];
        Arrays.fill(vector, 1);
        for (int first = 0; first < POINTS; first += BATCH_SIZE) {
            client.collection(collection)
                    .upsert(IntStream.range(first, first + BATCH_SIZE)
                            .mapToObj(id -> Point.of(id, vector))
                            .toList());
        }
    }
}
