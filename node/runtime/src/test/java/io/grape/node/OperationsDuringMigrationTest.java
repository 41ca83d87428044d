package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.ChangeFeed;
import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.bulk.PointBatch;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Consistency;
import io.grape.client.collection.Position;
import io.grape.client.collection.QueryResult;
import io.grape.client.collection.WriteResult;
import io.grape.client.feed.Change;
import io.grape.model.Payloads;
import io.grape.model.Point;
import io.grape.model.filter.Filter;
import io.grape.model.query.Hit;
import io.grape.model.query.QueryRequest;
import io.grape.model.query.RetrieveRequest;
import io.grape.model.query.ScrollRequest;
import io.grape.model.query.VectorSelector;
import io.grape.model.schema.Metric;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import io.grape.platform.testing.Wait;
import io.grape.shards.ShardTable;
import io.grape.store.testing.TestPayloads;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs each kind of operation while randomly chosen shards migrate continuously. Every operation must see each point
 * exactly once, and migrations must be transparent to the caller.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OperationsDuringMigrationTest {
    private static final int SHARDS = 8;
    private static final int POINTS = 240;
    private static final int MIGRATIONS = 4;

    @TempDir
    private static Path directory;

    private TestNode testNode;
    private GrapeNode node;
    private GrapeClient client;
    private CollectionInfo points;

    @BeforeAll
    void start() {
        testNode = new TestNode(directory, SHARDS, 2);
        node = testNode.launchAndAwaitLeader();
        client = testNode.connect();
        points = client.createCollection("points", 1, Metric.EUCLIDEAN).info();
        write(client, 1);
    }

    @AfterAll
    void stop() {
        client.close();
        node.close();
    }

    /** Writes every point in batches that span all shards, with the round number as the payload. */
    private void write(GrapeClient writer, int round) {
        for (int from = 0; from < POINTS; from += 80) {
            PointBatch batch = new PointBatch(1);
            for (int id = from; id < from + 80; id++) {
                batch.add(id, new float[] {id}, TestPayloads.of(round));
            }
            assertThat(writer.bulk().upsert(points, batch).changed()).isEqualTo(80);
        }
    }

    /** Repeats the operation until the migrations finish, and at least twice. */
    private void runDuringMigrations(long seed, Runnable operation) throws InterruptedException {
        AtomicInteger migrated = new AtomicInteger();
        AtomicReference<Throwable> failure = new AtomicReference<>();
        Thread migrator = new Thread(() -> {
            try (GrapeClient adminClient = testNode.connect()) {
                Random random = new Random(seed);
                for (int i = 0; i < MIGRATIONS; i++) {
                    int shard = random.nextInt(SHARDS);
                    int groupId = 3 - adminClient.shards().table().groupOf(shard);
                    adminClient.shards().move(shard, groupId);
                    Wait.until(
                            "shard " + shard + " to migrate",
                            () -> adminClient.shards().table().groupOf(shard) == groupId);
                    migrated.incrementAndGet();
                }
            }
        });
        migrator.setUncaughtExceptionHandler((thread, thrown) -> failure.set(thrown));
        migrator.start();
        int iterations = 0;
        while (migrator.isAlive() || iterations < 2) {
            operation.run();
            iterations++;
        }
        migrator.join();
        assertThat(failure).hasNullValue();
        assertThat(migrated).hasValue(MIGRATIONS);
    }

    @Test
    @Tag("extended")
    void incrementsByIdAndByFilterAreAppliedExactlyOnce() throws InterruptedException {
        CollectionInfo info =
                client.createCollection("counters", 1, Metric.EUCLIDEAN).info();
        CollectionClient counters = client.collection(info);
        long[] ids = LongStream.range(0, POINTS).toArray();
        counters.upsert(LongStream.of(ids)
                .mapToObj(id -> Point.of(id, new float[] {id}))
                .toList());
        AtomicInteger rounds = new AtomicInteger();

        runDuringMigrations(48, () -> {
            WriteResult result = counters.update(
                    Update.increment(Selector.where(Filter.all()), "a", 1),
                    Update.increment(Selector.ids(ids), "b", 1));
            assertThat(result.changed()).isEqualTo(2 * POINTS);
            rounds.incrementAndGet();
        });

        assertThat(client.collection(info).retrieve(RetrieveRequest.of(ids).withVectors(VectorSelector.ALL)))
                .extracting(point -> point.payload())
                .containsOnly(Payloads.of(Map.of("a", rounds.get(), "b", rounds.get())));
        assertThat(counters.update(Update.delete(Selector.where(Filter.all()))).changed())
                .isEqualTo(POINTS);
    }

    @Test
    @Tag("slow")
    void changeFeedReportsStoredVersions() throws InterruptedException {
        CollectionInfo info =
                client.createCollection("versions", 1, Metric.EUCLIDEAN).info();
        long[] ids = LongStream.range(0, 40).toArray();
        PointBatch batch = new PointBatch(1);
        LongStream.of(ids).forEach(id -> batch.add(id, new float[] {id}));
        List<Long> stored = new ArrayList<>();

        runDuringMigrations(49, () -> {
            client.bulk().upsert(info, batch);
            client.collection(info).retrieve(RetrieveRequest.of(ids)).forEach(point -> stored.add(point.version()));
        });

        assertThat(Stream.of(1, 2)
                        .flatMap(group -> readChanges(group).stream())
                        .filter(change -> change.collectionId() == info.id())
                        .flatMap(change -> change.points().stream())
                        .map(Hit::version)
                        .sorted()
                        .toList())
                .isEqualTo(stored.stream().sorted().toList())
                .anyMatch(version -> version > 1L << 44);
    }

    private static List<Long> allIds() {
        return LongStream.range(0, POINTS).boxed().toList();
    }

    @Test
    @Tag("slow")
    void countsAreExact() throws InterruptedException {
        CollectionClient collection = client.collection(points);
        runDuringMigrations(1, () -> {
            assertThat(collection.count().points()).isEqualTo(POINTS);
            assertThat(collection.withConsistency(Consistency.LOCAL).count().points())
                    .isEqualTo(POINTS);
        });
    }

    @Test
    @Tag("slow")
    void scrollReturnsEveryPointOnce() throws InterruptedException {
        CollectionClient collection = client.collection(points);
        runDuringMigrations(
                2,
                () -> assertThat(collection.scrollAll(ScrollRequest.all().limit(17)))
                        .extracting(hit -> hit.id().number())
                        .containsExactlyElementsOf(allIds()));
    }

    @Test
    @Tag("extended")
    void everyStageOfAQueryReturnsEveryPointOnce() throws InterruptedException {
        QueryRequest all = QueryRequest.sample().limit(2 * allIds().size());
        runDuringMigrations(
                2,
                () -> assertThat(client.collection(points)
                                .query(all.prefetch(all))
                                .hits())
                        .extracting(hit -> hit.id().number())
                        .containsExactlyInAnyOrderElementsOf(allIds()));
    }

    @Test
    @Tag("extended")
    void batchAndSingleSearchesReturnEveryPointOnce() throws InterruptedException {
        List<QueryRequest> queries = List.of(
                QueryRequest.nearest(0).limit(POINTS),
                QueryRequest.nearest(POINTS).limit(POINTS));
        runDuringMigrations(3, () -> {
            for (QueryResult result : client.collection(points).queryBatch(queries)) {
                assertThat(result.hits())
                        .extracting(hit -> hit.id().number())
                        .containsExactlyInAnyOrderElementsOf(allIds());
            }
            assertThat(client.collection(points)
                            .withConsistency(Consistency.LOCAL)
                            .query(QueryRequest.nearest(0).limit(POINTS))
                            .hits())
                    .extracting(hit -> hit.id().number())
                    .containsExactlyElementsOf(allIds());
        });
    }

    @Test
    @Tag("slow")
    void getReturnsEveryPoint() throws InterruptedException {
        long[] ids = LongStream.range(0, POINTS).toArray();
        runDuringMigrations(
                4,
                () -> assertThat(client.collection(points)
                                .retrieve(RetrieveRequest.of(ids).withVectors(VectorSelector.ALL)))
                        .extracting(hit -> hit.id().number())
                        .containsExactlyElementsOf(allIds()));
    }

    /**
     * Each round overwrites every point. Merged by shard epoch, the two groups' change feeds must list every round in
     * order.
     */
    @Test
    @Tag("extended")
    void changeFeedsContainEachWriteOnceInOrder() throws InterruptedException {
        AtomicInteger round = new AtomicInteger(1);
        runDuringMigrations(5, () -> write(client, round.incrementAndGet()));
        Map<Long, List<ObservedWrite>> writesByPoint = new HashMap<>();
        for (int groupId = 1; groupId <= 2; groupId++) {
            collect(readChanges(groupId), writesByPoint);
        }
        List<Integer> expected = IntStream.rangeClosed(1, round.get()).boxed().toList();
        for (long id = 0; id < POINTS; id++) {
            List<ObservedWrite> writes = writesByPoint.get(id);
            writes.sort(Comparator.comparingLong(ObservedWrite::shardEpoch).thenComparingLong(ObservedWrite::index));
            assertThat(writes)
                    .extracting(ObservedWrite::round)
                    .as("rounds of point %d", id)
                    .isEqualTo(expected);
        }
    }

    /** A cutover batch is one entry in each log, but must produce one change per shard. */
    @Test
    void changeFeedReportsEveryShardOfCutoverBatch() {
        ShardTable before = client.shards().table();
        List<Integer> firstGroupShards = IntStream.range(0, SHARDS)
                .filter(shard -> before.groupOf(shard) == 1)
                .boxed()
                .toList();
        int from = firstGroupShards.size() >= SHARDS / 2 ? 1 : 2;
        int to = 3 - from;
        List<Integer> migrating = IntStream.range(0, SHARDS)
                .filter(shard -> before.groupOf(shard) == from)
                .boxed()
                .toList();
        migrating.forEach(shard -> client.shards().move(shard, to));
        Wait.until("both feeds to report every migration", () -> {
            List<Change> sourceChanges = readChanges(from);
            List<Change> destinationChanges = readChanges(to);
            return migrating.stream().allMatch(shard -> {
                long epoch = before.shardEpoch(shard) + 1;
                return containsEvent(sourceChanges, Change.Kind.SHARD_REMOVED, new Change.ShardMove(shard, epoch, to))
                        && containsEvent(
                                destinationChanges, Change.Kind.SHARD_ADDED, new Change.ShardMove(shard, epoch, from));
            });
        });
    }

    private static boolean containsEvent(List<Change> log, Change.Kind kind, Change.ShardMove move) {
        return log.stream().anyMatch(change -> change.kind() == kind && move.equals(change.move()));
    }

    /** Writes are ordered by shard epoch across owners, and by log index within one owner. */
    private record ObservedWrite(long shardEpoch, long index, int round) {}

    private List<Change> readChanges(int groupId) {
        List<Change> changes = new ArrayList<>();
        ChangeFeed feed = client.changes(new Position(groupId, 1));
        for (List<Change> page = feed.poll(Duration.ZERO); !page.isEmpty(); page = feed.poll(Duration.ZERO)) {
            changes.addAll(page);
        }
        return changes;
    }

    private void collect(List<Change> log, Map<Long, List<ObservedWrite>> writesByPoint) {
        Map<Integer, Long> epochs = new HashMap<>();
        for (Change change : log) {
            if (change.move() != null) {
                epochs.put(change.move().shard(), change.move().shardEpoch());
            }
            if (change.collectionId() != points.id()) {
                continue;
            }
            for (Hit point : change.points()) {
                int shard = client.shards()
                        .table()
                        .shardOf(points.id(), 0, point.id().number());
                writesByPoint
                        .computeIfAbsent(point.id().number(), id -> new ArrayList<>())
                        .add(new ObservedWrite(
                                epochs.getOrDefault(shard, 1L),
                                change.position().index(),
                                TestPayloads.number(point.payload())));
            }
        }
    }
}
