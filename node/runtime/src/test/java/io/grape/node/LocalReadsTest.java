package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.collection.Consistency;
import io.grape.client.collection.QueryResult;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.LoadShedder;
import io.grape.common.NonBlocking;
import io.grape.model.Point;
import io.grape.model.Vector;
import io.grape.model.filter.Filter;
import io.grape.model.query.Hit;
import io.grape.model.query.PayloadSelector;
import io.grape.model.query.Query;
import io.grape.model.query.QueryRequest;
import io.grape.model.query.RetrieveRequest;
import io.grape.model.schema.Metric;
import io.grape.model.schema.StrictMode;
import io.grape.node.config.CheckpointSettings;
import io.grape.node.config.OperationSettings;
import io.grape.platform.testing.Wait;
import io.grape.reads.points.LocalWorkers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads that a client in a node's process executes on the calling thread. */
class LocalReadsTest {
    private static final String LOCAL = "grape_local_reads_total";
    private static final int DIMENSION = 4;
    private static final int POINTS = 131_072;

    @TempDir
    private Path directory;

    private TestNodes nodes;
    private GrapeClient client;

    private CollectionClient start(int nodeCount, int groups) {
        nodes = new TestNodes(
                directory,
                CheckpointSettings.defaults(),
                nodeCount,
                TestSettings.groups(64, groups),
                OperationSettings.embedded());
        nodes.startAll();
        client = GrapeClient.connect(nodes.node(1)
                .clientConfig()
                .requestTimeout(Duration.ofMinutes(5))
                .build());
        return client.createCollection("points", DIMENSION, Metric.DOT);
    }

    @AfterEach
    void stop() {
        client.close();
        nodes.close();
    }

    private long metric(String name) {
        return nodes.node(1)
                .statusPages()
                .get("/metrics", "")
                .body()
                .lines()
                .filter(line -> line.startsWith(name + " ") || line.startsWith(name + "{"))
                .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }

    private static float[] vector(float first) {
        float[] vector = new float[DIMENSION];
        vector[0] = first;
        return vector;
    }

    private static void write(CollectionClient points, int count, int value) {
        points.upsert(IntStream.range(0, count)
                .mapToObj(id -> Point.of(id, vector(value)))
                .toList());
    }

    /** Returns a read that outlasts the test, but is too short a message to be left to the query workers. */
    private static Callable<List<QueryResult>> endlessRead(CollectionClient points) {
        List<Vector> examples = Collections.nCopies(64, Vector.dense(vector(1)));
        QueryRequest query = QueryRequest.recommend(examples, examples, Query.Strategy.BEST_SCORE)
                .exact(true);
        return () -> points.queryBatch(Collections.nCopies(64, query));
    }

    private static <T> FutureTask<T> startThread(Callable<T> work, List<Thread> threads) {
        FutureTask<T> task = new FutureTask<>(work);
        threads.add(Thread.ofPlatform().start(task));
        return task;
    }

    @Test
    void everyKindOfReadOfSeveralGroupsIsAnsweredWithoutASession() {
        CollectionClient points = start(1, 2);
        write(points, 32, 7);
        long lookups = metric("grape_shard_lookups_total");

        assertThat(points.query(QueryRequest.nearest(vector(1)).limit(100)).hits())
                .hasSize(32);
        assertThat(points.count(Filter.all()).points()).isEqualTo(32);
        assertThat(points.retrieve(RetrieveRequest.of(3))).hasSize(1);

        assertThat(metric(LOCAL)).isEqualTo(2 + 2 + 1);
        assertThat(metric("grape_shard_lookups_total")).isEqualTo(lookups);
    }

    /** Returns the outcome of a read on a thread that must not wait. */
    private static <T> T withoutWaiting(Callable<T> read) throws InterruptedException, ExecutionException {
        FutureTask<T> task = new FutureTask<>(read);
        final class EventLoop extends Thread implements NonBlocking {
            EventLoop() {
                super(task);
            }
        }
        new EventLoop().start();
        return task.get();
    }

    private static boolean isAnsweredWithoutWaiting(Callable<Boolean> isCorrect) {
        try {
            assertThat(withoutWaiting(isCorrect)).isTrue();
            return true;
        } catch (ExecutionException | InterruptedException declined) {
            assertThat(declined).hasMessageContaining("must not wait");
            return false;
        }
    }

