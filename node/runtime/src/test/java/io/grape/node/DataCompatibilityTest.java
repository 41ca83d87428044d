package io.grape.node;

import static io.grape.model.filter.Filter.field;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.bulk.PointBatch;
import io.grape.client.collection.CollectionInfo;
import io.grape.cluster.recovery.ClusterRecovery;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.Vector;
import io.grape.model.key.ShardKey;
import io.grape.model.query.Hit;
import io.grape.model.query.PayloadSelector;
import io.grape.model.query.QueryRequest;
import io.grape.model.query.ScrollRequest;
import io.grape.model.query.VectorSelector;
import io.grape.model.schema.AliasAction;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Datatype;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.Metric;
import io.grape.model.schema.Sharding;
import io.grape.model.schema.VectorSpec;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import io.grape.node.config.NodeConfigFile;
import io.grape.platform.testing.Wait;
import io.grape.server.TestPorts;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens the data directories that released versions wrote. Each has checkpoints, indexes, and later writes that exist only
 * in the journal. Never replace a released fixture; {@code -Dgrape.fixture.write=VERSION} adds one.
 */
@Tag("extended")
class DataCompatibilityTest {
    private static final Path FIXTURES = Path.of("src/test/fixtures");
    private static final int POINTS = 640;
    private static final UUID LOGGED_ID = new UUID(7, 7);
    private static final ShardKey KEY = ShardKey.of("ann");

    @TempDir
    Path directory;

    @Test
    void releasedDataDirectoriesStayReadableAndWritable() throws IOException {
        String version = System.getProperty("grape.fixture.write");
        if (version != null) {
            generate(directory.resolve("new"), FIXTURES.resolve("data-" + version + ".zip"));
        }
        assertThat(files(FIXTURES)).isNotEmpty();
        for (Path fixture : files(FIXTURES)) {
            Path data = directory.resolve(fixture.getFileName());
            try (FileSystem zip = FileSystems.newFileSystem(fixture)) {
                copy(zip.getPath("/"), data);
            }
            Path recovered = Path.of(data + ".recovered");
            assertThat(ClusterRecovery.recover(data, DataDirectory.origin(data), recovered, 0)
                            .losses()
                            .isEmpty())
                    .isTrue();
            for (Path home : List.of(data, recovered)) {
                try (EmbeddedGrape grape = start(home, 100_000)) {
                    verify(grape.client());
                }
            }
        }
    }

    private static void verify(GrapeClient client) {
        CollectionClient films = client.collection("current");
        assertThat(films.describe().name()).isEqualTo("films");
        assertThat(films.describe().points()).isEqualTo(POINTS);
        List<Hit> stored = films.scroll(ScrollRequest.where(field("n").lt(POINTS))
                        .limit(POINTS)
                        .withPayload(PayloadSelector.ALL)
                        .withVectors(VectorSelector.ALL))
                .points();
        assertThat(stored)
                .map(hit -> new Point(hit.id(), hit.vectors(), hit.payload()))
                .isEqualTo(IntStream.range(2, POINTS)
                        .mapToObj(DataCompatibilityTest::point)
                        .toList());
        // The stored index may have the keys of an older release.
        QueryRequest filtered = QueryRequest.nearest(0f, 0f).where(field("n").gt(5));
        Wait.until(
                "the index is rebuilt",
                () -> films.describe().unindexedPayloads() == 0
                        && films.query(filtered).plans().stream()
                                .allMatch(group -> group.plan().indexes().contains("n")));
        assertThat(films.count(field("n").between(10, 109)).points()).isEqualTo(100);
        assertThat(films.count(field("n").eq(1001)).points()).isOne();
        assertThat(films.count(field("title").text("film")).points()).isEqualTo(POINTS - 1);
        assertThat(client.collection("tenants").withShardKey(KEY).count().points())
                .isOne();
        assertThat(client.undropCollection("dropped", "dropped").count().points())
                .isOne();
        assertThat(nearest(films, 50, 1)).isEqualTo(PointId.of(50));
        assertThat(nearest(films, -9, -9)).isEqualTo(PointId.of(LOGGED_ID));

        // A shard hash or id map that had changed would store these a second time.
        films.upsert(IntStream.range(1, POINTS)
                .mapToObj(DataCompatibilityTest::point)
                .toList());
        assertThat(films.describe().points()).isEqualTo(POINTS);
    }

