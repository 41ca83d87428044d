package io.grape.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.cli.ExitCode;
import io.grape.cli.GrapeCli;
import io.grape.client.ChangeFeed;
import io.grape.client.ClientConfig;
import io.grape.client.ClusterSnapshot;
import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.Retries;
import io.grape.client.bulk.EncodedRow;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.CountResult;
import io.grape.client.collection.Position;
import io.grape.client.feed.Change;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.Payloads;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.Vector;
import io.grape.model.filter.Filter;
import io.grape.model.json.CatalogCodec;
import io.grape.model.key.ShardKey;
import io.grape.model.query.Hit;
import io.grape.model.query.PayloadSelector;
import io.grape.model.query.ScrollRequest;
import io.grape.model.query.VectorSelector;
import io.grape.model.schema.AliasAction;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Datatype;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.Metric;
import io.grape.model.schema.Names;
import io.grape.model.schema.Sharding;
import io.grape.model.schema.VectorSpec;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import io.grape.node.EmbeddedGrape;
import io.grape.node.GrapeNode;
import io.grape.node.TestNode;
import io.grape.node.config.NodeConfigFile;
import io.grape.platform.testing.Wait;
import io.grape.server.TestPorts;
import io.grape.vectors.model.Row;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests backups on two nodes, neither of which holds every group. */
@Tag("extended")
class BackupTest {
    private static final int CHUNK_BYTES = 16 << 10;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final List<GrapeNode> NODES = new ArrayList<>();

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static GrapeClient client;

    @TempDir
    private Path directory;

    @BeforeAll
    static void start(@TempDir Path data) throws IOException {
        List<String> endpoints = List.of("localhost:" + TestPorts.free(), "localhost:" + TestPorts.free());
        for (int id = 1; id <= 2; id++) {
            String text = """
                    node: {id: %d}
                    cluster: {shards: 8, groups: per-node, replicas: 1, members: [{id: 1, endpoint: '%s'}, {id: 2, endpoint: '%s'}]}
                    rebalance: {automatic: false}
                    data: {directory: '%s'}
                    """.formatted(id, endpoints.get(0), endpoints.get(1), data.resolve("node" + id));
            NODES.add(GrapeNode.launch(
                    NodeConfigFile.load(Files.writeString(data.resolve("node.yaml"), text), Map.of())));
        }
        client = GrapeClient.connect(ClientConfig.builder()
                .endpoints(endpoints)
                .connectTimeout(TIMEOUT)
                .requestTimeout(TIMEOUT)
                .build());
        Wait.until(
                "one data group per node",
                () -> client.admin().placement().groups().stream()
                                .filter(group -> group.replicas().size() == 1)
                                .count()
                        == 2);
    }

    @AfterAll
    static void stop() {
        client.close();
        NODES.forEach(GrapeNode::close);
    }

    @AfterEach
    void dropAll() {
        client.listCollections().forEach(collection -> client.dropCollection(collection.name()));
    }

    @Test
    void everyKindOfValueSurvivesInNewBackupsAndInFormat1() {
        CollectionClient films = client.createCollection(
                "films",
                CollectionSchema.empty()
                        .withVector("dropped", VectorSpec.dense(1, Metric.DOT))
                        .withVector("", VectorSpec.dense(2, Metric.COSINE))
                        .withVector("half", VectorSpec.dense(2, Metric.COSINE).datatype(Datatype.FLOAT16))
                        .withVector(
                                "bytes", VectorSpec.dense(2, Metric.EUCLIDEAN).datatype(Datatype.UINT8))
                        .withVector("tokens", VectorSpec.multi(2, Metric.DOT))
                        .withVector("words", VectorSpec.bm25())
                        .withIndex("year", IndexType.INTEGER)
                        .defaultEf(77));
        films.setMetadata(Map.of("owner", "Zoë"));
        client.updateAliases(AliasAction.create("movies", "films"));
        films.upsert(LongStream.range(-1, 9)
                .mapToObj(id -> Point.of(id, new float[] {id, 1}, Map.of("year", id))
                        .vector("dropped", 1)
                        .vector("half", 3, id)
                        .vector("bytes", 7, 255)
                        .vector("tokens", Vector.multi(new float[] {1, 2}, new float[] {id, 4}))
                        .vector("words", Vector.sparse(new int[] {3, -1}, new float[] {1, 2})))
                .toList());
        films.upsert(
                Point.of(new UUID(-1, -1)),
                Point.of(new UUID(0, 0)).vector("words", Vector.sparse(new int[0], new float[0])));
        films.dropVector("dropped");
        client.createCollection("empty", 1, Metric.DOT);
        backUp();
        films.update(Update.delete(Selector.ids(3)), Update.setPayload(Selector.ids(4), Map.of("title", "Léon")));
        assertThat(backUp().chunks()).as("a base and a patch").hasSize(2);
        List<Point> expected = contents("films");
        CollectionSchema schema = films.describe().schema();
        for (Path location : List.of(directory, Path.of("../../tools/backup/src/test/resources/backup-v1"))) {
            dropAll();
            cli(ExitCode.OK, "verify", location, "--json");
            cli(ExitCode.OK, "restore", location, "--json", "-e", endpoint());
            assertThat(contents("movies")).hasSize(11).isEqualTo(expected);
            assertThat(CatalogCodec.encodeSchema(
                            client.fixedCollection("films").info().schema()))
                    .as("an older backup keeps its BM25 tokens")
                    .isEqualTo(CatalogCodec.encodeSchema(
                            location.equals(directory)
                                    ? schema
                                    : schema.mapVectors(spec -> spec.options(Payloads.empty()))));
            assertThat(client.listCollections())
                    .extracting(CollectionInfo::name)
                    .containsExactly("films", "empty");
        }
    }

