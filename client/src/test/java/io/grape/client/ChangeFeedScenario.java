package io.grape.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.client.bulk.PointBatch;
import io.grape.client.collection.Position;
import io.grape.client.feed.Change;
import io.grape.client.feed.ChangesPage;
import io.grape.client.internal.routing.ClientRequest;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.ReadChangesDecoder;
import io.grape.model.Payloads;
import io.grape.model.PointId;
import io.grape.model.query.Hit;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Metric;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests {@link ChangeFeed} against a scripted node. */
class ChangeFeedScenario extends ClientFixture {
    /** Returns one encoded log entry for each of the five write types. */
    static List<byte[]> writes() {
        ClientRequest request = new ClientRequest();
        List<byte[]> frames = new ArrayList<>();
        PointBatch batch = new PointBatch(2)
                .add(1, new float[] {1, 2}, Payloads.toBytes(Payloads.of(Map.of("n", 78))))
                .ifVersion(12)
                .add(new UUID(3, 4), new float[] {5, 6}, null)
                .ifVersion(12)
                .add(5, new float[] {7, 8}, Payloads.toBytes(Payloads.of(Map.of("n", 9))))
                .ifVersion((1L << 44) + 12);
        frames.add(encode(request.createCollection("words", CollectionSchema.of(2, Metric.COSINE), false)));
        frames.add(encode(request.upsert(WORDS, batch, null)));
        frames.add(encode(request.delete(WORDS, new long[] {1, 9}, null)));
        frames.add(encode(request.renameCollection(WORDS, "names")));
        frames.add(encode(request.dropCollection(WORDS, false)));
        return frames;
    }

    private static byte[] encode(ClientRequest request) {
        return Arrays.copyOf(request.view().buffer().byteArray(), request.view().length());
    }

    private static ReadChangesDecoder decodeRequest(Request request) {
        return new ReadChangesDecoder().wrapAndApplyHeader(request.buffer(), 0, new MessageHeaderDecoder());
    }

    @Test
    void returnsEveryWriteTypeOnceInLogOrder() {
        startNodes(1);
        cluster.script = (node, request) -> node.reply(
                request,
                GroupFrames.changes(request, 20, 21, decodeRequest(request).fromIndex(), writes()));
        try (GrapeClient client = GrapeClient.connect(configWithoutResends().build())) {
            ChangeFeed feed = client.changes(new Position(1, 10));
            assertThat(feed.next()).isEqualTo(new Position(1, 10));
            List<Change> changes = feed.poll(Duration.ZERO);
            assertThat(feed.next()).isEqualTo(new Position(1, 21));
            assertThat(changes)
                    .extracting(Change::kind)
                    .containsExactly(
                            Change.Kind.CREATED,
                            Change.Kind.UPSERTED,
                            Change.Kind.DELETED,
                            Change.Kind.RENAMED,
                            Change.Kind.DROPPED);
            assertThat(changes).extracting(item -> item.position().index()).containsExactly(10L, 12L, 14L, 16L, 18L);
            assertThat(changes).extracting(Change::collectionId).containsExactly(-1, 7, 7, 7, 7);
            assertThat(changes).extracting(Change::name).containsExactly("words", "", "", "names", "");
            List<Hit> stored = changes.get(1).points();
            assertThat(stored)
                    .extracting(hit -> hit.id().high())
                    .containsExactly(0L, PointId.highOf(new UUID(3, 4)), 0L);
            assertThat(stored).extracting(hit -> hit.id().low()).containsExactly(1L, 4L, 5L);
            assertThat(stored).extracting(Hit::version).containsExactly(12L, 12L, (1L << 44) + 12);
            assertThat(stored.get(0).vector()).containsExactly(1, 2);
            assertThat(stored.get(1).vector()).containsExactly(5, 6);
            assertThat(stored.get(2).vector()).containsExactly(7, 8);
            assertThat(stored.get(0).payload()).isEqualTo(Payloads.of(Map.of("n", 78)));
            assertThat(stored.get(1).payload()).isEmpty();
            assertThat(stored.get(2).payload()).isEqualTo(Payloads.of(Map.of("n", 9)));
            List<Hit> removed = changes.get(2).points();
            assertThat(removed).extracting(hit -> hit.id().low()).containsExactly(1L, 9L);
            assertThat(removed).allMatch(hit -> hit.version() == 0);
        }
        ReadChangesDecoder firstRequest = decodeRequest(cluster.requests.get(0));
        assertThat(firstRequest.groupId()).isEqualTo(1);
        assertThat(firstRequest.fromIndex()).isEqualTo(10);
        assertThat(firstRequest.maxBytes()).isEqualTo(ChangeFeed.PAGE_BYTES);
    }

