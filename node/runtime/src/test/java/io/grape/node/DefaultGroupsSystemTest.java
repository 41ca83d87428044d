package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.collection.Consistency;
import io.grape.client.collection.WriteResult;
import io.grape.model.Point;
import io.grape.model.query.QueryRequest;
import io.grape.model.schema.Metric;
import io.grape.node.config.CheckpointSettings;
import io.grape.node.config.GroupSettings;
import io.grape.node.config.OperationSettings;
import io.grape.node.config.PlacementSettings;
import io.grape.platform.testing.Wait;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Small clusters whose number of data groups is not configured. */
@Tag("extended")
class DefaultGroupsSystemTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int READS = 90;

    @TempDir
    private Path directory;

    @Test
    void threeNodesWriteAtomicallyAndAllServeReads() {
        try (TestNodes nodes = start(3, PlacementSettings.defaults());
                GrapeClient client = nodes.connect(TIMEOUT)) {
            assertThat(client.groupIds()).containsExactly(1);
            CollectionClient points = client.createCollection("points", 1, Metric.EUCLIDEAN);
            WriteResult write = points.atomic()
                    .upsert(IntStream.range(0, 20)
                            .mapToObj(id -> Point.of(id, new float[] {id}))
                            .toList());

            for (Consistency level :
                    List.of(Consistency.LINEARIZABLE, Consistency.atLeast(write.positions()), Consistency.LOCAL)) {
                Wait.until(
                        "every node to serve reads at " + level, () -> areSpread(nodes, points.withConsistency(level)));
            }
        }
    }

    @Test
    void loweringTheReplicationFactorBelowTheNodeCountAddsGroupsWithTheAutomaticLayout() {
        try (TestNodes nodes = start(2, new PlacementSettings(3, 0, "", 1, true))) {
            try (GrapeClient client = nodes.connect(TIMEOUT)) {
                client.createCollection("points", 1, Metric.EUCLIDEAN);
                assertThat(client.groupIds()).containsExactly(1);
            }
            nodes.stop(1);
            nodes.stop(2);
            // The layout of the bootstrap remains in force without cluster.auto-partition.
            nodes.setGroups(TestSettings.groups(8, GroupSettings.AUTOMATIC, new PlacementSettings(1, 0, "", 1, false)));
            nodes.startAll();
            try (GrapeClient client = nodes.connect(TIMEOUT)) {
                Wait.until(
                        "a group per node",
                        () -> client.admin().placement().groups().size() == 2);
            }
        }
    }

    private TestNodes start(int count, PlacementSettings placement) {
        var groups = TestSettings.groups(8, GroupSettings.AUTOMATIC, placement);
        var nodes =
                new TestNodes(directory, CheckpointSettings.defaults(), count, groups, OperationSettings.embedded());
        nodes.startAll();
        return nodes;
    }

    private static boolean areSpread(TestNodes nodes, CollectionClient points) {
        double[] before = IntStream.rangeClosed(1, 3)
                .mapToDouble(node -> requests(nodes.node(node)))
                .toArray();
        for (int i = 0; i < READS; i++) {
            points.query(QueryRequest.nearest(1f));
        }
        return IntStream.rangeClosed(1, 3)
                .allMatch(node -> requests(nodes.node(node)) - before[node - 1] >= 0.3 * READS);
    }

    private static double requests(GrapeNode node) {
        return node.statusPages()
                .get("/metrics", "")
                .body()
                .lines()
                .filter(line -> line.startsWith("grape_requests_total"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }
}
