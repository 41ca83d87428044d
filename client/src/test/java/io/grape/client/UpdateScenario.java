package io.grape.client;

import static io.grape.model.update.Selector.ids;
import static io.grape.model.update.Selector.where;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Position;
import io.grape.client.collection.UpdateException;
import io.grape.client.collection.UpdateException.Part;
import io.grape.client.collection.UpdateException.Status;
import io.grape.client.collection.WriteResult;
import io.grape.client.feed.Change;
import io.grape.client.internal.call.UpdateWrite;
import io.grape.client.internal.routing.Splitter;
import io.grape.codecs.GrapeException;
import io.grape.codecs.MessageLimits;
import io.grape.codecs.Operation;
import io.grape.codecs.sbe.CollectionsReplyEncoder;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.ListCollectionsDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.UpdateDecoder;
import io.grape.codecs.sbe.UpdateReplyEncoder;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.filter.Filter;
import io.grape.model.key.ShardKey;
import io.grape.model.key.StoredIds;
import io.grape.model.log.LogDecoder;
import io.grape.model.log.UpdateBatches;
import io.grape.model.schema.CollectionDefinition;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.Sharding;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import io.grape.model.update.Updates;
import io.grape.shards.ShardHash;
import io.grape.shards.ShardTable;
import java.time.Duration;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how updates are divided, ordered and reported, against a scripted node with two groups. */
class UpdateScenario extends ClientFixture {
    private static final ShardTable TABLE = GroupFrames.TWO_GROUP_TABLE;
    private static final ShardTable ONE_GROUP = allInFirstGroup();
    private static final Update INCREMENT_ALL = Update.increment(where(Filter.all()), "n", 1);

    private record Received(int group, BitSet shards, List<Update> operations, int bytes) {}

    private final List<Received> applied = new CopyOnWriteArrayList<>();

    private static ShardTable allInFirstGroup() {
        ShardTable table = TABLE;
        for (int shard = 0; shard < table.shardCount(); shard++) {
            table = table.groupOf(shard) == 1 ? table : table.withOwner(shard, 1);
        }
        return table;
    }

    private GrapeClient connect(Consumer<ClientConfig.Builder> settings) {
        cluster.table = TABLE;
        cluster.script = this::accept;
        startNodes(1);
        ClientConfig.Builder config = configWithoutResends();
        settings.accept(config);
        GrapeClient client = GrapeClient.connect(config.build());
        // The scripted node decodes only Update messages.
        client.router().disablePlainMessages();
        return client;
    }

    private static Received decode(Request request) {
        UpdateDecoder update = new UpdateDecoder().wrapAndApplyHeader(request.buffer(), 0, new MessageHeaderDecoder());
        byte[] shards = new byte[update.shardsLength()];
        update.getShards(shards, 0, shards.length);
        byte[] body = new byte[update.operationsLength()];
        update.getOperations(body, 0, body.length);
        return new Received(update.groupId(), BitSet.valueOf(shards), LogDecoder.updates(body), body.length);
    }

    private void accept(FakeNode node, Request request) {
        Received part = decode(request);
        if (part.shards().stream().anyMatch(shard -> cluster.table.groupOf(shard) != part.group())) {
            node.reject(request, ErrorCode.NOT_OWNER, 0, -1);
            return;
        }
        applied.add(part);
        byte[] frame = new byte[MessageHeaderEncoder.ENCODED_LENGTH + UpdateReplyEncoder.BLOCK_LENGTH];
        new UpdateReplyEncoder()
                .wrapAndApplyHeader(new UnsafeBuffer(frame), 0, new MessageHeaderEncoder())
                .sessionId(request.sessionId())
                .correlationId(request.correlationId())
                .groupId(part.group())
                .index(applied.size())
                .changed(3)
                .inserted(2)
                .replaced(1);
        node.reply(request, frame);
    }

    private static List<Point> points(long[] ids, int payloadBytes) {
        return LongStream.of(ids)
                .mapToObj(id -> Point.of(id, new float[] {id, 1}, Map.of("v", "x".repeat(payloadBytes))))
                .toList();
    }

