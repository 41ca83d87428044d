package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.client.BatchIngestor;
import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.collection.WriteResult;
import io.grape.codecs.FeatureVersion;
import io.grape.codecs.GrapeException;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.filter.Filter;
import io.grape.model.query.FacetCount;
import io.grape.model.query.FacetRequest;
import io.grape.model.query.Hit;
import io.grape.model.query.QueryRequest;
import io.grape.model.query.RetrieveRequest;
import io.grape.model.query.ScrollRequest;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.Metric;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import io.grape.node.config.CheckpointSettings;
import io.grape.node.config.OperationSettings;
import io.grape.platform.testing.Wait;
import io.grape.store.config.NodeLimits;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Moves the clock of a sole node two days ahead. Its points have then expired, but it does not delete them yet. */
class ExpiredPointsSystemTest {
    private static final Duration JUMP = Duration.ofDays(2);
    private static final long LIVE = 100;

    private volatile Duration offset = Duration.ZERO;
    private TestNodes nodes;
    private GrapeClient client;
    private CollectionClient points;

    @BeforeEach
    void storePoints(@TempDir Path directory) {
        nodes = new TestNodes(
                directory, CheckpointSettings.defaults(), 1, TestSettings.groups(16, 1), OperationSettings.embedded());
        start();
        points = client.createCollection(
                "points", CollectionSchema.of(1, Metric.DOT).withExpiry("until").withIndex("tag", IndexType.KEYWORD));
        points.upsert(LongStream.range(0, 10)
                .mapToObj(id -> point(id, Duration.ofDays(1)))
                .toList());
        points.upsert(point(LIVE, Duration.ofDays(9)));
        Wait.until(
                "the latest feature version",
                () -> client.admin().status().groups().stream()
                        .allMatch(group -> group.featureVersion() == FeatureVersion.LATEST));
    }

    @AfterEach
    void stop() {
        client.close();
        nodes.close();
    }

    @Test
    void noReadReturnsAnExpiredPoint() {
        Filter tagged = Filter.field("tag").eq("a");
        assertThat(points.count(tagged).points()).isEqualTo(11);
        offset = JUMP;

        assertThat(List.<Iterable<Hit>>of(
                        points.retrieve(RetrieveRequest.of(1, LIVE)),
                        points.scrollAll(ScrollRequest.all()),
                        points.scrollAll(ScrollRequest.where(tagged)),
                        points.query(QueryRequest.nearest(1f)),
                        points.query(QueryRequest.nearest(1f).where(tagged)),
                        points.query(QueryRequest.rrf(QueryRequest.nearest(1f), QueryRequest.sample()))))
                .allSatisfy(hits -> assertThat(hits).extracting(Hit::id).containsExactly(PointId.of(LIVE)));
        assertThat(points.count().points()).isOne();
        assertThat(points.count(tagged).points()).isOne();
        assertThat(points.describe().points()).isOne();
        assertThat(points.facet(FacetRequest.of("tag")))
                .extracting(FacetCount::count)
                .containsExactly(1L);
        assertThatThrownBy(() -> points.query(QueryRequest.nearest(PointId.of(1))))
                .isInstanceOf(GrapeException.class);
    }

