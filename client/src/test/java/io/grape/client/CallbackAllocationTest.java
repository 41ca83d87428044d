package io.grape.client;

import static io.grape.client.ClientFixture.WORDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.grape.client.bulk.PointBatch;
import io.grape.client.callback.GetCallback;
import io.grape.client.callback.GetOptions;
import io.grape.client.callback.HitCursor;
import io.grape.client.callback.IdList;
import io.grape.client.callback.PointCursor;
import io.grape.client.callback.ReplyCursor;
import io.grape.client.callback.SearchCallback;
import io.grape.client.callback.SearchOptions;
import io.grape.client.callback.WriteCallback;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Consistency;
import io.grape.client.collection.Position;
import io.grape.client.internal.session.ClientCore;
import io.grape.client.internal.session.ClientNetwork;
import io.grape.client.internal.session.NodeLink;
import io.grape.client.internal.session.SessionConfig;
import io.grape.client.internal.session.SlotRouter;
import io.grape.codecs.GrapeException;
import io.grape.codecs.RequestField;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.GetDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.SearchDecoder;
import io.grape.codecs.sbe.SessionConnectDecoder;
import io.grape.codecs.sbe.SessionStatus;
import io.grape.model.filter.Filter;
import io.grape.model.key.ShardKey;
import io.grape.model.key.StoredIds;
import io.grape.model.schema.CollectionDefinition;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Metric;
import io.grape.model.schema.Sharding;
import io.grape.model.schema.VectorSpec;
import io.grape.shards.ShardCoverage;
import io.grape.shards.ShardHash;
import io.grape.shards.ShardTable;
import io.grape.shards.table.InitialShardTable;
import io.grape.transport.MessageHandler;
import io.grape.transport.SendOutcome;
import java.lang.management.ManagementFactory;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.concurrent.NoOpIdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the callback API and its polling thread's work on one thread, against an in-memory node. */
@Tag("extended")
class CallbackAllocationTest implements WriteCallback, SearchCallback, GetCallback {
    private static final int ROUNDS = 10_000;
    private static final long SECOND_NS = 1_000_000_000;
    private static final long SESSION_ID = 5;
    private static final long[] IDS = {GroupFrames.idsOf(WORDS.id(), 1, 1)[0], GroupFrames.idsOf(WORDS.id(), 2, 1)[0]};

    private static final ShardKey KEY = ShardKey.of("tenant");
    private static final String PAYLOAD = "{\"year\":1979}";
    private static final float[] VECTOR = {1, 2};
    private static final SearchOptions FILTERED =
            SearchOptions.DEFAULT.where(Filter.field("year").lt(2000));
    private static final CollectionSchema SCHEMA =
            WORDS.schema().withVector("image", VectorSpec.dense(2, Metric.COSINE));
    private static final CollectionInfo NAMED = collection(WORDS.id(), SCHEMA);
    private static final CollectionInfo KEYED = collection(ShardHash.BY_KEY_FLAG + 1, SCHEMA.sharding(Sharding.BY_KEY));

    private long nowNs;
    private int points;
    private long payloadBytes;