    @Test
    void everyPointGetsEveryOperationOnceAndInOrderDespiteAMigration() {
        long[] ids = LongStream.range(0, 100).toArray();
        try (GrapeClient client = connect(config -> config.maxInFlight(1))) {
            cluster.script = (node, request) -> {
                accept(node, request);
                cluster.table = TABLE.withOwner(0, 3 - TABLE.groupOf(0));
            };

            WriteResult result = client.collection(WORDS)
                    .update(
                            INCREMENT_ALL,
                            Update.upsert(points(ids, 4_000)),
                            Update.clearPayload(ids(ids)),
                            INCREMENT_ALL);

            assertThat(List.of(result.changed(), result.inserted(), result.replaced()))
                    .containsExactly(3L * applied.size(), 2L * applied.size(), (long) applied.size());
            assertThat(result.positions())
                    .hasSize(2)
                    .contains(new Position(applied.getLast().group(), applied.size()));
            assertThat(cluster.requests).as("some parts were rejected").hasSizeGreaterThan(applied.size());
        }
        assertThat(applied).allMatch(part -> part.bytes() < 64 << 10);
        for (long id : ids) {
            assertThat(applied.stream()
                            .filter(part -> part.shards().get(TABLE.shardOf(WORDS.id(), 0, id)))
                            .flatMap(part -> part.operations().stream())
                            .filter(operation -> Updates.filter(operation) != null
                                    || Updates.ids(operation).contains(PointId.of(id)))
                            .map(operation -> operation.getClass().getSimpleName()))
                    .containsExactly("Increment", "Upsert", "ClearPayload", "Increment");
        }
    }

    @Test
    void invalidOperationKeepsTheWholeUpdateFromEveryGroup() {
        try (GrapeClient client = connect(config -> {})) {
            Update tooWide =
                    Update.upsert(Point.of(1)).condition(Filter.field("title").text(""));
            assertThatThrownBy(() -> client.collection(WORDS).update(INCREMENT_ALL, tooWide))
                    .hasMessageContaining("blank text");
        }
        assertThat(applied).isEmpty();
    }

    @Test
    void sequencedPointsAreOneWriteToOneGroup() {
        List<Point> points = points(GroupFrames.idsOf(WORDS.id(), 2, 3), 10);
        try (GrapeClient client = connect(config -> {})) {
            client.bulk().sequenced().acknowledgeThrough(0);
            assertThat(client.bulk()
                            .sequenced()
                            .upsertAsync(WORDS, points, 5)
                            .join()
                            .position())
                    .isEqualTo(new Position(2, 1));
            List<Point> spread = points(LongStream.range(0, 100).toArray(), 10);
            assertThat(catchThrowableOfType(
                                    GrapeException.class,
                                    () -> client.bulk().sequenced().upsertAsync(WORDS, spread, 6))
                            .code())
                    .isEqualTo(ErrorCode.NOT_OWNER);
            cluster.script = (node, request) -> node.reject(request, ErrorCode.NOT_OWNER, 0, -1);
            assertThat(client.bulk()
                            .sequenced()
                            .upsertAsync(WORDS, points, 7)
                            .handle((result, error) -> ((GrapeException) error).code())
                            .join())
                    .isEqualTo(ErrorCode.NOT_OWNER);
        }
        assertThat(applied).extracting(Received::operations).containsExactly(List.of(Update.upsert(points)));
    }

