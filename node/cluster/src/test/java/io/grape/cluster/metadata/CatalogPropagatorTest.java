package io.grape.cluster.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.BootstrapClusterEncoder;
import io.grape.codecs.sbe.EntryType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.model.schema.Metric;
import io.grape.raft.pipeline.GroupStatus;
import io.grape.raft.pipeline.Statuses;
import io.grape.shards.ShardHash;
import io.grape.shards.ShardRouter;
import io.grape.shards.replicas.Layout;
import io.grape.shards.table.InitialShardTable;
import io.grape.store.apply.DataStateMachine;
import io.grape.store.catalog.CollectionDescriptor;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.store.ownership.OwnedShards;
import io.grape.store.request.Replies;
import io.grape.store.request.Requests;
import io.grape.store.state.StateLimits;
import io.grape.store.state.StateMachine;
import io.grape.store.testing.EmptyStore;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Runs the metadata group and two data groups on one node without Raft logs. Tests apply proposals explicitly. */
class CatalogPropagatorTest {
    private record Proposal(int groupId, UnsafeBuffer command) {}

    private final ShardRouter router = new ShardRouter(InitialShardTable.of(16, 2, List.of(0)));
    private final ClusterState cluster = new ClusterState(router);
    private final List<GroupStatus> statuses = List.of(new GroupStatus(), new GroupStatus(), new GroupStatus());
    private final List<StateMachine> machines = List.of(machine(0), machine(1), machine(2));
    private final long[] appliedIndexes = new long[3];
    private final List<Proposal> proposals = new ArrayList<>();
    private final CatalogPropagator propagator = new CatalogPropagator(
            new HostedGroups(List.of(hosted(0), hosted(1), hosted(2)), router),
            cluster,
            Layout.FULL_COPIES,
            this::propose);
    private long nowNs = 1;

    private StateMachine machine(int groupId) {
        return groupId == 0
                ? new MetadataStateMachine(cluster, new NoOpReplies(), new StateLimits(10, 10))
                : new DataStateMachine(
                        (_, _) -> new EmptyStore(),
                        new NoOpReplies(),
                        new StateLimits(10, 10),
                        new OwnedShards(groupId, router.table()));
    }

    private static final class NoOpReplies implements Replies {
        @Override
        public void written(long sessionId, long correlationId, long index, int changed, boolean duplicate) {}

        @Override
        public void rejected(long sessionId, long correlationId, ErrorCode code) {}
    }

    private HostedGroup hosted(int groupId) {
        return new HostedGroup(groupId, machines.get(groupId), () -> appliedIndexes[groupId], statuses.get(groupId));
    }

    private boolean propose(int groupId, DirectBuffer command, int length) {
        UnsafeBuffer copy = new UnsafeBuffer(new byte[length]);
        copy.putBytes(0, command, 0, length);
        return proposals.add(new Proposal(groupId, copy));
    }

    private void apply(int groupId, DirectBuffer command, int length) {
        machines.get(groupId).apply(++appliedIndexes[groupId], EntryType.COMMAND.value(), command, 0, length);
    }

    private void create(String name, long sequence) {
        Requests request = new Requests().create(1, sequence, name, 2, Metric.DOT);
        apply(0, request.buffer(), request.length());
    }

    /** Runs the propagator, applies its proposals and returns their number. */
    private int propagate() {
        proposals.clear();
        propagator.doWork(nowNs += TimeUnit.SECONDS.toNanos(3));
        proposals.forEach(proposal ->
                apply(proposal.groupId(), proposal.command(), proposal.command().capacity()));
        return proposals.size();
    }

    private List<String> names(int groupId) {
        return machines.get(groupId).catalog().allIncludingDropped().stream()
                .map(CollectionDescriptor::name)
                .toList();
    }

