package io.grape.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.client.GroupFrames.QueryResult;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.DeleteDecoder;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.GetDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.RenameCollectionDecoder;
import io.grape.codecs.sbe.SearchBatchDecoder;
import io.grape.codecs.sbe.UpsertDecoder;
import io.grape.model.filter.Filter;
import io.grape.platform.testing.Wait;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Tests {@link GroupCallbacks}, sequenced writes, cancellation and UUID ids against a scripted node. */
class GroupCallbacksScenario extends ClientFixture {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final List<String> outcomes = new CopyOnWriteArrayList<>();
    private final AtomicBoolean isCancelled = new AtomicBoolean();

    private GrapeClient connect(int groups) {
        cluster.groups = groups;
        startNodes(1);
        return GrapeClient.connect(configWithoutResends().build());
    }

    private <C> ReplyCallback<C> recordingCallback(Function<C, String> formatter) {
        return new ReplyCallback<>() {
            @Override
            public void onReply(C reply) {
                outcomes.add(formatter.apply(reply));
            }

            @Override
            public void onError(ErrorCode code, String message) {
                outcomes.add(code + " " + message);
            }

            @Override
            public boolean isCancelled() {
                return isCancelled.get();
            }
        };
    }

    private void awaitOutcomes(int expectedCount) {
        Wait.until(expectedCount + " outcomes", () -> outcomes.size() == expectedCount);
    }

    @Test
    void callbacksReceiveBatchResultsAndErrors() {
        cluster.script = (node, request) -> {
            node.reply(
                    request,
                    GroupFrames.searchBatch(
                            request,
                            2,
                            new QueryResult(9, true, 0, new long[] {4, 5}, new float[] {0.9f, 0.8f}),
                            new QueryResult(7, false, 64, new long[] {}, new float[] {}),
                            new QueryResult(8, false, 64, new long[] {6}, new float[] {0.7f})));
        };
        try (GrapeClient client = connect(2)) {
            GroupCallbacks second = client.callbacks(TIMEOUT).group(WORDS, 2);
            float[][] queries = {{1, 2}, {3, 4}, {5, 6}};
            SearchOptions options = SearchOptions.DEFAULT.withEf(64);
            assertThat(second.searchBatch(
                            queries,
                            2,
                            options,
                            Consistency.LOCAL,
                            recordingCallback(GroupCallbacksScenario::formatHits)))
                    .isTrue();
            awaitOutcomes(1);
            assertThat(second.searchBatch(queries, 2, options, Consistency.LOCAL, recordingCallback(batch -> {
                        batch.nextQuery();
                        batch.nextQuery();
                        batch.nextQuery();
                        return batch.nextHit() + " " + batch.id();
                    })))
                    .isTrue();
            awaitOutcomes(2);
            cluster.script = (node, request) -> node.reject(request, ErrorCode.UNKNOWN_COLLECTION, -1, -1);
            second.changes(1, recordingCallback(page -> "unexpected"));
            awaitOutcomes(3);
            cluster.script = FakeNode::acknowledge;
            second.changes(1, recordingCallback(page -> "unexpected"));
            awaitOutcomes(4);
            assertThatThrownBy(() -> second.searchBatch(
                            new float[][] {{1}},
                            2,
                            options,
                            Consistency.LOCAL,
                            recordingCallback(batch -> "unexpected")))
                    .isInstanceOf(GrapeException.class);
            assertThat(client.inFlight()).isZero();
        }
        assertThat(outcomes.get(0)).isEqualTo("9 true: 4@0.9v40 5@0.8v50; 7 false:; 8 false: 6@0.7v60; group 2 at 62");
        assertThat(outcomes.get(1)).isEqualTo("true 6");
        assertThat(outcomes.get(2)).startsWith("UNKNOWN_COLLECTION");
        assertThat(outcomes.get(3)).startsWith("INTERNAL").contains("unexpected reply template");
        assertBatchRequestCarriesOptions();
    }