    @Test
    void failureReportsTheOutcomeOfEachPart() {
        List<Point> points = points(GroupFrames.idsOf(WORDS.id(), 1, 3), 50_000);
        try (GrapeClient client = connect(config -> {})) {
            cluster.script = (node, request) -> {
                cluster.script = (sameNode, next) -> node.reject(next, ErrorCode.STORAGE_FULL, -1, -1);
                accept(node, request);
            };

            UpdateException failure = catchThrowableOfType(
                    UpdateException.class, () -> client.collection(WORDS).upsert(points));

            assertThat(failure.code()).isEqualTo(ErrorCode.STORAGE_FULL);
            assertThat(failure.parts())
                    .extracting(Part::status)
                    .containsExactly(Status.APPLIED, Status.REJECTED, Status.NOT_SENT);
            assertThat(failure.parts().get(1).operations()).containsExactly(Update.upsert(points.get(1)));
            assertThat(failure)
                    .hasMessageContaining("3 parts: 1 APPLIED in groups [1]; 1 REJECTED in groups [1]; 0 UNKNOWN");
            assertThat(failure.applied().inserted()).isEqualTo(2);
            assertThat(failure.hadNoEffect()).isFalse();
        }
    }

    @Test
    void timeoutAfterAnAppliedPartDoesNotDenyTheWholeWrite() {
        List<Point> points = points(GroupFrames.idsOf(WORDS.id(), 1, 3), 50_000);
        try (GrapeClient client = connect(config -> {})) {
            cluster.script = (node, request) -> {
                cluster.script = (sameNode, next) -> node.reject(next, ErrorCode.BACK_PRESSURE, 60_000, -1);
                accept(node, request);
            };
            CollectionClient words = client.collection(WORDS).withTimeout(Duration.ofSeconds(3));

            assertThatThrownBy(() -> words.upsert(points))
                    .hasMessageContainingAll("this part was not applied", "other parts were applied and changed 3")
                    .hasMessageNotContaining("the write was not applied");
        }
    }

    /** Opens "words", then moves that name to collection 8, which only the groups from {@code firstSwitched} know. */
    private List<Integer> collectionsUpdatedDuringSwitch(int firstSwitched) {
        AtomicInteger target = new AtomicInteger(7);
        List<Integer> updated = new CopyOnWriteArrayList<>();
        try (GrapeClient client = connect(config -> {})) {
            cluster.script = (node, request) -> {
                if (request.templateId() == ListCollectionsDecoder.TEMPLATE_ID) {
                    node.reply(
                            request,
                            ReplyFrames.collections(
                                    request.sessionId(), request.correlationId(), Map.of(target.get(), "words")));
                    return;
                }
                var update = new UpdateDecoder().wrapAndApplyHeader(request.buffer(), 0, new MessageHeaderDecoder());
                if (update.nameHash() != 0 && update.collectionId() == 7 && update.groupId() >= firstSwitched) {
                    node.reject(request, ErrorCode.STALE_CATALOG, -1, -1);
                } else {
                    updated.add(update.collectionId());
                    accept(node, request);
                }
            };
            assertThat(client.collection("words").info().id()).isEqualTo(7);
            target.set(8);
            client.collection("words").update(INCREMENT_ALL);
        }
        assertThat(applied).extracting(Received::group).containsExactlyInAnyOrder(1, 2);
        return updated;
    }

    @Test
    void updateThatBeganBeforeASwitchFinishesInTheOldCollection() {
        assertThat(collectionsUpdatedDuringSwitch(2)).containsExactly(7, 7);
    }

    @Test
    void updateThatEveryGroupRejectsMovesToTheNewCollection() {
        assertThat(collectionsUpdatedDuringSwitch(1)).containsExactly(8, 8);
    }

    @Test
    void openingByNameAndWritingUnderAKeyNeedNoOtherDataGroup() {
        var definition = new CollectionDefinition(
                ShardHash.BY_KEY_FLAG | 7, "tenants", List.of(), WORDS.schema().sharding(Sharding.BY_KEY), 1);
        ShardKey key = ShardKey.of("acme");
        int shard =
                TABLE.shardOf(definition.id(), new StoredIds(key).keyRecord().high(), 0);
        try (GrapeClient client = connect(config -> {})) {
            cluster.script = (node, request) -> {
                if (request.templateId() != ListCollectionsDecoder.TEMPLATE_ID) {
                    accept(node, request);
                    return;
                }
                var list = new ListCollectionsDecoder()
                        .wrapAndApplyHeader(request.buffer(), 0, new MessageHeaderDecoder());
                if (list.groupId() == 0) {
                    node.reply(
                            request,
                            ReplyFrames.collections(request.sessionId(), request.correlationId(), List.of(definition)));
                }
            };
            CollectionClient tenants = client.collection("tenants");
            tenants.createShardKey(key);
            tenants.withShardKey(key).update(INCREMENT_ALL, Update.delete(ids(1, 2, 3, 4, 5)));
            tenants.deleteShardKey(key);
        }
        assertThat(applied)
                .hasSize(4)
                .allSatisfy(part -> assertThat(part.shards().stream()).containsExactly(shard));
    }

