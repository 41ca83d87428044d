package io.grape.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.GroupFrames.QueryResult;
import io.grape.client.bulk.PointBatch;
import io.grape.client.callback.SearchOptions;
import io.grape.client.collection.Consistency;
import io.grape.client.collection.Position;
import io.grape.client.collection.WriteResult;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.DeleteDecoder;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.GetDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.SearchDecoder;
import io.grape.codecs.sbe.UpsertDecoder;
import io.grape.platform.testing.Wait;
import io.grape.shards.ShardCoverage;
import io.grape.shards.ShardTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Verifies that shard migrations during a request are transparent to the caller. */
class MovedShardsScenario extends ClientFixture {
    private static final ShardTable BEFORE = GroupFrames.TWO_GROUP_TABLE;
    /** A point whose shard stays in group 1. The shard of {@link #MIGRATING_ID} migrates to group 2. */
    private static final long STATIONARY_ID = GroupFrames.idsOf(WORDS.id(), 1, 1)[0];

    private static final long MIGRATING_ID = LongStream.range(1, 10_000)
            .filter(id -> BEFORE.groupOf(shard(id)) == 1 && shard(id) != shard(STATIONARY_ID))
            .findFirst()
            .orElseThrow();

    private static final ShardTable AFTER = BEFORE.withOwner(shard(MIGRATING_ID), 2);

    private static int shard(long id) {
        return BEFORE.shardOf(WORDS.id(), 0, id);
    }

    @AfterEach
    void resetCoverage() {
        GroupFrames.coverageTable = BEFORE;
    }

    private GrapeClient connect(ShardTable initialTable) {
        cluster.table = initialTable;
        startNodes(1);
        return GrapeClient.connect(configWithoutResends().build());
    }

    /** Makes the new shard table available, and rejects writes to the migrated shard in group 1. */
    private void serveAfterMigration(FakeNode node, Request request) {
        cluster.table = AFTER;
        int group = GroupFrames.groupOf(request);
        List<Long> ids = ids(request);
        if (group == 1 && ids.contains(MIGRATING_ID)) {
            node.reject(request, ErrorCode.NOT_OWNER, 0, -1);
        } else {
            node.reply(request, GroupFrames.write(request, group, 100 + group, ids.size(), false));
        }
    }

    /**
     * For tests that count writes. The client would resend a rejected write if the new table took more than 10 ms to
     * arrive.
     */
    private void sendTableThenServe(FakeNode node, Request request) {
        cluster.table = AFTER;
        node.sendTable(request);
        serveAfterMigration(node, request);
    }

    private static List<Long> ids(Request request) {
        List<Long> ids = new ArrayList<>();
        MessageHeaderDecoder header = new MessageHeaderDecoder();
        if (request.templateId() == UpsertDecoder.TEMPLATE_ID) {
            for (UpsertDecoder.PointsDecoder point : new UpsertDecoder()
                    .wrapAndApplyHeader(request.buffer(), 0, header)
                    .points()) {
                ids.add(point.id().low());
            }
        } else if (request.templateId() == DeleteDecoder.TEMPLATE_ID) {
            for (DeleteDecoder.PointsDecoder point : new DeleteDecoder()
                    .wrapAndApplyHeader(request.buffer(), 0, header)
                    .points()) {
                ids.add(point.id().low());
            }
        } else {
            for (GetDecoder.PointsDecoder point : new GetDecoder()
                    .wrapAndApplyHeader(request.buffer(), 0, header)
                    .points()) {
                ids.add(point.id().low());
            }
        }
        return ids;
    }

    @Test
    void upsertIsResplitWithNewSequencesAfterMigration() {
        cluster.script = this::sendTableThenServe;
        try (GrapeClient client = connect(BEFORE)) {
            PointBatch batch = new PointBatch(2)
                    .add(STATIONARY_ID, new float[] {1, 2}, new byte[] {1})
                    .add(MIGRATING_ID, new float[] {3, 4}, new byte[] {2, 3})
                    .ifVersion(7);
            WriteResult result = client.bulk().upsert(WORDS, batch);
            assertThat(result.changed()).isEqualTo(2);
            assertThat(result.positions()).containsExactlyInAnyOrder(new Position(1, 101), new Position(2, 102));
            assertThat(cluster.writes()).extracting(Request::sequence).containsExactly(1L, 2L, 3L);
            Request moved = cluster.writes().stream()
                    .filter(received -> GroupFrames.groupOf(received) == 2)
                    .findFirst()
                    .orElseThrow();
            UpsertDecoder.PointsDecoder point = new UpsertDecoder()
                    .wrapAndApplyHeader(moved.buffer(), 0, new MessageHeaderDecoder())
                    .points()
                    .next();
            assertThat(point.expectedVersion()).isEqualTo(7);
            assertThat(point.payloadLength()).isEqualTo(2);
            cluster.table = BEFORE;
        }
    }