    private void assertBatchRequestCarriesOptions() {
        SearchBatchDecoder sent = new SearchBatchDecoder()
                .wrapAndApplyHeader(cluster.requests.get(0).buffer(), 0, new MessageHeaderDecoder());
        assertThat(sent.ef()).isEqualTo(64);
        assertThat(sent.groupId()).isEqualTo(2);
        assertThat(sent.vectorsLength()).isEqualTo(24);
    }

    private static String formatHits(BatchHitCursor batch) {
        StringBuilder line = new StringBuilder();
        while (batch.nextQuery()) {
            line.append(batch.scanned()).append(' ').append(batch.exact()).append(':');
            while (batch.nextHit()) {
                line.append(' ').append(batch.id() + batch.idHigh()).append('@').append(batch.score());
                line.append('v').append(batch.version());
            }
            line.append("; ");
        }
        return line + "group " + batch.groupId() + " at " + batch.index();
    }

    @Test
    void callbacksReceiveChangesAndRenameResult() {
        cluster.script = (node, request) -> {
            if (request.templateId() == RenameCollectionDecoder.TEMPLATE_ID) {
                node.acknowledge(request);
            } else {
                node.reply(request, GroupFrames.changes(request, 20, 21, 10, ChangeFeedScenario.writes()));
            }
        };
        RecordingCallback renameCallback = new RecordingCallback();
        try (GrapeClient client = connect(1)) {
            GroupCallbacks group = client.callbacks(TIMEOUT).group(WORDS, 1);
            group.changes(10, recordingCallback(changes -> {
                StringBuilder line = new StringBuilder();
                while (changes.next()) {
                    line.append(changes.changeIndex()).append('=').append(changes.templateId());
                    line.append(changes.length() > 8 && changes.offset() > 0 ? " " : "?");
                }
                return line + "then " + changes.nextIndex() + " of " + changes.groupId() + " at " + changes.index();
            }));
            awaitOutcomes(1);
            assertThat(group.rename("names", renameCallback)).isTrue();
            Wait.until("the rename", () -> renameCallback.lines.size() == 1);
        }
        assertThat(outcomes).containsExactly("10=20 12=22 14=23 16=136 18=21 then 21 of 1 at 20");
        assertThat(renameCallback.lines.getFirst()).startsWith("written ");
    }

    @Test
    void cancelledRequestReleasesSlotWithoutInvokingCallback() {
        cluster.script = (node, request) -> {};
        try (GrapeClient client = connect(2)) {
            GroupCallbacks first = client.callbacks(TIMEOUT).group(WORDS, 1);
            first.changes(1, recordingCallback(page -> "unexpected"));
            CompletableFuture<CountResult> future = client.on(WORDS).countAsync(Filter.all());
            CompletableFuture<SearchResult> search =
                    client.searchAsync(WORDS, new float[] {1, 2}, 3, Consistency.LOCAL);
            Wait.until("all requests have been sent", () -> cluster.requests.size() == 5);
            assertThat(client.inFlight()).isEqualTo(5);
            isCancelled.set(true);
            future.cancel(false);
            search.cancel(false);
            Wait.until("all slots have been released", () -> client.inFlight() == 0);

            // A write that has been sent may still be applied, so it holds its slot until the outcome is known.
            long id = GroupFrames.idsOf(WORDS.id(), 1, 1)[0];
            CompletableFuture<WriteResult> write = client.upsertAsync(WORDS, batch(id));
            Wait.until("the write is sent", () -> !cluster.writes().isEmpty());
            write.cancel(false);
            nodes.getFirst().acknowledge(cluster.writes().getFirst());
            Wait.until("the write has completed", () -> client.inFlight() == 0);
        }
        assertThat(outcomes).isEmpty();
    }

