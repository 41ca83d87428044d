package io.grape.node;

import static io.grape.model.filter.Filter.field;
import static io.grape.model.query.QueryRequest.nearest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.client.ClientConfig;
import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.bulk.PointBatch;
import io.grape.cluster.MemberConfig;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.durability.checkpoint.CheckpointCounter;
import io.grape.model.Point;
import io.grape.model.Vector;
import io.grape.model.filter.Filter;
import io.grape.model.query.Hit;
import io.grape.model.query.PayloadSelector;
import io.grape.model.query.RetrieveRequest;
import io.grape.model.query.ScrollRequest;
import io.grape.model.query.VectorSelector;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.Metric;
import io.grape.model.schema.VectorSpec;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import io.grape.node.config.CheckpointSettings;
import io.grape.node.config.GroupSettings;
import io.grape.node.config.NodeConfig;
import io.grape.node.config.OperationSettings;
import io.grape.platform.testing.Wait;
import io.grape.shards.health.ClusterHealth;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Flips one bit of point 7 in two-point collections of a single node whose checkpoints trim the log. */
@Tag("extended")
class DamagedPointSystemTest {
    private static final int GROUP = 1;
    private static final long DAMAGED = 7;
    private static final long INTACT = 8;
    private static final CollectionSchema SCHEMA = CollectionSchema.of(2, Metric.EUCLIDEAN)
            .withVector("named", VectorSpec.dense(2, Metric.DOT))
            .withVector("sparse", VectorSpec.sparse())
            .withVector("multi", VectorSpec.multi(2, Metric.DOT));

    @TempDir
    private Path directory;

    private final List<MemberConfig> members = new ArrayList<>();
    private CheckpointSettings checkpoints = TestSettings.checkpoints(1, 300, 0, 256);
    private GrapeNode node;
    private GrapeClient client;

    /** The values of a point, each with contents by which it can be found in the files. */
    private enum Value {
        PAYLOAD("", 0),
        DENSE("", 1.111f),
        NAMED("named", 2.222f),
        SPARSE("sparse", 3.333f),
        MULTI("multi", 4.444f);

        private final String column;
        private final float marker;

        Value(String column, float marker) {
            this.column = column;
            this.marker = marker;
        }

        Vector vector(long id) {
            return switch (this) {
                case SPARSE -> Vector.sparse(new int[] {1}, new float[] {marker * id});
                case MULTI -> Vector.multi(new float[] {marker * id, 1});
                default -> Vector.dense(marker * id, 1);
            };
        }

        String storedBytes() {
            ByteBuffer component = ByteBuffer.allocate(Float.BYTES)
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .putFloat(marker * DAMAGED);
            return this == PAYLOAD ? "title" + DAMAGED : new String(component.array(), StandardCharsets.ISO_8859_1);
        }
    }

    @BeforeEach
    void startNode() {
        members.add(new MemberConfig(0, TestNodes.freeEndpoints(1).getFirst()));
        start();
    }

    @AfterEach
    void stop() {
        CloseHelper.closeAll(client, node);
    }

    @Test
    void damageAffectsOnlyRequestsThatNeedThePointUntilItIsCleared() throws IOException {
        CollectionClient other = create("other");
        for (Value value : Value.values()) {
            CollectionClient points = create(value.name());
            flip(points, value);
            // Nothing has read the point yet.
            assertDamaged(() -> points.update(Update.increment(Selector.ids(DAMAGED), "views", 1)));
            assertContained(points, value);
            assertDamaged(points::compact);
        }
        other.update(Update.increment(Selector.where(Filter.all()), "views", 1));
        stop();
        flip(other, Value.DENSE);
        start();
        assertContained(client.collection("other"), Value.DENSE);
        for (Value value : Value.values()) {
            assertContained(client.collection(value.name()), value);
        }

        Wait.until("red", () -> client.admin().status().health() == ClusterHealth.RED);
        client.dropCollection("other");
        Wait.until("its removal", () -> client.listDroppedCollections().isEmpty());
        client.collection("PAYLOAD").upsert(point(DAMAGED));
        client.bulk().upsert(client.fixedCollection("DENSE").info(), new PointBatch(2).add(DAMAGED, new float[2]));
        client.collection("NAMED").update(Update.delete(Selector.ids(DAMAGED)));
        client.fixedCollection("SPARSE").delete(DAMAGED);
        client.collection("MULTI").update(Update.delete(Selector.where(Filter.hasId(DAMAGED))));
        assertClearedBy(Value.PAYLOAD, points -> points.update(Update.clearPayload(Selector.ids(DAMAGED))));
        assertClearedBy(
                Value.NAMED,
                points -> points.update(Update.updateVectors(Point.of(DAMAGED).vector("named", 1, 2))));
        assertClearedBy(Value.SPARSE, points -> points.dropVector("sparse"));
        Wait.until("green", () -> health().contains("\"green\"") && !health().contains("damaged"));
        client.listCollections().forEach(collection -> assertUsable(client.collection(collection)));
        stop();
        start();
        client.listCollections().forEach(collection -> assertUsable(client.collection(collection)));
        client.collection("PAYLOAD").compact();
    }

