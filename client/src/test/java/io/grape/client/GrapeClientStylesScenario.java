package io.grape.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.client.bulk.PointBatch;
import io.grape.client.collection.Consistency;
import io.grape.client.collection.WriteResult;
import io.grape.client.internal.routing.FutureReply;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.DeleteDecoder;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.GetDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.SearchDecoder;
import io.grape.codecs.sbe.UpsertDecoder;
import io.grape.platform.testing.Wait;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** Tests bulk ingestion, callbacks, shared memory, validation and shutdown against scripted nodes. */
class GrapeClientStylesScenario extends ClientFixture {
    @Test
    void ingestorReportsEachIdOnce() {
        startNodes(1);
        cluster.script = (node, request) -> {
            if (request.sequence() % 7 == 3) {
                node.reject(request, ErrorCode.STORAGE_FULL, -1, -1);
            } else {
                node.acknowledge(request);
            }
        };
        Set<Long> acknowledged = ConcurrentHashMap.newKeySet();
        Set<Long> failed = ConcurrentHashMap.newKeySet();
        BatchIngestor.Listener listener = new BatchIngestor.Listener() {
            @Override
            public void onAcknowledged(long[] ids, int count, WriteResult result) {
                LongStream.of(ids)
                        .limit(count)
                        .forEach(id -> assertThat(acknowledged.add(id)).isTrue());
            }

            @Override
            public void onFailed(long[] ids, int count, GrapeException error) {
                assertThat(error.code()).isEqualTo(ErrorCode.STORAGE_FULL);
                LongStream.of(ids).limit(count).forEach(failed::add);
            }
        };
        try (GrapeClient client = GrapeClient.connect(config().maxInFlight(8).build())) {
            BatchIngestor ingestor = new BatchIngestor(client, WORDS, 10, 4, listener);
            byte[] largePayload = new byte[40 * 1024];
            for (long id = 0; id < 205; id++) {
                ingestor.add(id, new float[] {id, 1}, id % 50 == 0 ? largePayload : null);
            }
            assertThatThrownBy(() -> ingestor.add(1000, new float[2], new byte[64 * 1024]))
                    .hasMessageContaining("exceeds the maximum point size of 65536 bytes");
            ingestor.flush();
            assertThat(ingestor.acknowledged() + ingestor.failed()).isEqualTo(205);
            assertThat(ingestor.acknowledged()).isEqualTo(acknowledged.size());
            assertThat(failed).isNotEmpty().doesNotContainAnyElementsOf(acknowledged);
            assertThatThrownBy(ingestor::close).hasMessageContaining(failed.size() + " of 205 points");
        }
    }

    @Test
    void ipcClientsConnectOverSharedMemory() {
        startNodes(1);
        cluster.script = FakeNode::acknowledge;
        ClientConfig ipc = ClientConfig.builder()
                .ipc(driver.directory())
                .pinnedEndpoint("ipc")
                .build();
        try (GrapeClient client = GrapeClient.connect(ipc);
                GrapeClient other = GrapeClient.connect(ipc)) {
            assertThat(client.bulk().upsert(WORDS, batch(1)).position().index()).isEqualTo(1);
            assertThat(other.bulk().upsert(WORDS, batch(2)).position().index()).isEqualTo(1);
        }
    }