    @Test
    void sequencedWritesReuseSequencesAfterRestart() {
        cluster.script = FakeNode::acknowledge;
        cluster.groups = 2;
        startNodes(1);
        long[] group1Ids = GroupFrames.idsOf(WORDS.id(), 1, 2);
        long[] group2Ids = GroupFrames.idsOf(WORDS.id(), 2, 2);
        for (int run = 0; run < 2; run++) {
            try (GrapeClient client =
                    GrapeClient.connect(configWithoutResends().clientId(4711).build())) {
                client.acknowledgeThrough(4);
                SequencedWrites writes = client.sequenced();
                assertThat(writes.table().groupOf(writes.table().shardOf(WORDS.id(), 0, group2Ids[0])))
                        .isEqualTo(2);
                List<CompletableFuture<WriteResult>> futures = new ArrayList<>();
                futures.add(writes.upsertAsync(WORDS, batch(group1Ids), 5));
                futures.add(writes.upsertAsync(WORDS, batch(group2Ids), 8));
                futures.add(writes.deleteAsync(WORDS, group2Ids, 1_028));
                futures.forEach(CompletableFuture::join);
                assertThatThrownBy(() -> writes.upsertAsync(WORDS, batch(group1Ids[0], group2Ids[0]), 1_029))
                        .isInstanceOfSatisfying(
                                GrapeException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_OWNER));
                assertThat(failureOf(writes.upsertAsync(WORDS, batch(group1Ids), 1_028)))
                        .isEqualTo(ErrorCode.SEQUENCE_OUT_OF_WINDOW);
                assertThat(failureOf(writes.upsertAsync(WORDS, batch(group1Ids), 1_029)))
                        .as("more than 1,024 above the acknowledged sequence")
                        .isEqualTo(ErrorCode.SEQUENCE_OUT_OF_WINDOW);
                assertThat(client.lastSequence()).isEqualTo(1_028);
                assertThat(client.inFlight()).isZero();
            }
        }
        assertThat(cluster.writes()).hasSize(6).allSatisfy(write -> {
            assertThat(write.clientId()).isEqualTo(4711);
            assertThat(write.acknowledgedThrough()).isEqualTo(4);
        });
        assertThat(cluster.writes()).extracting(Request::sequence).containsExactly(5L, 8L, 1_028L, 5L, 8L, 1_028L);
        assertThat(cluster.writes())
                .extracting(Request::templateId)
                .startsWith(UpsertDecoder.TEMPLATE_ID, UpsertDecoder.TEMPLATE_ID, DeleteDecoder.TEMPLATE_ID);
    }

    private static ErrorCode failureOf(CompletableFuture<?> future) {
        return future.handle((result, failure) -> failure instanceof GrapeException error ? error.code() : ErrorCode.OK)
                .join();
    }

    @Test
    void getsAndDeletesPointsByUuid() {
        UUID id = UUID.fromString("6b1f8a0e-3c1d-4f53-9d61-5d0e8f3a9c22");
        cluster.script = (node, request) -> {
            if (request.templateId() == GetDecoder.TEMPLATE_ID) {
                node.reply(request, GroupFrames.page(request, 1, 1));
            } else {
                node.acknowledge(request);
            }
        };
        try (GrapeClient client = connect(1)) {
            assertThat(client.on(WORDS)
                            .get(PointIds.of(id), false, Consistency.LOCAL)
                            .points())
                    .hasSize(1);
            assertThat(client.on(WORDS).delete(PointIds.of(id)).changed()).isOne();
            assertThatThrownBy(() -> client.on(WORDS).delete(PointIds.of(new UUID[0])))
                    .isInstanceOf(GrapeException.class);
        }
        GetDecoder get =
                new GetDecoder().wrapAndApplyHeader(cluster.requests.get(0).buffer(), 0, new MessageHeaderDecoder());
        assertThat(get.points().next().id().high()).isEqualTo(id.getMostSignificantBits());
        DeleteDecoder delete =
                new DeleteDecoder().wrapAndApplyHeader(cluster.requests.get(1).buffer(), 0, new MessageHeaderDecoder());
        assertThat(delete.points().next().id().low()).isEqualTo(id.getLeastSignificantBits());
    }
}