    private void assertContained(CollectionClient points, Value value) {
        assertDamaged(() -> points.update(Update.increment(Selector.where(Filter.all()), "views", 1)));
        assertDamaged(() -> read(points, Filter.all()));
        assertDamaged(() -> client.collection(points.info())
                .retrieve(RetrieveRequest.of(DAMAGED).withVectors(VectorSelector.ALL)));
        if (value == Value.PAYLOAD) {
            points.createIndex("title", IndexType.KEYWORD);
            assertThat(points.indexedPoints("title")).isEqualTo(1);
            assertDamaged(() -> points.count(field("views").lt(0)));
            assertDamaged(() ->
                    points.update(Update.delete(Selector.where(field("views").lt(0)))));
        } else {
            var search = nearest(value.vector(DAMAGED)).using(value.column).withVectors(VectorSelector.ALL);
            assertDamaged(() -> points.query(search));
            assertThat(points.query(search.where(Filter.hasId(INTACT))).hits()).hasSize(1);
        }
        points.update(Update.increment(Selector.ids(INTACT), "views", 1));
        assertThat(read(points, Filter.hasId(INTACT))).hasSize(1);
    }

    private void assertClearedBy(Value value, Consumer<CollectionClient> remedy) throws IOException {
        CollectionClient points = create("only-" + value);
        flip(points, value);
        assertDamaged(() -> read(points, Filter.all()));
        remedy.accept(points);
        assertThat(read(points, Filter.all())).hasSize(2);
    }

    private static void assertUsable(CollectionClient points) {
        points.update(Update.increment(Selector.where(Filter.all()), "views", 1));
        assertThat(read(points, Filter.all())).isNotEmpty();
    }

    @Test
    void writeByFilterThatIsFirstToMeetDamageIsRejectedWhole() throws IOException {
        for (Value value : Value.values()) {
            for (Filter filter : List.of(Filter.all(), Filter.hasId(DAMAGED, INTACT))) {
                CollectionClient points = create(value + "-" + filter.isAll());
                flip(points, value);
                String other = value == Value.NAMED ? "multi" : "named";

                assertDamaged(() -> points.update(Update.deleteVectors(Selector.where(filter), other)));

                assertThat(points.count(Filter.hasVector(other)).points()).isEqualTo(2);
            }
        }
        assertUsable(create("later"));
    }

    @Test
    void replayedWriteThatMeetsDamageSkipsOnlyThatPointAndSaysSo() throws IOException {
        CollectionClient points = create("points");
        CollectionClient other = create("other");
        stop();
        Path saved = directory.resolve("saved");
        copy(directory.resolve("n0"), saved);
        checkpoints = CheckpointSettings.defaults();
        start();
        client.collection("points").update(Update.increment(Selector.where(Filter.all()), "views", 1));
        client.collection("other").upsert(point(9));
        // The journal of the running node, over the files of the last checkpoint, is what a power failure leaves.
        copy(directory.resolve("n0/journal"), directory.resolve("journal"));
        stop();
        Files.move(directory.resolve("n0"), directory.resolve("stopped"));
        Files.move(saved, directory.resolve("n0"));
        Files.move(directory.resolve("n0/journal"), directory.resolve("earlier-journal"));
        Files.move(directory.resolve("journal"), directory.resolve("n0/journal"));
        flip(points, Value.PAYLOAD);
        start();

        assertThat(client.collection(other.info()).count().points()).isEqualTo(3);
        assertThat(read(client.collection("points"), Filter.hasId(INTACT)))
                .singleElement()
                .matches(hit -> hit.payload().path("views").asInt() == 1);
        assertDamaged(() -> read(client.collection("points"), Filter.hasId(DAMAGED)));
        Wait.until("the report", () -> health().contains("has skipped the committed entry"));
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }

