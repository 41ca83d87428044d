package io.grape.reads.points;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.CollectionsReplyDecoder;
import io.grape.codecs.sbe.EntryType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.ExportRowsEncoder;
import io.grape.codecs.sbe.ExportedRowsDecoder;
import io.grape.codecs.sbe.GroupMigrationAction;
import io.grape.codecs.sbe.GroupMigrationCommandEncoder;
import io.grape.codecs.sbe.ListCollectionsEncoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.QueryEncoder;
import io.grape.codecs.sbe.QueryReplyDecoder;
import io.grape.codecs.sbe.SearchEncoder;
import io.grape.codecs.sbe.SearchReplyDecoder;
import io.grape.codecs.sbe.StatusEncoder;
import io.grape.codecs.sbe.StatusReplyDecoder;
import io.grape.common.security.Principal;
import io.grape.engine.trace.RequestTrace;
import io.grape.engine.trace.RequestTracer;
import io.grape.model.PayloadPath;
import io.grape.model.filter.Filter;
import io.grape.model.query.Query;
import io.grape.model.query.QueryRequest;
import io.grape.model.schema.Metric;
import io.grape.model.stage.Stage;
import io.grape.model.stage.StageCodec;
import io.grape.model.stage.StageResult;
import io.grape.model.stage.StageResultCodec;
import io.grape.raft.pipeline.GroupStatus;
import io.grape.reads.TestContexts;
import io.grape.reads.control.ClusterSummary;
import io.grape.reads.control.ListCollectionsHandler;
import io.grape.reads.control.StatusHandler;
import io.grape.shards.ShardRouter;
import io.grape.shards.ShardTable;
import io.grape.shards.replicas.Layout;
import io.grape.shards.table.InitialShardTable;
import io.grape.store.apply.DataStateMachine;
import io.grape.store.catalog.Collection;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.store.ownership.OwnedShards;
import io.grape.store.request.Requests;
import io.grape.store.request.ResponseSender;
import io.grape.store.state.StateLimits;
import io.grape.store.storage.MappedStore;
import io.grape.store.storage.StoreFactory;
import io.grape.vectors.PointStore;
import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.model.Row;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sends each kind of read to a group that has released shard 0, but still stores its rows. */
class HiddenShardReadsTest {
    private static final ShardTable TABLE = InitialShardTable.of(2, 1, List.of(0));
    private static final int POINTS = 40;
    private static final byte[] ORIGIN = new byte[Float.BYTES];

    private final ExpandableArrayBuffer request = new ExpandableArrayBuffer(1024);
    private final ExpandableArrayBuffer reply = new ExpandableArrayBuffer();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final MessageHeaderDecoder replyHeader = new MessageHeaderDecoder();
    private final Node node = new Node();
    private HostedGroup group;
    private QueryContext context;
    private List<Long> visibleIds;
    private long index;

    @BeforeEach
    void releaseShard(@TempDir Path directory) {
        StoreFactory stores =
                (_, columns) -> new MappedStore(PointStore.create(PointStoreConfig.of(directory, columns, 1L << 30)));
        var state = new DataStateMachine(stores, node, new StateLimits(9, 9), new OwnedShards(1, TABLE));
        group = new HostedGroup(1, state, () -> index, new GroupStatus());
        var metadata = new HostedGroup(HostedGroups.METADATA, state, () -> index, new GroupStatus());
        var groups = new HostedGroups(List.of(metadata, group), new ShardRouter(TABLE));
        context = TestContexts.of(groups, 1 << 20);

        Requests create = new Requests().create(1, 1, "points", 1, Metric.EUCLIDEAN);
        apply(create.buffer(), create.length());
        Collection points = state.catalog().byIdIncludingDropped(1);
        for (int id = 0; id < POINTS; id++) {
            points.store()
                    .put(new Row().reset(0, id, 1).putDense(points.columns().getFirst(), new float[] {id}));
        }
        points.store().publish();
        migrate(GroupMigrationAction.EXPORT_BEGIN);
        migrate(GroupMigrationAction.SEAL);
        migrate(GroupMigrationAction.DROP);
        visibleIds = LongStream.range(0, POINTS)
                .filter(id -> state.shards().shardOf(1, 0, id) != 0)
                .boxed()
                .toList();
        assertThat(points.store().size()).isEqualTo(POINTS).isGreaterThan(visibleIds.size());
    }

    @AfterEach
    void close() {
        group.state().close();
    }

    @Test
    void searchSkipsHiddenRows() {
        var search = new SearchEncoder().wrapAndApplyHeader(request, 0, header);
        search.collectionId(1)
                .k(POINTS)
                .scoreLimit(Float.NaN)
                .putShardKey(new byte[0], 0, 0)
                .vectorName("")
                .putFilter(new byte[0], 0, 0)
                .putVector(ORIGIN, 0, ORIGIN.length);
        execute(new SearchHandler(context, node), search.limit());

        var found = new SearchReplyDecoder().wrapAndApplyHeader(reply, 0, replyHeader);
        assertThat(found.hits().count()).isEqualTo(visibleIds.size());
    }

    @Test
    void planOfASearchOmitsHiddenRows() {
        var search = new SearchEncoder().wrapAndApplyHeader(request, 0, header);
        search.collectionId(1)
                .k(1)
                .scoreLimit(Float.NaN)
                .putShardKey(new byte[0], 0, 0)
                .vectorName("")
                .putFilter(new byte[0], 0, 0)
                .putVector(ORIGIN, 0, ORIGIN.length);
        execute(new SearchHandler(context, node), search.limit());

        var found = new SearchReplyDecoder().wrapAndApplyHeader(reply, 0, replyHeader);
        assertThat(found.matches()).isEqualTo(visibleIds.size());
    }

