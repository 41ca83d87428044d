package io.grape.node;

import static io.grape.model.filter.Filter.field;
import static io.grape.model.update.Selector.ids;
import static io.grape.model.update.Selector.where;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.PlainMessages;
import io.grape.client.bulk.PointBatch;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.WriteResult;
import io.grape.codecs.MessageLimits;
import io.grape.model.Point;
import io.grape.model.filter.Filter;
import io.grape.model.key.ShardKey;
import io.grape.model.query.Hit;
import io.grape.model.query.RetrieveRequest;
import io.grape.model.query.ScrollRequest;
import io.grape.model.query.VectorSelector;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.Metric;
import io.grape.model.schema.Sharding;
import io.grape.model.update.Update;
import io.grape.node.config.CheckpointSettings;
import io.grape.platform.testing.Wait;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs updates against three nodes. */
@Tag("extended")
@Tag("dedicated")
class UpdatesSystemTest {
    private static TestNodes nodes;
    private static GrapeClient client;

    @BeforeAll
    static void start(@TempDir Path directory) {
        nodes = new TestNodes(directory, CheckpointSettings.defaults());
        nodes.startAll();
        client = nodes.connect(Duration.ofSeconds(60));
    }

    @AfterAll
    static void stop() {
        client.close();
        nodes.close();
    }

    @Test
    void filterSelectsTheSamePointsWhileItsIndexCatchesUp() {
        CollectionClient indexed =
                client.createCollection("indexed", CollectionSchema.empty().withIndex("n", IndexType.INTEGER));
        indexed.upsert(LongStream.range(0, 200)
                .mapToObj(id -> Point.of(id).payload(Map.of("n", id)))
                .toList());

        for (int round = 0; round < 20; round++) {
            assertThat(indexed.update(Update.increment(where(field("n").lt(100)), "n", 1))
                            .changed())
                    .isEqualTo(100 - round);
        }
    }

    @Test
    void pipelinedWritesKeepTheirOrderAroundALongScan() {
        CollectionClient scanned = client.createCollection("scanned", CollectionSchema.empty());
        scanned.upsert(LongStream.range(0, 30)
                .mapToObj(id -> Point.of(id).payload(Map.of("n", id, "text", "x".repeat(500_000))))
                .toList());

        var before = scanned.updateAsync(List.of(Update.upsert(Point.of(100).payload(Map.of("n", 0)))));
        var delete = scanned.updateAsync(List.of(Update.delete(where(field("n").eq(0)))));
        var after = scanned.updateAsync(List.of(Update.upsert(Point.of(101).payload(Map.of("n", 0)))));

        assertThat(List.of(
                        before.join().changed(),
                        delete.join().changed(),
                        after.join().changed()))
                .containsExactly(1L, 2L, 1L);
        assertThat(scanned.retrieve(RetrieveRequest.of(0, 100, 101)))
                .extracting(hit -> hit.id().number())
                .containsExactly(101L);
        client.dropCollection("scanned");
    }

    @Test
    void largeUpsertIsCounted() {
        CollectionClient large = client.createCollection("large", 3_072, Metric.DOT);
        large.upsert(Point.of(7).payload(Map.of("text", "x".repeat(1 << 20))));

        WriteResult result = large.upsert(LongStream.range(0, 100)
                .mapToObj(id -> Point.of(id, new float[3_072]))
                .toList());

        assertThat(List.of(result.inserted(), result.replaced())).containsExactly(99L, 1L);
    }

    /** Points share a version only if one log entry wrote them. */
    @Test
    void writeThatFitsALogEntryIsOneEntry() {
        CollectionInfo info = client.createCollection("whole", 128, Metric.DOT).info();
        CollectionClient whole = client.collection(info);
        for (int count : new int[] {1_000, 3_000}) {
            long[] ids = LongStream.range(0, count).toArray();
            whole.upsert(LongStream.of(ids)
                    .mapToObj(id -> Point.of(id, new float[128]))
                    .toList());
            assertThat(versions(whole, ids)).hasSize(1);

            PointBatch batch = new PointBatch(128);
            LongStream.of(ids).forEach(id -> batch.add(id, new float[128]));
            assertThat(client.bulk().upsert(info, batch).replaced()).isEqualTo(count);
            List<Long> written = versions(whole, ids);
            assertThat(written).hasSize(1);

            batch.add(count, new float[128]).ifVersion(1);
            assertThatThrownBy(() -> client.bulk().upsert(info, batch)).hasMessageContaining("version");
            assertThat(versions(whole, ids)).isEqualTo(written);
        }
        client.dropCollection("whole");
    }