    @Test
    @Tag("extended")
    void threadThatMustNotWaitIsAnsweredOnlyAShortRead() throws Exception {
        CollectionClient points = start(1, 1);
        write(points, POINTS, 1);

        Wait.until(
                "the point",
                () -> isAnsweredWithoutWaiting(
                        () -> points.retrieve(RetrieveRequest.of(3)).size() == 1));
        assertThatThrownBy(() -> withoutWaiting(endlessRead(points))).hasMessageContaining("must not wait");
        assertThatThrownBy(() -> withoutWaiting(() -> client.collection("uncached")))
                .hasMessageContaining("must not wait");
    }

    @Test
    void threadThatMustNotWaitIsAnsweredOnlyAShortListing() throws Exception {
        CollectionClient points = start(1, 8);
        write(points, 16, 1);

        // The link declines while any group has an entry to apply.
        Wait.until(
                "the info",
                () -> isAnsweredWithoutWaiting(() -> points.describe().points() == 16));
        Wait.until(
                "the lookup",
                () -> isAnsweredWithoutWaiting(
                        () -> client.findCollection("missing").isEmpty()));
        Wait.until(
                "the listing",
                () -> isAnsweredWithoutWaiting(() -> client.listCollections().size() == 1));

        IntStream.range(0, 16).forEach(number -> client.createCollection("other-" + number, 2, Metric.DOT));
        assertThatThrownBy(() -> withoutWaiting(client::listCollections)).hasMessageContaining("must not wait");
        assertThat(client.listCollections()).hasSize(17);
    }

    @Test
    @Tag("extended")
    void threadThatMustNotWaitDoesNotAskOtherNodes() throws Exception {
        CollectionClient points = start(3, 1);
        write(points, 16, 1);
        RetrieveRequest request = RetrieveRequest.of(3);
        assertThat(points.retrieve(request)).hasSize(1);

        assertThatThrownBy(() -> withoutWaiting(() -> points.retrieve(request))).hasMessageContaining("must not wait");
    }

    @Test
    void longRequestGoesToTheWorkersWhichRunFewAtOnce() {
        CollectionClient points = start(1, 1);
        write(points, 32, 7);

        assertThat(points.count(Filter.field("t").text("word ".repeat(60_000))).points())
                .isZero();

        assertThat(metric(LOCAL)).isZero();
    }

    @Test
    void rejectionComesFromTheSessionAndIsCountedOnce() {
        CollectionClient points = start(1, 1);

        assertThatThrownBy(() -> points.query(QueryRequest.nearest(1, 2)))
                .isInstanceOfSatisfying(
                        GrapeException.class,
                        error -> assertThat(error.code()).isEqualTo(ErrorCode.DIMENSION_MISMATCH));

        assertThat(metric(LOCAL)).isZero();
        assertThat(metric("grape_shard_lookups_total")).isOne();
    }

    @Test
    @Tag("extended")
    void replicaSeesEveryAcknowledgedWriteAndAnswersNothingWithoutAQuorum() {
        CollectionClient points = start(3, 3);
        try (GrapeClient remote = nodes.connect(Duration.ofMinutes(1))) {
            for (int value = 1; value <= 100; value++) {
                write(remote.collection("points"), 16, value);
                assertThat(points.query(QueryRequest.nearest(vector(1)).limit(16))
                                .hits())
                        .extracting(Hit::score)
                        .containsOnly((float) value);
            }
        }
        assertThat(metric(LOCAL)).isPositive();

        nodes.stop(2);
        nodes.stop(3);
        long answered = metric(LOCAL);

        assertThatThrownBy(() -> points.withTimeout(Duration.ofSeconds(1)).count(Filter.all()))
                .isInstanceOf(GrapeException.class);
        assertThat(metric(LOCAL)).isEqualTo(answered);
        assertThat(points.withConsistency(Consistency.LOCAL).count(Filter.all()).points())
                .isEqualTo(16);
    }

