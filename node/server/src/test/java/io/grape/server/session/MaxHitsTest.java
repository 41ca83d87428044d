package io.grape.server.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.cluster.metadata.ClusterState;
import io.grape.codecs.sbe.Consistency;
import io.grape.codecs.sbe.EntryType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.ErrorReplyDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.Metric;
import io.grape.codecs.sbe.SearchEncoder;
import io.grape.raft.pipeline.GroupStatus;
import io.grape.server.security.Principal;
import io.grape.shards.ShardRouter;
import io.grape.shards.ShardTable;
import io.grape.shards.table.InitialShardTable;
import io.grape.store.config.NodeLimits;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.store.group.OwnedShards;
import io.grape.store.query.NodeIdentity;
import io.grape.store.query.QueryContext;
import io.grape.store.query.QueryPool;
import io.grape.store.query.QueryWorker;
import io.grape.store.request.Requests;
import io.grape.store.state.CollectionStore;
import io.grape.store.state.PlaceholderStore;
import io.grape.store.state.StateMachine;
import io.grape.store.state.StoreSearcher;
import io.grape.transport.SendOutcome;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Tests a search whose k is within the configured limit but exceeds the number of hits that a reply can encode. */
class MaxHitsTest {
    private static final long SESSION = 5;
    private static final int MAX_K = 100_000;
    private static final ShardTable TABLE = InitialShardTable.of(16, 1, List.of(0));

    private final List<ErrorCode> errors = new ArrayList<>();
    private final SessionRegistry registry = new SessionRegistry();
    private final ReplyPublisher replies = new ReplyPublisher(registry, 1);

    private static <T> T stub(Class<T> type, java.lang.reflect.InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    /** Returns a store whose searches always yield the maximum number of hits. */
    private static CollectionStore storeWithMaxHits() {
        StoreSearcher searcher = stub(StoreSearcher.class, (proxy, method, arguments) -> switch (method.getName()) {
            case "search", "count" -> MAX_K;
            case "exact" -> true;
            case "ef" -> 0;
            case "score" -> 0f;
            default -> 0L;
        });
        return stub(
                CollectionStore.class,
                (proxy, method, arguments) -> method.getName().equals("newSearcher") ? searcher : null);
    }

    private static NodeLimits limits() {
        NodeLimits defaults = NodeLimits.defaults();
        return new NodeLimits(
                defaults.maxMessageLength(),
                defaults.maxBatchPoints(),
                MAX_K,
                defaults.maxPayloadLength(),
                defaults.maxSessions(),
                defaults.maxClients(),
                defaults.maxCollections(),
                defaults.maxDimension(),
                defaults.inFlightBytes(),
                defaults.budgetBytes(),
                defaults.nodeBudgetBytes());
    }

    @Test
    void rejectsUnencodableKWithoutFailingQueryThread() {
        registry.add(new Session(SESSION, 1, 1, new RecordingEgress(), Principal.ANONYMOUS, 0));
        ShardRouter router = new ShardRouter(TABLE);
        StateMachine metadata = new StateMachine(PlaceholderStore::create, replies, 10, 10, new ClusterState(router));
        StateMachine data = new StateMachine(
                (id, dimension, metric) -> storeWithMaxHits(), replies, 10, 10, new OwnedShards(1, TABLE));
        Requests create = new Requests().create(1, 1, "points", 2, Metric.EUCLIDEAN);
        data.apply(1, EntryType.COMMAND.value(), create.buffer(), 0, create.length());
        HostedGroups groups = new HostedGroups(
                List.of(
                        new HostedGroup(HostedGroups.METADATA, metadata, () -> 0, new GroupStatus()),
                        new HostedGroup(1, data, () -> 1, new GroupStatus())),
                router);
        QueryPool pool = new QueryPool(1, replies, registry::isOpen, () -> 0);
        QueryWorker agent = new QueryWorker(
                pool,
                new QueryWorker.Setup("query", false, () -> {}, failure -> {}),
                new QueryContext(new NodeIdentity(0, "force", "", ""), groups, limits(), 1 << 17),
                replies);

        UnsafeBuffer request = new UnsafeBuffer(new byte[512]);
        SearchEncoder search = new SearchEncoder()
                .wrapAndApplyHeader(request, 0, new MessageHeaderEncoder())
                .sessionId(SESSION)
                .correlationId(1)
                .collectionId(1)
                .k(MAX_K)
                .consistency(Consistency.LOCAL)
                .putVector(new byte[2 * Float.BYTES], 0, 2 * Float.BYTES)
                .putFilterIds(new byte[0], 0, 0);
        pool.submit(1, request, 0, MessageHeaderEncoder.ENCODED_LENGTH + search.encodedLength());
        assertThat(agent.doWork()).isEqualTo(1);
        pool.doWork();
        assertThat(errors).containsExactly(ErrorCode.INVALID_K);
    }

    private final class RecordingEgress extends ConnectedEgress {
        @Override
        public SendOutcome offer(DirectBuffer buffer, int offset, int length) {
            errors.add(new ErrorReplyDecoder()
                    .wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder())
                    .code());
            return SendOutcome.SENT;
        }
    }
}
