package io.grape.server.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.cluster.metadata.ClusterState;
import io.grape.cluster.metadata.MetadataStateMachine;
import io.grape.codecs.sbe.Consistency;
import io.grape.codecs.sbe.EntryType;
import io.grape.codecs.sbe.ErrorReplyDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.QueryEncoder;
import io.grape.codecs.sbe.QueryReplyDecoder;
import io.grape.common.security.Principal;
import io.grape.engine.trace.RequestTracer;
import io.grape.model.filter.Filter;
import io.grape.model.schema.Metric;
import io.grape.model.stage.Stage;
import io.grape.model.stage.StageCodec;
import io.grape.model.stage.StageResult;
import io.grape.model.stage.StageResultCodec;
import io.grape.raft.pipeline.GroupStatus;
import io.grape.reads.TestContexts;
import io.grape.reads.points.QueryPool;
import io.grape.reads.points.QueryWorker;
import io.grape.server.security.AuditLog;
import io.grape.shards.ShardRouter;
import io.grape.shards.ShardTable;
import io.grape.shards.table.InitialShardTable;
import io.grape.store.apply.DataStateMachine;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.store.ownership.OwnedShards;
import io.grape.store.request.Requests;
import io.grape.store.state.StateLimits;
import io.grape.store.state.StateMachine;
import io.grape.store.testing.EmptyStore;
import io.grape.transport.SendOutcome;
import io.grape.vectors.search.StoreView;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Tests a count that races with a snapshot installation. */
class CountDuringSnapshotInstallTest {
    private static final long SESSION = 5;
    private static final ShardTable TABLE = InitialShardTable.of(16, 2, List.of(0));

    private final List<String> responses = new ArrayList<>();
    private final SessionRegistry registry = TestSessions.registry();
    private final ReplyPublisher replies = new ReplyPublisher(registry, 1, () -> 0);
    private final StateMachine data = newStateMachine(1, 7);
    private int indexReads;

    private StateMachine newStateMachine(int groupId, long points) {
        StateMachine machine = new DataStateMachine(
                (id, columns) -> new FixedSizeStore(points),
                replies,
                new StateLimits(10, 10),
                new OwnedShards(groupId, TABLE));
        Requests create = new Requests().create(1, 1, "points", 2, Metric.DOT);
        machine.apply(1, EntryType.COMMAND.value(), create.buffer(), 0, create.length());
        return machine;
    }

    /** The second call is the first inside the query. It installs a snapshot in which the group owns other shards. */
    private long appliedIndex() {
        if (++indexReads == 2) {
            data.load(9, newStateMachine(2, 100).save(), id -> new FixedSizeStore(100));
        }
        return 9;
    }

    private void count(QueryWorker agent, QueryPool pool) {
        UnsafeBuffer request = new UnsafeBuffer(new byte[512]);
        QueryEncoder count = new QueryEncoder()
                .wrapAndApplyHeader(request, 0, new MessageHeaderEncoder())
                .sessionId(SESSION)
                .correlationId(1)
                .collectionId(1)
                .consistency(Consistency.LOCAL);
        byte[] stages = StageCodec.encode(List.of(new Stage.Count(Filter.all())));
        count.putBody(stages, 0, stages.length);
        pool.submit(1, request, 0, MessageHeaderEncoder.ENCODED_LENGTH + count.encodedLength());
        assertThat(agent.doWork()).isEqualTo(1);
        pool.doWork();
    }

    @Test
    void rejectsCountWhenSnapshotReplacesStore() {
        registry.add(new Session(SESSION, 1, 1, new RecordingEgress(), Principal.ANONYMOUS, AuditLog.disabled(), 0));
        ShardRouter router = new ShardRouter(TABLE);
        var metadata = new MetadataStateMachine(new ClusterState(router), replies, new StateLimits(10, 10));
        HostedGroups groups = new HostedGroups(
                List.of(
                        new HostedGroup(HostedGroups.METADATA, metadata, () -> 0, new GroupStatus()),
                        new HostedGroup(1, data, this::appliedIndex, new GroupStatus())),
                router);
        QueryPool pool = new QueryPool(1, replies, registry::isOpen, () -> 0, RequestTracer.untimed());
        QueryWorker agent = TestContexts.worker(pool, groups, metadata.cluster(), replies);
        count(agent, pool);
        count(agent, pool);
        assertThat(responses).containsExactly("MIGRATING", "100 points");
    }

    private static long pointsOf(QueryReplyDecoder reply) {
        reply.skipSealedShards();
        byte[] body = new byte[reply.bodyLength()];
        reply.getBody(body, 0, body.length);
        return ((StageResult.Count)
                        StageResultCodec.decode(ByteBuffer.wrap(body), 1).getFirst())
                .points();
    }

    private static final class FixedSizeStore extends EmptyStore {
        private final long points;

        FixedSizeStore(long points) {
            this.points = points;
        }

        @Override
        public long size() {
            return points;
        }

        @Override
        public StoreView newView() {
            return (StoreView) Proxy.newProxyInstance(
                    getClass().getClassLoader(),
                    new Class<?>[] {StoreView.class},
                    (view, method, _) -> switch (method.getName()) {
                        case "begin" -> view;
                        case "size", "sequence" -> points;
                        case "rowCount" -> (int) points;
                        case "rowsRead" -> 0L;
                        default -> null;
                    });
        }
    }

    private final class RecordingEgress extends ConnectedEgress {
        @Override
        public SendOutcome offer(DirectBuffer buffer, int offset, int length) {
            MessageHeaderDecoder header = new MessageHeaderDecoder();
            boolean isCount = header.wrap(buffer, offset).templateId() == QueryReplyDecoder.TEMPLATE_ID;
            responses.add(
                    isCount
                            ? pointsOf(new QueryReplyDecoder().wrapAndApplyHeader(buffer, offset, header)) + " points"
                            : new ErrorReplyDecoder()
                                    .wrapAndApplyHeader(buffer, offset, header)
                                    .code()
                                    .name());
            return SendOutcome.SENT;
        }
    }
}