    @Test
    void restoreWarnsAboutExpiredPointsAndCanKeepThem() {
        CollectionClient sessions = client.createCollection("sessions", 1, Metric.DOT);
        sessions.upsert(Point.of(1).payload(Map.of("until", "2000-01-01")), Point.of(2));
        // The result is a backup from before the first point expired.
        Manifest saved = backUp();
        Manifest.Entry entry = saved.select("sessions", null);
        sessions.setExpiry("until");
        var expiring = new Manifest.Entry(sessions.describe().definition(), entry.ranges());
        String id = repository().begin(Instant.now());
        repository().commit(new Manifest(id, saved.clusterUid(), true, List.of(expiring)));
        List<String> warnings = new ArrayList<>();
        Restore restore = Restore.of(repository(), id).listener(new BackupListener() {
            @Override
            public void onProgress(String collection, long points, long totalPoints) {}

            @Override
            public void onWarning(String message) {
                warnings.add(message);
            }
        });

        restore.collection("sessions", "kept").expiry(false).run(client);
        restore.collection("sessions", "copy").expiry(true).run(client);

        assertThat(warnings).singleElement().asString().contains("1 of the 2 restored points of 'copy'");
        Wait.until("expiry", () -> client.collection("copy").count().points() == 1);
        assertThat(client.collection("kept").count().points()).isEqualTo(2);
        assertThat(client.collection("kept").info().schema().expiryField()).isNull();
    }

    @Test
    void pointsExpireUnderTheirShardKeyAlsoAfterARestore() {
        CollectionClient sessions = client.createCollection(
                "sessions", CollectionSchema.of(1, Metric.DOT).sharding(Sharding.BY_KEY));
        sessions.setExpiry("until");
        ShardKey key = ShardKey.of("ann");
        Point point = Point.of(new UUID(1, 2));
        Selector selected = Selector.ids(point.id());
        for (ShardKey each : List.of(key, ShardKey.of("bob"))) {
            sessions.createShardKey(each);
            sessions.withShardKey(each).upsert(point);
        }
        assertRestores(backUp(), "sessions");

        CollectionClient copy = client.fixedCollection("copy");
        List<ChangeFeed> feeds = copy.count(Filter.all()).positions().stream()
                .map(client::changes)
                .toList();
        copy.withShardKey(key).update(Update.setPayload(selected, Map.of("until", "2000-01-01")));
        List<Update> deletion = List.of(Update.delete(selected).shardKey(key));
        Wait.until(
                "the deletion in the change feed",
                () -> feeds.stream()
                        .flatMap(feed -> feed.poll(Duration.ZERO).stream())
                        .map(Change::batch)
                        .anyMatch(batch -> batch != null && batch.operations().equals(deletion)));
        assertThat(copy.withShardKey(key).count(Filter.all()).points()).isZero();
        assertThat(copy.count(Filter.all()).points()).isOne();
        assertThat(copy.dropExpiry().schema().expiryField()).isNull();
    }

    @Test
    void shardKeysSurviveUnderAnotherNameAndShardCount(@TempDir Path data) {
        CollectionClient tenants = client.createCollection(
                "tenants", CollectionSchema.of(16, Metric.DOT).sharding(Sharding.BY_KEY));
        List<ShardKey> keys = LongStream.range(0, 9).mapToObj(ShardKey::of).toList();
        tenants.createShardKeys(keys);
        tenants.createShardKey(ShardKey.of("empty"));
        for (ShardKey key : keys) {
            tenants.withShardKey(key)
                    .upsert(IntStream.range(0, 200)
                            .mapToObj(id -> Point.of(id, new float[16], Map.of("key", key.toString())))
                            .toList());
        }
        Manifest first = backUp();
        tenants.deleteShardKey(keys.getFirst());
        tenants.withShardKey(keys.getLast()).upsert(Point.of(new UUID(1, 2)));
        // A dropped vector makes the restore renumber the columns.
        tenants.addVector("dropped", VectorSpec.dense(1, Metric.DOT));
        tenants.dropVector("dropped");
        Manifest second = backUp();
        assertThat(second.addedBytes()).isLessThan(first.bytes() / 10);
        assertThat(cli(ExitCode.OK, "verify", directory)).contains("1,800 points", "1,601 points");

        assertRestores(second, "tenants");
        try (EmbeddedGrape other = EmbeddedGrape.start(TestNode.config(data))) {
            assertThat(other.client().shards().table().shardCount()).isNotEqualTo(8);
            Restore.of(repository(), first.id()).run(other.client());
            CollectionClient restored = other.client().collection("tenants");
            assertThat(restored.shardKeys()).containsAll(keys).contains(ShardKey.of("empty"));
            for (ShardKey key : keys) {
                assertThat(restored.withShardKey(key)
                                .scrollAll(ScrollRequest.all().limit(500).withPayload(PayloadSelector.ALL)))
                        .hasSize(200)
                        .allMatch(hit -> hit.payload().path("key").asString().equals(key.toString()));
            }
        }
    }