    @Test
    void collectionReachesDataGroupOnceItHasLeader() {
        Statuses.lead(statuses.get(0), true, 1);
        Statuses.lead(statuses.get(1), true, 1);
        propagate();
        create("points", 1);
        assertThat(propagate()).as("this node does not lead group 2").isEqualTo(1);
        assertThat(names(1)).containsExactly("points");
        assertThat(names(2)).isEmpty();
        assertThat(propagate()).as("nothing left to propagate").isZero();
        Statuses.lead(statuses.get(2), true, 5);
        assertThat(propagate()).isEqualTo(1);
        assertThat(names(2)).containsExactly("points");
        assertThat(machines.get(2).catalog().byName("points").id())
                .isEqualTo(machines.get(0).catalog().byName("points").id());
    }

    @Test
    void rejectsSnapshotWithDifferentShardCount() {
        ClusterState other = new ClusterState(new ShardRouter(InitialShardTable.of(32, 2, List.of(0))));

        assertThatThrownBy(() -> other.load(cluster.save()))
                .hasMessageContaining("bootstrapped with 16 shards, but this node was started with 32");
    }

    @Test
    void onlyRestoredNodeMayHaveMoreGroupsThanAtBootstrap() {
        Statuses.lead(statuses.get(0), true, 1);
        propagate();
        ClusterState restored = new ClusterState(new ShardRouter(InitialShardTable.of(16, 3, List.of(0))));

        assertThatThrownBy(() -> restored.load(cluster.save()))
                .hasMessageContaining("bootstrapped with 2 groups, but this node was started with 3");
        restored.load(ClusterState.recover(cluster.save()).save());

        assertThat(restored.isBootstrapped()).isTrue();
    }

    @Test
    void staleCatalogDoesNotRestoreDroppedCollection() {
        Statuses.lead(statuses.get(1), true, 1);
        create("points", 1);
        propagate();
        UnsafeBuffer staleEntry = proposals.getFirst().command();
        Requests drop = new Requests().drop(1, 2, 1);
        apply(0, drop.buffer(), drop.length());
        propagate();
        assertThat(names(1)).isEmpty();
        apply(1, staleEntry, staleEntry.capacity());
        assertThat(names(1)).isEmpty();
    }

    @Test
    void retriesLostProposalAfterTermChangeOrTimeout() {
        Statuses.lead(statuses.get(1), true, 1);
        create("points", 1);
        propagator.doWork(nowNs);
        propagator.doWork(nowNs + 1);
        assertThat(proposals).hasSize(1);
        Statuses.lead(statuses.get(1), true, 3);
        propagator.doWork(nowNs + 2);
        assertThat(proposals).hasSize(2);
        propagator.doWork(nowNs + TimeUnit.SECONDS.toNanos(5));
        assertThat(proposals).hasSize(3);
    }

    @Test
    void metadataLeaderBootstrapsClusterOnce() {
        assertThat(propagate()).isZero();
        Statuses.lead(statuses.get(0), true, 1);
        assertThat(propagate()).isEqualTo(1);
        assertThat(cluster.isBootstrapped()).isTrue();
        assertThat(propagate()).isZero();
    }

    @Test
    void nodeFailsOnMismatchedBootstrapParameters() {
        UnsafeBuffer buffer = new UnsafeBuffer(new byte[64]);
        BootstrapClusterEncoder bootstrap = new BootstrapClusterEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .shardCount(16)
                .groupCount(3)
                .hashVersion(ShardHash.VERSION);
        int length = MessageHeaderDecoder.ENCODED_LENGTH + bootstrap.encodedLength();
        assertThatThrownBy(() -> apply(0, buffer, length))
                .isInstanceOfSatisfying(
                        GrapeException.class, ex -> assertThat(ex.code()).isEqualTo(ErrorCode.INVALID_CONFIGURATION))
                .hasMessageContaining("16 shards, 3 groups", "16, 2");
    }

    @Test
    void nodeFailsIfItComputedAnotherInitialTable() {
        Statuses.lead(statuses.get(0), true, 1);
        propagate();
        UnsafeBuffer entry = proposals.getFirst().command();
        var other = new ClusterState(
                new ShardRouter(router.table().withOwner(0, 3 - router.table().groupOf(0))));
        assertThatThrownBy(() -> other.apply(BootstrapClusterEncoder.TEMPLATE_ID, 1, entry, 0, entry.capacity()))
                .hasMessageContaining("initial shard table has the hash");
    }
}
