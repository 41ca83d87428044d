package io.grape.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.grape.client.ClientFixture.RecordingCallback;
import io.grape.client.GroupFrames.QueryResult;
import io.grape.client.bulk.PointBatch;
import io.grape.client.collection.Consistency;
import io.grape.client.collection.Position;
import io.grape.client.collection.WriteResult;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.DeleteDecoder;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.UpsertDecoder;
import io.grape.model.query.Hit;
import io.grape.platform.testing.Wait;
import io.grape.shards.ShardCoverage;
import java.lang.management.ManagementFactory;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests requests that span two data groups, against a scripted node that leads both. */
class ScatterGatherScenario extends ClientFixture {
    private static final long[] GROUP_1_IDS = GroupFrames.idsOf(WORDS.id(), 1, 2);
    private static final long[] GROUP_2_IDS = GroupFrames.idsOf(WORDS.id(), 2, 2);

    private GrapeClient connect(int maxInFlight) {
        cluster.groups = 2;
        startNodes(1);
        return GrapeClient.connect(
                configWithoutResends().maxInFlight(maxInFlight).build());
    }

    private static void commit(FakeNode node, Request request) {
        int group = GroupFrames.groupOf(request);
        node.reply(request, GroupFrames.write(request, group, 100 + group, group + 1, group == 1));
    }

    private Request sentTo(int group) {
        List<Request> sent = cluster.writes().stream()
                .filter(write -> GroupFrames.groupOf(write) == group)
                .toList();
        assertThat(sent).hasSize(1);
        return sent.get(0);
    }

    private static PointBatch twoGroupBatch() {
        return new PointBatch(2)
                .add(GROUP_1_IDS[0], new float[] {1, 2}, new byte[] {1})
                .add(GROUP_2_IDS[0], new float[] {3, 4}, new byte[] {2, 3})
                .ifVersion(33)
                .add(GROUP_1_IDS[1], new float[] {5, 6})
                .add(GROUP_2_IDS[1], new float[] {7, 8}, new byte[] {4});
    }

    @Test
    void upsertSplitsVectorsPayloadsAndConditionsByGroup() {
        cluster.script = ScatterGatherScenario::commit;
        try (GrapeClient client = connect(8)) {
            WriteResult result = client.bulk().upsert(WORDS, twoGroupBatch());
            assertThat(result.changed()).isEqualTo(5);
            assertThat(result.duplicate()).isTrue();
            assertThat(result.positions())
                    .containsExactlyInAnyOrder(new Position(1, 101), new Position(2, 102))
                    .contains(result.position());
        }
        assertThat(describe(sentTo(1)))
                .isEqualTo(GROUP_1_IDS[0] + "/any+1 " + GROUP_1_IDS[1] + "/any+0 : 1.0 2.0 5.0 6.0 : 1");
        assertThat(describe(sentTo(2)))
                .isEqualTo(GROUP_2_IDS[0] + "/33+2 " + GROUP_2_IDS[1] + "/any+1 : 3.0 4.0 7.0 8.0 : 2 3 4");
    }

    private static String describe(Request request) {
        UpsertDecoder upsert = new UpsertDecoder().wrapAndApplyHeader(request.buffer(), 0, new MessageHeaderDecoder());
        StringBuilder text = new StringBuilder();
        for (UpsertDecoder.PointsDecoder point : upsert.points()) {
            long version = point.expectedVersion();
            text.append(point.id().low()).append('/');
            text.append(version == PointBatch.ANY_VERSION ? "any" : version);
            text.append('+').append(point.payloadLength()).append(' ');
        }
        text.append(':');
        ExpandableArrayBuffer bytes = new ExpandableArrayBuffer();
        upsert.skipShardKey();
        upsert.skipVectorName();
        int length = upsert.vectorsLength();
        upsert.getVectors(bytes, 0, length);
        for (int offset = 0; offset < length; offset += Float.BYTES) {
            text.append(' ').append(bytes.getFloat(offset, ByteOrder.LITTLE_ENDIAN));
        }
        text.append(" :");
        length = upsert.payloadsLength();
        upsert.getPayloads(bytes, 0, length);
        for (int offset = 0; offset < length; offset++) {
            text.append(' ').append(bytes.getByte(offset));
        }
        return text.toString();
    }

    @Test
    void deleteSplitsIdsAndExpectedVersionsByGroup() {
        cluster.script = ScatterGatherScenario::commit;
        long[] ids = {GROUP_2_IDS[1], GROUP_1_IDS[0], GROUP_2_IDS[0]};
        try (GrapeClient client = connect(8)) {
            assertThat(deleteIf(client, ids, new long[] {7, 8, 9}).changed()).isEqualTo(5);
            assertThat(idsAndVersions(sentTo(1))).containsExactly(GROUP_1_IDS[0], 8L);
            assertThat(idsAndVersions(sentTo(2))).containsExactly(GROUP_2_IDS[1], 7L, GROUP_2_IDS[0], 9L);
            cluster.requests.clear();
            assertThat(delete(client, ids).changed()).isEqualTo(5);
            assertThat(idsAndVersions(sentTo(1))).containsExactly(GROUP_1_IDS[0], PointBatch.ANY_VERSION);
        }
    }