    @Test
    void laterBackupsStoreOnlyChangesAndSurvivePruning() throws IOException {
        CollectionClient points = fill("points", 0, 3000);
        Manifest first = backUp();
        assertThat(first.addedBytes()).isEqualTo(3000 * 116);
        assertThat(backUp().addedBytes()).isZero();

        points.update(
                Update.setPayload(
                        Selector.ids(LongStream.range(0, 30).map(i -> i * 100).toArray()), Map.of("a", 1)),
                Update.delete(Selector.ids(7, 2001)));
        assertThat(backUp().addedBytes()).isEqualTo(30 * 135 + 2 * 40);
        fill("points", 3000, 4000);
        points.update(Update.delete(Selector.ids(LongStream.range(0, 1000).toArray())));
        Manifest last = backUp();
        assertThat(last.addedBytes()).isLessThan(first.bytes() / 2);

        Path foreign = Files.writeString(directory.resolve("chunks/notes.txt"), "");
        assertThat(cli(ExitCode.OK, "prune", directory, "--keep", 1, "--json")).contains(first.id());
        assertThat(foreign).exists();
        assertThat(repository().chunkSizes().values().stream()
                        .mapToLong(size -> size)
                        .sum())
                .isEqualTo(last.bytes());
        assertRestores(last, "points");
    }

    @Test
    void newEmptyClusterDisplacesNoBackupOfAnother(@TempDir Path data) throws IOException {
        Path release020 = Path.of("../../tools/backup/src/test/resources/backup-v1");
        try (Stream<Path> files = Files.walk(release020)) {
            for (Path file : files.skip(1).toList()) {
                Files.copy(file, directory.resolve(release020.relativize(file)));
            }
        }
        String unidentified = repository().latest().id();
        assertThat(cli(ExitCode.OK, "list", directory)).contains("not one instant");
        fill("points", 0, 20);
        Manifest old = backUp();
        assertThat(repository().latest().id()).isEqualTo(old.id());
        Manifest empty;
        try (EmbeddedGrape other = EmbeddedGrape.start(TestNode.config(data))) {
            empty = backUp(other.client(), false);
        }
        try (EmbeddedGrape restarted = EmbeddedGrape.start(TestNode.config(data))) {
            assertThat(backUp(restarted.client(), false).clusterUid())
                    .isEqualTo(empty.clusterUid())
                    .isNotIn(old.clusterUid(), BackupInfo.UNKNOWN_CLUSTER);
        }

        assertThat(repository().prune(1, false, null).deleted())
                .contains(empty.id())
                .doesNotContain(old.id(), unidentified);

        cli(ExitCode.OK, "verify", directory);
        assertThat(cli(ExitCode.CONFIGURATION, "restore", directory)).contains(old.id(), "--id");
        assertThat(backUp().addedBytes())
                .as("based on its own cluster's backup")
                .isZero();
        cli(ExitCode.CONFIGURATION, "prune", directory, "--keep", 0, "--cluster", "mistyped");
        assertThat(cli(ExitCode.OK, "prune", directory, "--keep", 0, "--cluster", "unknown"))
                .contains(unidentified);
        assertRestores(old, "points");
    }

    @Test
    void pointLargerThanAChunkIsRestored() {
        fill("points", 0, 10).update(Update.setPayload(Selector.ids(1, 2, 3), Map.of("text", "x".repeat(900_000))));
        assertRestores(backUp(), "points");
    }

    @Test
    void migrationsAndWritesLoseNothing() {
        CollectionClient points = fill("points", 0, 3000);
        List<Point> before = contents("points");
        Manifest manifest = backUp(onFirstChunk(() -> {
            migrate(0);
            points.update(Update.upsert(before));
        }));
        restorer(onFirstChunk(() -> migrate(1)), false).restore(List.of(manifest.select("points", "copy")));
        assertThat(contents("copy")).isEqualTo(before);
    }

