package io.grape.client;

import static io.grape.model.query.QueryRequest.nearest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Consistency;
import io.grape.client.collection.Position;
import io.grape.codecs.Operation;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.QueryReplyEncoder;
import io.grape.model.Payloads;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.filter.Filter;
import io.grape.model.key.ShardKey;
import io.grape.model.query.Hit;
import io.grape.model.query.PayloadSelector;
import io.grape.model.query.QueryRequest;
import io.grape.model.query.RetrieveRequest;
import io.grape.model.query.VectorSelector;
import io.grape.model.schema.CollectionDefinition;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Metric;
import io.grape.model.schema.Sharding;
import io.grape.model.schema.VectorSpec;
import io.grape.model.stage.StageHit;
import io.grape.model.stage.StagePlan;
import io.grape.model.stage.StageResult;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import io.grape.platform.testing.Wait;
import io.grape.shards.ShardCoverage;
import io.grape.shards.ShardHash;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** Shows which message the collection API sends for a request, and on which threads. */
class MessageChoiceScenario extends ClientFixture {
    private static final Point POINT = Point.of(1, new float[] {1, 2}, Map.of("title", "Alien"));

    private GrapeClient connectToTwoGroups() {
        cluster.groups = 2;
        startNodes(1);
        return GrapeClient.connect(configWithoutResends().build());
    }

    /** Rejects every message of a call, and returns their types. */
    private List<Operation> sent(ErrorCode rejection, ThrowingCallable call) {
        cluster.requests.clear();
        cluster.script = (node, request) -> node.reject(request, rejection, -1, -1);
        assertThatThrownBy(call).hasMessageContaining("rejected: " + rejection);
        return cluster.requests.stream()
                .map(request -> GroupFrames.view(request).operation())
                .distinct()
                .toList();
    }

    private void assertSends(Operation expected, ThrowingCallable... calls) {
        for (ThrowingCallable call : calls) {
            assertThat(sent(ErrorCode.FORBIDDEN, call)).containsExactly(expected);
        }
    }

    @Test
    void onlySimpleWritesArePlain() {
        try (GrapeClient client = connectToTwoGroups()) {
            CollectionClient words = client.collection(WORDS);
            assertSends(
                    Operation.QUERY,
                    () -> words.query(nearest(1, 2)),
                    () -> words.query(nearest(1, 2).where(Filter.field("year").lt(2000))),
                    () -> words.queryAsync(nearest(1, 2).offset(3).ef(9).scoreThreshold(0f))
                            .join());
            assertSends(
                    Operation.QUERY,
                    () -> words.onNode(1).retrieve(RetrieveRequest.of(1).withVectors(VectorSelector.ALL)));
            assertSends(
                    Operation.UPSERT,
                    () -> words.upsert(POINT),
                    () -> words.upsert(Point.of(new UUID(1, 2), new float[2])));
            assertSends(
                    Operation.DELETE,
                    () -> words.delete(1, 2, 3),
                    () -> words.deleteAsync(Selector.ids(1)).join());
            assertSends(
                    Operation.QUERY,
                    () -> words.query(nearest(1, 2).using("image")),
                    () -> words.query(nearest(1, 2).withVectors(VectorSelector.ALL)),
                    () -> words.retrieve(RetrieveRequest.of(1).withPayload(PayloadSelector.include("title"))));
            assertSends(
                    Operation.UPDATE,
                    () -> words.upsert(Point.of(1)),
                    () -> words.update(Update.upsert(POINT).ifVersion(3)),
                    () -> words.update(Update.upsert(POINT).mode(Update.Mode.INSERT_ONLY)),
                    () -> words.delete(Selector.where(Filter.all())),
                    () -> words.delete(GroupFrames.idsOf(WORDS.id(), 1, client.maxBatchPoints() + 1)));
        }
    }

    @Test
    void writesOfOneShardKeyAndOneNamedDenseVectorArePlain() {
        CollectionSchema schema = CollectionSchema.empty()
                .withVector("image", VectorSpec.dense(2, Metric.DOT))
                .withVector("tokens", VectorSpec.multi(2, Metric.DOT))
                .sharding(Sharding.BY_KEY);
        var definition = new CollectionDefinition(ShardHash.BY_KEY_FLAG | 8, "keyed", List.of(), schema, 0);
        Point image = Point.of(1).vector("image", 1, 2);
        QueryRequest search =
                nearest(1, 2).using("image").where(Filter.field("year").lt(2000));
        try (GrapeClient client = connectToTwoGroups()) {
            CollectionClient all = client.collection(new CollectionInfo(definition, 0, 0, 0));
            CollectionClient tenant = all.withShardKey(ShardKey.of("acme"));
            assertSends(Operation.UPSERT, () -> tenant.upsert(image));
            assertSends(Operation.DELETE, () -> tenant.delete(1, 2, 3));
            assertSends(
                    Operation.QUERY,
                    () -> tenant.retrieve(
                            RetrieveRequest.of(1, 2, 3, 4, 5, 6).withVectors(VectorSelector.of("image"))));
            assertThat(cluster.requests).hasSize(1);
            assertSends(
                    Operation.QUERY,
                    () -> tenant.query(search),
                    () -> tenant.queryAsync(search).join());
            assertThat(cluster.requests).hasSize(1);
            assertSends(
                    Operation.UPDATE,
                    () -> tenant.upsert(image.vector("tokens", 1, 2)),
                    () -> tenant.upsert(Point.of(1).vector("tokens", 1, 2)));
            assertSends(
                    Operation.QUERY,
                    () -> all.query(search),
                    () -> tenant.query(search.using("tokens")),
                    () -> tenant.retrieve(RetrieveRequest.of(1).withVectors(VectorSelector.ALL)));
        }
    }

