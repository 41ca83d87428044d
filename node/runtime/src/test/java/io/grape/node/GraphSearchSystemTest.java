package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.client.ClientConfig;
import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.PlainMessages;
import io.grape.client.bulk.PointBatch;
import io.grape.client.callback.SearchOptions;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Consistency;
import io.grape.client.collection.QueryResult;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.filter.Filter;
import io.grape.model.query.Hit;
import io.grape.model.query.QueryRequest;
import io.grape.model.schema.Metric;
import io.grape.node.config.GroupSettings;
import io.grape.node.config.NodeConfig;
import io.grape.platform.testing.Wait;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests approximate and exact search on a node with a graph index, and that a restart reuses the index. */
@Tag("extended")
class GraphSearchSystemTest {
    private static final int DIMENSION = 16;
    private static final int POINTS = 1_500;
    private static final int BATCH = 250;
    private static final int K = 10;

    /**
     * Searches use this multiple of the default ef until 32 audits have confirmed one. The tests poll with their own
     * ef, which is not audited, so they stay below that number.
     */
    private static final int CAUTION = 2;

    @TempDir
    private Path directory;

    private GrapeNode node;

    @Test
    void graphSearchHonorsOptionsAndSurvivesRestart() throws Exception {
        try (GrapeClient client = start()) {
            CollectionInfo points = client.createCollection("points", DIMENSION, Metric.EUCLIDEAN)
                    .info();
            for (int first = 0; first < POINTS; first += BATCH) {
                PointBatch batch = new PointBatch(DIMENSION);
                for (int id = first; id < first + BATCH; id++) {
                    batch.add(id, vector(id));
                }
                client.bulk().upsert(points, batch);
            }
            awaitIndexed(client, points);
            assertHighRecall(client, points);
            assertOptions(client, points);
            assertInvalidOptionsRejected(client, points);
        } finally {
            node.close();
        }
        assertThat(Files.exists(storeDirectory().resolve("graph.manifest"))).isTrue();

        try (GrapeClient client = start()) {
            CollectionInfo points = client.fixedCollection("points").info();
            QueryResult first = client.collection(points)
                    .query(QueryRequest.nearest(vector(7)).limit(K));
            assertThat(first.exact()).isFalse();
            assertThat(first.plans().getFirst().plan().scanned()).isZero();
            assertHighRecall(client, points);
            client.bulk().upsert(points, new PointBatch(DIMENSION).add(POINTS, vector(POINTS)));
            assertThat(client.collection(points)
                            .query(QueryRequest.nearest(vector(POINTS)).limit(1))
                            .hits())
                    .extracting(hit -> hit.id().number())
                    .containsExactly((long) POINTS);
        } finally {
            node.close();
        }
    }

    @Test
    void eachOfSeveralGroupsLowersOnlyTheServersDefaultEf() {
        try (GrapeClient client = start(2)) {
            CollectionClient points = client.createCollection("points", DIMENSION, Metric.EUCLIDEAN);
            points.upsert(IntStream.range(0, POINTS)
                    .mapToObj(id -> Point.of(id, vector(id)))
                    .toList());
            QueryRequest compact = QueryRequest.nearest(vector(-1));
            Wait.until("the graphs", () -> !efs(points, compact.ef(100)).contains(0));
            assertThat(efs(points, compact)).containsExactly(CAUTION * 91, CAUTION * 91);
            assertThat(efs(points, compact.filter(Filter.all()))).containsExactly(CAUTION * 91, CAUTION * 91);
            assertThat(efs(points, compact.ef(100))).containsExactly(100, 100);
            points.setDefaultEf(110);
            assertThat(efs(points, compact)).containsExactly(110, 110);
        } finally {
            node.close();
        }
    }

    @Test
    @Tag("slow")
    void indexingBacklogIncludesTheFollowersThatRespond() {
        try (TestNodes nodes = new TestNodes(directory, TestSettings.checkpoints(100, 300, 20, 256))) {
            nodes.setIndex(TestSettings.index(false, 500, 1));
            nodes.startAll();
            try (GrapeClient client = nodes.connect(Duration.ofSeconds(90))) {
                CollectionClient points = client.createCollection("points", DIMENSION, Metric.EUCLIDEAN);
                points.upsert(List.of(Point.of(0, vector(0))));
                int follower = TestNodes.awaitStableLeader(client, 1) == 3 ? 2 : 3;
                nodes.stop(follower);
                assertThat(points.indexingBacklog()).isZero();

                nodes.setIndex(TestSettings.index(true, 500, 1));
                nodes.start(follower);
                int[] batches = {0};
                Wait.until("a backlog on the only node that indexes", () -> {
                    int first = ++batches[0] * POINTS;
                    points.upsert(IntStream.range(first, first + POINTS)
                            .mapToObj(id -> Point.of(id, vector(id)))
                            .toList());
                    return points.indexingBacklog() > 0;
                });
                Wait.until("the graph", () -> points.indexingBacklog() == 0);
            }
        }
    }

    private static List<Integer> efs(CollectionClient points, QueryRequest request) {
        return points.query(request).plans().stream()
                .map(group -> group.plan().ef())
                .toList();
    }

    private GrapeClient start() {
        return start(1);
    }

    private GrapeClient start(int groups) {
        NodeConfig base =
                TestNode.config(directory).withGroups(GroupSettings.defaults().withInitialGroups(groups));
        node = GrapeNode.launch(base.withIndex(TestSettings.index(true, 500, 2)));
        return GrapeClient.connect(ClientConfig.of(node.config().endpoint()));
    }

    private Path storeDirectory() throws Exception {
        try (var found = Files.find(directory, 6, (path, attributes) -> path.endsWith("segment-0-0"))) {
            return found.findFirst().orElseThrow().getParent();
        }
    }

