package io.grape.cli;

import static io.grape.platform.testing.TestScale.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.cli.demo.ClusterMonitor;
import io.grape.cli.demo.cluster.ClusterSpec;
import io.grape.cli.demo.cluster.LocalCluster;
import io.grape.client.GrapeClient;
import io.grape.client.bulk.PointBatch;
import io.grape.client.collection.CollectionInfo;
import io.grape.model.Payloads;
import io.grape.model.query.QueryRequest;
import io.grape.model.query.RetrieveRequest;
import io.grape.model.query.VectorSelector;
import io.grape.model.schema.Metric;
import io.grape.platform.testing.Wait;
import io.grape.shards.ShardTable;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.SplittableRandom;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Moves one large shard under writes and searches between two processes with 256 MiB heaps, each of which holds only one of
 * the two groups. The points are mostly payload, which needs no indexing.
 */
@Tag("slow")
class LargeMigrationSystemTest {
    private static final int SIZE_MIB = scaled(320);
    private static final int POINTS_PER_MIB = 64;
    private static final Duration TIMEOUT = Duration.ofMinutes(20);
    private static final String FILLER = "x".repeat((1 << 20) / POINTS_PER_MIB);

    @Test
    void shardLargerThanTheHeapMovesUnderLoad(@TempDir Path directory) throws Exception {
        var spec = new ClusterSpec(
                2,
                directory,
                GrapeCli.class.getName(),
                "force",
                List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:+ExitOnOutOfMemoryError"));
        try (LocalCluster cluster = LocalCluster.create(spec, false)) {
            for (int nodeId : cluster.nodeIds()) {
                Path file = directory.resolve("node-" + nodeId).resolve("node.yaml");
                Files.writeString(
                        file,
                        Files.readString(file)
                                        .replace("cluster:\n", "cluster:\n  shards: 4\n  groups: 4\n  replicas: 1\n")
                                + "rebalance: { automatic: false }\n");
            }
            cluster.startAll();
            try (GrapeClient client = ClusterMonitor.connect(cluster, TIMEOUT, Duration.ofMinutes(2))) {
                Wait.until(
                        "one replica per group",
                        TIMEOUT,
                        () -> client.shards().table().groups().stream()
                                .skip(1)
                                .allMatch(group -> group.members().size() == 1));
                loadAndMove(
                        client,
                        client.createCollection("points", 1, Metric.EUCLIDEAN).info());
                cluster.requireRunning();
            }
        }
    }

    private static void loadAndMove(GrapeClient client, CollectionInfo points) throws Exception {
        ShardTable table = client.shards().table();
        List<Integer> sourceNodes = table.groups().get(table.groupOf(0)).members();
        int[] remoteShards = IntStream.range(0, 4)
                .filter(shard ->
                        !table.groups().get(table.groupOf(shard)).members().equals(sourceNodes))
                .toArray();
        int destination = table.groupOf(remoteShards[0]);
        long[] ids =
                idsOf(table, points, 0).limit((long) SIZE_MIB * POINTS_PER_MIB).toArray();
        long bystander = idsOf(table, points, remoteShards[1]).findFirst().orElseThrow();
        for (int first = 0; first < ids.length; first += POINTS_PER_MIB) {
            PointBatch batch = new PointBatch(1);
            Arrays.stream(ids, first, first + POINTS_PER_MIB)
                    .forEach(id -> batch.add(id, new float[] {id}, payload(0)));
            client.bulk().upsert(points, batch);
        }
        int[] revisions = new int[ids.length];
        SplittableRandom random = new SplittableRandom(1);
        Runnable write = () -> {
            int i = random.nextInt(ids.length);
            client.bulk().upsert(points, new PointBatch(1).add(ids[i], new float[] {ids[i]}, payload(++revisions[i])));
        };
        long startNs = System.nanoTime();
        try (var _ = new Load("writes to the shard", write);
                var _ = new Load(
                        "writes to a third group",
                        () -> client.bulk().upsert(points, new PointBatch(1).add(bystander, new float[] {-1})));
                var _ = new Load(
                        "searches",
                        () -> assertThat(client.collection(points)
                                        .query(QueryRequest.nearest(0).limit(10))
                                        .hits())
                                .hasSize(10))) {
            client.shards().move(0, destination);
            Wait.until(
                    "the cutover",
                    TIMEOUT,
                    () -> client.node(sourceNodes.getFirst())
                                    .statusAsync(table.groupOf(0))
                                    .join()
                                    .points()
                            == 0);
        }
        System.out.printf("Moved %d MiB in %d ms%n", SIZE_MIB, (System.nanoTime() - startNs) / 1_000_000);
        assertThat(client.shards().table().groupOf(0)).isEqualTo(destination);
        assertThat(client.collection(points).count().points()).isEqualTo(ids.length + 1);
        for (int first = 0; first < ids.length; first += POINTS_PER_MIB) {
            assertThat(client.collection(points)
                            .retrieve(RetrieveRequest.of(Arrays.copyOfRange(ids, first, first + POINTS_PER_MIB))
                                    .withVectors(VectorSelector.ALL)))
                    .hasSize(POINTS_PER_MIB)
                    .allMatch(point -> Arrays.equals(
                            Payloads.toBytes(point.payload()),
                            payload(revisions[
                                    Arrays.binarySearch(ids, point.id().number())])));
        }
    }

    private static LongStream idsOf(ShardTable table, CollectionInfo points, int shard) {
        return LongStream.iterate(0, id -> id + 1).filter(id -> table.shardOf(points.id(), 0, id) == shard);
    }

    private static byte[] payload(int revision) {
        return ("{\"text\":\"" + revision + FILLER + "\"}").getBytes(StandardCharsets.UTF_8);
    }

    /** Repeats a request every 20 ms. Closing it reports the longest one, or rethrows the first failure. */
    private static final class Load implements AutoCloseable {
        private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
        private final LongSummaryStatistics latencyMs = new LongSummaryStatistics();
        private final String name;
        private volatile Throwable failure;

        Load(String name, Runnable request) {
            this.name = name;
            thread.scheduleWithFixedDelay(
                    () -> {
                        long startNs = System.nanoTime();
                        try {
                            request.run();
                        } catch (RuntimeException | AssertionError ex) {
                            failure = ex;
                            throw ex;
                        }
                        latencyMs.accept((System.nanoTime() - startNs) / 1_000_000);
                    },
                    0,
                    20,
                    TimeUnit.MILLISECONDS);
        }

        @Override
        public void close() {
            thread.close();
            System.out.printf("%d %s, the longest took %d ms%n", latencyMs.getCount(), name, latencyMs.getMax());
            assertThat(failure).as(name).isNull();
        }
    }
}