    @Test
    @Tag("slow")
    void joiningNodeReceivesSnapshotOnceThePointIsOverwritten() throws IOException {
        CollectionClient points = create("points");
        awaitCheckpoint();
        flip(points, Value.DENSE);
        client.shards().pause();
        members.add(new MemberConfig(1, TestNodes.freeEndpoints(1).getFirst(), true));
        client.admin().addNode(1, members.getLast().endpoint());
        try (GrapeNode joiner = launch(1)) {
            Wait.until("the transfer to find the damage", () -> health().contains("has damaged points with ids 7;"));
            assertContained(points, Value.DENSE);
            assertThat(TestNodes.checkpointCounters(joiner, GROUP).get(CheckpointCounter.INSTALLED))
                    .isZero();
            points.upsert(point(DAMAGED));
            Wait.until(
                    "the snapshot",
                    () -> TestNodes.checkpointCounters(joiner, GROUP).get(CheckpointCounter.INSTALLED) > 0);
            assertUsable(points);
        }
    }

    private String health() {
        return node.statusPages().get("/cluster/health", "").body();
    }

    private void awaitCheckpoint() {
        long index = client.node(0).statusAsync(GROUP).join().commitIndex();
        Wait.until(
                "a checkpoint",
                () -> TestNodes.checkpointCounters(node, GROUP).get(CheckpointCounter.LAST_INDEX) >= index);
    }

    private void start() {
        node = launch(0);
        client = GrapeClient.connect(ClientConfig.builder()
                .endpoint(members.getFirst().endpoint())
                .requestTimeout(Duration.ofSeconds(60))
                .build());
    }

    private GrapeNode launch(int nodeId) {
        NodeConfig defaults = TestNode.durableConfig(directory.resolve("n" + nodeId), 9);
        return GrapeNode.launch(new NodeConfig(
                nodeId,
                List.copyOf(members),
                defaults.dataDirectory(),
                defaults.syncPolicy(),
                defaults.timing(),
                TestSettings.journal(16, 1, checkpoints),
                defaults.aeron(),
                defaults.limits(),
                TestSettings.groups(1024, GroupSettings.ONE_PER_NODE),
                defaults.index(),
                withoutScrub(defaults.operation())));
    }

    private static OperationSettings withoutScrub(OperationSettings settings) {
        return new OperationSettings(
                settings.http(), settings.security(), settings.balance(), settings.threads(), 0, 0, List.of());
    }

    private CollectionClient create(String name) {
        CollectionClient points = client.createCollection(name, SCHEMA);
        points.upsert(point(DAMAGED), point(INTACT));
        // Gives a compaction something to do.
        points.upsert(point(INTACT));
        return points;
    }

    private static Point point(long id) {
        Point point = Point.of(id).payload(Map.of("title", "title" + id));
        for (Value value : List.of(Value.DENSE, Value.NAMED, Value.SPARSE, Value.MULTI)) {
            point = point.vector(value.column, value.vector(id));
        }
        return point;
    }

    private static Iterable<Hit> read(CollectionClient points, Filter filter) {
        List<Hit> hits = new ArrayList<>();
        points.scrollAll(ScrollRequest.where(filter)
                        .withPayload(PayloadSelector.ALL)
                        .withVectors(VectorSelector.ALL))
                .forEach(hits::add);
        return hits;
    }

    private static void assertDamaged(ThrowingCallable request) {
        assertThatThrownBy(request)
                .isInstanceOfSatisfying(
                        GrapeException.class, error -> assertThat(error.code()).isEqualTo(ErrorCode.DATA_CORRUPT))
                .hasMessageContainingAll("point 7 in collection", "overwrite or delete it");
    }

    private Path flip(CollectionClient points, Value value) throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve(
                "n0/collections/" + GROUP + "/" + points.info().id()))) {
            for (Path file :
                    files.filter(path -> path.toString().endsWith("-0")).toList()) {
                if (flip(file, value.storedBytes())) {
                    return file;
                }
            }
        }
        throw new AssertionError("no file holds " + value);
    }

    /** Flips the lowest bit of the first of the given bytes, and returns whether the file has them. */
    private static boolean flip(Path path, String bytes) throws IOException {
        int offset = Files.readString(path, StandardCharsets.ISO_8859_1).indexOf(bytes);
        if (offset >= 0) {
            try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
                file.seek(offset);
                file.write(bytes.charAt(0) ^ 1);
            }
        }
        return offset >= 0;
    }
}
