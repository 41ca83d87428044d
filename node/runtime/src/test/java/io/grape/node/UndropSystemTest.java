package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.Point;
import io.grape.model.schema.Metric;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import io.grape.node.config.CheckpointSettings;
import io.grape.node.config.NodeConfig;
import io.grape.node.config.NodeConfigFile;
import io.grape.node.config.OperationSettings;
import io.grape.platform.testing.Wait;
import io.grape.server.TestPorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class UndropSystemTest {
    private static final int POINTS = 100;
    private static final int SHARDS = 4;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir
    private Path directory;

    @Test
    void recreatedAndReplacedCollectionsComeBack() {
        try (EmbeddedGrape grape = start(Map.of())) {
            GrapeClient client = grape.client();
            CollectionClient old = filled(client, "films");
            CollectionClient byName = client.collection("films");
            for (int i = 0; i < 2; i++) {
                client.dropCollection("films");
                client.createCollection("films", 1, Metric.DOT);
            }
            assertThat(byName.count().points()).isZero();
            assertThat(client.admin().status().points()).isZero();
            assertThatThrownBy(old::count).hasMessageContaining("collection");
            assertThatThrownBy(() -> old.delete(1)).hasMessageContaining("collection");
            assertThat(client.listDroppedCollections())
                    .singleElement()
                    .matches(info -> info.points() == POINTS && info.bytes() > 0);
            assertThatThrownBy(() -> client.undropCollection("films", "films")).hasMessageContaining("--as");

            client.bulk().publish(client.undropCollection("films", "old").info(), "films", List.of(), true);
            assertThat(byName.count().points()).isEqualTo(POINTS);
            assertThat(client.listDroppedCollections()).isEmpty();

            client.bulk().publish(filled(client, "restored").info(), "films", List.of(), true);
            client.dropCollectionPermanently("films");
            assertThat(client.undropCollection("films", "films").info().id())
                    .isEqualTo(old.info().id());
            assertThatThrownBy(() -> client.undropCollection("films", "again"))
                    .hasMessageContaining("no dropped collection");
        }
    }

    @Test
    void retentionEndsAndZeroKeepsNothing() {
        try (EmbeddedGrape grape = start(Map.of("GRAPE_LIMITS_DROP_RETENTION_S", "1"))) {
            Path store = directory.resolve(
                    "collections/1/" + filled(grape.client(), "films").info().id());
            assertThat(store).exists();
            grape.client().dropCollection("films");
            Wait.until("the files to be deleted", () -> Files.notExists(store));
        }
        try (EmbeddedGrape grape = start(Map.of("GRAPE_LIMITS_DROP_RETENTION_S", "0"))) {
            filled(grape.client(), "films");
            grape.client().dropCollection("films");
            assertThat(grape.client().listDroppedCollections()).isEmpty();
        }
    }

    @Test
    void expiryPausesUntilTheUndrop() {
        try (EmbeddedGrape grape = start(Map.of())) {
            GrapeClient client = grape.client();
            CollectionClient dropped = filled(client, "dropped");
            CollectionClient live = filled(client, "live");
            Instant until = Instant.now().plusSeconds(2);
            for (CollectionClient collection : List.of(dropped, live)) {
                collection.setExpiry("until");
                collection.update(Update.setPayload(Selector.ids(1), Map.of("until", until.toString())));
            }
            client.dropCollection("dropped");
            long points = client.listDroppedCollections().getFirst().points();
            Wait.until("expiry", () -> live.count().points() < POINTS);
            assertThat(client.listDroppedCollections().getFirst().points()).isEqualTo(points);
            client.undropCollection("dropped", "dropped");
            Wait.until("expiry", () -> dropped.count().points() < POINTS);
        }
    }

    @Test
    void survivesMigrationFailoverAndRestartButNotAFollowersLimit() {
        try (TestNodes nodes = new TestNodes(
                directory,
                CheckpointSettings.defaults(),
                3,
                TestSettings.groups(SHARDS, 2),
                OperationSettings.embedded())) {
            nodes.startAll();
            try (GrapeClient client = nodes.connect(TIMEOUT)) {
                filled(client, "films");
                client.dropCollection("films");
                int destination = 3 - client.shards().table().groupOf(0);
                client.shards().move(0, destination);
                Wait.until("the migration", () -> client.shards().table().groupOf(0) == destination);
            }
            nodes.close();
            nodes.start(2);
            nodes.start(3);
            try (GrapeClient client = nodes.connect(TIMEOUT)) {
                assertThat(client.undropCollection("films", "films").count().points())
                        .isEqualTo(POINTS);
                client.dropCollection("films");
                assertThat(client.listDroppedCollections()).hasSize(1);
                nodes.start(
                        1, config(Map.of("GRAPE_LIMITS_NODE_BUDGET_MIB", "64")).limits());
                Wait.until("its removal", () -> client.listDroppedCollections().isEmpty());
            }
        }
    }

    /** A file of the live collection doubles just when the next batch would reach the budget. */
    @Test
    @Tag("slow")
    void droppedCollectionsMakeRoomForLargeWrites() {
        try (EmbeddedGrape grape =
                start(Map.of("GRAPE_LIMITS_NODE_BUDGET_MIB", "300", "GRAPE_LIMITS_IN_FLIGHT_MIB", "16"))) {
            GrapeClient client = grape.client();
            for (String name : List.of("first", "second", "third")) {
                loadDocuments(client, name, 10);
                client.dropCollection(name);
            }
            loadDocuments(client, "live", 16);
            assertThat(client.collection("live").count().points()).isEqualTo(16_000);
        }
    }

    /** Writes batches of 4 MB, and repeats those that arrive before a removal has freed their space. */
    private static void loadDocuments(GrapeClient client, String name, int batches) {
        CollectionClient collection = client.createCollection(name, 1, Metric.DOT);
        Map<String, String> payload = Map.of("text", "x".repeat(4_000));
        for (int batch = 0; batch < batches; batch++) {
            List<Point> points = IntStream.range(batch * 1_000, (batch + 1) * 1_000)
                    .mapToObj(id -> Point.of(id, new float[] {id}, payload))
                    .toList();
            Wait.until("space for batch " + batch + " of " + name, () -> fits(collection, points));
        }
    }

    private static boolean fits(CollectionClient collection, List<Point> points) {
        try {
            collection.upsert(points);
            return true;
        } catch (GrapeException rejection) {
            assertThat(rejection.code()).isEqualTo(ErrorCode.MEMORY_LIMIT);
            return false;
        }
    }

    private EmbeddedGrape start(Map<String, String> settings) {
        return EmbeddedGrape.start(config(settings), client -> client.requestTimeout(TIMEOUT));
    }

    private NodeConfig config(Map<String, String> settings) {
        return NodeConfigFile.single(directory, TestPorts.free(), settings);
    }

    private static CollectionClient filled(GrapeClient client, String name) {
        CollectionClient collection = client.createCollection(name, 1, Metric.DOT);
        collection.upsert(IntStream.range(0, POINTS)
                .mapToObj(id -> Point.of(id, new float[] {id}))
                .toList());
        return collection;
    }
}