    private static PointId nearest(CollectionClient films, float... vector) {
        return films.query(QueryRequest.nearest(vector).ef(POINTS))
                .hits()
                .getFirst()
                .id();
    }

    private static Point point(int id) {
        return Point.of(id, new float[] {id, id % 7}, Map.of("n", id, "title", "film " + id))
                .vector("half", id, 0.5f)
                .vector("byte", id % 256, 1)
                .vector("sparse", Vector.sparse(new int[] {id}, new float[] {2}))
                .vector("multi", Vector.multi(new float[] {id, 1}, new float[] {2, id}));
    }

    private static void generate(Path data, Path fixture) throws IOException {
        VectorSpec dense = VectorSpec.dense(2, Metric.DOT);
        CollectionSchema schema = CollectionSchema.of(2, Metric.EUCLIDEAN)
                .withVector("half", dense.datatype(Datatype.FLOAT16))
                .withVector("byte", dense.datatype(Datatype.UINT8))
                .withVector("sparse", VectorSpec.sparse())
                .withVector("multi", VectorSpec.multi(2, Metric.DOT))
                .withIndex("n", IndexType.INTEGER)
                .withIndex("title", IndexType.TEXT);
        try (EmbeddedGrape grape = start(data, 10)) {
            CollectionClient films = grape.client().createCollection("films", schema);
            CollectionClient tenants = grape.client().createCollection("tenants", schema.sharding(Sharding.BY_KEY));
            tenants.createShardKey(KEY);
            tenants.withShardKey(KEY).upsert(point(1));
            grape.client().createCollection("dropped", 2, Metric.DOT).upsert(Point.of(1));
            grape.client().dropCollection("dropped");
            films.upsert(IntStream.range(0, POINTS)
                    .mapToObj(DataCompatibilityTest::point)
                    .toList());
            Wait.until("the graphs", () -> films.describe().unindexedVectors() == 0);
            // Catalog changes reach every group, so all of them take a checkpoint and compact their logs.
            IntStream.rangeClosed(1, 100).forEach(films::setDefaultEf);
        }
        try (EmbeddedGrape grape = start(data, 100_000)) {
            GrapeClient client = grape.client();
            CollectionInfo films = client.fixedCollection("films").info();
            client.updateAliases(AliasAction.create("current", "films"));
            client.admin().recordBackup();
            client.collection(films).delete(0);
            client.bulk().upsert(films, new PointBatch(2).add(LOGGED_ID, new float[] {-9, -9}, null));
            client.collection(films)
                    .update(Update.increment(Selector.where(field("n").eq(1)), "n", 1000));
            // A shutdown would take a checkpoint.
            copy(data, data.resolveSibling("crashed"));
        }
        zip(data.resolveSibling("crashed"), fixture);
    }

    private static EmbeddedGrape start(Path data, int checkpointEntries) {
        return EmbeddedGrape.start(NodeConfigFile.single(
                data,
                TestPorts.free(),
                Map.of(
                        "GRAPE_THREADING",
                        "shared",
                        "GRAPE_LIMITS_DROP_RETENTION_S",
                        Integer.toString(Integer.MAX_VALUE),
                        "GRAPE_CLUSTER_GROUPS",
                        "2",
                        "GRAPE_CLUSTER_SHARDS",
                        "16",
                        "GRAPE_JOURNAL_SEGMENT_MIB",
                        "16",
                        "GRAPE_INDEX_MIN_ROWS",
                        "256",
                        "GRAPE_CHECKPOINT_TRAILING_ENTRIES",
                        "0",
                        "GRAPE_CHECKPOINT_ENTRIES",
                        Integer.toString(checkpointEntries))));
    }

    private static void zip(Path data, Path fixture) throws IOException {
        assertThat(fixture).doesNotExist();
        try (FileSystem zip = FileSystems.newFileSystem(fixture, Map.of("create", true))) {
            copy(data, zip.getPath("/"));
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        // The journal's sync mark must be read before its segments, which a running node extends.
        for (Path file : files(from).reversed()) {
            Path target = to.resolve(from.relativize(file).toString());
            Files.createDirectories(target.getParent());
            Files.copy(file, target);
        }
    }

    private static List<Path> files(Path root) throws IOException {
        try (Stream<Path> paths = Files.walk(root)) {
            return paths.filter(Files::isRegularFile).sorted().toList();
        }
    }
}
