package io.grape.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.client.admin.CompactionResult;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Consistency;
import io.grape.client.collection.CountResult;
import io.grape.client.collection.Position;
import io.grape.client.internal.routing.FutureReply;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.CompactCollectionDecoder;
import io.grape.codecs.sbe.CompactionReplyEncoder;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.ListCollectionsDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.QueryDecoder;
import io.grape.codecs.sbe.QueryReplyDecoder;
import io.grape.codecs.sbe.RenameCollectionDecoder;
import io.grape.model.PointId;
import io.grape.model.filter.Filter;
import io.grape.model.query.Hit;
import io.grape.model.query.LookupFrom;
import io.grape.model.query.QueryRequest;
import io.grape.model.query.RetrieveRequest;
import io.grape.model.query.ScrollRequest;
import io.grape.model.schema.CollectionDefinition;
import io.grape.model.schema.Metric;
import io.grape.model.stage.StageHit;
import io.grape.model.stage.StagePlan;
import io.grape.model.stage.StageResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.ExpandableArrayBuffer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests {@link CollectionClient} against a scripted node that leads two data groups. */
class CollectionClientScenario extends ClientFixture {
    private GrapeClient connect() {
        cluster.groups = 2;
        startNodes(1);
        GrapeClient client = GrapeClient.connect(configWithoutResends().build());
        // The scripts answer only Query messages.
        client.router().disablePlainMessages();
        return client;
    }