    @Test
    void retrieveAsksOnlyTheOwnersOfItsPoints() {
        long id = GroupFrames.idsOf(WORDS.id(), 2, 1)[0];
        cluster.script = (node, request) -> serve(node, request, id, 1);
        try (GrapeClient client = connectToTwoGroups()) {
            assertThat(client.collection(WORDS).retrieve(RetrieveRequest.of(id)))
                    .containsExactly(hit(id, 1, 7).payload(POINT.payload()));
            assertThat(cluster.requests).extracting(GroupFrames::groupOf).containsExactly(2);
        }
    }

    @Test
    void retrieveAsksEveryGroupIfTheOwnerServesOtherShardsThanExpected() {
        long id = GroupFrames.idsOf(WORDS.id(), 2, 1)[0];
        int shard = GroupFrames.TWO_GROUP_TABLE.shardOf(WORDS.id(), 0, id);
        ShardCoverage formerOwner = ShardCoverage.of(IntStream.range(0, GroupFrames.TWO_GROUP_TABLE.shardCount())
                .filter(other -> other != shard && GroupFrames.TWO_GROUP_TABLE.groupOf(other) == 2));
        // The shard has moved to group 1, but the client's table does not say so yet.
        cluster.script = (node, request) -> {
            boolean isNewOwner = GroupFrames.groupOf(request) == 1;
            byte[] reply = replyWith(request, isNewOwner ? List.of(stageHit(id, 1)) : List.of());
            ShardCoverage served = isNewOwner ? GroupFrames.coverage(1).with(shard) : formerOwner;
            new QueryReplyEncoder()
                    .wrap(new UnsafeBuffer(reply), MessageHeaderEncoder.ENCODED_LENGTH)
                    .shardCount(served.count())
                    .shardsHash(served.hash());
            node.reply(request, reply);
        };
        try (GrapeClient client = connectToTwoGroups()) {
            assertThat(client.collection(WORDS).retrieve(RetrieveRequest.of(id)))
                    .extracting(Hit::id)
                    .containsExactly(PointId.of(id));
            assertThat(cluster.requests).extracting(GroupFrames::groupOf).containsExactlyInAnyOrder(2, 1, 2);
        }
    }

    /** The point's shard may have moved to group 2, unknown to the client and to a lagging replica of group 1. */
    @Test
    void retrieveAtAPositionAsksTheGroupOfThatPosition() {
        long id = GroupFrames.idsOf(WORDS.id(), 1, 1)[0];
        try (GrapeClient client = connectToTwoGroups()) {
            CollectionClient words = client.collection(WORDS).withConsistency(Consistency.atLeast(new Position(2, 9)));
            assertSends(Operation.QUERY, () -> words.retrieve(RetrieveRequest.of(id)));
            assertThat(cluster.requests).extracting(GroupFrames::groupOf).contains(2);
        }
    }

    @Test
    void searchInvolvesOnlyTheCallerAndThePollingThread() {
        try (GrapeClient client = connectToTwoGroups()) {
            var completer = client.collection(WORDS)
                    .queryAsync(nearest(1, 2))
                    .thenApply(result -> client.router().core().isPollingThread());
            Wait.until("both requests", () -> cluster.requests.size() == 2);
            cluster.requests.forEach(request -> serveHit(nodes.getFirst(), request));
            assertThat(completer.join()).isTrue();

            cluster.script = MessageChoiceScenario::serveHit;
            Set<Thread> merging = ConcurrentHashMap.newKeySet();
            assertThat(client.collection(WORDS)
                            .withHeapListener(bytes -> merging.add(Thread.currentThread()))
                            .query(nearest(1, 2).limit(1)))
                    .containsExactly(hit(2, 2, 7).payload(POINT.payload()));
            assertThat(merging).containsExactly(Thread.currentThread());
        }
    }

    /** Each group has one point, whose id and score are the group's id. */
    private static void serveHit(FakeNode node, Request request) {
        int group = GroupFrames.groupOf(request);
        serve(node, request, group, group);
    }

    private static void serve(FakeNode node, Request request, long id, float score) {
        node.reply(request, replyWith(request, List.of(stageHit(id, score))));
    }

    private static StageHit stageHit(long id, float score) {
        byte[] payload = Payloads.toBytes(POINT.payload());
        return new StageHit(PointId.of(id), 7, score, null, payload, Map.of(), List.of(), null);
    }

    private static byte[] replyWith(Request request, List<StageHit> hits) {
        var plan = new StagePlan("graph", false, 1, List.of(), 0, 0, 0);
        var result = new StageResult.Points(hits, Metric.COSINE, null, plan);
        return GroupFrames.query(request, GroupFrames.groupOf(request), 1, result);
    }
}
