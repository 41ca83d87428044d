package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.model.Point;
import io.grape.model.filter.Filter;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Metric;
import io.grape.node.config.CheckpointSettings;
import io.grape.platform.testing.Wait;
import io.grape.shards.health.ClusterHealth;
import io.grape.store.config.NodeLimits;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sets the wall clock of each of three real nodes days ahead or behind, so that it is every leader's in turn. */
@Tag("extended")
class WallClockSystemTest {
    private static final List<Integer> NODES = List.of(1, 2, 3);
    private static final Duration OFFSET = Duration.ofDays(3);

    private final Map<Integer, Duration> offsets = new ConcurrentHashMap<>();

    @Test
    void oneWrongClockDeletesNothingAndIsReported(@TempDir Path directory) {
        try (var nodes = new TestNodes(directory, CheckpointSettings.defaults())) {
            for (int nodeId : NODES) {
                nodes.start(nodeId, NodeLimits.defaults(), TestEnvironments.withWallClock(() -> timeOf(nodeId)));
            }
            try (GrapeClient client = nodes.connect(Duration.ofMinutes(1))) {
                CollectionClient points = client.createCollection(
                        "points", CollectionSchema.of(1, Metric.DOT).withExpiry("until"));
                write(points, 1, Duration.ofDays(1));
                for (int nodeId : NODES) {
                    offsets.put(nodeId, OFFSET.negated());
                    write(client.createCollection("dropped-" + nodeId, 1, Metric.DOT), 1, OFFSET);
                    client.dropCollection("dropped-" + nodeId);

                    offsets.put(nodeId, OFFSET);
                    awaitReason(client, "the clock of node " + nodeId + " is 72h ahead");
                    String series = "grape_clock_offset_seconds{peer=\"" + nodeId + "\"} 259";
                    awaitPeers(nodes, nodeId, metrics -> metrics.contains(series));
                    // Its deletion shows that expiry has run with the wrong clock.
                    write(points, 2, Duration.ofMinutes(-1));
                    Wait.until(
                            "the expired point to go",
                            () -> points.count(Filter.hasId(2)).points() == 0);
                    assertThat(points.count().points()).isOne();
                    // Until its next report, this clock would count as a second wrong one.
                    offsets.clear();
                    awaitPeers(nodes, nodeId, metrics -> !metrics.contains(series));
                }
                Wait.until("green", () -> client.admin().status().health() == ClusterHealth.GREEN);
                assertThat(client.listDroppedCollections()).hasSize(NODES.size());
            }
        }
    }

    private static void awaitPeers(TestNodes nodes, int nodeId, Predicate<String> hasMetrics) {
        Wait.until(
                "the peers of node " + nodeId + " to see its clock",
                () -> NODES.stream()
                        .filter(peer -> peer != nodeId)
                        .map(peer -> nodes.node(peer)
                                .statusPages()
                                .get("/metrics", "")
                                .body())
                        .allMatch(hasMetrics));
    }

    private long timeOf(int nodeId) {
        return Instant.now().plus(offsets.getOrDefault(nodeId, Duration.ZERO)).toEpochMilli();
    }

    private static void write(CollectionClient points, long id, Duration lifetime) {
        points.upsert(Point.of(
                id,
                new float[] {1},
                Map.of("until", Instant.now().plus(lifetime).toString())));
    }

    private static void awaitReason(GrapeClient client, String reason) {
        Wait.until(reason, () -> client.admin().status().reasons().toString().contains(reason));
    }
}
