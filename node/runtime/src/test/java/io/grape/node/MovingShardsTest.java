package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.Change;
import io.grape.client.ChangeFeed;
import io.grape.client.CollectionClient;
import io.grape.client.CollectionInfo;
import io.grape.client.Consistency;
import io.grape.client.GrapeClient;
import io.grape.client.PointBatch;
import io.grape.client.Position;
import io.grape.client.SearchHit;
import io.grape.client.SearchResult;
import io.grape.client.StoredPoint;
import io.grape.codecs.sbe.Metric;
import io.grape.shards.ShardTable;
import io.grape.store.testing.Wait;
import java.nio.ByteBuffer;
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
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs each kind of operation while randomly chosen shards migrate continuously. Every operation must see each point
 * exactly once, and migrations must be transparent to the caller.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MovingShardsTest {
    private static final int SHARDS = 8;
    private static final int POINTS = 240;
    private static final int MOVES = 4;

    @TempDir
    private static Path directory;

    private TestNode here;
    private GrapeNode node;
    private GrapeClient client;
    private CollectionInfo points;

    @BeforeAll
    void start() {
        here = new TestNode(directory, SHARDS, 2);
        node = here.launchToLead();
        client = here.connect();
        points = client.createCollection("points", 1, Metric.EUCLIDEAN);
        write(client, 1);
    }

    @AfterAll
    void stop() {
        client.close();
        node.close();
    }

    /** Writes every point in batches that span all shards, with the round number as the payload. */
    private void write(GrapeClient by, int round) {
        for (int from = 0; from < POINTS; from += 80) {
            PointBatch batch = new PointBatch(1);
            for (int id = from; id < from + 80; id++) {
                batch.add(
                        id,
                        new float[] {id},
                        ByteBuffer.allocate(4).putInt(round).array());
            }
            assertThat(by.upsert(points, batch).changed()).isEqualTo(80);
        }
    }

    /** Repeats the operation until the migrations finish, and at least twice. */
    private void whileShardsMove(long seed, Runnable asked) throws InterruptedException {
        AtomicInteger moved = new AtomicInteger();
        AtomicReference<Throwable> failure = new AtomicReference<>();
        Thread mover = new Thread(() -> {
            try (GrapeClient own = here.connect()) {
                Random random = new Random(seed);
                for (int i = 0; i < MOVES; i++) {
                    int shard = random.nextInt(SHARDS);
                    int groupId = 3 - own.shards().table().groupOf(shard);
                    own.shards().move(shard, groupId);
                    Wait.until(
                            "shard " + shard + " to migrate",
                            Duration.ofSeconds(60),
                            () -> own.shards().table().groupOf(shard) == groupId);
                    moved.incrementAndGet();
                }
            }
        });
        mover.setUncaughtExceptionHandler((thread, thrown) -> failure.set(thrown));
        mover.start();
        int answers = 0;
        while (mover.isAlive() || answers < 2) {
            asked.run();
            answers++;
        }
        mover.join();
        assertThat(failure).hasNullValue();
        assertThat(moved).hasValue(MOVES);
    }

    private static List<Long> all() {
        return LongStream.range(0, POINTS).boxed().toList();
    }

    @Test
    void countsAreExact() throws InterruptedException {
        CollectionClient collection = client.on(points);
        whileShardsMove(1, () -> {
            assertThat(collection.count(Consistency.LINEARIZABLE).points()).isEqualTo(POINTS);
            assertThat(collection.count(Consistency.LOCAL).points()).isEqualTo(POINTS);
        });
    }

    @Test
    void scrollsMeetEveryPointOnce() throws InterruptedException {
        CollectionClient collection = client.on(points);
        whileShardsMove(
                2,
                () -> assertThat(collection.scroll(17, true, Consistency.LINEARIZABLE))
                        .extracting(StoredPoint::idLeast)
                        .containsExactlyInAnyOrderElementsOf(all()));
    }

    @Test
    void searchesSeveralAtOnceAndAloneFindEveryPointOnce() throws InterruptedException {
        float[][] queries = {{0}, {POINTS}};
        whileShardsMove(3, () -> {
            for (SearchResult each : client.on(points).searchBatch(queries, POINTS, Consistency.LINEARIZABLE)) {
                assertThat(each.hits()).extracting(SearchHit::id).containsExactlyInAnyOrderElementsOf(all());
            }
            assertThat(client.search(points, queries[0], POINTS, Consistency.LOCAL)
                            .hits())
                    .extracting(SearchHit::id)
                    .containsExactlyElementsOf(all());
        });
    }

    @Test
    void readsById() throws InterruptedException {
        long[] ids = LongStream.range(0, POINTS).toArray();
        whileShardsMove(
                4,
                () -> assertThat(client.get(points, ids, true, Consistency.LINEARIZABLE)
                                .points())
                        .allMatch(StoredPoint::isPresent)
                        .extracting(StoredPoint::idLeast)
                        .containsExactlyElementsOf(all()));
    }

    /**
     * Each round overwrites every point. Merged by shard epoch, the two groups' change feeds must list every round in
     * order.
     */
    @Test
    void batchesAreWrittenAndTheLogsTellEachWriteOnceAndInOrder() throws InterruptedException {
        AtomicInteger round = new AtomicInteger(1);
        whileShardsMove(5, () -> write(client, round.incrementAndGet()));
        Map<Long, List<Told>> told = new HashMap<>();
        for (int groupId = 1; groupId <= 2; groupId++) {
            collect(follow(groupId), told);
        }
        List<Integer> expected = IntStream.rangeClosed(1, round.get()).boxed().toList();
        for (long id = 0; id < POINTS; id++) {
            List<Told> ofPoint = told.get(id);
            ofPoint.sort(Comparator.comparingLong(Told::shardEpoch).thenComparingLong(Told::index));
            assertThat(ofPoint)
                    .extracting(Told::round)
                    .as("rounds of point %d", id)
                    .isEqualTo(expected);
        }
    }

    /** A cutover batch is one entry in each log, but must produce one change per shard. */
    @Test
    void whoFollowsIsToldOfEachShardThatGoesWithOthers() {
        ShardTable before = client.shards().table();
        List<Integer> ofOne = IntStream.range(0, SHARDS)
                .filter(shard -> before.groupOf(shard) == 1)
                .boxed()
                .toList();
        int from = ofOne.size() >= SHARDS / 2 ? 1 : 2;
        int to = 3 - from;
        List<Integer> going = IntStream.range(0, SHARDS)
                .filter(shard -> before.groupOf(shard) == from)
                .boxed()
                .toList();
        going.forEach(shard -> client.shards().move(shard, to));
        Wait.until("both feeds to report every migration", Duration.ofSeconds(60), () -> {
            List<Change> ofOld = follow(from);
            List<Change> ofNew = follow(to);
            return going.stream().allMatch(shard -> {
                long epoch = before.shardEpoch(shard) + 1;
                return tells(ofOld, Change.Kind.SHARD_LEFT, new Change.ShardMove(shard, epoch, to))
                        && tells(ofNew, Change.Kind.SHARD_CAME, new Change.ShardMove(shard, epoch, from));
            });
        });
    }

    private static boolean tells(List<Change> log, Change.Kind kind, Change.ShardMove move) {
        return log.stream().anyMatch(change -> change.kind() == kind && move.equals(change.move()));
    }

    /** Writes are ordered by shard epoch across owners, and by log index within one owner. */
    private record Told(long shardEpoch, long index, int round) {}

    private List<Change> follow(int groupId) {
        List<Change> changes = new ArrayList<>();
        ChangeFeed feed = client.changes(new Position(groupId, 1));
        for (List<Change> more = feed.poll(Duration.ZERO); !more.isEmpty(); more = feed.poll(Duration.ZERO)) {
            changes.addAll(more);
        }
        return changes;
    }

    private void collect(List<Change> log, Map<Long, List<Told>> told) {
        Map<Integer, Long> epochs = new HashMap<>();
        for (Change change : log) {
            if (change.move() != null) {
                epochs.put(change.move().shard(), change.move().shardEpoch());
            }
            for (StoredPoint point : change.points()) {
                int shard = client.shards().table().shardOf(points.id(), 0, point.idLeast());
                told.computeIfAbsent(point.idLeast(), id -> new ArrayList<>())
                        .add(new Told(
                                epochs.getOrDefault(shard, 1L),
                                change.position().index(),
                                ByteBuffer.wrap(point.payload()).getInt()));
            }
        }
    }
}