    @Test
    void concurrentBackupsEachContainAPrefixOfCausallyOrderedWrites() {
        CollectionClient points = fill("points", 0, 1009);
        AtomicInteger acknowledged = new AtomicInteger();
        AtomicBoolean isDone = new AtomicBoolean();
        List<Manifest> backups = new CopyOnWriteArrayList<>();
        Runnable backUpTwice = () -> IntStream.range(0, 2).forEach(_ -> {
            int before = acknowledged.get();
            Manifest manifest = backUp(onFirstChunk(() -> {
                int target = acknowledged.get() + 5;
                Wait.until("writes during the copy", () -> acknowledged.get() >= target);
            }));
            assertThat(manifest.points()).isGreaterThanOrEqualTo(1009 + before);
            backups.add(manifest);
        });
        CollectionClient later = client.createCollection("later", 16, Metric.DOT);
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            Runnable write = () -> {
                for (int step = 0; !isDone.get(); step = acknowledged.incrementAndGet()) {
                    (step % 2 == 0 ? points : later).upsert(Point.of(1009 + step, new float[16]));
                }
            };
            CompletableFuture<Void> writes = CompletableFuture.runAsync(write, threads);
            CompletableFuture.allOf(
                            CompletableFuture.runAsync(backUpTwice, threads),
                            CompletableFuture.runAsync(backUpTwice, threads))
                    .whenComplete((_, _) -> isDone.set(true))
                    .join();
            writes.join();
        }
        for (Manifest backup : backups) {
            assertThat(backup.ranges()
                            .flatMap(range -> repository().read(range).stream())
                            .mapToLong(row -> row.id().low())
                            .max())
                    .as("no write is missing before the last one")
                    .hasValue(backup.points() - 1);
        }
    }

    @Test
    void nothingThatHappensDuringTheCopyChangesTheBackup() {
        fill("first", 0, 1);
        CollectionClient points = fill("points", 0, 500);
        points.addVector("extra", VectorSpec.dense(1, Metric.DOT));
        points.update(Update.updateVectors(Point.of(0).vector("extra", 1)));
        fill("dropped", 0, 5);
        List<Point> before = contents("points");

        Manifest manifest = backUp(onFirstChunk(() -> {
            points.update(Update.delete(Selector.ids(1, 2)), Update.setPayload(Selector.ids(3), Map.of("a", 1)));
            points.dropVector("extra");
            migrate(2);
            points.compact();
            client.dropCollection("dropped");
            fill("new", 0, 7);
        }));

        assertThat(manifest.info().collections()).isEqualTo(Map.of("first", 1L, "points", 500L, "dropped", 5L));
        assertThat(repository().latest().isOneInstant()).isTrue();
        restorer(repository(), false).restore(List.of(manifest.select("points", "copy")));
        assertThat(contents("copy")).isEqualTo(before);
    }

    @Test
    void copyContinuesFromThePinOfANewLeader(@TempDir Path data) throws IOException {
        List<String> endpoints =
                Stream.generate(() -> "localhost:" + TestPorts.free()).limit(3).toList();
        List<GrapeNode> nodes = new CopyOnWriteArrayList<>();
        for (int id = 1; id <= 3; id++) {
            String text =
                    """
                    node: {id: %d}
                    cluster:
                      shards: 8
                      groups: per-node
                      replicas: 3
                      members: [{id: 1, endpoint: '%s'}, {id: 2, endpoint: '%s'}, {id: 3, endpoint: '%s'}]
                    rebalance: {automatic: false}
                    data: {directory: '%s'}
                    """.formatted(id, endpoints.get(0), endpoints.get(1), endpoints.get(2), data.resolve("node" + id));
            nodes.add(GrapeNode.launch(
                    NodeConfigFile.load(Files.writeString(data.resolve("node.yaml"), text), Map.of())));
        }
        try (GrapeClient source = GrapeClient.connect(ClientConfig.builder()
                .endpoints(endpoints)
                .connectTimeout(TIMEOUT)
                .requestTimeout(TIMEOUT)
                .build())) {
            fill(source, "first", 0, 1);
            fill(source, "points", 0, 200);
            Wait.until("the cluster's UID", () -> source.admin().clusterUid().isPresent());
            BackupRepository stopsLeader = onFirstChunk(() -> {
                AtomicInteger leader = new AtomicInteger();
                Wait.until("a leader", () -> {
                    leader.set(source.admin().status().groups().getLast().leaderNodeId());
                    return leader.get() > 0;
                });
                nodes.remove(leader.get() - 1).close();
                fill(source, "points", 200, 400);
            });

            assertThat(Backup.to(stopsLeader).run(source).collections())
                    .as("a restart would include the later points")
                    .isEqualTo(Map.of("first", 1L, "points", 200L));
            assertThat(nodes).hasSize(2);
        } finally {
            nodes.forEach(GrapeNode::close);
        }
    }

    @Test
    @Tag("slow")
    void pinsOfCrashedBackupsExpire() {
        try (GrapeClient crashing = GrapeClient.connect(ClientConfig.of(endpoint()))) {
            takeEveryPin(crashing);
            assertThatThrownBy(() -> client.bulk().snapshot()).hasMessageContaining("backups are running");
        }
        fill("points", 0, 50);

        takeEveryPin(client).forEach(ClusterSnapshot::close);

        assertRestores(backUp(), "points");
    }

    private static List<ClusterSnapshot> takeEveryPin(GrapeClient owner) {
        List<ClusterSnapshot> snapshots = new ArrayList<>();
        Wait.until("16 pins", () -> {
            try {
                snapshots.add(owner.bulk().snapshot());
            } catch (GrapeException failure) {
                assertThat(failure.code()).isIn(ErrorCode.SESSION_LIMIT, ErrorCode.TIMED_OUT, ErrorCode.BACK_PRESSURE);
            }
            return snapshots.size() == 16;
        });
        return snapshots;
    }

    @Test
    void lostPinRestartsTheBackup() {
        fill("first", 0, 1);
        fill("points", 0, 50);
        fill("dropped", 0, 5);
        Manifest manifest = backUp(onFirstChunk(() -> {
            fill("points", 50, 60);
            client.dropCollection("dropped");
            NODES.getLast().close();
            relaunchLastNode();
        }));
        assertThat(manifest.info().collections()).isEqualTo(Map.of("first", 1L, "points", 60L));
        assertRestores(manifest, "points");
    }

    @Test
    void lostPinRestartsACollectionCopy() {
        CollectionClient points = client.createCollection("points", 1, Metric.DOT);
        Map<String, String> payload = Map.of("text", "x".repeat(100_000));
        IntStream.range(0, 200).forEach(id -> points.upsert(Point.of(id).payload(payload)));
        AtomicBoolean isFirst = new AtomicBoolean(true);

        long copied = new CollectionCopy(client, List.of(), Filter.all(), null).run(points.info(), "copy", _ -> {
            if (isFirst.getAndSet(false)) {
                points.update(Update.delete(Selector.ids(0)));
                NODES.getLast().close();
                relaunchLastNode();
            }
        });

        assertThat(copied).isEqualTo(199);
        assertThat(client.listCollections()).extracting(CollectionInfo::name).containsExactly("points", "copy");
    }

    @Test
    void journalThatStaysFullGivesOneInstantIfNothingChanges() {
        fill("points", 0, 50);
        BackupRepository logsNoChange =
                onFirstChunk(() -> client.bulk().snapshot().close());

        Manifest manifest = backUpWithFullJournal(logsNoChange, Integer.MAX_VALUE);

        assertThat(manifest.isOneInstant()).isTrue();
        assertRestores(manifest, "points");
    }

    @Test
    void writeDuringTheCopyFailsTheBackupOnlyIfTheJournalStaysFull() {
        CollectionClient points = fill("points", 0, 50);
        // The rows end up as they were, so comparing them would not reveal these writes.
        Runnable write = () -> {
            points.upsert(Point.of(99, new float[16]));
            points.update(Update.delete(Selector.ids(99)));
        };

        assertThatThrownBy(() -> backUpWithFullJournal(onFirstChunk(write), Integer.MAX_VALUE))
                .hasMessageContaining("cannot show one instant");

        assertThat(repository().listing().complete()).isEmpty();
        assertRestores(backUpWithFullJournal(onFirstChunk(write), 1), "points");
    }

    private static Manifest backUpWithFullJournal(BackupRepository repository, int rejectedHolds) {
        AtomicInteger holds = new AtomicInteger();
        return new BackupWriter(client, repository, CHUNK_BYTES, BackupListener.NONE, new Retries(_ -> {}))
                .create(true, BackupInfo.UNKNOWN_CLUSTER, () -> {
                    if (holds.getAndIncrement() < rejectedHolds) {
                        throw new GrapeException(ErrorCode.STORAGE_FULL, "the journal is full");
                    }
                    return client.bulk().snapshot();
                });
    }

    @Test
    void restoreContinuesAfterATimeout() {
        fill("points", 0, 50);
        Manifest manifest = backUp();
        AtomicBoolean isDown = new AtomicBoolean();
        BackupRepository stopsNode = onFirstChunk(() -> {
            NODES.getLast().close();
            isDown.set(true);
        });
        Runnable recover = () -> {
            if (isDown.getAndSet(false)) {
                relaunchLastNode();
            }
        };
        try (GrapeClient impatient = GrapeClient.connect(ClientConfig.builder()
                .endpoints(List.of(endpoint()))
                .requestTimeout(Duration.ofSeconds(3))
                .build())) {
            new Restorer(
                            impatient,
                            stopsNode::read,
                            "",
                            false,
                            false,
                            BackupListener.NONE,
                            new Retries(_ -> recover.run()))
                    .restore(List.of(manifest.select("points", "copy")));
        } finally {
            recover.run();
        }
        assertThat(contents("copy")).isEqualTo(contents("points"));
    }

    @Test
    void catalogChangesAreFollowedWithAFullJournal() {
        CollectionClient points = fill("points", 0, 3000);
        points.addVector("extra", VectorSpec.dense(1, Metric.DOT));
        points.update(Update.updateVectors(Point.of(0).vector("extra", 1)));
        Manifest manifest = backUpUnpinned(onFirstChunk(() -> {
            points.dropVector("extra");
            points.rename("renamed");
        }));
        assertThat(manifest.collections())
                .extracting(entry -> entry.definition().name())
                .containsExactly("renamed");
        assertRestores(manifest, "renamed");
    }

    @Test
    void pruneSparesTheParentOfARunningBackupOrMakesItFail() {
        fill("points", 0, 500);
        backUp();
        fill("points", 500, 1000);
        assertRestores(
                backUp(onFirstChunk(() -> assertThat(cli(ExitCode.OK, "prune", directory, "--keep", 1))
                        .contains("may still be running"))),
                "points");

        List<String> kept = List.of(repository().listing().complete().getLast());
        assertThatThrownBy(() -> backUp(onFirstChunk(() -> repository().prune(1, true, null))))
                .hasMessageContaining("was pruned");
        assertThat(repository().listing()).isEqualTo(new BackupRepository.Listing(kept, List.of()));
        cli(ExitCode.OK, "verify", directory);
    }

    @Test
    void interruptedBackupIsNeverRestored() {
        fill("points", 0, 500);
        assertThatThrownBy(() -> backUp(onFirstChunk(BackupTest::crash))).hasMessage("crash");
        assertThat(cli(ExitCode.OK, "list", directory)).contains("incomplete");
        assertThat(cli(ExitCode.CONFIGURATION, "restore", directory)).contains("no complete backup");
        cli(ExitCode.CONFIGURATION, "verify", directory);

        repository().begin(Instant.parse("2999-01-01T00:00:00Z"));
        Manifest complete = backUp();
        assertThat(repository().prune(1, false, null).deleted()).hasSize(2);
        assertThat(repository().chunkSizes().keySet()).allMatch(key -> key.contains(complete.id()));
    }

    @Test
    void restoreReplacesOnlyOnRequestAndWhenComplete() {
        fill("points", 0, 500);
        Manifest manifest = backUp();
        fill("points", 500, 600);
        client.updateAliases(AliasAction.create("current", "points"));
        assertThat(cli(ExitCode.REJECTED, "restore", directory, "-e", endpoint()))
                .contains("--overwrite");
        assertThat(cli(ExitCode.REJECTED, "restore", directory, "--collection", "pints"))
                .contains("[points]");
        assertThatThrownBy(() -> restorer(onFirstChunk(BackupTest::crash), true).restore(manifest.collections()))
                .hasMessage("crash");
        assertThat(client.listCollections()).hasSize(2);
        assertThat(backUp().points()).isEqualTo(600);

        cli(ExitCode.OK, "restore", directory, "--id", manifest.id(), "--overwrite", "-e", endpoint());
        assertThat(client.listCollections()).hasSize(1);
        assertThat(contents("current")).hasSize(500);
    }

    @Test
    void nameThatKeepsMovingToNewCollectionsFailsTheBackup() {
        AtomicInteger generation = new AtomicInteger();
        Runnable switchAlias = () -> {
            String name = "points-" + generation.incrementAndGet();
            fill(name, 0, 1);
            client.updateAliases(AliasAction.create("current", name));
        };
        switchAlias.run();
        assertThatThrownBy(() -> backUpUnpinned(onEachChunk(switchAlias)))
                .hasMessageContaining("cannot show one instant");
        assertThat(repository().listing().complete()).isEmpty();
    }

    @Test
    void nothingIsReplacedUnlessEveryCollectionIsComplete() {
        fill("first", 0, 1);
        fill("second", 0, 1);
        Manifest manifest = backUp();
        fill("first", 1, 2);
        BackupRepository disturbed = onEachChunk(() -> client.listCollections().stream()
                .filter(collection -> Names.isStaging(collection.name()))
                .skip(1)
                .forEach(collection -> fill(collection.name(), 1, 2)));
        assertThatThrownBy(() -> restorer(disturbed, true).restore(manifest.collections()))
                .hasMessageContaining("has 2 points, but 'second' must have 1");
        assertThat(client.listCollections()).extracting(CollectionInfo::points).containsExactly(2L, 1L);
    }

    @Test
    void nameAndAliasesSwitchInOneEntry() {
        fill("points", 0, 1);
        Manifest manifest = backUp();
        client.updateAliases(AliasAction.create("current", "points"));
        Position start =
                new Position(0, client.admin().status().groups().getFirst().commitIndex() + 1);
        restorer(repository(), true).restore(manifest.collections());
        List<Change> steps = new ArrayList<>();
        ChangeFeed feed = client.changes(start);
        Wait.until("the switch", () -> {
            steps.addAll(feed.poll(TIMEOUT));
            return steps.stream().anyMatch(step -> step.kind() == Change.Kind.PUBLISHED);
        });
        assertThat(steps).extracting(step -> step.kind().name()).containsExactly("CREATED", "PUBLISHED");
        assertThat(client.listCollections()).hasSize(1);
        assertThat(contents("current")).hasSize(1);
    }

    @Test
    void publishingTakesNamesOnlyOnRequestAndOnlyOfTheSameKind() {
        fill("points", 0, 1);
        fill("other", 0, 1);
        CollectionInfo loaded = fill("loaded", 0, 2).info();
        client.updateAliases(
                AliasAction.create("inherited", "points"),
                AliasAction.create("moved", "other"),
                AliasAction.create("kept", "other"));
        List<Runnable> conflicts = List.of(
                () -> client.bulk().publish(loaded, "points", List.of(), false),
                () -> client.bulk().publish(loaded, "free", List.of("moved"), false),
                () -> client.bulk().publish(loaded, "kept", List.of(), true),
                () -> client.bulk().publish(loaded, "points", List.of("other"), true));
        assertThat(conflicts)
                .allSatisfy(conflict -> assertThatThrownBy(conflict::run).hasMessageContaining("already exists"));

        for (boolean mayReplace : List.of(true, true, false)) {
            client.bulk().publish(loaded, "points", List.of("moved"), mayReplace);
            assertThat(client.listCollections())
                    .map(info -> info.definition().names())
                    .containsExactly(List.of("other", "kept"), List.of("points", "inherited", "moved"));
        }
        assertThat(contents("inherited")).hasSize(2);
    }

    @Test
    @Tag("extended")
    void readersFindEveryPointThroughoutRestores() {
        fill("points", 0, 20);
        client.updateAliases(AliasAction.create("current", "points"));
        Manifest manifest = backUp();
        CompletableFuture<Void> restores = CompletableFuture.runAsync(() -> {
            for (int i = 0; i < 15; i++) {
                restorer(repository(), true).restore(manifest.collections());
            }
        });
        try {
            while (!restores.isDone()) {
                client.collection("current").setExpiry("until");
                assertThat(client.fixedCollection("points").info().points()).isEqualTo(20);
                assertThat(client.collection("current").count().points()).isEqualTo(20);
                assertThat(client.createCollection("points", 16, Metric.DOT)
                                .info()
                                .points())
                        .isEqualTo(20);
            }
        } finally {
            restores.join();
        }
    }

    @Test
    void corruptChunkIsNeitherSharedNorKeptInPlaceOfAnIntactBackup() throws IOException {
        fill("points", 0, 20);
        backUp();
        flipBit(backUp(client, true).chunks().toList().getFirst().key());
        assertThat(cli(ExitCode.FAULT, "prune", directory, "--keep", 1)).contains("corrupt");
        assertThat(repository().listing().complete()).hasSize(2);
        assertRestores(backUp(), "points");
    }

    @Test
    void damageIsDetected() throws IOException {
        fill("points", 0, 20);
        Manifest manifest = backUp();
        dropAll();
        String chunk = manifest.chunks().toList().getFirst().key();
        for (String key : List.of(chunk, "backups/" + manifest.id() + ".manifest")) {
            flipBit(key);
            assertThat(cli(ExitCode.CHECK_FAILED, "verify", directory)).contains("corrupt");
            cli(ExitCode.FAULT, "restore", directory, "-e", endpoint());
            assertThat(client.listCollections()).isEmpty();
        }
        fill("points", 0, 20);
        Files.delete(directory.resolve(
                backUp(client, true).chunks().toList().getFirst().key()));
        assertThat(cli(ExitCode.FAULT, "prune", directory, "--keep", 1)).contains("missing");
        assertRestores(backUp(), "points");
        assertThatThrownBy(
                        () -> ManifestCodec.decode("x", "grape-backup 3 00000000\n".getBytes(StandardCharsets.UTF_8)))
                .hasMessageContaining("has format 3");
    }

    @Test
    void backupWithoutItsMarkerIsReportedAndKept() throws IOException {
        fill("points", 0, 20);
        backUp();
        fill("points", 20, 40);
        Manifest latest = backUp();
        Path marker = directory.resolve("backups/" + latest.id() + ".started");
        Files.delete(marker);

        assertThat(cli(ExitCode.FAULT, "prune", directory, "--keep", 7)).contains(".started is missing");
        assertThat(cli(ExitCode.CHECK_FAILED, "verify", directory)).contains(latest.id() + "  corrupt");
        cli(ExitCode.FAULT, "restore", directory, "--overwrite", "-e", endpoint());

        Files.createFile(marker);
        assertRestores(latest, "points");
    }

    @Test
    void pruneKeepsTheChunksIfItFindsNoBackup() throws IOException {
        fill("points", 0, 20);
        backUp();
        Files.move(directory.resolve("backups"), directory.resolve("not-copied-yet"));

        cli(ExitCode.CONFIGURATION, "prune", directory, "--keep", 7);
        assertThat(repository().chunkSizes()).isNotEmpty();
    }

    @Test
    void backupAfterACorruptManifestCopiesEverything() throws IOException {
        fill("points", 0, 20);
        flipBit("backups/" + backUp().id() + ".manifest");
        assertRestores(backUp(), "points");
    }

    @Test
    void invalidLocationsAreRejected() {
        assertThat(cli(ExitCode.CONFIGURATION, "list", "gs://bucket")).contains("not supported");
        assertThat(cli(ExitCode.CONFIGURATION, "list", "s3://")).contains("no bucket");
        assertThat(cli(ExitCode.CONFIGURATION, "list", "s3://b", "--s3-endpoint", "host:1"))
                .contains("not a URL");
        assertThat(cli(ExitCode.CONFIGURATION, "list", directory.resolve("mistyped")))
                .contains("is not a directory");
        cli(ExitCode.USAGE, "list", directory, "--s3-endpoint", "http://localhost");
        cli(ExitCode.CONFIGURATION, "prune", directory, "--keep", 1);
    }

    @Test
    void nodesRejectInvalidRowsWithValidChecksums() {
        CollectionInfo target = client.createCollection(
                        "target",
                        CollectionSchema.of(1, Metric.COSINE)
                                .withVector("sparse", VectorSpec.sparse())
                                .withVector("multi", VectorSpec.multi(2, Metric.DOT)))
                .info();
        int sparse = target.schema().column("sparse").id();
        int multi = target.schema().column("multi").id();
        EncodedRow damaged = row(0, 1);
        damaged.bytes().put(damaged.length() - 1, (byte) 0);
        for (EncodedRow invalid : List.of(
                damaged,
                row(0, Float.NaN),
                row(0, 5),
                row(0, 1, 1),
                row(0),
                row(sparse, 1),
                row(sparse, 2, 1, 1, 1),
                row(sparse, 1, Float.NaN),
                row(multi, 1),
                row(multi),
                row(3, 1),
                row(Row.PAYLOAD, 1),
                row(Row.PAYLOAD))) {
            assertThatThrownBy(() -> client.bulk().rows(target).write(List.of(invalid)))
                    .isInstanceOfSatisfying(
                            GrapeException.class,
                            failure -> assertThat(ExitCode.of(failure.code())).isEqualTo(ExitCode.REJECTED));
        }
        CountResult before = client.collection(target).count(Filter.all());
        assertThat(before.points()).isZero();
        client.bulk().rows(target).write(List.of(row(0, 1)));
        assertThat(client.collection(target)
                        .scroll(ScrollRequest.all())
                        .points()
                        .getFirst()
                        .version())
                .isLessThan(Long.MAX_VALUE);
        assertThat(before.positions().stream()
                        .flatMap(position -> client.changes(position).readAsync(position).join().changes().stream()))
                .extracting(Change::kind)
                .containsExactly(Change.Kind.RESTORED);
    }

    private static EncodedRow row(int columnId, float... words) {
        ByteBuffer value = ByteBuffer.allocate(words.length * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        value.asFloatBuffer().put(words);
        return new DecodedRow(PointId.of(1), Long.MAX_VALUE, Map.of(columnId, value)).encode();
    }

    private void flipBit(String key) throws IOException {
        byte[] bytes = Files.readAllBytes(directory.resolve(key));
        bytes[100] ^= 1;
        Files.write(directory.resolve(key), bytes);
    }

    /** Like the end of the process, an error leaves no opportunity to clean up. */
    private static void crash() {
        throw new InternalError("crash");
    }

    /** Uses another client, so that the shard table of the first becomes stale. */
    private static void migrate(int shard) {
        try (GrapeClient admin = GrapeClient.connect(ClientConfig.of(endpoint()))) {
            int destination = 3 - admin.shards().table().groupOf(shard);
            admin.shards().withTimeout(TIMEOUT).move(shard, destination);
            Wait.until("the migration", () -> admin.shards().table().groupOf(shard) == destination);
        }
    }

    private static CollectionClient fill(String name, int from, int to) {
        return fill(client, name, from, to);
    }

    private static CollectionClient fill(GrapeClient target, String name, int from, int to) {
        CollectionClient collection = target.createCollection(name, 16, Metric.DOT);
        collection.upsert(IntStream.range(from, to)
                .mapToObj(id -> Point.of(id, Arrays.copyOf(new float[] {id, 1}, 16)))
                .toList());
        return collection;
    }

    private static List<Point> contents(String name) {
        List<Point> points = new ArrayList<>();
        for (Hit hit : client.collection(name)
                .scrollAll(ScrollRequest.all()
                        .limit(1000)
                        .withPayload(PayloadSelector.ALL)
                        .withVectors(VectorSelector.ALL))) {
            points.add(new Point(hit.id(), hit.vectors(), hit.payload()));
        }
        return points;
    }

    private void assertRestores(Manifest manifest, String name) {
        restorer(repository(), false)
                .restore(List.of(repository().manifest(manifest.id()).select(name, "copy")));
        assertThat(contents("copy")).isNotEmpty().isEqualTo(contents(name));
    }

    private Manifest backUp() {
        return backUp(repository());
    }

    private static Manifest backUp(BackupRepository repository) {
        return writer(repository).create(false);
    }

    private static Manifest backUpUnpinned(BackupRepository repository) {
        return backUpWithFullJournal(repository, Integer.MAX_VALUE);
    }

    private static BackupWriter writer(BackupRepository repository) {
        return new BackupWriter(client, repository, CHUNK_BYTES, BackupListener.NONE, Retries.DEFAULT);
    }

    private static void relaunchLastNode() {
        NODES.add(GrapeNode.launch(NODES.removeLast().config()));
        client.listCollections();
    }

    private Manifest backUp(GrapeClient source, boolean isFull) {
        return repository()
                .manifest(Backup.to(repository()).full(isFull).run(source).id());
    }

    private static Restorer restorer(BackupRepository repository, boolean mayOverwrite) {
        return new Restorer(client, repository::read, "", false, mayOverwrite, BackupListener.NONE, Retries.DEFAULT);
    }

    private BackupRepository repository() {
        return BackupRepository.open(directory.toString(), null);
    }

    /** Returns a repository that runs an action before a chunk is first read or written. */
    private BackupRepository onFirstChunk(Runnable action) {
        AtomicBoolean isFirst = new AtomicBoolean(true);
        return onEachChunk(() -> {
            if (isFirst.getAndSet(false)) {
                action.run();
            }
        });
    }

    private BackupRepository onEachChunk(Runnable action) {
        ObjectStore files = new DirectoryStore(directory);
        Object store = Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ObjectStore.class}, (_, method, arguments) -> {
                    if (arguments != null && arguments[0].toString().startsWith("chunks/")) {
                        action.run();
                    }
                    return method.invoke(files, arguments);
                });
        return new BackupRepository((ObjectStore) store, directory.toString());
    }

    private static String endpoint() {
        return NODES.getFirst().config().endpoint();
    }

    private static String cli(int exitCode, Object... arguments) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        String[] words = Stream.concat(
                        Stream.of("backup"), Arrays.stream(arguments).map(Object::toString))
                .toArray(String[]::new);
        assertThat(GrapeCli.run(writer, writer, words)).as("%s", output).isEqualTo(exitCode);
        return output.toString();
    }
}