    private static void assertFailsWith(ErrorCode code, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        GrapeException.class, e -> assertThat(e.code()).isEqualTo(code));
    }

    private List<Request> requestsOfType(int templateId) {
        return cluster.requests.stream()
                .filter(request -> request.templateId() == templateId)
                .toList();
    }

    @Test
    void compactPollsEachReplicaFromItsCommittedPosition() {
        Set<Integer> startedGroups = ConcurrentHashMap.newKeySet();
        cluster.script = (node, request) -> {
            if (request.templateId() == QueryDecoder.TEMPLATE_ID) {
                int group = GroupFrames.groupOf(request);
                node.reply(request, GroupFrames.count(request, group, 70 + group, 0));
                return;
            }
            var compact =
                    new CompactCollectionDecoder().wrapAndApplyHeader(request.buffer(), 0, new MessageHeaderDecoder());
            ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
            var reply = new CompactionReplyEncoder()
                    .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                    .sessionId(request.sessionId())
                    .correlationId(request.correlationId())
                    .bytesBefore(compact.afterIndex())
                    .bytesAfter(startedGroups.add(compact.groupId()) ? -1 : 5);
            node.reply(request, Arrays.copyOf(buffer.byteArray(), reply.limit()));
        };
        cluster.groups = 2;
        startNodes(3);
        try (GrapeClient client = GrapeClient.connect(configWithoutResends().build())) {
            CompactionResult result = client.collection(WORDS).compact();

            assertThat(result.bytesBefore()).isEqualTo(3 * (71 + 72));
            assertThat(result.bytesAfter()).isEqualTo(6 * 5);
        }
    }

    @Test
    void countSumsGroupsAndSendsPerGroupPositions() {
        cluster.script = (node, request) -> {
            int group = GroupFrames.groupOf(request);
            node.reply(request, GroupFrames.count(request, group, 70 + group, group * 100L));
        };
        try (GrapeClient client = connect()) {
            CollectionClient words = client.collection(WORDS);
            assertThat(words.info()).isEqualTo(WORDS);
            List<Position> minPositions = List.of(new Position(1, 11), new Position(2, 22));
            assertThat(words.withConsistency(Consistency.atLeast(minPositions)).count())
                    .isEqualTo(new CountResult(300, List.of(new Position(1, 71), new Position(2, 72))));
            assertThat(words.count().points()).isEqualTo(300);
        }
        List<String> sent = new ArrayList<>();
        for (Request received : requestsOfType(QueryDecoder.TEMPLATE_ID)) {
            QueryDecoder count =
                    new QueryDecoder().wrapAndApplyHeader(received.buffer(), 0, new MessageHeaderDecoder());
            sent.add(count.collectionId() + " " + count.groupId() + " " + count.consistency() + " "
                    + count.minPosition());
        }
        assertThat(sent.subList(0, 2))
                .containsExactlyInAnyOrder("7 1 AT_LEAST_POSITION 11", "7 2 AT_LEAST_POSITION 22");
        assertThat(sent.subList(2, 4)).containsExactlyInAnyOrder("7 1 LINEARIZABLE 0", "7 2 LINEARIZABLE 0");
    }

    @Test
    void countFailsOnRejectionOrUnexpectedReply() {
        cluster.script = (node, request) -> {
            if (GroupFrames.groupOf(request) == 1) {
                node.reply(request, GroupFrames.count(request, 1, 5, 5));
            } else {
                node.reject(request, ErrorCode.UNKNOWN_COLLECTION, -1, -1);
            }
        };
        try (GrapeClient client = connect()) {
            CollectionClient words = client.collection(WORDS);
            assertFailsWith(
                    ErrorCode.UNKNOWN_COLLECTION,
                    () -> words.withConsistency(Consistency.LOCAL).count());
            cluster.script = FakeNode::acknowledge;
            assertThatThrownBy(() -> words.withConsistency(Consistency.LOCAL).count())
                    .hasMessageContaining("expected reply template " + QueryReplyDecoder.TEMPLATE_ID)
                    .isInstanceOfSatisfying(
                            GrapeException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INTERNAL));
        }
    }

    /** Each group has one point, whose id is that of the group. */
    private static void servePoint(FakeNode node, Request request) {
        int group = GroupFrames.groupOf(request);
        StageHit hit = new StageHit(PointId.of(group), 1, 1, null, new byte[0], Map.of(), List.of(), null);
        StagePlan plan = new StagePlan("acorn", group == 1, 1, List.of(), 0, 0, 0);
        node.reply(
                request,
                GroupFrames.query(request, group, 70, new StageResult.Points(List.of(hit), Metric.DOT, null, plan)));
    }

    @Test
    @Tag("extended")
    void laterStageOfAQueryIsRetriedBeyondTheBudget() {
        AtomicInteger parts = new AtomicInteger();
        cluster.script = (node, request) -> {
            int part = parts.incrementAndGet();
            // Serves the first stage in both groups, and then sheds one part more than the budget allows.
            if (part > 2 && part <= 13) {
                node.reject(request, ErrorCode.BACK_PRESSURE, 100, -1);
            } else {
                servePoint(node, request);
            }
        };
        try (GrapeClient client = connect()) {
            QueryRequest rescored = QueryRequest.nearest(1f, 2f).prefetch(QueryRequest.nearest(3f, 4f));
            assertThat(client.collection(WORDS)
                            .withTimeout(Duration.ofMinutes(1))
                            .query(rescored)
                            .hits())
                    .hasSize(2);
            assertThat(parts).hasValue(15);
        }
    }

    @Test
    void readsMergeGroupsAndReportTheirPlans() {
        cluster.script = CollectionClientScenario::servePoint;
        try (GrapeClient client = connect()) {
            CollectionClient words = client.collection(WORDS);
            var result = words.queryAsync(QueryRequest.nearest(1, 2)).join();
            assertThat(result).extracting(Hit::id).containsExactlyElementsOf(PointId.list(1, 2));
            assertThat(result.exact()).isFalse();
            assertThat(result.explain()).contains("group 1: acorn", "group 2: acorn");
            assertThat(result.positions()).containsExactly(new Position(1, 70), new Position(2, 70));
            assertThat(words.scrollAsync(ScrollRequest.all().limit(1)).join().nextOffset())
                    .isEqualTo(PointId.of(2));
            assertThat(words.scrollAll(ScrollRequest.all())).hasSize(2);
            // Only the owners of the ids are asked, so name an absent point of each group.
            long first = GroupFrames.idsOf(WORDS.id(), 1, 3)[2];
            long second = GroupFrames.idsOf(WORDS.id(), 2, 3)[2];
            assertThat(words.retrieveAsync(RetrieveRequest.of(2, first, second, 1))
                            .join())
                    .extracting(Hit::id)
                    .isEqualTo(PointId.list(2, 1));
        }
    }

    @Test
    void readFailsAtItsOwnTimeout() {
        cluster.script = (node, request) -> {};
        try (GrapeClient client = connect()) {
            var patient = client.collection(WORDS).countAsync(Filter.all());
            assertFailsWith(
                    ErrorCode.TIMED_OUT,
                    () -> FutureReply.await(client.collection(WORDS)
                            .withTimeout(Duration.ofMillis(50))
                            .countAsync(Filter.all())));
            QueryRequest lookup = QueryRequest.nearest(PointId.of(1)).lookupFrom(new LookupFrom("other", null));
            assertFailsWith(
                    ErrorCode.TIMED_OUT,
                    () -> client.collection(WORDS)
                            .withTimeout(Duration.ofMillis(50))
                            .query(lookup));
            assertThat(patient).isNotDone();
            assertFailsWith(
                    ErrorCode.VALIDATION_FAILED, () -> client.collection(WORDS).withTimeout(Duration.ZERO));
        }
    }

    @Test
    void nullArgumentIsRejectedBeforeAcquiringSlot() {
        try (GrapeClient client = connect()) {
            CallbackClient callbacks = client.callbacks(Duration.ofSeconds(20));
            List<ThrowingCallable> calls =
                    List.of(() -> client.collection(WORDS).rename(null), () -> callbacks.upsert(WORDS, batch(1), null));
            calls.forEach(call -> assertThatThrownBy(call).isInstanceOf(NullPointerException.class));
            assertThat(client.inFlight()).isZero();
        }
    }

    @Test
    void renameSendsWriteAndReturnsUpdatedCollection() {
        cluster.script = (node, request) -> {
            if (request.templateId() == ListCollectionsDecoder.TEMPLATE_ID) {
                node.reply(
                        request,
                        ReplyFrames.collections(request.sessionId(), request.correlationId(), Map.of(7, "wörter")));
            } else {
                node.acknowledge(request);
            }
        };
        try (GrapeClient client = connect()) {
            CollectionInfo renamed = client.collection(WORDS).rename("wörter");
            // Each of the two groups reports 5 points.
            assertThat(renamed)
                    .isEqualTo(new CollectionInfo(CollectionDefinition.of(7, "wörter", 2, Metric.COSINE), 10, 0, 0));
            cluster.script = (node, request) -> node.reject(request, ErrorCode.COLLECTION_EXISTS, -1, -1);
            assertFailsWith(
                    ErrorCode.COLLECTION_EXISTS, () -> client.collection(WORDS).rename("other"));
        }
        Request sent = requestsOfType(RenameCollectionDecoder.TEMPLATE_ID).get(0);
        assertThat(sent.sequence()).isEqualTo(1);
        RenameCollectionDecoder rename =
                new RenameCollectionDecoder().wrapAndApplyHeader(sent.buffer(), 0, new MessageHeaderDecoder());
        assertThat(rename.collectionId()).isEqualTo(7);
        assertThat(rename.name()).isEqualTo("wörter");
    }
}
