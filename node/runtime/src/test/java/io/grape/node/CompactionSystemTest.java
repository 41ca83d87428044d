package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.ClientConfig;
import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.bulk.PointBatch;
import io.grape.client.collection.CollectionInfo;
import io.grape.model.query.Hit;
import io.grape.model.query.QueryRequest;
import io.grape.model.query.RetrieveRequest;
import io.grape.model.query.VectorSelector;
import io.grape.model.schema.Metric;
import io.grape.node.config.GroupSettings;
import io.grape.node.config.NodeConfig;
import io.grape.platform.testing.Wait;
import io.grape.server.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that compaction reclaims the space of overwritten points while they remain readable. */
@Tag("extended")
@Tag("dedicated")
class CompactionSystemTest {
    private static final int POINTS = 500;
    private static final int ROUNDS = 50;
    /** Rounds written during compaction, whose deleted rows may remain. */
    private static final int CONCURRENT_ROUNDS = 20;

    private static final long[] IDS = LongStream.range(0, POINTS).toArray();

    private final int port = TestPorts.free();

    @TempDir
    private Path directory;

    @Test
    void reclaimsSpaceDuringConcurrentReadsAndWrites() throws Exception {
        NodeConfig config = TestNode.config(directory, port)
                .withGroups(GroupSettings.defaults().withInitialGroups(1));
        int round = 0;
        try (GrapeNode node = GrapeNode.launch(config);
                GrapeClient client = GrapeClient.connect(ClientConfig.of("localhost:" + port))) {
            CollectionInfo points =
                    client.createCollection("points", 2, Metric.EUCLIDEAN).info();
            for (; round < ROUNDS; round++) {
                write(client, points, round);
            }
            int[] nextRound = {round};
            Wait.until("deleted rows to be reclaimed", () -> {
                if (nextRound[0] < ROUNDS + CONCURRENT_ROUNDS) {
                    write(client, points, nextRound[0]++);
                }
                assertPoints(client, points, nextRound[0] - 1);
                return gauge(node, "grape_store_deleted_rows") < ROUNDS * POINTS / 2;
            });
            round = nextRound[0] - 1;
            Wait.until("the old store to be deleted", () -> stores().size() == 1);
            assertThat(stores().getFirst()).contains("~");
            assertPoints(client, points, round);
        }
        try (GrapeNode restarted = GrapeNode.launch(config);
                GrapeClient client = GrapeClient.connect(ClientConfig.of("localhost:" + port))) {
            assertThat(restarted.config().nodeId()).isZero();
            CollectionInfo points = client.fixedCollection("points").info();
            assertPoints(client, points, round);
            write(client, points, round + 1);
            assertPoints(client, points, round + 1);
        }
    }

    @Test
    void compactionRemapsTheGraphUnlessARebuildIsRequested() {
        NodeConfig config = TestNode.config(directory, port)
                .withGroups(GroupSettings.defaults().withInitialGroups(1));
        try (GrapeNode node = GrapeNode.launch(config);
                GrapeClient client = GrapeClient.connect(ClientConfig.of("localhost:" + port))) {
            CollectionInfo info =
                    client.createCollection("points", 2, Metric.EUCLIDEAN).info();
            CollectionClient points = client.collection(info);
            write(client, info, 0);
            PointBatch others = new PointBatch(2);
            LongStream.range(POINTS, 5 * POINTS).forEach(id -> others.add(id, new float[] {id % POINTS, id}));
            client.bulk().upsert(info, others);
            write(client, info, 1);
            Wait.until("indexing", () -> gauge(node, "grape_unindexed_points") == 0);

            points.compact();
            assertThat(gauge(node, "grape_store_remapped_nodes")).isEqualTo(5 * POINTS);
            assertPoints(client, info, 1);

            for (int i = 0; i < 2; i++) {
                List<String> before = stores();
                points.rebuild();
                assertThat(stores()).hasSize(1).isNotEqualTo(before);
                assertThat(gauge(node, "grape_store_remapped_nodes")).isZero();
            }
        }
        try (GrapeNode _ = GrapeNode.launch(config);
                GrapeClient client = GrapeClient.connect(ClientConfig.of("localhost:" + port))) {
            assertPoints(client, client.fixedCollection("points").info(), 1);
        }
    }

    private static void write(GrapeClient client, CollectionInfo points, int round) {
        PointBatch batch = new PointBatch(2);
        for (long id : IDS) {
            batch.add(id, new float[] {id, round});
        }
        assertThat(client.bulk().upsert(points, batch).changed()).isEqualTo(POINTS);
    }

    private static void assertPoints(GrapeClient client, CollectionInfo points, int round) {
        List<Hit> result =
                client.collection(points).retrieve(RetrieveRequest.of(IDS).withVectors(VectorSelector.ALL));
        assertThat(result).hasSize(POINTS);
        for (int i = 0; i < POINTS; i++) {
            assertThat(result.get(i).vector()).containsExactly(i, round);
        }
        assertThat(client.collection(points)
                        .query(QueryRequest.nearest(7, round).limit(1))
                        .hits()
                        .getFirst()
                        .id()
                        .number())
                .isEqualTo(7);
    }

    private double gauge(GrapeNode node, String name) {
        return node.statusPages()
                .get("/metrics", "")
                .body()
                .lines()
                .filter(line -> line.startsWith(name + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.indexOf(' '))))
                .sum();
    }

    /** Returns the names of group 1's store directories. */
    private List<String> stores() {
        try (Stream<Path> paths = Files.list(directory.resolve("collections").resolve("1"))) {
            return paths.map(store -> store.getFileName().toString()).toList();
        } catch (IOException ex) {
            throw new AssertionError("cannot list stores", ex);
        }
    }
}