    private static CollectionInfo collection(int id, CollectionSchema schema) {
        return new CollectionInfo(new CollectionDefinition(id, "words", List.of(), schema, 1), 0, 0, 0);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void writesAndKeepAlivesDoNotAllocate(int groups) {
        PointBatch batch = new PointBatch(2).add(IDS[0], VECTOR).add(IDS[1], VECTOR);
        assertNoAllocation(groups, groups, client -> client.upsert(WORDS, batch, this));
        assertNoAllocation(groups, groups, client -> client.delete(WORDS, IDS, this));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void searchesDoNotAllocate(int groups) {
        for (SearchOptions options : List.of(
                SearchOptions.DEFAULT,
                FILTERED,
                SearchOptions.DEFAULT.using("image"),
                FILTERED.using("image").withPayload())) {
            SearchOptions keyed = options.withShardKey(KEY);
            for (Consistency level : levels()) {
                assertNoAllocation(groups, groups, client -> client.search(NAMED, VECTOR, 2, level, options, this));
                assertNoAllocation(groups, 1, client -> client.search(KEYED, VECTOR, 2, level, keyed, this));
            }
        }
        assertThat(payloadBytes).isEqualTo((long) ROUNDS * PAYLOAD.length());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void lookupsDoNotAllocate(int groups) {
        assertNoAllocation(groups, 2, client -> client.get(WORDS, IDS, false, Consistency.LOCAL, this));
        IdList ids = new IdList();
        UUID uuid = new UUID(-5, 6);
        for (GetOptions options :
                List.of(GetOptions.DEFAULT, GetOptions.DEFAULT.withVector("image"), GetOptions.DEFAULT.withPayload())) {
            GetOptions keyed = options.withShardKey(KEY);
            for (Consistency level : levels()) {
                assertNoAllocation(
                        groups,
                        3,
                        client -> client.get(
                                NAMED, ids.clear().add(IDS[0]).add(uuid).add(IDS[1]), level, options, this));
                assertNoAllocation(groups, 3, client -> client.get(KEYED, ids, level, keyed, this));
            }
        }
        assertThat(payloadBytes).isEqualTo(3L * ROUNDS * PAYLOAD.length());
    }

    private static List<Consistency> levels() {
        return List.of(Consistency.LINEARIZABLE, Consistency.LOCAL, Consistency.atLeast(new Position(1, 1)));
    }

    private void assertNoAllocation(int groups, int pointsPerRequest, Consumer<CallbackClient> request) {
        SessionConfig config =
                new SessionConfig(List.of("node1:9000"), 9, 1, SECOND_NS, 8, false, new byte[0], false, false);
        ReplayingNode node = new ReplayingNode(InitialShardTable.of(16, groups, List.of(1, 2, 3)));
        ClientCore core = new ClientCore(config, node, () -> nowNs, NoOpIdleStrategy.INSTANCE, 1);
        CallbackClient client = new CallbackClient(core, SECOND_NS, null);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        poll(core);

        long before = 0;
        for (int round = -ROUNDS; round < ROUNDS; round++) {
            if (round == 0) {
                points = 0;
                payloadBytes = 0;
                before = threads.getCurrentThreadAllocatedBytes();
            }
            request.accept(client);
            poll(core);
        }
        long allocated = threads.getCurrentThreadAllocatedBytes() - before;

        assertThat(points).isEqualTo(ROUNDS * pointsPerRequest);
        // JIT compilation allocates a few strings.
        assertThat(allocated).isLessThan(ROUNDS);
    }

    private void read(ReplyCursor point) {
        points += point.isUuid() == (point.uuidHigh() != 0) && point.id() != 0 ? 1 : 0;
        if (point.payloadLength() > 0 && point.buffer().getByte(point.payloadOffset()) == '{') {
            payloadBytes += point.payloadLength();
        }
    }

    private void poll(ClientCore core) {
        for (int cycle = 0; cycle < 4; cycle++) {
            nowNs += SECOND_NS / 200;
            core.doWork();
        }
    }

    @Override
    public void onWritten(int groupId, long index, int changed, boolean duplicate) {
        points += changed;
    }

    @Override
    public void onHits(HitCursor hits) {
        while (hits.next()) {
            read(hits);
        }
    }

    @Override
    public void onPoints(PointCursor cursor) {
        while (cursor.next()) {
            read(cursor);
        }
    }

    @Override
    public void onError(GrapeException error) {
        throw new AssertionError(error.code() + " " + error.getMessage());
    }

    /** Encodes one reply per operation and group, and repeats it with the ids of each later request. */
    private static final class ReplayingNode implements ClientNetwork, NodeLink {
        private final MessageHeaderDecoder header = new MessageHeaderDecoder();
        private final RequestView view = new RequestView();
        private final Int2ObjectHashMap<UnsafeBuffer> replies = new Int2ObjectHashMap<>();
        private final Queue<UnsafeBuffer> pending = new ArrayDeque<>();
        private final ShardTable table;

        ReplayingNode(ShardTable table) {
            this.table = table;
        }

        @Override
        public SendOutcome offer(DirectBuffer buffer, int offset, int length) {
            if (header.wrap(buffer, offset).templateId() == SessionConnectDecoder.TEMPLATE_ID) {
                var connect = new SessionConnectDecoder().wrapAndApplyHeader(buffer, offset, header);
                var event = new ReplyFrames.Event(connect.correlationId(), SESSION_ID, 1, 1, 1);
                pending.add(new UnsafeBuffer(ReplyFrames.sessionEvent(
                        event, SessionStatus.OPEN, ErrorCode.OK, Map.of(1, "node1:9000"), "")));
            }
            if (!view.tryWrap(buffer, offset, length)) {
                return SendOutcome.SENT;
            }
            int group = view.has(RequestField.GROUP_ID) ? view.groupId() : 0;
            int key = view.operation().templateId() * 3 + group;
            if (!replies.containsKey(key)) {
                replies.put(key, new UnsafeBuffer(reply(group)));
            }
            UnsafeBuffer reply = replies.get(key);
            int ids = MessageHeaderDecoder.ENCODED_LENGTH;
            reply.putBytes(ids, buffer, offset + ids, 2 * Long.BYTES);
            pending.add(reply);
            return SendOutcome.SENT;
        }

        private byte[] reply(int group) {
            Request request = new Request(0, 0, 0, 0, 0, 0, 0, new byte[0]);
            return switch (view.operation()) {
                case UPSERT, DELETE -> GroupFrames.write(request, group, 1, 1, false);
                case GET -> get(request, group);
                case SEARCH -> search(request, group);
                case STATUS -> ReplyFrames.status(SESSION_ID, 0, 1, 1, 1);
                default -> ReplyFrames.routes(SESSION_ID, 0, 0, 1, 1, table);
            };
        }

        private byte[] search(Request request, int group) {
            ShardCoverage coverage = ShardCoverage.of(table, group);
            SearchDecoder search = view.decode(new SearchDecoder());
            if (search.shardKeyLength() > 0) {
                coverage =
                        table.groupOf(keyShard()) == group ? ShardCoverage.NONE.with(keyShard()) : ShardCoverage.NONE;
            }
            long[] ids = coverage.count() == 0 ? new long[0] : new long[] {IDS[group - 1]};
            var result = new GroupFrames.QueryResult(1, true, 0, ids, new float[] {group});
            return GroupFrames.search(request, group, coverage, result, payloadIf(search.withPayload()));
        }

        private byte[] get(Request request, int group) {
            long[] ids = IntStream.range(0, view.pointCount())
                    .filter(point -> group
                            == (view.hasShardKey()
                                    ? table.groupOf(keyShard())
                                    : SlotRouter.ownerOf(view, point, table)))
                    .mapToLong(view::idLow)
                    .toArray();
            return GroupFrames.page(
                    request, group, payloadIf(view.decode(new GetDecoder()).withPayload()), ids);
        }

        private int keyShard() {
            return table.shardOf(KEYED.id(), new StoredIds(KEY).keyRecord().high(), 0);
        }

        private static String payloadIf(BooleanType isRequested) {
            return isRequested == BooleanType.TRUE ? PAYLOAD : "";
        }

        @Override
        public int poll(MessageHandler handler, int limit) {
            for (UnsafeBuffer reply = pending.poll(); reply != null; reply = pending.poll()) {
                handler.onMessage(reply, 0, reply.capacity(), 1);
            }
            return 0;
        }

        @Override
        public NodeLink open(String endpoint) {
            return this;
        }

        @Override
        public boolean isFailed() {
            return false;
        }

        @Override
        public void close() {}
    }
}