    @Test
    void stagesSkipHiddenRows() {
        assertThat(run(new Stage.Count(Filter.all()))).isEqualTo(new StageResult.Count(visibleIds.size()));
        for (QueryRequest query : List.of(
                QueryRequest.nearest(0f), QueryRequest.of(new Query.IdOrder()), QueryRequest.of(new Query.Sample()))) {
            assertThat(((StageResult.Points) run(Stage.Points.of(query.limit(POINTS)))).hits())
                    .map(hit -> hit.id().low())
                    .containsExactlyInAnyOrderElementsOf(visibleIds);
        }
    }

    @Test
    void pollingTheProgressOfALoadDoesNotSlowItDownAsSearchesDo() {
        run(new Stage.Count(Filter.all()));
        run(new Stage.IndexedPoints(PayloadPath.parse("tag")));
        assertThat(context.counters().get(QueryCounter.STARTED_SEARCHES)).isZero();
        run(Stage.Points.of(QueryRequest.nearest(0f)));
        assertThat(context.counters().get(QueryCounter.STARTED_SEARCHES)).isOne();
    }

    @Test
    void exportSkipsHiddenRows() {
        var export = new ExportRowsEncoder().wrapAndApplyHeader(request, 0, header);
        execute(
                new ExportHandler(context, node),
                export.collectionId(1).pageBytes(1 << 16).limit());

        var page = new ExportedRowsDecoder().wrapAndApplyHeader(new UnsafeBuffer(body()), 0, replyHeader);
        assertThat(page.rowCount()).isEqualTo(visibleIds.size());
    }

    @Test
    void collectionSizeOmitsHiddenRows() {
        var list = new ListCollectionsEncoder().wrapAndApplyHeader(request, 0, header);
        execute(
                new ListCollectionsHandler(context.expiryClock(), node),
                list.name("").limit());

        var listed = new CollectionsReplyDecoder().wrapAndApplyHeader(reply, 0, replyHeader);
        assertThat(listed.collections().next().points()).isEqualTo(visibleIds.size());
    }

    @Test
    void statusOmitsHiddenRows() {
        var status = new StatusEncoder().wrapAndApplyHeader(request, 0, header);
        execute(new StatusHandler(TestContexts.control(context.groups(), node), node), status.limit());

        var reported = new StatusReplyDecoder().wrapAndApplyHeader(reply, 0, replyHeader);
        assertThat(reported.points()).isEqualTo(visibleIds.size());
    }

    @Test
    void readIsRetriedIfTheHiddenShardsChangeBeforeItsSnapshotBegins() {
        ShardOwnershipGuard guard = new ShardOwnershipGuard();
        guard.begin(group);
        migrate(GroupMigrationAction.PURGE);
        assertThat(guard.end()).isEqualTo(ErrorCode.MIGRATING);
    }

    private StageResult run(Stage stage) {
        byte[] stages = StageCodec.encode(List.of(stage));
        var query = new QueryEncoder().wrapAndApplyHeader(request, 0, header);
        query.collectionId(1).putBody(stages, 0, stages.length);
        execute(new QueryHandler(context, node), query.limit());
        return StageResultCodec.decode(ByteBuffer.wrap(body()), 1).getFirst();
    }

    private byte[] body() {
        var decoder = new QueryReplyDecoder().wrapAndApplyHeader(reply, 0, replyHeader);
        decoder.skipSealedShards();
        byte[] body = new byte[decoder.bodyLength()];
        decoder.getBody(body, 0, body.length);
        return body;
    }

    private void execute(ReadHandler handler, int length) {
        RequestView view = new RequestView();
        assertThat(view.tryWrap(request, 0, length)).isTrue();
        assertThat(handler.execute(view, group, node)).isEqualTo(ErrorCode.OK);
    }

    private void migrate(GroupMigrationAction action) {
        var command = new GroupMigrationCommandEncoder().wrapAndApplyHeader(new ExpandableArrayBuffer(), 0, header);
        command.action(action).shard(0).migrationId(1).otherGroup(2).shardEpoch(2);
        apply(command.buffer(), command.limit());
    }

    private void apply(DirectBuffer entry, int length) {
        group.state().apply(++index, EntryType.COMMAND.value(), entry, 0, length);
        while (group.state().isApplying()) {
            group.state().resume();
        }
    }

    /** Stands for the rest of the node, and keeps the last reply. */
    private final class Node implements ResponseSender, ReadMeter, ClusterSummary {
        @Override
        public void send(long sessionId, MutableDirectBuffer message, int length) {
            reply.putBytes(0, message, 0, length);
        }

        @Override
        public void written(long sessionId, long correlationId, long entryIndex, int changed, boolean duplicate) {}

        @Override
        public void rejected(long sessionId, long correlationId, ErrorCode code) {
            throw new AssertionError(code);
        }

        @Override
        public void rejected(long sessionId, long correlationId, ErrorCode code, int leaderNodeId, String text) {
            throw new AssertionError(text);
        }

        @Override
        public Principal principal(long sessionId) {
            return Principal.ANONYMOUS;
        }

        @Override
        public void charge(long bytes) {}

        @Override
        public RequestTrace trace() {
            return new RequestTrace(RequestTracer.untimed());
        }

        @Override
        public long lastBackupMs() {
            return 0;
        }

        @Override
        public List<Integer> nodes() {
            return List.of();
        }

        @Override
        public long clusterUid() {
            return 1;
        }

        @Override
        public Layout layout() {
            return Layout.AUTOMATIC;
        }

        @Override
        public int desiredReplicas(int groupId) {
            return 1;
        }
    }
}