    @Test
    void writeConditionsFindNoExpiredPoint() {
        offset = JUMP;
        Duration later = Duration.ofDays(9);
        Map<String, ?> renewal = Map.of("until", Instant.now().plus(later).toString());

        WriteResult insert = points.update(Update.upsert(point(0, later)).mode(Update.Mode.INSERT_ONLY));
        assertThat(insert.inserted()).isOne();
        assertThat(points.update(Update.upsert(point(1, later)).ifVersion(0)).inserted())
                .isOne();
        assertThat(points.upsert(point(2, later), point(LIVE, later)).inserted())
                .isOne();
        assertThat(points.update(Update.upsert(point(3, later)).mode(Update.Mode.UPDATE_ONLY))
                        .changed())
                .isZero();
        assertThat(points.update(Update.setPayload(Selector.where(Filter.hasId(4)), renewal))
                        .changed())
                .isZero();
        assertThatThrownBy(() -> points.update(Update.setPayload(Selector.ids(5), renewal)))
                .hasMessageContaining("does not exist");
        assertThat(points.delete(6).changed()).isZero();
        assertThat(points.delete(Selector.where(Filter.hasId(7))).changed()).isZero();

        assertThat(ids()).containsExactly(0L, 1L, 2L, LIVE);
        assertThat(client.changes(insert.positions().getFirst())
                        .poll(Duration.ofMinutes(1))
                        .getFirst()
                        .batch()
                        .operations())
                .hasSize(2)
                .startsWith(Update.delete(Selector.ids(0)));

        offset = Duration.ZERO;
        assertThat(ids()).containsExactly(0L, 1L, 2L, 3L, 4L, 5L, 8L, 9L, LIVE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void startWithAWrongClockIsReportedAndRemovesNothing(boolean isUpgrade) throws IOException {
        client.createCollection("dropped", 1, Metric.DOT).upsert(Point.of(1, new float[] {1}));
        client.dropCollection("dropped");
        stopNode();
        if (isUpgrade) {
            Files.delete(nodes.directoryOf(1).resolve(ClockFile.NAME));
        }
        startAt(Duration.ofDays(40));

        Wait.until(
                "the report", () -> client.admin().status().reasons().toString().contains("has jumped"));
        // Its deletion shows that expiry has run with the wrong clock.
        points.upsert(point(LIVE + 1, Duration.ofDays(-1)));
        Wait.until(
                "expiry",
                () -> nodes.node(1)
                        .statusPages()
                        .get("/metrics", "")
                        .body()
                        .lines()
                        .anyMatch(line -> line.matches("grape_expired_points_total.* [1-9].*")));
        stopNode();
        startAt(Duration.ZERO);

        assertThat(ids()).hasSize(11);
        assertThat(client.undropCollection("dropped", "dropped").count().points())
                .isOne();
        assertThat(client.admin().status().reasons().toString()).doesNotContain("has jumped");
    }

    @Test
    void unreadableValueIsRejectedButAStoredOneStays() {
        Point unixTime = Point.of(50, new float[] {1}, Map.of("until", 17));
        assertThatThrownBy(() -> points.upsert(unixTime)).hasMessageContainingAll("point 50", "17", "is a number");
        points.dropExpiry();
        points.upsert(unixTime);
        points.setExpiry("until");

        assertThat(points.update(Update.increment(Selector.ids(50), "views", 1)).changed())
                .isOne();
        assertThat(ids()).contains(50L);
    }

    @Test
    void unreadableValueFailsOnlyItsOwnPointOfABulkLoad() {
        var ingestor = new BatchIngestor(client, points.info(), 256, 2, new BatchIngestor.Listener() {
            @Override
            public void onAcknowledged(long[] ids, int count, WriteResult result) {}

            @Override
            public void onFailed(long[] ids, int count, GrapeException error) {}
        });
        for (long id = 200; id < 204; id++) {
            String until = id == 201 ? "tomorrow" : "2200-01-01";
            ingestor.add(
                    id, new float[] {1}, "{\"until\":\"%s\"}".formatted(until).getBytes(StandardCharsets.UTF_8));
        }

        assertThatThrownBy(ingestor::close).hasMessageContaining("tomorrow");
        assertThat(ids()).contains(200L, 202L, 203L).doesNotContain(201L);
    }

    private void start() {
        nodes.start(
                1,
                NodeLimits.defaults(),
                TestEnvironments.withWallClock(() -> Instant.now().plus(offset).toEpochMilli()));
        client = nodes.connect(Duration.ofMinutes(1));
    }

    private void stopNode() {
        client.close();
        nodes.stop(1);
    }

    private void startAt(Duration clockOffset) {
        offset = clockOffset;
        start();
        points = client.collection("points");
    }

    private List<Long> ids() {
        List<Long> ids = new ArrayList<>();
        points.scrollAll(ScrollRequest.all()).forEach(hit -> ids.add(hit.id().low()));
        return ids;
    }

    private static Point point(long id, Duration lifetime) {
        return Point.of(
                id,
                new float[] {1},
                Map.of("tag", "a", "until", Instant.now().plus(lifetime).toString()));
    }
}
