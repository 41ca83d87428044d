package io.grape.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Consistency;
import io.grape.client.collection.Position;
import io.grape.client.collection.WriteResult;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.CreateCollectionDecoder;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.GetDecoder;
import io.grape.codecs.sbe.ListCollectionsDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.SearchDecoder;
import io.grape.codecs.sbe.UpsertDecoder;
import io.grape.model.query.Hit;
import io.grape.model.schema.CollectionDefinition;
import io.grape.model.schema.Metric;
import io.grape.platform.testing.Wait;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests {@link GrapeClient} against scripted nodes, including leader changes and lost replies. */
class GrapeClientScenario extends ClientFixture {
    @Test
    void leaderServesWritesAndReads() {
        startNodes(1);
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
                            ReplyFrames.get(request.sessionId(), request.correlationId(), new long[] {3, 4, 6}, 2));
                case ListCollectionsDecoder.TEMPLATE_ID ->
                    node.reply(
                            request,
                            ReplyFrames.collections(request.sessionId(), request.correlationId(), Map.of(7, "words")));
                case CreateCollectionDecoder.TEMPLATE_ID ->
                    node.reply(
                            request,
                            ReplyFrames.write(
                                    request.sessionId(), request.correlationId(), request.sequence(), 7, false));
                default -> node.acknowledge(request);
            }
        };
        try (GrapeClient client = GrapeClient.connect(config().build())) {
            assertThat(client.createCollection("words", 2, Metric.COSINE).info())
                    .isEqualTo(new CollectionInfo(CollectionDefinition.of(7, "words", 2, Metric.COSINE), 5, 0, 0));
            assertThatThrownBy(() -> client.fixedCollection("absent"))
                    .hasMessageContaining("collection 'absent' does not exist");
            assertThat(client.bulk().upsert(WORDS, batch(1, 2)))
                    .isEqualTo(new WriteResult(1, 1, 0, false, List.of(new Position(0, 2))));
            assertThat(delete(client, 1, 2).position().index()).isEqualTo(3);
            Found searchResult = search(client, new float[] {1, 0}, 2, Consistency.LINEARIZABLE);
            assertThat(searchResult.hits()).containsExactly(hit(4, 0.9f, 1), hit(9, 0.5f, 2));
            assertThat(searchResult.positions()).containsExactly(new Position(1, 41));
            Fetched fetched = get(client, new long[] {3, 4, 6}, true, Consistency.LOCAL);
            assertThat(fetched.points()).extracting(Hit::version).containsExactly(-1L, 40L, 60L);
            assertThat(client.status().processId()).isEqualTo(4711);
            client.dropCollection("words");
            assertThat(client.leaderNodeId()).isEqualTo(1);
            assertThat(client.connectedNodeId()).isEqualTo(1);
            assertThat(client.memberIds()).containsExactly(1);
            assertThat(client.bulk().sequenced().lastSequence()).isEqualTo(4);
            assertThat(client.inFlight()).isZero();
        }
        assertThat(cluster.writes()).extracting(Request::sequence).containsExactly(1L, 2L, 3L, 4L);
        assertThat(cluster.writes()).extracting(Request::acknowledgedThrough).containsExactly(0L, 1L, 2L, 3L);
        UpsertDecoder upsert =
                new UpsertDecoder().wrapAndApplyHeader(cluster.writes().get(1).buffer(), 0, new MessageHeaderDecoder());
        assertThat(upsert.collectionId()).isEqualTo(7);
        assertThat(upsert.dimension()).isEqualTo(2);
        assertThat(upsert.points().count()).isEqualTo(2);
    }

    @Test
    void clientConnectedToFollowerWritesToLeader() {
        startNodes(3);
        cluster.leader = 3;
        cluster.script = FakeNode::acknowledge;
        try (GrapeClient client = GrapeClient.connect(config().build())) {
            client.bulk().upsert(WORDS, batch(1));
            assertThat(client.leaderNodeId()).isEqualTo(3);
            assertThat(client.connectedNodeId()).isEqualTo(3);
            assertThat(client.memberIds()).containsExactly(1, 2, 3);
        }
        assertThat(cluster.writes()).extracting(Request::nodeId).containsOnly(3);
    }

    @Test
    void notOwnerRejectionIsRetriedWithSameSequence() {
        startNodes(1);
        Set<Long> rejectedSequences = ConcurrentHashMap.newKeySet();
        cluster.script = (node, request) -> {
            if (rejectedSequences.add(request.sequence())) {
                node.reject(request, ErrorCode.NOT_OWNER, 0, -1);
            } else {
                node.acknowledge(request);
            }
        };
        try (GrapeClient client = GrapeClient.connect(config().build())) {
            assertThat(client.groupIds()).containsExactly(1);
            assertThat(client.bulk().upsert(WORDS, batch(1)).duplicate()).isFalse();
        }
        assertThat(cluster.writes()).hasSize(2);
        assertThat(cluster.writes()).extracting(Request::sequence).containsOnly(1L);
    }

    @Test
    void lostReplyIsRetriedWithSameSequence() {
        startNodes(1);
        Set<Long> seenSequences = ConcurrentHashMap.newKeySet();
        cluster.script = (node, request) -> {
            if (!seenSequences.add(request.sequence())) {
                node.reply(
                        request,
                        ReplyFrames.write(request.sessionId(), request.correlationId(), request.sequence(), 1, true));
            }
        };
        try (GrapeClient client = GrapeClient.connect(config().build())) {
            WriteResult result = client.bulk().upsert(WORDS, batch(1));
            assertThat(result.duplicate()).isTrue();
            assertThat(client.router().core().resends()).isPositive();
        }
        assertThat(cluster.writes().size()).isGreaterThanOrEqualTo(2);
        assertThat(cluster.writes()).extracting(Request::sequence).containsOnly(1L);
        assertThat(cluster.writes())
                .extracting(Request::clientId)
                .containsOnly(cluster.writes().get(0).clientId());
        assertThat(cluster.writes().get(0).clientId()).isNotZero();
    }

    @Test
    void pendingWritesAreResentInOrderAfterLeaderFailure() {
        startNodes(3);
        cluster.script = (node, request) -> {
            if (node.nodeId() == 2) {
                node.acknowledge(request);
            }
        };
        try (GrapeClient client = GrapeClient.connect(config().build())) {
            List<CompletableFuture<WriteResult>> writes = new ArrayList<>();
            for (int i = 1; i <= 20; i++) {
                writes.add(client.bulk().upsertAsync(WORDS, batch(i)));
            }
            Wait.until("node 1 has received 20 writes", () -> cluster.writes().size() >= 20);
            nodes.get(0).setUnresponsive(true);
            cluster.leader = 2;
            cluster.term = 2;
            CompletableFuture.allOf(writes.toArray(CompletableFuture[]::new)).join();
            assertThat(client.leaderNodeId()).isEqualTo(2);
        }
        List<Request> node2Writes =
                cluster.writes().stream().filter(w -> w.nodeId() == 2).toList();
        assertThat(node2Writes.stream().map(Request::sequence).distinct().toList())
                .isEqualTo(LongStream.rangeClosed(1, 20).boxed().toList());
    }

    @Test
    void followsLeaderRedirectTransparently() {
        startNodes(2);
        AtomicInteger rejections = new AtomicInteger();
        cluster.script = (node, request) -> {
            if (node.nodeId() == 1) {
                rejections.incrementAndGet();
                cluster.term = 5;
                cluster.leader = 2;
                node.reject(request, ErrorCode.NOT_LEADER, 0, 2);
            } else {
                node.acknowledge(request);
            }
        };
        try (GrapeClient client = GrapeClient.connect(config().build())) {
            assertThat(client.bulk().upsert(WORDS, batch(1)).duplicate()).isFalse();
        }
        assertThat(rejections).hasValue(1);
        assertThat(cluster.writes()).extracting(Request::sequence).containsExactly(1L, 1L);
    }

    @Test
    void reconnectsAndResendsSameSequenceAfterNodeRestart() {
        startNodes(1);
        AtomicInteger attempts = new AtomicInteger();
        cluster.script = (node, request) -> {
            if (attempts.incrementAndGet() == 1) {
                node.dropSessions();
            } else {
                node.acknowledge(request);
            }
        };
        try (GrapeClient client = GrapeClient.connect(config().build())) {
            client.bulk().upsert(WORDS, batch(1));
        }
        List<Request> writes = cluster.writes();
        assertThat(writes).extracting(Request::sequence).containsOnly(1L);
        assertThat(writes.get(writes.size() - 1).sessionId())
                .isNotEqualTo(writes.get(0).sessionId());
    }

    @Test
    void duplicateAndReorderedRepliesCompleteMatchingRequests() {
        startNodes(1);
        List<Request> pending = new ArrayList<>();
        cluster.script = (node, request) -> {
            pending.add(request);
            if (pending.size() == 10) {
                for (int i = 9; i >= 0; i--) {
                    node.acknowledge(pending.get(i));
                    node.acknowledge(pending.get(i));
                }
            }
        };
        try (GrapeClient client = GrapeClient.connect(config().build())) {
            List<CompletableFuture<WriteResult>> writes = new ArrayList<>();
            for (int i = 1; i <= 10; i++) {
                writes.add(client.bulk().upsertAsync(WORDS, batch(i)));
            }
            for (int i = 0; i < 10; i++) {
                assertThat(writes.get(i).join().position().index()).isEqualTo(i + 1);
            }
        }
    }

    @Test
    void writeWithoutResponseTimesOutWithUnknownOutcome() {
        startNodes(1);
        try (GrapeClient client = GrapeClient.connect(
                config().requestTimeout(Duration.ofSeconds(2)).build())) {
            assertThatThrownBy(() -> client.bulk().upsert(WORDS, batch(1)))
                    .isInstanceOfSatisfying(
                            GrapeException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.TIMED_OUT))
                    .hasMessageContaining("the outcome is unknown");
            cluster.script = FakeNode::acknowledge;
            assertThat(client.bulk().upsert(WORDS, batch(2)).position().index()).isEqualTo(2);
        }
        Request last = cluster.writes().get(cluster.writes().size() - 1);
        assertThat(last.acknowledgedThrough()).isEqualTo(1);
    }

    @Test
    void nodeClientQueriesOnlyItsNode() {
        startNodes(3);
        cluster.script = (node, request) -> {
            if (request.templateId() == GetDecoder.TEMPLATE_ID) {
                node.reply(
                        request,
                        ReplyFrames.get(
                                request.sessionId(), request.correlationId(), new long[] {node.nodeId() * 2L}, 0));
            } else if (request.templateId() == SearchDecoder.TEMPLATE_ID) {
                node.reply(
                        request,
                        ReplyFrames.search(
                                request.sessionId(), request.correlationId(), new long[] {node.nodeId()}, new float[] {1
                                }));
            } else {
                node.reply(
                        request,
                        ReplyFrames.collections(
                                request.sessionId(), request.correlationId(), Map.of(node.nodeId(), "words")));
            }
        };
        try (GrapeClient client = GrapeClient.connect(config().build())) {
            for (int id = 1; id <= 3; id++) {
                NodeClient node = client.node(id);
                assertThat(node.nodeId()).isEqualTo(id);
                assertThat(node.status().nodeId()).isEqualTo(id);
                CallbackClient callbacks =
                        client.callbacks(Duration.ofSeconds(20)).onNode(id);
                RecordingCallback reads = new RecordingCallback();
                callbacks.get(WORDS, new long[] {id * 2L}, false, Consistency.LOCAL, reads);
                callbacks.search(WORDS, new float[] {1, 2}, 1, Consistency.LOCAL, reads);
                Wait.until("both replies", () -> reads.lines.size() == 2);
                assertThat(reads.lines)
                        .containsExactlyInAnyOrder(
                                "points 42: " + id * 2 + "=" + id * 20 + "[]", "hits 41 of 1000: " + id + "@1.0v1");
                assertThat(node.listCollections().get(0).id()).isEqualTo(id);
            }
            assertThatThrownBy(() -> client.node(9).status()).hasMessageContaining("node 9 is not a member");
        }
        assertThat(cluster.requests.stream()
                        .filter(r -> r.templateId() == GetDecoder.TEMPLATE_ID)
                        .map(Request::nodeId)
                        .collect(Collectors.toList()))
                .containsExactly(1, 2, 3);
    }

    @Test
    void pinnedClientDoesNotFollowLeaderRedirect() {
        startNodes(2);
        cluster.leader = 2;
        cluster.script = (node, request) -> node.reject(request, ErrorCode.NOT_LEADER, 0, 2);
        ClientConfig pinned = config().pinnedEndpoint(cluster.endpoints.get(1)).build();
        try (GrapeClient client = GrapeClient.connect(pinned)) {
            assertThat(client.status().nodeId()).isEqualTo(1);
            assertThat(client.connectedNodeId()).isEqualTo(1);
            assertThatThrownBy(() -> client.bulk().upsert(WORDS, batch(1)))
                    .isInstanceOfSatisfying(
                            GrapeException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_LEADER));
        }
        assertThat(cluster.requests).extracting(Request::nodeId).containsOnly(1);
    }
}