    @Test
    void pollSkipsEmptyPagesUntilChangeOrEndOfLog() {
        startNodes(1);
        cluster.script = (node, request) -> {
            long from = decodeRequest(request).fromIndex();
            // Entry 9 is the only change, and the log ends at index 10.
            if (from < 9) {
                node.reply(request, GroupFrames.changes(request, 10, from + 4, from, List.of()));
            } else if (from == 9) {
                node.reply(request, GroupFrames.changes(request, 10, 11, 9, writes().subList(0, 1)));
            } else {
                node.reply(request, GroupFrames.changes(request, 10, 11, 11, List.of()));
            }
        };
        try (GrapeClient client = GrapeClient.connect(configWithoutResends().build())) {
            ChangeFeed feed = client.changes(new Position(1, 1));
            assertThat(feed.poll(Duration.ZERO)).extracting(Change::name).containsExactly("words");
            assertThat(cluster.requests)
                    .extracting(item -> decodeRequest(item).fromIndex())
                    .containsExactly(1L, 5L, 9L);
            assertThat(feed.poll(Duration.ZERO)).isEmpty();
            assertThat(feed.next()).isEqualTo(new Position(1, 11));
            assertThat(feed.readAsync(new Position(1, 1)).join())
                    .isEqualTo(new ChangesPage(List.of(), new Position(1, 5), false));
            assertThat(feed.next()).isEqualTo(new Position(1, 11));
        }
    }

    @Test
    void pollWaitsForFirstChange() {
        startNodes(1);
        cluster.script = (node, request) -> {
            boolean hasChange = cluster.requests.size() == 4;
            node.reply(
                    request,
                    hasChange
                            ? GroupFrames.changes(request, 1, 2, 1, writes().subList(0, 1))
                            : GroupFrames.changes(request, 0, 1, 1, List.of()));
        };
        try (GrapeClient client = GrapeClient.connect(configWithoutResends().build())) {
            assertThat(client.changes(new Position(1, 1)).poll(Duration.ofSeconds(30)))
                    .extracting(Change::kind)
                    .containsExactly(Change.Kind.CREATED);
        }
        assertThat(cluster.requests)
                .hasSize(4)
                .allMatch(item -> decodeRequest(item).fromIndex() == 1);
    }

    @Test
    void failedPollReportsErrorAndKeepsPosition() {
        startNodes(1);
        cluster.script = (node, request) -> node.reject(request, ErrorCode.COMPACTED, -1, -1);
        try (GrapeClient client = GrapeClient.connect(configWithoutResends().build())) {
            ChangeFeed feed = client.changes(new Position(1, 3));
            assertThatThrownBy(() -> feed.poll(Duration.ZERO))
                    .isInstanceOfSatisfying(
                            GrapeException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.COMPACTED));
            cluster.script = (node, request) -> node.reply(
                    request, GroupFrames.changes(request, 3, 4, 3, List.of(GroupFrames.count(request, 1, 1, 1))));
            assertThatThrownBy(() -> feed.poll(Duration.ZERO))
                    .hasMessageContaining("unknown change template 236")
                    .isInstanceOfSatisfying(
                            GrapeException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.MALFORMED_MESSAGE));
            assertThat(feed.next()).isEqualTo(new Position(1, 3));
            assertThatThrownBy(() -> client.changes(new Position(1, 0)))
                    .hasMessageContaining("must be at least 1, but was 0")
                    .isInstanceOfSatisfying(
                            GrapeException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_CONFIGURATION));
        }
    }
}