    @Test
    void schemaChangeReturnsOnlyWhenEveryGroupHasIt() {
        AtomicInteger listings = new AtomicInteger();
        try (GrapeClient client = connect(config -> {})) {
            cluster.script = (node, request) -> {
                if (request.templateId() != ListCollectionsDecoder.TEMPLATE_ID) {
                    node.acknowledge(request);
                    return;
                }
                byte[] frame =
                        ReplyFrames.collections(request.sessionId(), request.correlationId(), Map.of(7, "words"));
                // One of the three groups lags during the first two rounds.
                int count = listings.incrementAndGet();
                new CollectionsReplyEncoder()
                        .wrap(new UnsafeBuffer(frame), MessageHeaderEncoder.ENCODED_LENGTH)
                        .revision(5)
                        .minRevision(count == 3 || count == 6 ? 4 : 5);
                node.reply(request, frame);
            };
            assertThat(client.collection(WORDS)
                            .createIndex("n", IndexType.INTEGER)
                            .points())
                    .isEqualTo(10);
            assertThat(listings).hasValue(9);
        }
    }

    @Test
    void unansweredPartHasAnUnknownOutcome() {
        try (GrapeClient client = connect(config -> config.attemptTimeout(Duration.ofMillis(100)))) {
            cluster.script = (node, ignored) ->
                    cluster.script = (sameNode, resend) -> node.reject(resend, ErrorCode.STORAGE_FULL, -1, -1);

            UpdateException failure = catchThrowableOfType(
                    UpdateException.class, () -> client.collection(WORDS).upsert(Point.of(1)));

            assertThat(failure.parts()).extracting(Part::status).containsExactly(Status.UNKNOWN);
            assertThat(failure.hadNoEffect()).isFalse();
        }
    }

    @Test
    @Tag("extended")
    void sharedPayloadIsNotRepeatedAndOversizedOperationIsRejected() {
        Selector many = ids(GroupFrames.idsOf(WORDS.id(), 1, 100));

        assertThat(countParts(List.of(Update.setPayload(many, Map.of("v", "x".repeat(1 << 20))))))
                .isOne();
        assertThatThrownBy(() -> countParts(List.of(Update.append(many, "v", "x".repeat(9 << 20)))))
                .hasMessageContaining("but the maximum is");
    }

    @Test
    @Tag("extended")
    void severalOperationsAreOnePartUnlessTheyExceedALogEntry() {
        long[] ids = GroupFrames.idsOf(WORDS.id(), 1, 3);
        Update delete = Update.delete(ids(ids));
        Update large = Update.upsert(points(ids, 1 << 20));
        Update heapHungry = Update.setPayload(ids(ids), Map.of("v", Collections.nCopies(200_000, List.of())));

        assertThat(countParts(List.of(delete, large))).isEqualTo(1);
        assertThat(countParts(List.of(large))).isEqualTo(3);
        assertThat(countParts(List.of(large, large, large))).isEqualTo(9);
        assertThat(countParts(List.of(heapHungry, heapHungry))).isEqualTo(2);
    }

