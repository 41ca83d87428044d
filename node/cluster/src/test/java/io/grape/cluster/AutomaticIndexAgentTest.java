package io.grape.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.engine.index.PayloadIndexer;
import io.grape.engine.index.PayloadSearcher;
import io.grape.engine.index.StoreIndex;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.where.WhereParser;
import io.grape.raft.pipeline.GroupStatus;
import io.grape.raft.pipeline.Statuses;
import io.grape.shards.ShardRouter;
import io.grape.shards.table.InitialShardTable;
import io.grape.store.capacity.IndexingBackpressure;
import io.grape.store.capacity.NodeBudget;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.store.request.Requests;
import io.grape.store.storage.MappedStore;
import io.grape.store.testing.StateMachineFixture;
import io.grape.vectors.PointStore;
import io.grape.vectors.collection.IndexConfig;
import io.grape.vectors.collection.VectorCollection;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.WorkMeter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the agents of a group's three replicas, in an order that the test chooses. Node 0 is the first leader. */
class AutomaticIndexAgentTest {
    private static final List<Integer> NODE_IDS = List.of(0, 1, 2);
    private static final int POINTS = 1200;

    private final PayloadIndexer indexer = new PayloadIndexer(4);
    private List<Replica> replicas;
    private long nowNs;
    private long term;
    private int reports;

    @BeforeEach
    void start(@TempDir Path directory) {
        replicas = NODE_IDS.stream()
                .map(id -> new Replica(id, directory.resolve("node" + id)))
                .toList();
        elect(0);
        runAgents(0, 1, 2);
    }

    @AfterEach
    void close() {
        replicas.forEach(replica -> replica.state.close());
        indexer.close();
    }

    @Test
    void indexOfAFollowerReachesTheOtherFollowerThroughTheLeader() {
        replicas.get(1).scanUntilIndexed();
        runAgents(1, 2);
        assertThat(nodesWithTheIndex()).containsExactly(0, 1);

        runAgents(0);
        assertThat(nodesWithTheIndex()).containsExactly(0, 1, 2);
    }

    @Test
    @Tag("extended")
    void newLeaderGetsAnIndexThatItsPredecessorDidNotPassOn() {
        replicas.get(1).scanUntilIndexed();
        runAgents(1);
        elect(2);
        runAgents(0, 1, 2);

        assertThat(nodesWithTheIndex()).containsExactly(0, 1, 2);
    }

    @Test
    void followersDoNotKeepAnUnusedIndexInDemand() {
        replicas.get(1).scanUntilIndexed();
        runAgents(1, 0);
        reports = 0;
        runAgents(1, 2);

        assertThat(reports).isZero();
    }

    private void elect(int leaderId) {
        term++;
        NODE_IDS.forEach(id -> Statuses.setLeader(replicas.get(id).status, id, leaderId, term));
    }

    private void runAgents(int... nodeIds) {
        nowNs += TimeUnit.MINUTES.toNanos(1);
        IntStream.of(nodeIds).forEach(id -> replicas.get(id).agent.doWork());
    }

    private List<Integer> nodesWithTheIndex() {
        return NODE_IDS.stream()
                .filter(id ->
                        replicas.get(id).store.payloadIndex().automaticPaths().contains("user"))
                .toList();
    }

    private boolean deliver(int nodeId, DirectBuffer frame, int offset, int length) {
        reports++;
        replicas.get(nodeId).agent.onReport(frame, offset);
        return true;
    }

    private final class Replica {
        final GroupStatus status = new GroupStatus();
        final StateMachineFixture state;
        final MappedStore store;
        final AutomaticIndexAgent agent;

        Replica(int nodeId, Path directory) {
            state = new StateMachineFixture(directory, 4, this::withPayloadIndex);
            state.apply(new Requests().create(1, 1, "chunks", CollectionSchema.empty()));
            store = MappedStore.of(
                    state.machine.catalog().byIdIncludingDropped(1).store());

            // The agent does not read the state of the metadata group, so both groups can share a state machine.
            List<HostedGroup> hosted = IntStream.of(HostedGroups.METADATA, 1)
                    .mapToObj(groupId -> new HostedGroup(groupId, state.machine, state::index, status))
                    .toList();
            var groups = new HostedGroups(hosted, new ShardRouter(InitialShardTable.of(1, 1, NODE_IDS)), nodeId);
            agent = new AutomaticIndexAgent(groups, AutomaticIndexAgentTest.this::deliver, () -> nowNs);
        }

        private MappedStore withPayloadIndex(PointStore points) {
            StoreIndex index = indexer.indexFor(points, _ -> {}, (_, _) -> {}, () -> nowNs);
            return new MappedStore(
                    VectorCollection.of(points, IndexConfig.disabled()),
                    index,
                    new NodeBudget(Long.MAX_VALUE),
                    IndexingBackpressure.NONE);
        }

        /** Fills the store, and filters it often enough to choose an index on {@code user}. */
        void scanUntilIndexed() {
            for (int id = 0; id < POINTS; id++) {
                store.put(new Row()
                        .reset(0, id, 1)
                        .putPayload(("{\"user\":" + id + "}").getBytes(StandardCharsets.UTF_8)));
            }
            store.publish();
            for (int user = 0; user < 3; user++) {
                try (StoreView view = store.points().newView().begin();
                        PayloadSearcher searcher =
                                store.payloadIndex().searcher(view, CollectionSchema.empty(), WorkMeter.UNLIMITED)) {
                    searcher.select(WhereParser.parse("user = " + user)).rows();
                }
            }
        }
    }
}
