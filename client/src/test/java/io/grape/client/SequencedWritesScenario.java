package io.grape.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.client.callback.GetCallback;
import io.grape.client.callback.PointCursor;
import io.grape.client.collection.Consistency;
import io.grape.client.collection.CountResult;
import io.grape.client.collection.WriteResult;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.DeleteDecoder;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.UpsertDecoder;
import io.grape.model.filter.Filter;
import io.grape.model.query.QueryRequest;
import io.grape.platform.testing.Wait;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** Tests sequenced writes and cancellation against a scripted node. */
class SequencedWritesScenario extends ClientFixture {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final List<String> outcomes = new CopyOnWriteArrayList<>();
    private final AtomicBoolean isCancelled = new AtomicBoolean();

    private GrapeClient connect(int groups) {
        cluster.groups = groups;
        startNodes(1);
        return GrapeClient.connect(configWithoutResends().build());
    }

    private GetCallback recordingCallback() {
        return new GetCallback() {
            @Override
            public void onPoints(PointCursor points) {
                outcomes.add("points");
            }

            @Override
            public void onError(GrapeException error) {
                outcomes.add(error.code() + " " + error.getMessage());
            }

            @Override
            public boolean isCancelled() {
                return isCancelled.get();
            }
        };
    }

    @Test
    void cancelledRequestReleasesSlotWithoutInvokingCallback() {
        cluster.script = (node, request) -> {};
        try (GrapeClient client = connect(2)) {
            client.callbacks(TIMEOUT).get(WORDS, new long[] {1}, false, Consistency.LOCAL, recordingCallback());
            CompletableFuture<CountResult> future = client.collection(WORDS).countAsync(Filter.all());
            var search = client.collection(WORDS).queryAsync(QueryRequest.nearest(1, 2));
            Wait.until("all requests have been sent", () -> cluster.requests.size() == 5);
            assertThat(client.inFlight()).isEqualTo(5);
            isCancelled.set(true);
            future.cancel(false);
            search.cancel(false);
            Wait.until("all slots have been released", () -> client.inFlight() == 0);

            // A write that has been sent may still be applied, so it holds its slot until the outcome is known.
            long id = GroupFrames.idsOf(WORDS.id(), 1, 1)[0];
            CompletableFuture<WriteResult> write = client.bulk().upsertAsync(WORDS, batch(id));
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
                client.bulk().sequenced().acknowledgeThrough(4);
                SequencedWrites writes = client.bulk().sequenced();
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
                assertThat(client.bulk().sequenced().lastSequence()).isEqualTo(1_028);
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
}