    private static List<Long> idsAndVersions(Request request) {
        List<Long> values = new ArrayList<>();
        DeleteDecoder delete = new DeleteDecoder().wrapAndApplyHeader(request.buffer(), 0, new MessageHeaderDecoder());
        for (DeleteDecoder.PointsDecoder point : delete.points()) {
            values.add(point.id().low());
            values.add(point.expectedVersion());
        }
        return values;
    }

    @Test
    void partialFailureReportsNumberOfCommittedGroups() {
        cluster.script = (node, request) -> {
            if (GroupFrames.groupOf(request) == 2) {
                node.reject(request, ErrorCode.VERSION_MISMATCH, -1, -1);
            } else {
                commit(node, request);
            }
        };
        try (GrapeClient client = connect(8)) {
            assertThatThrownBy(() -> client.bulk().upsert(WORDS, twoGroupBatch()))
                    .hasMessageContaining("1 of the 2 groups involved in the write committed")
                    .isInstanceOfSatisfying(
                            GrapeException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.VERSION_MISMATCH));
        }
    }

    @Test
    void getAcrossGroupsPreservesRequestOrder() {
        cluster.script = (node, request) -> {
            boolean isFirst = GroupFrames.groupOf(request) == 1;
            // Each point's version is ten times its id.
            node.reply(
                    request,
                    isFirst ? GroupFrames.page(request, 1, GROUP_1_IDS) : GroupFrames.page(request, 2, GROUP_2_IDS[0]));
        };
        try (GrapeClient client = connect(8)) {
            Fetched fetched =
                    get(client, new long[] {GROUP_1_IDS[0], GROUP_2_IDS[0], GROUP_1_IDS[1]}, false, Consistency.LOCAL);
            assertThat(fetched.points())
                    .extracting(Hit::version)
                    .containsExactly(GROUP_1_IDS[0] * 10, GROUP_2_IDS[0] * 10, GROUP_1_IDS[1] * 10);
            assertThat(fetched.positions()).containsExactlyInAnyOrder(new Position(1, 51), new Position(2, 52));
        }
    }

    private static void serveSearch(FakeNode node, Request request, ShardCoverage group1Coverage) {
        node.reply(
                request,
                GroupFrames.groupOf(request) == 1
                        ? GroupFrames.search(
                                request,
                                1,
                                group1Coverage,
                                new QueryResult(10, true, 8, new long[] {1, 2}, new float[] {0.9f, 0.2f}))
                        : GroupFrames.search(
                                request,
                                2,
                                ShardCoverage.of(GroupFrames.TWO_GROUP_TABLE, 2),
                                new QueryResult(20, false, 32, new long[] {3}, new float[] {0.5f})));
    }

    @Test
    void searchMergesHitsWhenAllShardsAreCovered() {
        cluster.script =
                (node, request) -> serveSearch(node, request, ShardCoverage.of(GroupFrames.TWO_GROUP_TABLE, 1));
        try (GrapeClient client = connect(8)) {
            Found result = search(client, new float[] {1, 2}, 2, Consistency.LINEARIZABLE);
            assertThat(result.hits()).containsExactly(hit(1, 0.9f, 10), hit(3, 0.5f, 30));
            assertThat(result.scanned()).isEqualTo(30);
            assertThat(result.exact()).isFalse();
            assertThat(result.ef()).isEqualTo(32);
            assertThat(result.positions()).containsExactlyInAnyOrder(new Position(1, 41), new Position(2, 42));
            cluster.script = FakeNode::acknowledge;
            assertThatThrownBy(() -> search(client, new float[] {1, 2}, 2, Consistency.LOCAL))
                    .hasMessageContaining("expected reply template")
                    .isInstanceOfSatisfying(
                            GrapeException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INTERNAL));
        }
    }

    @Test
    void searchRetriesIncompleteCoverageUntilDeadline() {
        ShardCoverage incompleteCoverage = ShardCoverage.of(GroupFrames.TWO_GROUP_TABLE.withOwner(2, 2), 1);
        cluster.groups = 2;
        startNodes(1);
        try (GrapeClient client = GrapeClient.connect(
                configWithoutResends().requestTimeout(Duration.ofSeconds(2)).build())) {
            // Warm up the connection so that its setup does not count against the deadline.
            cluster.script =
                    (node, request) -> serveSearch(node, request, ShardCoverage.of(GroupFrames.TWO_GROUP_TABLE, 1));
            search(client, new float[] {1, 2}, 2, Consistency.LOCAL);
            cluster.requests.clear();
            cluster.script = (node, request) -> serveSearch(node, request, incompleteCoverage);
            assertThatThrownBy(() -> search(client, new float[] {1, 2}, 2, Consistency.LOCAL))
                    .hasMessageContaining("group 1 served different shards")
                    .isInstanceOfSatisfying(
                            GrapeException.class,
                            // The code depends on whether the deadline passes during or between attempts.
                            e -> assertThat(e.code()).isIn(ErrorCode.NOT_OWNER, ErrorCode.TIMED_OUT));
            assertThat(cluster.requests).hasSizeGreaterThan(2);
        }
        AtomicInteger remainingBadReplies = new AtomicInteger(3);
        cluster.script = (node, request) -> serveSearch(
                node,
                request,
                GroupFrames.groupOf(request) == 1 && remainingBadReplies.getAndDecrement() > 0
                        ? incompleteCoverage
                        : ShardCoverage.of(GroupFrames.TWO_GROUP_TABLE, 1));
        try (GrapeClient client = GrapeClient.connect(configWithoutResends().build())) {
            Found result = search(client, new float[] {1, 2}, 2, Consistency.LOCAL);
            assertThat(result.positions()).containsExactlyInAnyOrder(new Position(1, 41), new Position(2, 42));
        }
    }

    @Test
    void searchTimeoutIncludesEarlierRejection() {
        cluster.groups = 2;
        startNodes(1);
        AtomicInteger remainingReplies = new AtomicInteger(6);
        ShardCoverage incompleteCoverage = ShardCoverage.of(GroupFrames.TWO_GROUP_TABLE.withOwner(2, 2), 1);
        cluster.script = (node, request) -> {
            if (remainingReplies.getAndDecrement() > 0) {
                serveSearch(node, request, incompleteCoverage);
            }
        };
        try (GrapeClient client = GrapeClient.connect(
                configWithoutResends().requestTimeout(Duration.ofSeconds(1)).build())) {
            assertThatThrownBy(() -> search(client, new float[] {1, 2}, 2, Consistency.LOCAL))
                    .hasMessageContaining("an earlier attempt was rejected: group 1 served different shards")
                    .isInstanceOfSatisfying(
                            GrapeException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.TIMED_OUT));
        }
    }

    @Test
    void multiGroupCallbackRequestAcquiresAllSlotsOrNone() {
        List<Request> pending = new CopyOnWriteArrayList<>();
        cluster.script = (node, request) -> pending.add(request);
        long[] twoGroupIds = {GROUP_1_IDS[0], GROUP_2_IDS[0]};
        RecordingCallback recorder = new RecordingCallback();
        try (GrapeClient client = connect(3)) {
            CallbackClient callbacks = client.callbacks(Duration.ofSeconds(20));
            assertThat(callbacks.upsert(WORDS, twoGroupBatch(), recorder)).isTrue();
            assertThat(client.inFlight()).isEqualTo(2);
            assertThat(callbacks.upsert(WORDS, twoGroupBatch(), recorder)).isFalse();
            assertThat(callbacks.delete(WORDS, twoGroupIds, recorder)).isFalse();
            assertThat(callbacks.get(WORDS, twoGroupIds, false, Consistency.LOCAL, recorder))
                    .isFalse();
            assertThat(callbacks.search(WORDS, new float[2], 1, Consistency.LOCAL, recorder))
                    .isFalse();
            // Each rejected call released the third slot.
            assertThat(client.inFlight()).isEqualTo(2);
            assertThat(callbacks.delete(WORDS, new long[] {GROUP_1_IDS[0]}, recorder))
                    .isTrue();
            Wait.until("all three requests have arrived", () -> pending.size() == 3);
            assertThat(recorder.lines).isEmpty();
            pending.forEach(pendingRequest -> commit(nodes.get(0), pendingRequest));
            Wait.until("two outcomes", () -> recorder.lines.size() == 2);
        }
        assertThat(recorder.lines).contains("written 101").allMatch(line -> line.startsWith("written 10"));
    }

    @Test
    void writeWithMoreGroupsThanSlotsSendsNothing() {
        cluster.groups = 2;
        startNodes(1);
        try (GrapeClient client = GrapeClient.connect(configWithoutResends()
                .maxInFlight(1)
                .requestTimeout(Duration.ofMillis(50))
                .build())) {
            assertThatThrownBy(() -> client.bulk().upsert(WORDS, twoGroupBatch()))
                    .isInstanceOfSatisfying(
                            GrapeException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_CONFIGURATION));
            assertThat(client.inFlight()).isZero();
        }
        assertThat(cluster.writes()).isEmpty();
    }

    @Test
    @Tag("slow")
    void slotWaitsOfQueuedCallersDoNotAccumulate() throws Exception {
        cluster.groups = 2;
        cluster.script = (node, request) -> {};
        startNodes(1);
        Duration timeout = Duration.ofMillis(500);
        try (GrapeClient client = GrapeClient.connect(
                configWithoutResends().maxInFlight(2).requestTimeout(timeout).build())) {
            List<Thread> threads = new ArrayList<>();
            List<ErrorCode> failures = new CopyOnWriteArrayList<>();
            for (int i = 0; i < 20; i++) {
                threads.add(Thread.startVirtualThread(() -> {
                    try {
                        search(client, new float[] {1, 2}, 3, Consistency.LINEARIZABLE);
                    } catch (GrapeException expected) {
                        failures.add(expected.code());
                    }
                }));
            }
            for (Thread thread : threads) {
                thread.join();
            }
            assertThat(failures).hasSameSizeAs(threads);
            // With a deadline that started only at the head of the queue, at least every second caller would get slots.
            assertThat(failures).filteredOn(ErrorCode.BACK_PRESSURE::equals).hasSizeGreaterThan(threads.size() / 2);
        }
    }

    @Test
    void busyClientWithholdsNewReadsOnceItsRetryBudgetIsSpent() {
        AtomicInteger parts = new AtomicInteger();
        cluster.script = (node, request) -> {
            // The first parts stay in flight.
            if (parts.incrementAndGet() > 20) {
                node.reject(request, ErrorCode.BACK_PRESSURE, 100, -1);
            }
        };
        try (GrapeClient client = connect(64)) {
            CallbackClient callbacks = client.callbacks(Duration.ofMinutes(5));
            RecordingCallback outcomes = new RecordingCallback();
            Wait.until(
                    "a read is refused although slots are free",
                    () -> client.inFlight() < 50
                            && !callbacks.search(WORDS, new float[2], 1, Consistency.LOCAL, outcomes));
            Wait.until("a shed read has failed", () -> !outcomes.lines.isEmpty());
            assertThat(outcomes.lines).allMatch(line -> line.startsWith("BACK_PRESSURE"));
        }
    }

    @Test
    void readWithMoreGroupsThanSlotsIsSentInRounds() {
        cluster.script =
                (node, request) -> serveSearch(node, request, ShardCoverage.of(GroupFrames.TWO_GROUP_TABLE, 1));
        try (GrapeClient client = connect(1)) {
            Found result = search(client, new float[] {1, 2}, 2, Consistency.LINEARIZABLE);
            assertThat(result.hits()).extracting(hit -> hit.id().low()).containsExactly(1L, 3L);
        }
    }

    @Test
    void partlySentReadFailsOnceAtItsDeadlineOrOnClose() {
        cluster.script = (node, request) -> {};
        RecordingCallback outcomes = new RecordingCallback();
        try (GrapeClient client = connect(1)) {
            client.callbacks(Duration.ofMillis(50)).search(WORDS, new float[2], 1, Consistency.LOCAL, outcomes);
            Wait.until("the first search has timed out", () -> !outcomes.lines.isEmpty());
            client.callbacks(Duration.ofMinutes(1)).search(WORDS, new float[2], 1, Consistency.LOCAL, outcomes);
        }
        assertThat(outcomes.lines)
                .extracting(line -> line.substring(0, line.indexOf(' ')))
                .containsExactly("TIMED_OUT", "CLIENT_CLOSED");
    }

    @Test
    void singleGroupCallbacksDoNotAllocateOnTheCallingThread() {
        cluster.script = (node, request) -> {
            if (request.isWrite()) {
                node.acknowledge(request);
            } else {
                node.reply(
                        request,
                        ReplyFrames.search(request.sessionId(), request.correlationId(), new long[1], new float[1]));
            }
        };
        startNodes(1);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        PointBatch batch = batch(1, 2);
        float[] query = {1, 2};
        RecordingCallback outcomes = new RecordingCallback();
        long minAllocated = Long.MAX_VALUE;
        try (GrapeClient client =
                GrapeClient.connect(configWithoutResends().maxInFlight(64).build())) {
            CallbackClient callbacks = client.callbacks(Duration.ofSeconds(20));
            for (int i = 0; i < 32; i++) {
                long before = threads.getCurrentThreadAllocatedBytes();
                boolean isSent = callbacks.upsert(WORDS, batch, outcomes)
                        && callbacks.search(WORDS, query, 1, Consistency.LOCAL, outcomes);
                minAllocated = Math.min(minAllocated, threads.getCurrentThreadAllocatedBytes() - before);
                assertThat(isSent).isTrue();
                Wait.until("both replies", () -> client.inFlight() == 0);
            }
        }
        assertThat(minAllocated).isZero();
    }
}
