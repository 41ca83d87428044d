package io.grape.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.client.GroupFrames.Found;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.DeleteDecoder;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.GetDecoder;
import io.grape.codecs.sbe.IdFilter;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.RenameCollectionDecoder;
import io.grape.codecs.sbe.ScrollDecoder;
import io.grape.codecs.sbe.SearchBatchDecoder;
import io.grape.codecs.sbe.UpsertDecoder;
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

    private final List<String> heard = new CopyOnWriteArrayList<>();
    private final AtomicBoolean isCancelled = new AtomicBoolean();

    private GrapeClient connect(int groups) {
        cluster.groups = groups;
        startNodes(1);
        return GrapeClient.connect(patient().build());
    }

    private <C> ReplyCallback<C> writing(Function<C, String> line) {
        return new ReplyCallback<>() {
            @Override
            public void onReply(C reply) {
                heard.add(line.apply(reply));
            }

            @Override
            public void onError(ErrorCode code, String text) {
                heard.add(code + " " + text);
            }

            @Override
            public boolean isCancelled() {
                return isCancelled.get();
            }
        };
    }

    private void await(int lines) {
        Polling.until(lines + " outcomes", () -> heard.size() == lines);
    }

    @Test
    void countsSearchesAndRefusalsReachTheirCallbacks() {
        cluster.script = (node, request) -> {
            if (request.templateId() == SearchBatchDecoder.TEMPLATE_ID) {
                node.reply(
                        request,
                        GroupFrames.searchBatch(
                                request,
                                2,
                                new Found(9, true, 0, new long[] {4, 5}, new float[] {0.9f, 0.8f}),
                                new Found(7, false, 64, new long[] {}, new float[] {}),
                                new Found(8, false, 64, new long[] {6}, new float[] {0.7f})));
            } else {
                node.reply(request, GroupFrames.count(request, 2, 11, 300));
            }
        };
        try (GrapeClient client = connect(2)) {
            GroupCallbacks second = client.callbacks(TIMEOUT).group(WORDS, 2);
            assertThat(second.count(
                            Consistency.atLeast(new Position(2, 5)),
                            writing(count -> count.points() + " in " + count.groupId() + " at " + count.index())))
                    .isTrue();
            await(1);
            float[][] queries = {{1, 2}, {3, 4}, {5, 6}};
            SearchOptions options = SearchOptions.DEFAULT.withEf(64).denying(PointIds.of(new UUID(1, 2)));
            assertThat(second.searchBatch(
                            queries, 2, options, Consistency.LOCAL, writing(GroupCallbacksScenario::hits)))
                    .isTrue();
            await(2);
            assertThat(second.searchBatch(queries, 2, options, Consistency.LOCAL, writing(batch -> {
                        batch.nextQuery();
                        batch.nextQuery();
                        batch.nextQuery();
                        return batch.nextHit() + " " + batch.id();
                    })))
                    .isTrue();
            await(3);
            cluster.script = (node, request) -> node.refuse(request, ErrorCode.UNKNOWN_COLLECTION, -1, -1);
            second.count(Consistency.LOCAL, writing(count -> "unexpected"));
            await(4);
            cluster.script = FakeNode::acknowledge;
            second.count(Consistency.LOCAL, writing(count -> "unexpected"));
            await(5);
            assertThatThrownBy(() -> second.searchBatch(
                            new float[][] {{1}}, 2, options, Consistency.LOCAL, writing(batch -> "unexpected")))
                    .isInstanceOf(GrapeException.class);
            assertThat(client.inFlight()).isZero();
        }
        assertThat(heard.get(0)).isEqualTo("300 in 2 at 11");
        assertThat(heard.get(1)).isEqualTo("9 true: 4@0.9v40 5@0.8v50; 7 false:; 8 false: 6@0.7v60; group 2 at 62");
        assertThat(heard.get(2)).isEqualTo("true 6");
        assertThat(heard.get(3)).startsWith("UNKNOWN_COLLECTION");
        assertThat(heard.get(4)).startsWith("INTERNAL").contains("unexpected reply template");
        SearchBatchDecoder sent = new SearchBatchDecoder()
                .wrapAndApplyHeader(cluster.requests.get(1).buffer(), 0, new MessageHeaderDecoder());
        assertThat(sent.ef()).isEqualTo(64);
        assertThat(sent.filter()).isEqualTo(IdFilter.DENY);
        assertThat(sent.groupId()).isEqualTo(2);
        assertThat(sent.vectorsLength()).isEqualTo(24);
        sent.skipVectors();
        assertThat(sent.filterIdsLength()).isEqualTo(16);
    }

    private static String hits(BatchHitCursor batch) {
        StringBuilder line = new StringBuilder();
        while (batch.nextQuery()) {
            line.append(batch.scanned()).append(' ').append(batch.exact()).append(':');
            while (batch.nextHit()) {
                line.append(' ').append(batch.id() + batch.idMost()).append('@').append(batch.score());
                line.append('v').append(batch.version());
            }
            line.append("; ");
        }
        return line + "group " + batch.groupId() + " at " + batch.index();
    }

    @Test
    void aScrollGoesFromPageToPageByItsPlace() {
        cluster.script = (node, request) -> {
            ScrollDecoder scroll =
                    new ScrollDecoder().wrapAndApplyHeader(request.buffer(), 0, new MessageHeaderDecoder());
            boolean isFirst = scroll.fromStart() == BooleanType.TRUE;
            node.reply(
                    request,
                    isFirst
                            ? GroupFrames.page(request, 1, 901, true, 3, 5)
                            : GroupFrames.page(
                                    request, 1, 901, false, scroll.after().least() + 1));
        };
        try (GrapeClient client = connect(2)) {
            GroupCallbacks first = client.callbacks(TIMEOUT).group(WORDS, 1);
            ScrollPlace place = new ScrollPlace();
            GroupCallbacks.ScrollCallback callback = new GroupCallbacks.ScrollCallback() {
                @Override
                protected void onPage(PointCursor page) {
                    StringBuilder line = new StringBuilder();
                    while (page.next()) {
                        line.append(page.id()).append(' ');
                    }
                    heard.add(line.append(place.isAtEnd()).toString());
                }

                @Override
                public void onError(ErrorCode code, String text) {
                    heard.add(code + " " + text);
                }
            };
            assertThat(first.scroll(place, 2, false, Consistency.LINEARIZABLE, callback))
                    .isTrue();
            await(1);
            first.scroll(place, 2, false, Consistency.LINEARIZABLE, callback);
            await(2);
            first.scroll(place.reset(), 2, false, Consistency.LINEARIZABLE, callback);
            await(3);
        }
        assertThat(heard).containsExactly("3 5 false", "6 true", "3 5 false");
        ScrollDecoder second =
                new ScrollDecoder().wrapAndApplyHeader(cluster.requests.get(1).buffer(), 0, new MessageHeaderDecoder());
        assertThat(second.moment()).isEqualTo(901);
        assertThat(second.minPosition()).isEqualTo(51);
        assertThat(second.consistency()).isEqualTo(io.grape.codecs.sbe.Consistency.AT_LEAST_POSITION);
    }

    @Test
    void changesAreWalkedWhereTheyLieAndARenameIsAWrite() {
        cluster.script = (node, request) -> {
            if (request.templateId() == RenameCollectionDecoder.TEMPLATE_ID) {
                node.acknowledge(request);
            } else {
                node.reply(request, GroupFrames.changes(request, 20, 21, 10, ChangeFeedScenario.writes()));
            }
        };
        Heard renamed = new Heard();
        try (GrapeClient client = connect(1)) {
            GroupCallbacks only = client.callbacks(TIMEOUT).group(WORDS, 1);
            only.changes(10, writing(changes -> {
                StringBuilder line = new StringBuilder();
                while (changes.next()) {
                    line.append(changes.changeIndex()).append('=').append(changes.templateId());
                    line.append(changes.length() > 8 && changes.offset() > 0 ? " " : "?");
                }
                return line + "then " + changes.nextIndex() + " of " + changes.groupId() + " at " + changes.index();
            }));
            await(1);
            assertThat(only.rename("names", renamed)).isTrue();
            Polling.until("the rename", () -> renamed.lines.size() == 1);
        }
        assertThat(heard).containsExactly("10=20 12=22 14=23 16=136 18=21 then 21 of 1 at 20");
        assertThat(renamed.lines.getFirst()).startsWith("written ");
    }

    @Test
    void whatNobodyWaitsForGivesItsPlaceBackAndIsNotHeard() {
        cluster.script = (node, request) -> {};
        try (GrapeClient client = connect(2)) {
            GroupCallbacks first = client.callbacks(TIMEOUT).group(WORDS, 1);
            first.count(Consistency.LOCAL, writing(count -> "unexpected"));
            CompletableFuture<CountResult> future = client.on(WORDS).countAsync(Consistency.LOCAL);
            CompletableFuture<SearchResult> search =
                    client.searchAsync(WORDS, new float[] {1, 2}, 3, Consistency.LOCAL);
            Polling.until("all requests have been sent", () -> cluster.requests.size() == 5);
            assertThat(client.inFlight()).isEqualTo(5);
            isCancelled.set(true);
            future.cancel(false);
            search.cancel(false);
            Polling.until("all slots have been released", () -> client.inFlight() == 0);

            // A write that has been sent may still be applied, so it holds its slot until the outcome is known.
            long id = GroupFrames.idsOf(WORDS.id(), 1, 1)[0];
            CompletableFuture<WriteResult> write = client.upsertAsync(WORDS, batch(id));
            Polling.until("the write is sent", () -> !cluster.writes().isEmpty());
            write.cancel(false);
            cluster.script = FakeNode::acknowledge;
            Polling.until("the write has completed", () -> client.inFlight() == 0);
        }
        assertThat(heard).isEmpty();
    }

    @Test
    void aProgramGivesAWriteTheSameSequenceAgainAfterItsRestart() {
        cluster.script = FakeNode::acknowledge;
        cluster.groups = 2;
        startNodes(1);
        long[] ofOne = GroupFrames.idsOf(WORDS.id(), 1, 2);
        long[] ofTwo = GroupFrames.idsOf(WORDS.id(), 2, 2);
        for (int life = 0; life < 2; life++) {
            try (GrapeClient client =
                    GrapeClient.connect(patient().clientId(4711).build())) {
                client.acknowledgeThrough(4);
                SequencedWrites writes = client.sequenced();
                assertThat(writes.table().groupOf(writes.table().shardOf(WORDS.id(), 0, ofTwo[0])))
                        .isEqualTo(2);
                List<CompletableFuture<WriteResult>> all = new ArrayList<>();
                all.add(writes.upsertAsync(WORDS, batch(ofOne), 5));
                all.add(writes.upsertAsync(WORDS, batch(ofTwo), 8));
                all.add(writes.deleteAsync(WORDS, ofTwo, 1_028));
                all.forEach(CompletableFuture::join);
                assertThatThrownBy(() -> writes.upsertAsync(WORDS, batch(ofOne[0], ofTwo[0]), 1_029))
                        .isInstanceOfSatisfying(
                                GrapeException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_OWNER));
                assertThat(failureOf(writes.upsertAsync(WORDS, batch(ofOne), 1_028)))
                        .isEqualTo(ErrorCode.SEQUENCE_OUT_OF_WINDOW);
                assertThat(failureOf(writes.upsertAsync(WORDS, batch(ofOne), 1_029)))
                        .as("more than 1,024 above the acknowledged sequence")
                        .isEqualTo(ErrorCode.SEQUENCE_OUT_OF_WINDOW);
                assertThat(client.lastSequence()).isEqualTo(1_028);
                assertThat(client.inFlight()).isZero();
            }
        }
        assertThat(cluster.writes()).hasSize(6).allSatisfy(each -> {
            assertThat(each.clientId()).isEqualTo(4711);
            assertThat(each.acknowledgedThrough()).isEqualTo(4);
        });
        assertThat(cluster.writes()).extracting(Request::sequence).containsExactly(5L, 8L, 1_028L, 5L, 8L, 1_028L);
        assertThat(cluster.writes())
                .extracting(Request::templateId)
                .startsWith(UpsertDecoder.TEMPLATE_ID, UpsertDecoder.TEMPLATE_ID, DeleteDecoder.TEMPLATE_ID);
    }

    private static ErrorCode failureOf(CompletableFuture<?> future) {
        return future.handle(
                        (done, failure) -> failure instanceof GrapeException refused ? refused.code() : ErrorCode.OK)
                .join();
    }

    @Test
    void pointsAreReadAndRemovedByUuid() {
        UUID id = UUID.fromString("6b1f8a0e-3c1d-4f53-9d61-5d0e8f3a9c22");
        cluster.script = (node, request) -> {
            if (request.templateId() == GetDecoder.TEMPLATE_ID) {
                node.reply(request, GroupFrames.page(request, 1, 0, false, 1));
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
        assertThat(get.points().next().id().most()).isEqualTo(id.getMostSignificantBits());
        DeleteDecoder delete =
                new DeleteDecoder().wrapAndApplyHeader(cluster.requests.get(1).buffer(), 0, new MessageHeaderDecoder());
        assertThat(delete.points().next().id().least()).isEqualTo(id.getLeastSignificantBits());
    }
}
