package io.grape.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.WriteResult;
import io.grape.codecs.GrapeException;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.DeleteDecoder;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.UpsertDecoder;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.schema.CollectionDefinition;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Metric;
import io.grape.model.schema.VectorSpec;
import io.grape.platform.testing.Wait;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the batching, the order and the life cycle of {@link BatchIngestor} against a node that answers when told to. */
@SuppressWarnings("FutureReturnValueIgnored") // Closing an ingestor reports any failure.
class BatchIngestorScenario extends ClientFixture {
    private static final float[] VECTOR = {1, 1};
    private static final Duration FOREVER = Duration.ofDays(1);

    private final List<Request> held = new CopyOnWriteArrayList<>();

    @BeforeEach
    void holdRequests() {
        startNodes(1);
        cluster.script = (node, request) -> held.add(request);
    }

    private GrapeClient connect() {
        return GrapeClient.connect(configWithoutResends().build());
    }

    private GrapeClient connect(Duration requestTimeout) {
        return GrapeClient.connect(
                configWithoutResends().requestTimeout(requestTimeout).build());
    }

    private Request awaitRequest(int index) {
        Wait.until("request " + index, () -> held.size() > index);
        return held.get(index);
    }

    private void acknowledgeFrom(int index) {
        cluster.script = FakeNode::acknowledge;
        held.stream().skip(index).forEach(nodes.getFirst()::acknowledge);
    }

    private static List<Long> ids(Request request) {
        RequestView view = new RequestView();
        assertThat(view.tryWrap(request.buffer(), 0, request.bytes().length)).isTrue();
        return IntStream.range(0, view.pointCount()).mapToObj(view::idLow).toList();
    }