    @Test
    void retrieveSeesAllOrNoneOfAWriteAsLargeAsItsEntry() {
        CollectionClient large = client.createCollection("snapshot", CollectionSchema.empty());
        long[] ids = LongStream.range(0, 8).toArray();
        large.upsert(LongStream.of(ids)
                .mapToObj(id -> Point.of(id).payload(Map.of("text", "x".repeat(1_040_000))))
                .toList());
        // The listener runs between any two stages of the read.
        CollectionClient interleaved = large.withHeapListener(_ -> large.update(Update.increment(ids(ids), "n", 1)));

        assertThat(versions(interleaved, ids)).hasSize(1);
        client.dropCollection("snapshot");
    }

    @Test
    void retrieveAndScrollOfMoreThanMaxKPointsUseOneSnapshot() {
        CollectionClient many = client.createCollection("one-page", CollectionSchema.empty());
        long[] ids = LongStream.range(0, MessageLimits.MAX_K + 10).toArray();
        many.upsert(LongStream.of(ids).mapToObj(id -> Point.of(id)).toList());
        long last = ids.length - 1;
        CollectionClient interleaved = many.withHeapListener(_ -> many.update(Update.increment(ids(0, last), "n", 1)));

        List<Hit> retrieved = interleaved.retrieve(RetrieveRequest.of(ids));
        List<Hit> scrolled =
                interleaved.scroll(ScrollRequest.all().limit(ids.length)).points();

        assertThat(scrolled.getFirst().version())
                .isGreaterThan(retrieved.getFirst().version());
        for (List<Hit> points : List.of(retrieved, scrolled)) {
            assertThat(points).hasSize(ids.length);
            assertThat(points.getLast().version()).isEqualTo(points.getFirst().version());
        }
        client.dropCollection("one-page");
    }

    @Test
    void readOfSeveralPagesSeesAllOrNoneOfEachWrite() {
        CollectionClient paged = client.createCollection("paged", CollectionSchema.empty());
        assertPagesShowOneSnapshot(paged);
        client.dropCollection("paged");
    }

    @Test
    void readOfSeveralPagesUnderAShardKeySeesOneSnapshotOfOnlyThatKey() {
        CollectionClient all =
                client.createCollection("paged-keys", CollectionSchema.empty().sharding(Sharding.BY_KEY));
        List<ShardKey> keys = List.of(ShardKey.of("read"), ShardKey.of("other"));
        all.createShardKeys(keys);
        all.withShardKey(keys.getLast())
                .upsert(LongStream.rangeClosed(0, 40).mapToObj(Point::of).toList());
        assertPagesShowOneSnapshot(all.withShardKey(keys.getFirst()));
        client.dropCollection("paged-keys");
    }

    private static void assertPagesShowOneSnapshot(CollectionClient paged) {
        for (long id = 10; id < 30; id++) {
            paged.upsert(Point.of(id).payload(Map.of("text", "x".repeat(1_000_000))));
        }
        paged.upsert(Point.of(0), Point.of(1), Point.of(40));
        // Each write changes a point in both pages, and moves a third from one page to the other.
        AtomicLong moving = new AtomicLong(1);
        CollectionClient interleaved = paged.withHeapListener(_ -> {
            long from = moving.getAndUpdate(id -> 40 - id);
            paged.update(
                    Update.increment(ids(0, 40), "n", 1), Update.delete(ids(from)), Update.upsert(Point.of(40 - from)));
        });

        List<Hit> retrieved = interleaved.retrieve(
                RetrieveRequest.of(LongStream.rangeClosed(0, 40).toArray()).withVectors(VectorSelector.ALL));
        List<Hit> scrolled = interleaved.scroll(ScrollRequest.all().limit(100)).points();

        for (List<Hit> points : List.of(retrieved, scrolled)) {
            assertThat(points.size()).isEqualTo(23);
            List<Hit> written =
                    points.stream().filter(hit -> !hit.payload().has("text")).toList();
            assertThat(written)
                    .hasSize(3)
                    .allMatch(hit -> hit.version() == points.getFirst().version());
            assertThat(written.getLast().payload()).isEqualTo(written.getFirst().payload());
        }
    }