    @Test
    void encodedSizeAloneDecidesWhetherOneGroupGetsOnePart() {
        cluster.table = ONE_GROUP;
        cluster.script = this::accept;
        startNodes(1);
        // The node accepts 64 KiB. The estimates of the first two exceed that, but their encodings do not.
        Update upsert = Update.upsert(points(LongStream.range(0, 1_500).toArray(), 1));
        Update delete = Update.delete(ids(LongStream.range(0, 15_000).toArray()));
        assertThat(UpdateBatches.maxSize(upsert)).isGreaterThan(cluster.maxMessageLength);
        try (GrapeClient client = GrapeClient.connect(configWithoutResends().build())) {
            client.router().disablePlainMessages();
            client.collection(WORDS).update(upsert);
            client.collection(WORDS).update(delete);
            assertThatThrownBy(() -> client.collection(WORDS).atomic().update(upsert, delete))
                    .hasMessageContainingAll("cannot be atomic", "log entry");
        }
        assertThat(applied).extracting(Received::operations).containsExactly(List.of(upsert), List.of(delete));
    }

    @Test
    void atomicViewOfSeveralGroupsAcceptsOnlyOnePoint() {
        try (GrapeClient client = connect(config -> {})) {
            CollectionClient atomic = client.collection(WORDS).atomic().withTimeout(Duration.ofSeconds(20));
            assertThatThrownBy(() -> atomic.update(INCREMENT_ALL)).hasMessageContaining("cannot be atomic");
            assertThatThrownBy(() -> atomic.delete(GroupFrames.idsOf(WORDS.id(), 1, 2)))
                    .hasMessageContaining("cannot be atomic");
            atomic.update(Update.upsert(Point.of(1)), Update.increment(ids(1), "n", 1));
        }
        assertThat(applied).hasSize(1);
    }

    @Test
    void updateUnderOneKeyStaysWholeThroughAMigration() {
        int id = WORDS.id() | ShardHash.BY_KEY_FLAG;
        var definition =
                new CollectionDefinition(id, "keyed", List.of(), WORDS.schema().sharding(Sharding.BY_KEY), 0);
        ShardKey key = ShardKey.of("acme");
        int shard = TABLE.shardOf(id, new StoredIds(key).keyRecord().high(), 0);
        int destination = 3 - TABLE.groupOf(shard);
        Update upsert = Update.upsert(points(LongStream.range(0, 1_500).toArray(), 1));
        try (GrapeClient client = connect(config -> {})) {
            cluster.script = (node, request) -> {
                cluster.table = TABLE.withOwner(shard, destination);
                accept(node, request);
            };
            CollectionClient keyed = client.collection(new CollectionInfo(definition, 0, 0, 0));

            keyed.withShardKey(key).update(upsert);
            assertThatThrownBy(() ->
                            keyed.atomic().update(INCREMENT_ALL.shardKey(key), INCREMENT_ALL.shardKey(ShardKey.of(1))))
                    .hasMessageContaining("cannot be atomic");
        }
        assertThat(applied).extracting(Received::group).containsExactly(destination);
        assertThat(applied.getFirst().operations()).containsExactly(upsert.shardKey(key));
    }

    @Test
    void atomicViewNeverChangesShardKeysInSteps() {
        cluster.table = ONE_GROUP;
        cluster.maxMessageLength = MessageLimits.MAX_ENTRY_BYTES;
        cluster.script = this::accept;
        startNodes(1);
        var definition = new CollectionDefinition(
                WORDS.id() | ShardHash.BY_KEY_FLAG,
                "keyed",
                List.of(),
                WORDS.schema().sharding(Sharding.BY_KEY),
                0);
        // Together, these exceed a log entry.
        List<ShardKey> keys = LongStream.range(0, 9_000)
                .mapToObj(number -> ShardKey.of("k".repeat(1_000) + number))
                .toList();
        try (GrapeClient client = GrapeClient.connect(configWithoutResends().build())) {
            CollectionClient atomic =
                    client.collection(new CollectionInfo(definition, 0, 0, 0)).atomic();

            assertThatThrownBy(() -> atomic.deleteShardKey(keys.getFirst())).hasMessageContaining("cannot be atomic");
            assertThatThrownBy(() -> atomic.createShardKeys(keys)).hasMessageContaining("cannot be atomic");
        }
        assertThat(applied).isEmpty();
    }