    /** The shard migrated away and back, and the group recorded a rejection for the sequence in between. */
    @Test
    void permanentlyRejectedWriteIsRetriedWithNewSequence() {
        cluster.script = (node, request) -> {
            if (request.sequence() == 1) {
                node.reject(request, ErrorCode.NOT_OWNER, 0, -1);
            } else {
                node.reply(request, GroupFrames.write(request, GroupFrames.groupOf(request), 101, 1, false));
            }
        };
        try (GrapeClient client = connect(BEFORE)) {
            assertThat(client.bulk().upsert(WORDS, batch(STATIONARY_ID)).changed())
                    .isEqualTo(1);
            assertThat(cluster.writes()).last().extracting(Request::sequence).isEqualTo(2L);
        }
    }

    /** Only the caller can assign a new sequence, so the write must fail instead of retrying until its deadline. */
    @Test
    void permanentlyRejectedSequencedWriteFailsWithNotOwner() {
        cluster.script = (node, request) -> node.reject(request, ErrorCode.NOT_OWNER, 0, -1);
        try (GrapeClient client = connect(BEFORE)) {
            assertThat(client.bulk().sequenced().upsertAsync(WORDS, batch(STATIONARY_ID), 1))
                    .failsWithin(Duration.ofSeconds(60))
                    .withThrowableThat()
                    .havingCause()
                    .isInstanceOfSatisfying(
                            GrapeException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_OWNER));
        }
    }

    @Test
    void deleteIsResplitAfterMigration() {
        cluster.script = this::sendTableThenServe;
        try (GrapeClient client = connect(BEFORE)) {
            assertThat(delete(client, STATIONARY_ID, MIGRATING_ID).changed()).isEqualTo(2);
            assertThat(cluster.writes()).extracting(Request::sequence).containsExactly(1L, 2L, 3L);
        }
    }

    @Test
    void partOfSplitBatchCanBeResplit() {
        long group2Id = GroupFrames.idsOf(WORDS.id(), 2, 1)[0];
        cluster.script = (node, request) -> {
            if (GroupFrames.groupOf(request) == 2 && ids(request).contains(MIGRATING_ID)) {
                node.reply(request, GroupFrames.write(request, 2, 109, 1, false));
            } else {
                serveAfterMigration(node, request);
            }
        };
        try (GrapeClient client = connect(BEFORE)) {
            WriteResult result = client.bulk().upsert(WORDS, batch(STATIONARY_ID, MIGRATING_ID, group2Id));
            assertThat(result.changed()).isEqualTo(3);
            assertThat(result.positions()).containsExactlyInAnyOrder(new Position(1, 101), new Position(2, 109));
        }
    }

    @Test
    void getIsResplitAfterMigration() {
        cluster.script = (node, request) -> {
            cluster.table = AFTER;
            List<Long> ids = ids(request);
            int group = GroupFrames.groupOf(request);
            if (group == 1 && ids.contains(MIGRATING_ID)) {
                node.reject(request, ErrorCode.NOT_OWNER, 0, -1);
            } else {
                long[] result = ids.stream().mapToLong(Long::longValue).toArray();
                node.reply(request, GroupFrames.page(request, group, result));
            }
        };
        try (GrapeClient client = connect(BEFORE)) {
            Fetched fetched = get(client, new long[] {MIGRATING_ID, STATIONARY_ID}, false, Consistency.LINEARIZABLE);
            assertThat(fetched.points()).extracting(hit -> hit.id().low()).containsExactly(MIGRATING_ID, STATIONARY_ID);
            fetched = get(
                    client, new long[] {MIGRATING_ID, STATIONARY_ID}, false, Consistency.atLeast(new Position(1, 5)));
            assertThat(fetched.positions()).containsExactlyInAnyOrder(new Position(1, 51), new Position(2, 52));
        }
    }

    /** The stale table assigns every shard to one group. Searching only that group would miss the migrated shard. */
    @Test
    void singleGroupSearchIsResplitWhenCoverageIsIncomplete() {
        ShardTable table = BEFORE;
        for (int shard = 0; shard < 16; shard++) {
            table = table.groupOf(shard) == 2 ? table.withOwner(shard, 1) : table;
        }
        ShardTable singleOwnerTable = table;
        ShardTable splitTable = singleOwnerTable.withOwner(3, 2);
        cluster.script = (node, request) -> {
            cluster.table = splitTable;
            int group = GroupFrames.groupOf(request);
            QueryResult result = new QueryResult(10, true, 8, new long[] {group}, new float[] {group});
            node.reply(request, GroupFrames.search(request, group, ShardCoverage.of(splitTable, group), result));
        };
        try (GrapeClient client = connect(singleOwnerTable)) {
            Found result = searchAsync(
                            client,
                            new float[] {1, 2},
                            4,
                            Consistency.LINEARIZABLE,
                            SearchOptions.DEFAULT.withEf(9).exact())
                    .join();
            assertThat(result.hits()).extracting(hit -> hit.id().low()).containsExactly(2L, 1L);
        }
        SearchDecoder last = new SearchDecoder()
                .wrapAndApplyHeader(
                        cluster.requests.stream()
                                .filter(received -> received.templateId() == SearchDecoder.TEMPLATE_ID)
                                .reduce((earlier, later) -> later)
                                .orElseThrow()
                                .buffer(),
                        0,
                        new MessageHeaderDecoder());
        assertThat(last.ef()).isEqualTo(9);
        assertThat(last.exact()).isEqualTo(BooleanType.TRUE);
    }

    /** The retry needs several slots at once, and would starve if new requests took each slot as it became free. */
    @Test
    void retriedSearchTakesPriorityOverNewSearches() throws Exception {
        int maxSearches = 5_000;
        AtomicInteger competingSearches = new AtomicInteger();
        AtomicInteger rejections = new AtomicInteger();
        cluster.script = (node, request) -> {
            int k = new SearchDecoder()
                    .wrapAndApplyHeader(request.buffer(), 0, new MessageHeaderDecoder())
                    .k();
            if (k == 1 && rejections.getAndIncrement() < 2) {
                node.reject(request, ErrorCode.MIGRATING, -1, -1);
                return;
            }
            int group = GroupFrames.groupOf(request);
            QueryResult result = new QueryResult(10, true, 8, new long[] {group}, new float[] {group});
            node.reply(request, GroupFrames.search(request, group, ShardCoverage.of(BEFORE, group), result));
        };
        cluster.table = BEFORE;
        startNodes(1);
        try (GrapeClient client =
                GrapeClient.connect(configWithoutResends().maxInFlight(4).build())) {
            float[] query = {1, 2};
            List<Thread> threads = new ArrayList<>();
            CompletableFuture<Found> retriedSearch = new CompletableFuture<>();
            for (int i = 0; i < 8; i++) {
                threads.add(Thread.startVirtualThread(() -> {
                    while (!retriedSearch.isDone() && competingSearches.getAndIncrement() < maxSearches) {
                        search(client, query, 2, Consistency.LINEARIZABLE);
                    }
                }));
            }
            Wait.until("the client is busy", () -> competingSearches.get() > 100);
            searchAsync(client, query, 1, Consistency.LINEARIZABLE, SearchOptions.DEFAULT)
                    .whenComplete((result, error) -> {
                        if (error == null) {
                            retriedSearch.complete(result);
                        } else {
                            retriedSearch.completeExceptionally(error);
                        }
                    });
            for (Thread thread : threads) {
                thread.join();
            }
            assertThat(retriedSearch).isCompleted();
            assertThat(competingSearches).as("competing searches").hasValueLessThan(maxSearches);
        }
    }

    /** Runs with one slot per group, and with one slot shared by both groups. */
    @ParameterizedTest
    @ValueSource(ints = {2, 1})
    void countRetriesUntilEachShardIsCoveredOnce(int maxInFlight) {
        AtomicInteger replies = new AtomicInteger();
        cluster.script = (node, request) -> {
            // The destination group applies the migration before the source group does.
            GroupFrames.coverageTable =
                    GroupFrames.groupOf(request) == 2 || replies.incrementAndGet() > 2 ? AFTER : BEFORE;
            cluster.table = AFTER;
            node.reply(request, GroupFrames.count(request, GroupFrames.groupOf(request), 70, 50));
        };
        cluster.table = BEFORE;
        startNodes(1);
        try (GrapeClient client = GrapeClient.connect(
                configWithoutResends().maxInFlight(maxInFlight).build())) {
            assertThat(client.collection(WORDS)
                            .withConsistency(Consistency.LOCAL)
                            .count()
                            .points())
                    .isEqualTo(100);
            assertThat(replies).hasValueGreaterThan(2);
        }
    }
}