    @Test
    void callbacksCompleteOnceAndReturnFalseWhenSlotsAreExhausted() {
        startNodes(1);
        List<Request> pending = new CopyOnWriteArrayList<>();
        cluster.script = (node, request) -> {
            switch (request.templateId()) {
                case SearchDecoder.TEMPLATE_ID ->
                    node.reply(
                            request,
                            ReplyFrames.search(
                                    request.sessionId(), request.correlationId(), new long[] {4, 9}, new float[] {
                                        0.9f, 0.5f
                                    }));
                case GetDecoder.TEMPLATE_ID ->
                    node.reply(
                            request,
                            ReplyFrames.get(request.sessionId(), request.correlationId(), new long[] {3, 4}, 2));
                case DeleteDecoder.TEMPLATE_ID -> node.reject(request, ErrorCode.UNKNOWN_COLLECTION, -1, -1);
                default -> pending.add(request);
            }
        };
        try (GrapeClient client = GrapeClient.connect(config().maxInFlight(2).build())) {
            CallbackClient callbacks = client.callbacks(Duration.ofSeconds(20));
            RecordingCallback recorder = new RecordingCallback();
            assertThat(callbacks.search(WORDS, new float[] {1, 0}, 2, Consistency.LOCAL, recorder))
                    .isTrue();
            Wait.until("hits", () -> recorder.lines.size() == 1);
            assertThat(callbacks.get(WORDS, new long[] {3, 4}, true, Consistency.LINEARIZABLE, recorder))
                    .isTrue();
            Wait.until("points", () -> recorder.lines.size() == 2);
            assertThat(callbacks.delete(WORDS, new long[] {1}, recorder)).isTrue();
            Wait.until("rejection", () -> recorder.lines.size() == 3);
            assertThat(callbacks.upsert(WORDS, batch(1), recorder)).isTrue();
            assertThat(callbacks.upsert(WORDS, batch(2), recorder)).isTrue();
            assertThat(callbacks.upsert(WORDS, batch(3), recorder)).isFalse();
            assertThat(callbacks.search(WORDS, new float[2], 1, Consistency.LOCAL, recorder))
                    .isFalse();
            assertThat(callbacks.get(WORDS, new long[1], false, Consistency.LOCAL, recorder))
                    .isFalse();
            assertThat(callbacks.delete(WORDS, new long[1], recorder)).isFalse();
            Wait.until("both writes have arrived", () -> pending.size() == 2);
            pending.forEach(nodes.get(0)::acknowledge);
            Wait.until("both outcomes", () -> recorder.lines.size() == 5);
            // The rejected delete used sequence 1.
            assertThat(recorder.lines)
                    .containsExactly(
                            "hits 41 of 1000: 4@0.9v1 9@0.5v2",
                            "points 42: 3=absent 4=40[4.0, 4.0]+1",
                            "UNKNOWN_COLLECTION rejected: UNKNOWN_COLLECTION",
                            "written 2",
                            "written 3");
        }
    }

    @Test
    void conditionalWritesCarryTheirExpectedVersions() {
        startNodes(1);
        cluster.script = (node, request) -> node.reject(request, ErrorCode.VERSION_MISMATCH, -1, -1);
        PointBatch batch =
                batch(1).ifVersion(17).add(2, new float[2]).ifAbsent().add(3, new float[2]);
        long[] ids = {4, 5};
        long[] versions = {18, PointBatch.ANY_VERSION};
        try (GrapeClient client = GrapeClient.connect(config().build())) {
            assertMismatch(() -> client.bulk().upsert(WORDS, batch));
            assertMismatch(() -> FutureReply.await(client.bulk().upsertAsync(WORDS, batch)));
            CallbackClient callbacks = client.callbacks(Duration.ofSeconds(20));
            RecordingCallback recorder = new RecordingCallback();
            assertThat(callbacks.upsert(WORDS, batch, recorder)).isTrue();
            assertThat(callbacks.deleteIf(WORDS, ids, versions, recorder)).isTrue();
            Wait.until("both outcomes", () -> recorder.lines.size() == 2);
            assertThat(recorder.lines).containsOnly("VERSION_MISMATCH rejected: VERSION_MISMATCH");
            assertThatThrownBy(() -> callbacks.deleteIf(WORDS, ids, new long[1], recorder))
                    .hasMessageContaining("1 versions");
            assertThatThrownBy(() -> batch(1).ifVersion(-2)).hasMessageContaining("invalid expected version -2");
        }
        assertThat(cluster.writes())
                .extracting(GrapeClientStylesScenario::expectedVersions)
                .containsExactlyInAnyOrder(
                        List.of(17L, -1L, PointBatch.ANY_VERSION),
                        List.of(17L, -1L, PointBatch.ANY_VERSION),
                        List.of(17L, -1L, PointBatch.ANY_VERSION),
                        List.of(18L, PointBatch.ANY_VERSION));
    }

