package io.grape.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.GroupFrames.Found;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.DeleteDecoder;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.GetDecoder;
import io.grape.codecs.sbe.IdFilter;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.ScrollDecoder;
import io.grape.codecs.sbe.SearchDecoder;
import io.grape.codecs.sbe.UpsertDecoder;
import io.grape.shards.ShardCover;
import io.grape.shards.ShardTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Verifies that shard migrations during a request are transparent to the caller. */
class MovedShardsScenario extends ClientFixture {
    private static final ShardTable BEFORE = GroupFrames.TWO;
    /** A point whose shard stays in group 1. The shard of {@link #MOVES} migrates to group 2. */
    private static final long STAYS = GroupFrames.idsOf(WORDS.id(), 1, 1)[0];

    private static final long MOVES = LongStream.range(1, 10_000)
            .filter(id -> BEFORE.groupOf(shard(id)) == 1 && shard(id) != shard(STAYS))
            .findFirst()
            .orElseThrow();

    private static final ShardTable AFTER = BEFORE.withOwner(shard(MOVES), 2);

    private static int shard(long id) {
        return BEFORE.shardOf(WORDS.id(), 0, id);
    }

    @AfterEach
    void coverAsAtFirst() {
        GroupFrames.covered = BEFORE;
    }

    private GrapeClient connect(ShardTable first) {
        cluster.table = first;
        startNodes(1);
        return GrapeClient.connect(patient().build());
    }

    /** Makes the new shard table available, and rejects writes to the migrated shard in group 1. */
    private void afterTheMove(FakeNode node, Request request) {
        cluster.table = AFTER;
        int group = GroupFrames.groupOf(request);
        List<Long> ids = ids(request);
        if (group == 1 && ids.contains(MOVES)) {
            node.refuse(request, ErrorCode.NOT_OWNER, 0, -1);
        } else {
            node.reply(request, GroupFrames.write(request, group, 100 + group, ids.size(), false));
        }
    }

    /**
     * For tests that count writes. The client would resend a rejected write if the new table took more than 10 ms to
     * arrive.
     */
    private void afterTheMoveWithTheTableFirst(FakeNode node, Request request) {
        cluster.table = AFTER;
        node.tellTable(request);
        afterTheMove(node, request);
    }

    private static List<Long> ids(Request request) {
        List<Long> ids = new ArrayList<>();
        MessageHeaderDecoder header = new MessageHeaderDecoder();
        if (request.templateId() == UpsertDecoder.TEMPLATE_ID) {
            for (UpsertDecoder.PointsDecoder each : new UpsertDecoder()
                    .wrapAndApplyHeader(request.buffer(), 0, header)
                    .points()) {
                ids.add(each.id().least());
            }
        } else if (request.templateId() == DeleteDecoder.TEMPLATE_ID) {
            for (DeleteDecoder.PointsDecoder each : new DeleteDecoder()
                    .wrapAndApplyHeader(request.buffer(), 0, header)
                    .points()) {
                ids.add(each.id().least());
            }
        } else {
            for (GetDecoder.PointsDecoder each : new GetDecoder()
                    .wrapAndApplyHeader(request.buffer(), 0, header)
                    .points()) {
                ids.add(each.id().least());
            }
        }
        return ids;
    }

