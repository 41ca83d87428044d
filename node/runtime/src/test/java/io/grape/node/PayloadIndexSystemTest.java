package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.collection.Consistency;
import io.grape.client.collection.QueryResult;
import io.grape.durability.checkpoint.CheckpointCounter;
import io.grape.model.Point;
import io.grape.model.Vector;
import io.grape.model.filter.Filter;
import io.grape.model.query.FacetRequest;
import io.grape.model.query.QueryRequest;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.Metric;
import io.grape.model.schema.VectorSpec;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import io.grape.model.where.WhereParser;
import io.grape.node.config.CheckpointSettings;
import io.grape.platform.testing.Wait;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that every replica builds and uses its payload index, however it obtained its store. */
@Tag("extended")
class PayloadIndexSystemTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final CheckpointSettings CHECKPOINTS = TestSettings.checkpoints(100, 300, 20, 256);
    private static final QueryRequest QUERY =
            QueryRequest.text("wolves").using("words").where(WhereParser.parse("year between 10 and 16"));

    @TempDir
    private Path directory;

    @Test
    void indexIsBuiltOnlineAndUsedAfterRestart() {
        try (TestNodes nodes = new TestNodes(directory, CHECKPOINTS)) {
            nodes.startAll();
            try (GrapeClient client = nodes.connect(TIMEOUT)) {
                CollectionClient films = create(client);
                assertThat(films.indexedPoints("year")).isEqualTo(99);
                assertThat(films.indexedPoints("other")).isZero();
                assertThat(films.indexedPointsAsync("year").join()).isEqualTo(99);
            }
            nodes.stop(3);
            nodes.start(3);
            awaitIndexedAnswer(nodes, 3);
        }
    }

    /** A replica that recovered the earlier schema would delete the index before it replayed the change. */
    @Test
    void newIndexOfALargeCollectionCausesACheckpoint() {
        TestNode single = new TestNode(directory, 16, 1);
        try (GrapeNode _ = single.launch();
                GrapeClient client = single.connect()) {
            client.createCollection("films", CollectionSchema.empty().withVector("words", VectorSpec.bm25()))
                    .upsert(points(0, 10_000, 0));
        }
        try (GrapeNode node = single.launch();
                GrapeClient client = single.connect()) {
            client.collection("films").createIndex("year", IndexType.INTEGER);
            Wait.until(
                    "a checkpoint", () -> TestNodes.checkpointCounters(node, 1).get(CheckpointCounter.COMPLETED) > 0);
        }
    }

    @Test
    void fieldsScannedByAFollowerAreIndexedOnEveryReplica() {
        try (TestNodes nodes = new TestNodes(directory, CHECKPOINTS)) {
            nodes.startAll();
            try (GrapeClient client = nodes.connect(TIMEOUT)) {
                CollectionClient chunks = client.createCollection("chunks", 2, Metric.DOT);
                chunks.upsert(IntStream.range(0, 1500)
                        .mapToObj(id -> Point.of(
                                id,
                                new float[] {id, 1},
                                Map.of("user", id / 5, "page", "p" + id % 300, "metadata", Map.of("source", "s" + id))))
                        .toList());
                int followerId = TestNodes.awaitStableLeader(client, 1) % 3 + 1;
                CollectionClient follower = chunks.onNode(followerId).withConsistency(Consistency.LINEARIZABLE);
                Wait.until(
                        "the collection",
                        () -> !client.node(followerId).listCollections().isEmpty());
                Wait.until(
                        "the follower", () -> chunks.onNode(followerId).count().points() == 1500);
                for (int i = 0; i < 4; i++) {
                    Filter user = WhereParser.parse("user = " + (10 + i));
                    assertThat(follower.count(user).points()).isEqualTo(5);
                    follower.queryGroups(
                            QueryRequest.nearest(1f, 0f).limit(2 + i).groupBy("page"));
                    chunks.delete(Selector.where(WhereParser.parse("metadata.source = 's" + i + "'")));
                }
                Wait.until(
                        "the report", () -> chunks.describe().automaticIndexes().size() == 3);
                assertThat(chunks.describe().automaticIndexes()).containsExactly("metadata.source", "page", "user");
                assertThat(chunks.describe().schema().indexes()).isEmpty();
                assertThatThrownBy(() -> chunks.facet(FacetRequest.of("user")))
                        .hasMessageContaining("needs a payload index");

                // This filter reads too few payloads to cause an index.
                QueryRequest probe = QueryRequest.nearest(1f, 0f)
                        .where(Filter.allOf(Filter.hasId(3, 4, 5), WhereParser.parse("user = 0")));
                for (int nodeId = 1; nodeId <= 3; nodeId++) {
                    CollectionClient replica = chunks.onNode(nodeId).withConsistency(Consistency.LOCAL);
                    Wait.until(
                            "the index on node " + nodeId,
                            () -> replica.query(probe).explain().contains("user (automatic)"));
                }
                chunks.compact();
                Wait.until("indexing", () -> chunks.describe().unindexedPayloads() == 0);
                assertThat(chunks.onNode(leaderOf(client)).query(probe).explain())
                        .contains("user (automatic)");
                assertThat(chunks.query(probe).hits())
                        .extracting(hit -> hit.id().number())
                        .containsExactly(4L);
            }
        }
    }

    @Test
    @Tag("slow")
    void indexFollowsSnapshotInstallationCompactionAndDrop() {
        try (TestNodes nodes = new TestNodes(directory, CHECKPOINTS)) {
            nodes.startAll();
            try (GrapeClient client = nodes.connect(TIMEOUT)) {
                CollectionClient films = create(client);
                nodes.stop(3);
                for (int round = 0; round < 500; round++) {
                    films.upsert(points(50, 100, round));
                }
                Wait.until("compaction", () -> indexedStores(nodes).stream().allMatch(name -> name.contains("~")));
                awaitIndexedAnswer(nodes, 1);
                nodes.start(3);
                Wait.until(
                        "a snapshot",
                        () -> TestNodes.checkpointCounters(nodes.node(3), 1).get(CheckpointCounter.INSTALLED) > 0);
                awaitIndexedAnswer(nodes, 3);
                assertThat(indexedStores(nodes)).hasSize(1);
                client.dropCollectionPermanently("films");
                Wait.until("the files to be deleted", () -> indexedStores(nodes).isEmpty());
            }
        }
    }

    private static int leaderOf(GrapeClient client) {
        return client.node(1).statusAsync(1).join().leaderNodeId();
    }

    private static CollectionClient create(GrapeClient client) {
        CollectionClient films =
                client.createCollection("films", CollectionSchema.empty().withVector("words", VectorSpec.bm25()));
        films.upsert(points(0, 100, 0));
        films.createIndex("year", IndexType.INTEGER);
        Wait.until("the index", () -> films.describe().unindexedPayloads() == 0);
        // The backlog is that of the leader.
        assertThat(films.onNode(leaderOf(client)).query(QUERY).explain()).contains("year");
        films.update(Update.setPayload(Selector.where(WhereParser.parse("year = 12")), Map.of("year", "unknown")));
        return films;
    }

    private static List<Point> points(int from, int to, int round) {
        return IntStream.range(from, to)
                .mapToObj(id -> Point.of(id)
                        .vector("words", Vector.text((id % 2 == 0 ? "Wolves " : "Sheep ") + round))
                        .payload(Map.of("year", id)))
                .toList();
    }

    private static void awaitIndexedAnswer(TestNodes nodes, int nodeId) {
        try (GrapeClient client = nodes.connectTo(nodeId)) {
            Wait.until(
                    "the collection",
                    () -> !client.node(nodeId).listCollections().isEmpty());
            CollectionClient films = client.collection(
                            client.node(nodeId).listCollections().getFirst())
                    .withConsistency(Consistency.LOCAL);
            Wait.until("an indexed answer from node " + nodeId, () -> {
                QueryResult result = films.query(QUERY);
                return result.explain().contains("year")
                        && result.hits().stream()
                                .map(hit -> hit.id().number())
                                .toList()
                                .equals(List.of(10L, 14L, 16L));
            });
        }
    }

    /** Returns the names of node 1's stores that have an index. */
    private static List<String> indexedStores(TestNodes nodes) {
        return Arrays.stream(
                        nodes.directoryOf(1).resolve("collections/1").toFile().listFiles())
                .filter(store -> new File(store, "payload-index").exists())
                .map(File::getName)
                .toList();
    }
}