    private static void assertFails(ThrowingCallable call, ErrorCode code, String text) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        GrapeException.class, e -> assertThat(e.code()).isEqualTo(code))
                .hasMessageContaining(text);
    }

    private static BatchIngestor.Listener onEachOutcome(LongConsumer action) {
        return new BatchIngestor.Listener() {
            @Override
            public void onAcknowledged(long[] ids, int count, WriteResult result) {
                LongStream.of(ids).limit(count).forEach(action);
            }

            @Override
            public void onFailed(long[] ids, int count, GrapeException error) {
                LongStream.of(ids).limit(count).forEach(action);
            }
        };
    }

    @Test
    void lonePointIsSentWithoutFlushByADaemonThread() {
        cluster.script = FakeNode::acknowledge;
        try (GrapeClient client = connect();
                var ingestor = new BatchIngestor(client, WORDS, 256, 8, onEachOutcome(id -> {}))) {
            ingestor.add(1, VECTOR, null);

            Wait.until("the acknowledgement", () -> ingestor.acknowledged() == 1);
            assertThat(Thread.getAllStackTraces().keySet())
                    .filteredOn(thread -> thread.getName().equals("grape-ingestor"))
                    .isNotEmpty()
                    .allMatch(Thread::isDaemon);
        }
    }

    @Test
    void fullBatchDoesNotLingerAndPlainWritesUsePlainMessages() {
        try (GrapeClient client = connect();
                var ingestor = BatchIngestor.builder(client, WORDS)
                        .linger(FOREVER)
                        .batchPoints(2)
                        .build()) {
            ingestor.add(1, VECTOR, null);
            ingestor.delete(PointId.of(2));
            ingestor.add(Point.of(3, VECTOR));
            assertThat(awaitRequest(0).templateId()).isEqualTo(UpsertDecoder.TEMPLATE_ID);
            ingestor.delete(PointId.of(4));
            assertThat(awaitRequest(1).templateId()).isEqualTo(DeleteDecoder.TEMPLATE_ID);

            assertThat(held).map(BatchIngestorScenario::ids).containsExactly(List.of(1L, 3L), List.of(2L, 4L));
            acknowledgeFrom(0);
        }
    }

    @Test
    void batchGrowsWhileNoSlotIsFree() {
        try (GrapeClient client = connect();
                var ingestor = BatchIngestor.builder(client, WORDS)
                        .linger(Duration.ZERO)
                        .maxBatchesInFlight(1)
                        .build()) {
            ingestor.add(0, VECTOR, null);
            awaitRequest(0);
            LongStream.rangeClosed(1, 90).forEach(id -> ingestor.add(id, VECTOR, null));
            acknowledgeFrom(0);
        }
        assertThat(cluster.writes()).map(request -> ids(request).size()).containsExactly(1, 90);
    }

    @Test
    void hotIdWaitsForItsBatchInFlightButOtherIdsDoNot() {
        try (GrapeClient client = connect();
                var ingestor = new BatchIngestor(client, WORDS)) {
            ingestor.add(7, VECTOR, null);
            awaitRequest(0);
            IntStream.range(0, 90).forEach(i -> ingestor.add(7, VECTOR, null));
            ingestor.add(8, VECTOR, null);
            assertThat(ids(awaitRequest(1))).containsExactly(8L);

            acknowledgeFrom(0);
            ingestor.flush();
            assertThat(ingestor.acknowledged()).isEqualTo(92);
        }
        assertThat(cluster.writes()).map(request -> ids(request).size()).containsExactly(1, 1, 90);
    }

    @Test
    void writeAfterATimeoutMakesTheGroupDropTheEarlierOne() {
        try (GrapeClient client = connect(Duration.ofMillis(300))) {
            // While this write is pending, no other can acknowledge a higher sequence number.
            client.callbacks(FOREVER).upsert(WORDS, batch(99), new RecordingCallback());
            Request unrelated = awaitRequest(0);
            var ingestor = new BatchIngestor(client, WORDS);
            CompletableFuture<WriteResult> first = ingestor.add(Point.of(7, VECTOR));
            Request timedOut = awaitRequest(1);
            ingestor.add(7, VECTOR, null);
            Wait.until("the timeout", () -> client.inFlight() == 1);
            ingestor.add(8, VECTOR, null);
            assertThat(ids(awaitRequest(2))).containsExactly(8L);

            acknowledgeFrom(2);
            nodes.getFirst().acknowledge(unrelated);
            assertFails(ingestor::close, ErrorCode.TIMED_OUT, "the outcome is unknown");

            assertThat(first).isCompletedExceptionally();
            Request second = cluster.writes().getLast();
            assertThat(ids(second)).containsExactly(7L);
            assertThat(second.acknowledgedThrough()).isGreaterThanOrEqualTo(timedOut.sequence());
        }
    }

    @Test
    void outageFailsQueuedWritesWithoutATimeoutForEach() {
        try (GrapeClient client = connect(Duration.ofMillis(100))) {
            var ingestor = BatchIngestor.builder(client, WORDS)
                    .batchPoints(1)
                    .maxBatchesInFlight(1)
                    .build();
            LongStream.range(0, 1000).forEach(id -> ingestor.add(id, VECTOR, null));

            assertFails(ingestor::close, ErrorCode.TIMED_OUT, "1000 of 1000 points");
            assertThat(held).hasSizeLessThan(100);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"UNKNOWN_COLLECTION", "FORBIDDEN", "STORAGE_FULL", "MEMORY_LIMIT", "STRICT_MODE_VIOLATION"})
    void errorThatConcernsEveryPointIsNotRetried(ErrorCode code) {
        cluster.script = (node, request) -> node.reject(request, code, -1, -1);
        try (GrapeClient client = connect()) {
            var ingestor = BatchIngestor.builder(client, WORDS).linger(FOREVER).build();
            LongStream.range(0, 100).forEach(id -> ingestor.add(id, VECTOR, null));

            assertFails(ingestor::close, code, "100 of 100 points");
        }
        assertThat(cluster.writes()).hasSize(1);
    }

    @Test
    void pointThatOnlyTheNodeRejectsFailsAlone() {
        cluster.script = (node, request) -> {
            if (!request.isWrite() || ids(request).contains(77L)) {
                node.reject(request, ErrorCode.BAD_REQUEST, -1, -1);
            } else {
                node.acknowledge(request);
            }
        };
        try (GrapeClient client = connect()) {
            var ingestor = BatchIngestor.builder(client, WORDS).linger(FOREVER).build();
            var outcomes = IntStream.range(0, 256)
                    .mapToObj(id -> ingestor.add(Point.of(id, VECTOR)))
                    .toList();

            assertFails(ingestor::close, ErrorCode.BAD_REQUEST, "1 of 256 points");
            assertFails(ingestor::close, ErrorCode.BAD_REQUEST, "The first was point 77: ");
            assertThat(outcomes.get(77)).isCompletedExceptionally();
        }
        assertThat(cluster.writes()).hasSizeLessThan(30);
    }

    @Test
    void pointOutsideTheSchemaFailsAloneWhileTheCatalogIsUnavailable() {
        cluster.script = (node, request) -> {
            if (request.isWrite()) {
                node.acknowledge(request);
            }
        };
        var schema = CollectionSchema.empty().withVector("v", VectorSpec.dense(2, Metric.DOT));
        var named = new CollectionInfo(new CollectionDefinition(7, "named", List.of(), schema, 0), 0, 0, 0);
        try (GrapeClient client = connect(Duration.ofSeconds(1))) {
            var ingestor = BatchIngestor.builder(client, named).linger(FOREVER).build();
            var valid = ingestor.add(Point.of(1).vector("v", 1, 1));
            ingestor.add(Point.of(2).vector("v", 1, 1, 1));

            assertFails(ingestor::close, ErrorCode.TIMED_OUT, "1 of 2 points");
            assertThat(valid).isCompleted().isNotCompletedExceptionally();
        }
    }

    @Test
    void failureIsReportedWhileTheApplicationHoldsAcknowledgementsBack() {
        cluster.script = (node, request) -> node.reject(request, ErrorCode.STORAGE_FULL, -1, -1);
        try (GrapeClient client = connect()) {
            client.bulk().sequenced().acknowledgeThrough(0);
            var outcome = BatchIngestor.builder(client, WORDS).build().add(Point.of(1, VECTOR));

            Wait.until("the failure", outcome::isCompletedExceptionally);
        }
    }

    @Test
    void noWriteFollowsATimeoutUntilTheApplicationAcknowledgesIt() {
        try (GrapeClient client = connect(Duration.ofMillis(300))) {
            client.bulk().sequenced().acknowledgeThrough(0);
            var ingestor = new BatchIngestor(client, WORDS);
            var timedOut = ingestor.add(Point.of(7, VECTOR));
            long sequence = awaitRequest(0).sequence();
            Wait.until("the timeout", timedOut::isCompletedExceptionally);
            acknowledgeFrom(1);

            assertThat(ingestor.add(Point.of(7, VECTOR)))
                    .failsWithin(Wait.TIMEOUT)
                    .withThrowableThat()
                    .withMessageContaining("acknowledgeThrough(" + sequence + ")");
            assertThat(cluster.writes()).allMatch(write -> write.sequence() == sequence);

            client.bulk().sequenced().acknowledgeThrough(sequence);
            ingestor.add(Point.of(7, VECTOR));
            Wait.until("the next write", () -> cluster.writes().getLast().sequence() > sequence);
            assertThat(cluster.writes().getLast().acknowledgedThrough()).isEqualTo(sequence);
        }
    }

    @Test
    void closingTheClientFailsAWriteThatLingers() {
        GrapeClient client = connect();
        var outcome =
                BatchIngestor.builder(client, WORDS).linger(FOREVER).build().add(Point.of(1, VECTOR));

        client.close();

        Wait.until("the failure", outcome::isCompletedExceptionally);
    }

    @Test
    void batchWaitsForARequestSlotOfTheClient() {
        ClientConfig oneSlot = configWithoutResends().maxInFlight(1).build();
        try (GrapeClient client = GrapeClient.connect(oneSlot);
                var ingestor = new BatchIngestor(client, WORDS)) {
            client.callbacks(FOREVER).upsert(WORDS, batch(99), new RecordingCallback());
            awaitRequest(0);
            CompletableFuture<WriteResult> outcome = ingestor.add(Point.of(1, VECTOR));
            acknowledgeFrom(0);
            assertThat(outcome).succeedsWithin(Wait.TIMEOUT);
        }
    }

    @Test
    void batchIsRetriedIfItsWaitForARequestSlotTimesOut() {
        ClientConfig oneSlot = configWithoutResends()
                .maxInFlight(1)
                .requestTimeout(Duration.ofMillis(50))
                .build();
        try (GrapeClient client = GrapeClient.connect(oneSlot)) {
            client.callbacks(FOREVER).upsert(WORDS, batch(99), new RecordingCallback());
            Request holder = awaitRequest(0);
            var ingestor = new BatchIngestor(client, WORDS);
            ingestor.add(1, VECTOR, null);

            // The attempts end only because the ingestor gives up.
            assertFails(ingestor::close, ErrorCode.TIMED_OUT, "the write was not applied");
            assertThat(held).containsExactly(holder);
        }
    }

    @Test
    void fullMemoryBlocksForABoundedTimeAndAddsNothing() {
        try (GrapeClient client = connect();
                var ingestor = BatchIngestor.builder(client, WORDS)
                        .linger(FOREVER)
                        .maxBufferedBytes(10_000)
                        .maxBlock(Duration.ofMillis(20))
                        .build()) {
            ingestor.add(1, VECTOR, new byte[6000]);
            ingestor.add(2, VECTOR, new byte[6000]);
            assertFails(
                    () -> ingestor.add(3, VECTOR, null), ErrorCode.BACK_PRESSURE, "10000 bytes of maxBufferedBytes");

            assertThat(ids(awaitRequest(0))).containsExactly(1L, 2L);
            acknowledgeFrom(0);
            ingestor.flush();
            assertThat(ingestor.acknowledged()).isEqualTo(2);
        }
    }

    @Test
    void interruptEndsOnlyTheWait() {
        try (GrapeClient client = connect()) {
            var ingestor =
                    BatchIngestor.builder(client, WORDS).maxBufferedBytes(1).build();
            Thread.currentThread().interrupt();
            ingestor.add(1, VECTOR, null);
            assertFails(() -> ingestor.add(2, VECTOR, null), ErrorCode.BACK_PRESSURE, "the point was not added");
            assertFails(ingestor::close, ErrorCode.BACK_PRESSURE, "still being sent");
            assertThat(Thread.interrupted()).isTrue();

            awaitRequest(0);
            acknowledgeFrom(0);
            ingestor.close();
            assertThat(ingestor.acknowledged()).isOne();
        }
    }

    @Test
    void listenerCannotDeadlockAndCloseReportsItsException() {
        cluster.script = FakeNode::acknowledge;
        AtomicReference<BatchIngestor> self = new AtomicReference<>();
        BatchIngestor.Listener listener = onEachOutcome(id -> {
            assertFails(() -> self.get().add(9, VECTOR, null), ErrorCode.BACK_PRESSURE, "after 0 ms");
            self.get().flush();
        });
        try (GrapeClient client = connect()) {
            self.set(BatchIngestor.builder(client, WORDS)
                    .maxBufferedBytes(1)
                    .listener(listener)
                    .build());
            self.get().add(1, VECTOR, null);
            self.get().add(2, VECTOR, null);

            assertThatThrownBy(self.get()::close)
                    .hasMessageContaining("the listener threw")
                    .hasRootCauseMessage(
                            "a listener or a stage of a future cannot wait for the ingestor; use another thread");
            assertThat(self.get().acknowledged()).isEqualTo(2);
        }
    }

    @Test
    void addThatRacesWithCloseIsWrittenOrThrows() {
        cluster.script = FakeNode::acknowledge;
        AtomicLong accepted = new AtomicLong();
        try (GrapeClient client = connect()) {
            var ingestor = BatchIngestor.builder(client, WORDS)
                    .maxBufferedBytes(20_000)
                    .build();
            ThrowingCallable addForever = () -> {
                while (true) {
                    ingestor.add(accepted.get() % 100, VECTOR, null);
                    accepted.incrementAndGet();
                }
            };
            var writers = IntStream.range(0, 3)
                    .mapToObj(i -> CompletableFuture.runAsync(
                            () -> assertFails(addForever, ErrorCode.CLIENT_CLOSED, "the ingestor is closed"),
                            task -> new Thread(task).start()))
                    .toList();
            Wait.until("some writes", () -> ingestor.acknowledged() > 1000);
            ingestor.flush();
            ingestor.close();
            long acknowledgedAtClose = ingestor.acknowledged();

            writers.forEach(CompletableFuture::join);
            assertThat(acknowledgedAtClose).isEqualTo(accepted.get());
        }
    }

    @Test
    void closingTheClientFirstFailsEveryWrite() {
        List<Long> reported = new CopyOnWriteArrayList<>();
        GrapeClient client = connect();
        var ingestor = new BatchIngestor(client, WORDS, 2, 1, onEachOutcome(reported::add));
        LongStream.of(1, 1, 2, 3, 4).forEach(id -> ingestor.add(id, VECTOR, null));
        CompletableFuture<WriteResult> delete = ingestor.delete(PointId.of(5));
        awaitRequest(0);

        client.close();

        assertFails(() -> ingestor.add(6, VECTOR, null), ErrorCode.CLIENT_CLOSED, "the client is closed");
        assertFails(ingestor::close, ErrorCode.CLIENT_CLOSED, "6 of 6 points");
        assertThat(reported).containsExactlyInAnyOrder(1L, 1L, 2L, 3L, 4L);
        assertThat(delete).isCompletedExceptionally();
    }

    @Test
    void primitiveAddDoesNotAllocate() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        byte[] payload = "{\"n\":1}".getBytes(StandardCharsets.UTF_8);
        int points = 1000;
        try (GrapeClient client = connect();
                var ingestor = BatchIngestor.builder(client, WORDS)
                        .linger(FOREVER)
                        .maxBatchesInFlight(1)
                        .build()) {
            // The queue grows to its longest backlog, which while batches are acknowledged depends on the sender's
            // timing.
            LongStream.range(0, 3L * points).forEach(id -> ingestor.add(id, VECTOR, payload));
            awaitRequest(0);
            acknowledgeFrom(0);
            ingestor.flush();

            long allocated = 0;
            for (int round = 0; round < 3; round++) {
                long before = threads.getCurrentThreadAllocatedBytes();
                for (int id = 0; id < points; id++) {
                    ingestor.add(id, VECTOR, payload);
                }
                allocated = threads.getCurrentThreadAllocatedBytes() - before;
                ingestor.flush();
            }
            assertThat(allocated).isLessThan(points);
        }
    }

    @Test
    void invalidOptionNamesItsLimit() {
        try (GrapeClient client = connect()) {
            BatchIngestor.Builder builder = BatchIngestor.builder(client, WORDS);
            assertFails(() -> builder.batchPoints(0), ErrorCode.INVALID_CONFIGURATION, "at least 1, but was 0");
            assertFails(() -> builder.linger(Duration.ofNanos(-1)), ErrorCode.INVALID_CONFIGURATION, "linger");
        }
    }
}