    @Test
    void aBatchWhosePointsPartIsWrittenInPartsUnderSequencesOfTheirOwn() {
        cluster.script = this::afterTheMoveWithTheTableFirst;
        try (GrapeClient client = connect(BEFORE)) {
            PointBatch batch = new PointBatch(2)
                    .add(STAYS, new float[] {1, 2}, new byte[] {1})
                    .add(MOVES, new float[] {3, 4}, new byte[] {2, 3})
                    .ifVersion(7);
            WriteResult written = client.upsert(WORDS, batch);
            assertThat(written.changed()).isEqualTo(2);
            assertThat(written.positions()).containsExactlyInAnyOrder(new Position(1, 101), new Position(2, 102));
            assertThat(cluster.writes()).extracting(Request::sequence).containsExactly(1L, 2L, 3L);
            Request moved = cluster.writes().stream()
                    .filter(each -> GroupFrames.groupOf(each) == 2)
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
    void aWriteThatTheOwnerRefusesForGoodIsSentUnderAnotherSequence() {
        cluster.script = (node, request) -> {
            if (request.sequence() == 1) {
                node.refuse(request, ErrorCode.NOT_OWNER, 0, -1);
            } else {
                node.reply(request, GroupFrames.write(request, GroupFrames.groupOf(request), 101, 1, false));
            }
        };
        try (GrapeClient client = connect(BEFORE)) {
            assertThat(client.upsert(WORDS, batch(STAYS)).changed()).isEqualTo(1);
            assertThat(cluster.writes()).last().extracting(Request::sequence).isEqualTo(2L);
        }
    }

    /** Only the caller can assign a new sequence, so the write must fail instead of retrying until its deadline. */
    @Test
    void aWriteOfAChosenSequenceThatTheOwnerRefusesForGoodIsToldToItsCaller() {
        cluster.script = (node, request) -> node.refuse(request, ErrorCode.NOT_OWNER, 0, -1);
        try (GrapeClient client = connect(BEFORE)) {
            assertThat(client.sequenced().upsertAsync(WORDS, batch(STAYS), 1))
                    .failsWithin(Duration.ofSeconds(60))
                    .withThrowableThat()
                    .havingCause()
                    .isInstanceOfSatisfying(
                            GrapeException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_OWNER));
        }
    }

    @Test
    void aDeleteWhosePointsPartIsWrittenInParts() {
        cluster.script = this::afterTheMoveWithTheTableFirst;
        try (GrapeClient client = connect(BEFORE)) {
            assertThat(client.delete(WORDS, STAYS, MOVES).changed()).isEqualTo(2);
            assertThat(cluster.writes()).extracting(Request::sequence).containsExactly(1L, 2L, 3L);
        }
    }

    @Test
    void aPartOfABatchIsPartedOnceMore() {
        long ofTwo = GroupFrames.idsOf(WORDS.id(), 2, 1)[0];
        cluster.script = this::afterTheMove;
        try (GrapeClient client = connect(BEFORE)) {
            WriteResult written = client.upsert(WORDS, batch(STAYS, MOVES, ofTwo));
            assertThat(written.changed()).isEqualTo(3);
            assertThat(written.positions()).containsExactlyInAnyOrder(new Position(1, 101), new Position(2, 102));
        }
    }

    @Test
    void aGetWhosePointsPartIsAskedAgainInParts() {
        cluster.script = (node, request) -> {
            cluster.table = AFTER;
            List<Long> ids = ids(request);
            int group = GroupFrames.groupOf(request);
            if (group == 1 && ids.contains(MOVES)) {
                node.refuse(request, ErrorCode.NOT_OWNER, 0, -1);
            } else {
                long[] found = ids.stream().mapToLong(Long::longValue).toArray();
                node.reply(request, GroupFrames.page(request, group, 0, false, found));
            }
        };
        try (GrapeClient client = connect(BEFORE)) {
            GetResult got = client.get(WORDS, new long[] {MOVES, STAYS}, false, Consistency.LINEARIZABLE);
            assertThat(got.points()).extracting(StoredPoint::idLeast).containsExactly(MOVES, STAYS);
            got = client.get(WORDS, new long[] {MOVES, STAYS}, false, Consistency.atLeast(new Position(1, 5)));
            assertThat(got.positions()).containsExactlyInAnyOrder(new Position(1, 51), new Position(2, 52));
        }
    }

    /** The stale table assigns every shard to one group. Searching only that group would miss the migrated shard. */
    @Test
    void aSearchOfTheOnlyOwnerCountsOnlyIfItStillOwnsEveryShard() {
        ShardTable all = BEFORE;
        for (int shard = 0; shard < 16; shard++) {
            all = all.groupOf(shard) == 2 ? all.withOwner(shard, 1) : all;
        }
        ShardTable sole = all;
        ShardTable parted = sole.withOwner(3, 2);
        cluster.script = (node, request) -> {
            cluster.table = parted;
            int group = GroupFrames.groupOf(request);
            Found found = new Found(10, true, 8, new long[] {group}, new float[] {group});
            node.reply(request, GroupFrames.search(request, group, ShardCover.of(parted, group), found));
        };
        try (GrapeClient client = connect(sole)) {
            SearchResult found = client.search(
                    WORDS,
                    new float[] {1, 2},
                    4,
                    Consistency.LINEARIZABLE,
                    SearchOptions.DEFAULT.withEf(9).denying(77).exact());
            assertThat(found.hits()).extracting(SearchHit::idLeast).containsExactly(2L, 1L);
        }
        SearchDecoder last = new SearchDecoder()
                .wrapAndApplyHeader(
                        cluster.requests.stream()
                                .filter(each -> each.templateId() == SearchDecoder.TEMPLATE_ID)
                                .reduce((one, later) -> later)
                                .orElseThrow()
                                .buffer(),
                        0,
                        new MessageHeaderDecoder());
        assertThat(last.ef()).isEqualTo(9);
        assertThat(last.exact()).isEqualTo(BooleanType.TRUE);
        assertThat(last.filter()).isEqualTo(IdFilter.DENY);
    }

    /** The retry needs several slots at once, and would starve if new requests took each slot as it became free. */
    @Test
    void aSearchThatWasRefusedIsSentAgainBeforeNewOnes() throws Exception {
        int most = 5_000;
        AtomicInteger others = new AtomicInteger();
        AtomicInteger refusals = new AtomicInteger();
        cluster.script = (node, request) -> {
            int k = new SearchDecoder()
                    .wrapAndApplyHeader(request.buffer(), 0, new MessageHeaderDecoder())
                    .k();
            if (k == 1 && refusals.getAndIncrement() < 2) {
                node.refuse(request, ErrorCode.MIGRATING, -1, -1);
                return;
            }
            int group = GroupFrames.groupOf(request);
            Found found = new Found(10, true, 8, new long[] {group}, new float[] {group});
            node.reply(request, GroupFrames.search(request, group, ShardCover.of(BEFORE, group), found));
        };
        cluster.table = BEFORE;
        startNodes(1);
        try (GrapeClient client = GrapeClient.connect(patient().maxInFlight(4).build())) {
            float[] query = {1, 2};
            List<Thread> users = new ArrayList<>();
            CompletableFuture<SearchResult> refused = new CompletableFuture<>();
            for (int i = 0; i < 8; i++) {
                users.add(Thread.startVirtualThread(() -> {
                    while (!refused.isDone() && others.getAndIncrement() < most) {
                        client.search(WORDS, query, 2, Consistency.LINEARIZABLE);
                    }
                }));
            }
            Polling.until("the client is busy", () -> others.get() > 100);
            client.searchAsync(WORDS, query, 1, Consistency.LINEARIZABLE).whenComplete((result, error) -> {
                if (error == null) {
                    refused.complete(result);
                } else {
                    refused.completeExceptionally(error);
                }
            });
            for (Thread user : users) {
                user.join();
            }
            assertThat(refused).isCompleted();
            assertThat(others).as("competing searches").hasValueLessThan(most);
        }
    }

    /** Runs with one slot per group, and with one slot shared by both groups. */
    @ParameterizedTest
    @ValueSource(ints = {2, 1})
    void aCountIsAskedAgainUntilTheGroupsCoverEveryShardOnce(int places) {
        AtomicInteger answers = new AtomicInteger();
        cluster.script = (node, request) -> {
            // The destination group applies the migration before the source group does.
            GroupFrames.covered = GroupFrames.groupOf(request) == 2 || answers.incrementAndGet() > 2 ? AFTER : BEFORE;
            cluster.table = AFTER;
            node.reply(request, GroupFrames.count(request, GroupFrames.groupOf(request), 70, 50));
        };
        cluster.table = BEFORE;
        startNodes(1);
        try (GrapeClient client =
                GrapeClient.connect(patient().maxInFlight(places).build())) {
            assertThat(client.on(WORDS).count(Consistency.LOCAL).points()).isEqualTo(100);
            assertThat(answers).hasValueGreaterThan(2);
        }
    }

    @Test
    void aScrollReadsAShardThatComesToAGroupAlreadyReadInAPassOfItsOwn() {
        long ofTwo = LongStream.range(1, 10_000)
                .filter(id -> BEFORE.groupOf(shard(id)) == 2)
                .findFirst()
                .orElseThrow();
        long comes = LongStream.range(ofTwo, 10_000)
                .filter(id -> BEFORE.groupOf(shard(id)) == 2 && shard(id) != shard(ofTwo))
                .findFirst()
                .orElseThrow();
        ShardTable moved = BEFORE.withOwner(shard(comes), 1);
        List<Integer> asked = new CopyOnWriteArrayList<>();
        cluster.script = (node, request) -> {
            int group = new ScrollDecoder()
                    .wrapAndApplyHeader(request.buffer(), 0, new MessageHeaderDecoder())
                    .groupId();
            asked.add(group);
            long[] ids = group == 2
                    ? new long[] {ofTwo}
                    : asked.size() == 1 ? new long[] {STAYS} : new long[] {STAYS, comes};
            node.reply(request, GroupFrames.page(request, group, 900 + asked.size(), false, ids));
            // A shard migrates to group 1 after that group has been read.
            cluster.table = moved;
            GroupFrames.covered = moved;
        };
        try (GrapeClient client = connect(BEFORE)) {
            assertThat(client.on(WORDS).scroll(10, false, Consistency.LINEARIZABLE))
                    .extracting(StoredPoint::idLeast)
                    .containsExactly(STAYS, comes, ofTwo);
        }
        // Group 2's coverage mismatch triggers a table refresh, which reveals an unread shard in group 1.
        assertThat(asked).startsWith(1, 2).endsWith(1, 2);
    }
}