    @Test
    void batchSharesOneSnapshotWithItsHelpers() throws Exception {
        CollectionClient points = start(1, 1);
        write(points, 256, 0);
        AtomicBoolean isDone = new AtomicBoolean();
        FutureTask<Integer> writer = startThread(
                () -> {
                    int value = 0;
                    while (!isDone.get()) {
                        write(points, 256, ++value);
                    }
                    return value;
                },
                new ArrayList<>());

        for (int round = 0; round < 30; round++) {
            List<Float> scores =
                    points
                            .queryBatch(Collections.nCopies(
                                    32, QueryRequest.nearest(vector(1)).limit(3)))
                            .stream()
                            .flatMap(result -> result.hits().stream())
                            .map(Hit::score)
                            .toList();
            assertThat(scores).hasSize(96).containsOnly(scores.getFirst());
        }

        isDone.set(true);
        assertThat(writer.get()).isPositive();
        assertThat(metric("grape_query_helpers_total") > 0).isEqualTo(metric("grape_query_workers") > 1);
    }

    @Test
    @Tag("extended")
    void shortReadPassesLongOnesAndAnInterruptStopsThem() throws Exception {
        CollectionClient points = start(1, 1);
        write(points, POINTS, 1);
        List<Thread> threads = new ArrayList<>();
        long count = metric("grape_query_workers") + 1;
        List<FutureTask<List<QueryResult>>> reads = new ArrayList<>();
        while (reads.size() < count) {
            reads.add(startThread(endlessRead(points), threads));
        }
        Wait.until("the long reads", () -> metric("grape_queries_pending") == count);

        assertThat(points.retrieve(RetrieveRequest.of(3))).hasSize(1);
        assertThat(metric(LOCAL)).isOne();
        assertThat(reads).noneMatch(FutureTask::isDone);

        threads.forEach(Thread::interrupt);
        reads.forEach(read -> assertThatThrownBy(read::get).hasMessageContaining("interrupted"));
        assertThat(metric("grape_queries_pending")).isZero();
        assertThat(metric("grape_queries_cancelled_total")).isGreaterThanOrEqualTo(count);
    }

    @Test
    @Tag("extended")
    void readsBeyondAShortQueueGoToTheQueryPoolAndStopWithTheNode() {
        CollectionClient points = start(1, 1);
        write(points, POINTS, 1);
        List<Thread> threads = new ArrayList<>();
        long lookups = metric("grape_shard_lookups_total");
        long count = metric("grape_query_workers") + LoadShedder.SHORT_QUEUE + 4;
        while (threads.size() < count) {
            var _ = startThread(endlessRead(points), threads);
        }
        Wait.until("the long reads", () -> metric("grape_queries_pending") == count);

        assertThat(metric("grape_shard_lookups_total") - lookups).isGreaterThanOrEqualTo(4);

        nodes.stop(1);
        client.close();
        Wait.until("the reads to end", () -> threads.stream().noneMatch(Thread::isAlive));
    }

    @Test
    void largeReplyIsLeftToTheSession() {
        CollectionClient points = start(1, 1);
        int payloadBytes = 128 << 10;
        int count = LocalWorkers.MAX_REPLY_BYTES / payloadBytes + 1;
        points.upsert(IntStream.range(0, count)
                .mapToObj(id -> Point.of(id, vector(1), Map.of("text", "x".repeat(payloadBytes))))
                .toList());

        assertThat(points.query(QueryRequest.nearest(vector(1)).limit(count).withPayload(PayloadSelector.ALL))
                        .hits())
                .hasSize(count);

        assertThat(metric(LOCAL)).isZero();
    }

    @Test
    void rejectedReadCountsOnceAgainstARateLimit() {
        CollectionClient points = start(1, 1);
        points.setStrictMode(StrictMode.enabled(true).limit(StrictMode.Limit.READ_RATE_LIMIT, 2));
        QueryRequest invalid = QueryRequest.nearest(vector(1)).using("missing");

        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(() -> points.query(invalid))
                    .isInstanceOfSatisfying(
                            GrapeException.class,
                            error -> assertThat(error.code()).isEqualTo(ErrorCode.UNKNOWN_VECTOR));
        }
    }

    @Test
    void readStopsAtItsDeadline() {
        CollectionClient points = start(1, 1);
        write(points, POINTS, 1);

        assertThatThrownBy(endlessRead(points.withTimeout(Duration.ofMillis(300)))::call)
                .isInstanceOfSatisfying(
                        GrapeException.class, error -> assertThat(error.code()).isEqualTo(ErrorCode.TIMED_OUT));
        assertThat(metric("grape_queries_pending")).isZero();
    }
}