    @Test
    void largePlainWriteToTheOnlyGroupIsCompactUnlessItsPayloadsAreLarge() {
        cluster.table = ONE_GROUP;
        cluster.maxMessageLength = MessageLimits.MAX_ENTRY_BYTES;
        startNodes(1);
        long[] ids = LongStream.range(0, 40_000).toArray();
        List<Point> plain =
                LongStream.of(ids).mapToObj(id -> Point.of(id, new float[2])).toList();
        Point wide = plain.getFirst().payload(Map.of("text", "x".repeat(2 * MessageLimits.PART_BYTES)));
        try (GrapeClient client = GrapeClient.connect(configWithoutResends().build())) {
            assertThat(messagesOf(client, Update.upsert(plain))).containsExactly(Operation.UPSERT);
            assertThat(messagesOf(client, Update.delete(ids(ids)))).containsExactly(Operation.DELETE);
            assertThat(messagesOf(client, Update.upsert(wide))).containsExactly(Operation.UPDATE);
        }
    }

    @Test
    @Tag("extended")
    void documentsThatFillAnEntryAreCompactUnlessTheyHaveTooManyValues() {
        cluster.table = ONE_GROUP;
        cluster.maxMessageLength = MessageLimits.MAX_ENTRY_BYTES;
        startNodes(1);
        try (GrapeClient client = GrapeClient.connect(configWithoutResends().build())) {
            assertThat(messagesOf(client, documents(Map.of("text", "x".repeat(4_000), "page", 1))))
                    .containsExactly(Operation.UPSERT);
            assertThat(messagesOf(client, documents(Map.of("tokens", Collections.nCopies(100, 1)))))
                    .containsExactly(Operation.UPDATE);
        }
    }

    private static Update documents(Map<String, ?> payload) {
        return Update.upsert(LongStream.range(0, 2_000)
                .mapToObj(id -> Point.of(id, new float[2], payload))
                .toList());
    }

    private static List<Operation> messagesOf(GrapeClient client, Update operation) {
        return UpdateWrite.of(WORDS, List.of(operation), ONE_GROUP).split(new Splitter(client.router())).stream()
                .map(part -> part.request().view().operation())
                .toList();
    }

    @Test
    void atomicUpdateIsRejectedWhenTheClusterGainsAGroupInFlight() {
        cluster.table = ONE_GROUP;
        cluster.script = (node, request) -> {
            cluster.table = ONE_GROUP.withOwner(0, 2);
            accept(node, request);
        };
        startNodes(1);
        try (GrapeClient client = GrapeClient.connect(configWithoutResends().build())) {
            UpdateException failure = catchThrowableOfType(
                    UpdateException.class,
                    () -> client.collection(WORDS).atomic().update(INCREMENT_ALL));

            assertThat(failure).hasMessageContaining("cannot be atomic");
            assertThat(failure.hadNoEffect()).isTrue();
        }
        assertThat(applied).isEmpty();
    }

    @Test
    void changeFeedReturnsOperationsAndShards() {
        try (GrapeClient client = connect(config -> {})) {
            client.collection(WORDS).update(Update.delete(ids(1)).ifVersion(4));
            byte[] frame = cluster.requests.getLast().buffer().byteArray();
            cluster.script =
                    (node, request) -> node.reply(request, GroupFrames.changes(request, 1, 2, 1, List.of(frame)));

            assertThat(client.changes(new Position(1, 1)).poll(Duration.ZERO))
                    .extracting(Change::batch)
                    .containsExactly(new Change.Batch(
                            List.of(Update.delete(ids(1))), applied.getFirst().shards()));
        }
    }

    /** Divides operations for a node with the default message limit. */
    private int countParts(List<Update> operations) {
        if (nodes.isEmpty()) {
            cluster.table = TABLE;
            cluster.maxMessageLength = MessageLimits.MAX_REQUEST_BYTES;
            startNodes(1);
        }
        try (GrapeClient client = GrapeClient.connect(config().build())) {
            return UpdateWrite.of(WORDS, operations, TABLE)
                    .split(new Splitter(client.router()))
                    .size();
        }
    }
}