    /**
     * Searches for the last point, which is indexed last and, as an exact match, is never pruned from the scan of
     * unindexed rows.
     */
    private static void awaitIndexed(GrapeClient client, CollectionInfo points) {
        Wait.until("the graph", () -> {
            QueryResult result = client.collection(points)
                    .withConsistency(Consistency.LOCAL)
                    .query(QueryRequest.nearest(vector(POINTS - 1)).limit(1).ef(128));
            return !result.exact() && result.plans().getFirst().plan().scanned() == 0;
        });
    }

    private static void assertHighRecall(GrapeClient client, CollectionInfo points) {
        int matches = 0;
        for (int query = 0; query < 20; query++) {
            float[] vector = vector(-1 - query);
            QueryResult exact = client.collection(points)
                    .query(QueryRequest.nearest(vector).limit(K).exact(true));
            QueryResult approximate =
                    client.collection(points).query(QueryRequest.nearest(vector).limit(K));
            assertThat(exact.exact()).isTrue();
            assertThat(approximate.exact()).isFalse();
            assertThat(approximate.plans().getFirst().plan().ef()).isEqualTo(CAUTION * 128);
            Set<Hit> expected = new HashSet<>(exact.hits());
            matches +=
                    (int) approximate.hits().stream().filter(expected::contains).count();
        }
        assertThat(matches).isGreaterThan(20 * K * 95 / 100);
    }

    private static void assertOptions(GrapeClient client, CollectionInfo points) {
        float[] query = vector(-50);
        List<Hit> nearest = client.collection(points)
                .withConsistency(Consistency.LOCAL)
                .query(QueryRequest.nearest(query).limit(K).exact(true))
                .hits();
        long[] denied =
                nearest.stream().limit(3).mapToLong(hit -> hit.id().number()).toArray();

        CollectionClient collection = client.collection(points);
        List<PointId> ids = nearest.stream().map(Hit::id).toList();
        QueryRequest others = QueryRequest.nearest(query)
                .where(Filter.not(Filter.hasId(denied)))
                .limit(K);
        assertThat(collection.query(others.exact(true).limit(K - 3)).hits())
                .extracting(Hit::id)
                .isEqualTo(ids.subList(3, K));
        assertThat(collection.query(others).hits())
                .extracting(Hit::id)
                .hasSize(K)
                .doesNotContainAnyElementsOf(ids.subList(0, 3));
        assertThat(collection.query(others.filter(Filter.all()).ef(77)).explain())
                .contains("graph exact=false", "ef=77");
        collection.setDefaultEf(55);
        assertThat(collection.query(others.filter(Filter.all())).explain()).contains("ef=55");
        collection.setDefaultEf(0);

        long[] allowed =
                LongStream.concat(LongStream.of(denied), LongStream.of(99_999)).toArray();
        QueryResult allowedOnly = collection.query(others.filter(Filter.hasId(allowed)));
        assertThat(allowedOnly.exact()).isTrue();
        assertThat(allowedOnly.hits()).extracting(Hit::id).isEqualTo(ids.subList(0, 3));
        assertThat(allowedOnly.plans().getFirst().plan().scanned()).isEqualTo(3);

        float limit = nearest.get(4).score();
        assertThat(PlainMessages.search(client, points, query, K, SearchOptions.EXACT.withScoreLimit(limit)))
                .isEqualTo(nearest.subList(0, 5));
        assertThat(client.collection(points)
                        .withConsistency(Consistency.LOCAL)
                        .query(QueryRequest.nearest(query).limit(1).ef(4096))
                        .plans()
                        .getFirst()
                        .plan()
                        .ef())
                .isEqualTo(4096);

        assertDefaultEfApplies(client, points, query);
    }

    private static void assertDefaultEfApplies(GrapeClient client, CollectionInfo points, float[] query) {
        client.collection(points).setDefaultEf(333);
        assertThat(client.collection(points)
                        .query(QueryRequest.nearest(query).limit(1))
                        .plans()
                        .getFirst()
                        .plan()
                        .ef())
                .isEqualTo(333);
        assertThat(client.collection(points)
                        .queryBatch(Collections.nCopies(2, QueryRequest.nearest(query)))
                        .getFirst()
                        .plans()
                        .getFirst()
                        .plan()
                        .ef())
                .isEqualTo(333);
        assertThat(client.collection(points)
                        .query(QueryRequest.nearest(query))
                        .plans()
                        .getFirst()
                        .plan()
                        .ef())
                .isEqualTo(333);
        assertThat(client.collection(points)
                        .withConsistency(Consistency.LOCAL)
                        .query(QueryRequest.nearest(query).limit(1).exact(true))
                        .exact())
                .isTrue();
        client.collection(points).setDefaultEf(0);
    }

    private static void assertInvalidOptionsRejected(GrapeClient client, CollectionInfo points) {
        assertRejected(client, points, SearchOptions.DEFAULT.withEf(-1), ErrorCode.INVALID_EF);
        assertRejected(client, points, SearchOptions.DEFAULT.withEf(4097), ErrorCode.INVALID_EF);
    }

    private static void assertRejected(
            GrapeClient client, CollectionInfo points, SearchOptions options, ErrorCode code) {
        assertThatThrownBy(() -> PlainMessages.search(client, points, vector(0), 1, options))
                .isInstanceOfSatisfying(
                        GrapeException.class, ex -> assertThat(ex.code()).isEqualTo(code));
    }

    private static float[] vector(long seed) {
        Random random = new Random(seed);
        float[] vector = new float[DIMENSION];
        for (int i = 0; i < DIMENSION; i++) {
            vector[i] = (float) random.nextGaussian();
        }
        return vector;
    }
}