    @Test
    @Tag("slow")
    void morePointsThanAMessageListsAreWrittenAndReadAtomically() {
        CollectionInfo info =
                client.createCollection("long-batch", 1, Metric.EUCLIDEAN).info();
        CollectionClient points = client.collection(info);
        long[] ids = LongStream.range(0, 66_000).toArray();
        int last = ids.length - 1;
        PointBatch batch = new PointBatch(1);
        LongStream.of(ids).forEach(id -> batch.add(id, new float[] {id}));
        // The condition refers to the state before the batch.
        batch.add(0, new float[] {-1}).ifAbsent();
        assertThat(client.bulk().upsert(info, batch).inserted()).isEqualTo(ids.length);
        assertThat(points.retrieve(RetrieveRequest.of(0).withVectors(VectorSelector.ALL))
                        .getFirst()
                        .vector())
                .containsExactly(-1f);

        long[] expected = new long[ids.length];
        Arrays.fill(expected, PointBatch.ANY_VERSION);
        expected[last] = 1;
        assertThatThrownBy(() -> PlainMessages.delete(client, info, ids, expected))
                .hasMessageContaining("expects version 1");
        assertThat(versions(points, ids)).hasSize(1);

        CollectionClient interleaved =
                points.withHeapListener(_ -> points.update(Update.increment(ids(0, last), "n", 1)));
        List<Hit> read = interleaved.retrieve(RetrieveRequest.of(ids));
        assertThat(read.size()).isEqualTo(ids.length);
        assertThat(read.getLast().version()).isEqualTo(read.getFirst().version());
        client.dropCollection("long-batch");
    }

    @Test
    void readThatIsTooLargeToCheckFailsOnlyIfItOverlapsAWrite() {
        CollectionClient sparse = client.createCollection("unchecked", CollectionSchema.empty());
        RetrieveRequest request = RetrieveRequest.of(
                LongStream.rangeClosed(0, MessageLimits.MAX_LISTED_POINTS).toArray());
        CollectionClient interleaved = sparse.withHeapListener(_ -> sparse.upsert(Point.of(1)));

        assertThatThrownBy(() -> interleaved.retrieve(request)).hasMessageContaining("request fewer points");
        // Background entries, such as those of a checkpoint, also advance the log.
        Wait.until("a read between two log entries", () -> catchThrowable(() -> sparse.retrieve(request)) == null);
        client.dropCollection("unchecked");
    }

    private static List<Long> versions(CollectionClient collection, long[] ids) {
        List<Hit> points = collection.retrieve(RetrieveRequest.of(ids));
        assertThat(points).hasSize(ids.length);
        return points.stream().map(Hit::version).distinct().toList();
    }

    @Test
    void invalidInputIsExplainedAndChangesNothing() {
        CollectionInfo info = client.createCollection("invalid", 1, Metric.DOT).info();
        CollectionClient points = client.collection(info);
        Point ownPart = Point.of(1).payload(Map.of("text", "x".repeat(MessageLimits.PART_BYTES)));

        assertThatThrownBy(() -> points.upsert(ownPart, Point.of(2, new float[2])))
                .hasMessageContaining("point 2 has 2 dimensions");
        assertThatThrownBy(() -> points.update(Update.upsert(Point.of(1)), Update.clearPayload(ids(2))))
                .hasMessageContaining("point 2 does not exist");
        assertThatThrownBy(() -> client.bulk().upsert(info, new PointBatch(1).add(3, new float[1], new byte[] {'x'})))
                .hasMessageContaining("point 3: payload is not a JSON object");
        assertThat(client.fixedCollection("invalid").info().points()).isZero();
    }

    @Test
    @Tag("slow")
    void incrementsAreAppliedExactlyOnceAcrossLeaderChanges() {
        CollectionInfo info = client.createCollection("counters", 1, Metric.DOT).info();
        CollectionClient counters = client.collection(info);
        counters.upsert(LongStream.range(0, 20)
                .mapToObj(id -> Point.of(id, new float[] {id}))
                .toList());
        List<Update> increment = List.of(Update.increment(where(Filter.all()), "n", 1));
        CompletableFuture<Void> restart = CompletableFuture.runAsync(() -> {
            for (int node = 1; node <= 3; node++) {
                nodes.stop(node);
                nodes.start(node);
            }
        });

        int sent = 0;
        for (; !restart.isDone(); sent += 8) {
            Stream.generate(() -> counters.updateAsync(increment))
                    .limit(8)
                    .toList()
                    .forEach(CompletableFuture::join);
        }

        restart.join();
        assertThat(client.collection(info).retrieve(RetrieveRequest.of(0, 19).withVectors(VectorSelector.ALL)))
                .extracting(point -> point.payload().get("n").intValue())
                .containsOnly(sent);
    }
}