    private static void assertMismatch(ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        GrapeException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.VERSION_MISMATCH));
    }

    private static List<Long> expectedVersions(Request request) {
        List<Long> versions = new ArrayList<>();
        if (request.templateId() == DeleteDecoder.TEMPLATE_ID) {
            new DeleteDecoder()
                    .wrapAndApplyHeader(request.buffer(), 0, new MessageHeaderDecoder())
                    .points()
                    .forEach(point -> versions.add(point.expectedVersion()));
        } else {
            new UpsertDecoder()
                    .wrapAndApplyHeader(request.buffer(), 0, new MessageHeaderDecoder())
                    .points()
                    .forEach(point -> versions.add(point.expectedVersion()));
        }
        return versions;
    }

    @Test
    void closeFailsInFlightRequestsAndClosesSession() {
        startNodes(1);
        GrapeClient client = GrapeClient.connect(config().build());
        CompletableFuture<WriteResult> write = client.bulk().upsertAsync(WORDS, batch(1));
        Wait.until("the write has arrived", () -> !cluster.writes().isEmpty());
        client.close();
        client.close();
        assertThatThrownBy(() -> FutureReply.await(write))
                .isInstanceOfSatisfying(
                        GrapeException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.CLIENT_CLOSED));
        assertThatThrownBy(() -> client.bulk().upsertAsync(WORDS, batch(1))).hasMessageContaining("closed");
        Wait.until("the node has received the session close", () -> cluster.hasReceivedSessionClose);
    }

    @Test
    void blockingCallOnPollingThreadIsRejected() {
        startNodes(1);
        // Withhold the reply until the stage is attached. Otherwise the stage would run on the test thread.
        AtomicBoolean isChained = new AtomicBoolean();
        cluster.script = (node, request) -> {
            if (isChained.get()) {
                node.acknowledge(request);
            }
        };
        try (GrapeClient client = GrapeClient.connect(config().build())) {
            CompletableFuture<WriteResult> chained = client.bulk()
                    .upsertAsync(WORDS, batch(1))
                    .thenApply(first -> client.bulk().upsert(WORDS, batch(2)));
            isChained.set(true);
            assertThatThrownBy(chained::join).hasRootCauseInstanceOf(IllegalStateException.class);
            CompletableFuture<WriteResult> composed = client.bulk()
                    .upsertAsync(WORDS, batch(1))
                    .thenCompose(first -> client.bulk().upsertAsync(WORDS, batch(2)));
            assertThat(composed.join().position().index()).isEqualTo(3);
        }
    }

    @Test
    void adminCallOnPollingThreadIsRejected() {
        startNodes(1);
        AtomicBoolean isChained = new AtomicBoolean();
        cluster.script = (node, request) -> {
            if (isChained.get()) {
                node.acknowledge(request);
            }
        };
        try (GrapeClient client = GrapeClient.connect(config().build())) {
            ClusterAdmin admin = client.admin();
            CompletableFuture<Void> checked = client.bulk()
                    .upsertAsync(WORDS, batch(1))
                    .thenRun(() -> {
                        assertThatThrownBy(admin::placement).isInstanceOf(IllegalStateException.class);
                        assertThatThrownBy(() -> admin.drain(1)).isInstanceOf(IllegalStateException.class);
                    });
            isChained.set(true);
            assertThat(checked).succeedsWithin(Duration.ofSeconds(10));
        }
    }

    @Test
    void connectReportsAuthenticationFailureAndTimeout() {
        startNodes(1);
        nodes.get(0).reject(ErrorCode.AUTHENTICATION_FAILED);
        assertThatThrownBy(() -> GrapeClient.connect(config().build()))
                .isInstanceOfSatisfying(
                        GrapeException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.AUTHENTICATION_FAILED));
        ClientConfig unreachableConfig = ClientConfig.builder()
                .endpoint(TestEndpoints.freeEndpoint())
                .aeronDirectory(driver.directory())
                .connectTimeout(Duration.ofMillis(200))
                .build();
        assertThatThrownBy(() -> GrapeClient.connect(unreachableConfig))
                .isInstanceOfSatisfying(
                        GrapeException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.TIMED_OUT))
                .hasMessageContaining(unreachableConfig.endpoints().get(0));
    }

    @Test
    void invalidRequestsAreRejectedBeforeSending() {
        startNodes(1);
        try (GrapeClient client = GrapeClient.connect(config().build())) {
            assertThatThrownBy(() -> client.bulk().upsert(WORDS, new PointBatch(2)))
                    .hasMessageContaining("no point");
            assertThatThrownBy(() -> client.bulk().upsert(WORDS, new PointBatch(3).add(1, new float[3])))
                    .hasMessageContaining("has 3 dimensions");
            assertThatThrownBy(() -> client.bulk()
                            .sequenced()
                            .upsertAsync(WORDS, batch(LongStream.range(0, 101).toArray()), 1))
                    .hasMessageContaining("the maximum is 100");
            assertThatThrownBy(() ->
                            client.bulk().upsert(WORDS, new PointBatch(2).add(1, new float[2], new byte[70_000])))
                    .hasMessageContaining("the maximum is 65536");
            assertThatThrownBy(() -> delete(client)).hasMessageContaining("at least one id");
            assertThatThrownBy(() -> client.bulk().sequenced().deleteAsync(WORDS, new long[70_000], 1))
                    .hasMessageContaining("70000 points");
            assertThatThrownBy(() -> search(client, new float[3], 1, Consistency.LOCAL))
                    .hasMessageContaining("query has 3");
        }
        assertThat(cluster.writes()).isEmpty();
    }
}
