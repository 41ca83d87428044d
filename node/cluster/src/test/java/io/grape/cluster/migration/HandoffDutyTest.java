package io.grape.cluster.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.grape.cluster.metadata.ClusterState;
import io.grape.codecs.sbe.EntryType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.HandoffAction;
import io.grape.raft.pipeline.GroupStatus;
import io.grape.raft.pipeline.Statuses;
import io.grape.shards.ShardRouter;
import io.grape.shards.migration.HandoffLimits;
import io.grape.shards.migration.MigrationTable;
import io.grape.shards.table.FirstTable;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.store.group.OwnedShards;
import io.grape.store.state.CatalogEntry;
import io.grape.store.state.CollectionShape;
import io.grape.store.state.CollectionStore;
import io.grape.store.state.GroupCommands;
import io.grape.store.state.MappedStore;
import io.grape.store.state.NoStore;
import io.grape.store.state.Replies;
import io.grape.store.state.StateMachine;
import io.grape.store.state.StoreFactory;
import io.grape.vectors.PointStore;
import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.VectorShape;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the metadata group and two data groups on one node without Raft logs. Tests apply proposals explicitly. */
class HandoffDutyTest {
    private static final int COMMITS = 1_000;
    /** Initially owned by group 1. */
    private static final int SHARD = 0;

    private static final int DIMENSION = 64;
    /** About 7,000 points. */
    private static final long MAX_COPY_BYTES = 2 << 20;

    private record Proposal(int groupId, UnsafeBuffer command) {}

    private final ShardRouter router = new ShardRouter(FirstTable.of(16, 2, List.of(0)));
    private final ClusterState cluster = new ClusterState(router);
    private final List<GroupStatus> statuses = List.of(new GroupStatus(), new GroupStatus(), new GroupStatus());
    private final List<StateMachine> machines = List.of(machine(0), machine(1), machine(2));
    private final long[] applied = new long[3];
    private final List<Proposal> proposals = new ArrayList<>();
    private final HostedGroups groups = new HostedGroups(List.of(hosted(0), hosted(1), hosted(2)), router);
    private final HandoffDuty duty = new HandoffDuty(
            groups,
            cluster,
            this::propose,
            HandoffLimits.DEFAULT.withMaxCopyBytes(MAX_COPY_BYTES),
            HandoffMeter.unlimited(),
            (nodeId, message, offset, length) -> false);
    private Runnable whenAsked = () -> {};
    private IntFunction<StoreFactory> stores = groupId -> NoStore::create;
    private long nowNs = 1;
    private int looksACommit = 1;

    private StateMachine machine(int groupId) {
        GroupCommands commands = groupId == 0 ? cluster : new OwnedShards(groupId, router.table());
        StoreFactory factory = (id, dimension, metric) -> stores.apply(groupId).create(id, dimension, metric);
        return new StateMachine(factory, new Unheard(), 10, 10, commands);
    }

    private static final class Unheard implements Replies {
        @Override
        public void written(long sessionId, long correlationId, long index, int changed, boolean duplicate) {}

        @Override
        public void refused(long sessionId, long correlationId, ErrorCode code) {}
    }

    private HostedGroup hosted(int groupId) {
        return new HostedGroup(groupId, machines.get(groupId), () -> appliedIndex(groupId), statuses.get(groupId));
    }

    private long appliedIndex(int groupId) {
        long index = applied[groupId];
        whenAsked.run();
        return index;
    }

    private boolean propose(int groupId, DirectBuffer command, int length) {
        UnsafeBuffer copy = new UnsafeBuffer(new byte[length]);
        copy.putBytes(0, command, 0, length);
        return proposals.add(new Proposal(groupId, copy));
    }

    private void commit() {
        List<Proposal> committed = List.copyOf(proposals);
        proposals.clear();
        for (Proposal each : committed) {
            machines.get(each.groupId())
                    .apply(
                            ++applied[each.groupId()],
                            EntryType.COMMAND.value(),
                            each.command(),
                            0,
                            each.command().capacity());
        }
    }

    /** Polls the driver and commits its proposals for long enough to finish any migration. */
    private void run() {
        for (int i = 0; i < COMMITS; i++) {
            for (int look = 0; look < looksACommit; look++) {
                duty.doWork(nowNs += TimeUnit.MILLISECONDS.toNanos(10));
            }
            commit();
        }
    }

    private MigrationTable.Entry migration() {
        return Objects.requireNonNull(cluster.migrations().getFirst());
    }

    @BeforeEach
    void leadAll() {
        statuses.forEach(status -> Statuses.lead(status, true, 1));
    }

    @Test
    void aMoveThatAnotherLeaderBeganIsNotHeldUpByAnEarlierOneThatWasGivenUpHere() {
        assertThat(duty.request(SHARD, 2, ShardMoves.Told.NOBODY)).isEqualTo(ErrorCode.OK);
        duty.doWork(nowNs += TimeUnit.MILLISECONDS.toNanos(10));
        commit();
        assertThat(duty.request(SHARD, ShardWish.GIVE_UP, ShardMoves.Told.NOBODY))
                .isEqualTo(ErrorCode.OK);
        run();
        assertThat(migration().isFinished()).isTrue();
        assertThat(router.table().groupOf(SHARD)).isEqualTo(1);

        Statuses.lead(statuses.get(0), false, 2);
        HandoffProposals elsewhere = new HandoffProposals(this::propose, HandoffPeers.NOBODY);
        elsewhere.start(SHARD, 2, 1, 2);
        elsewhere.flush();
        run();
        assertThat(groups.get(2).state().commands())
                .isInstanceOfSatisfying(
                        OwnedShards.class,
                        owned -> assertThat(owned.views(SHARD).destination().rounds())
                                .as("rounds copied while another node led the metadata group")
                                .isPositive());

        Statuses.lead(statuses.get(0), true, 3);
        run();
        assertThat(migration().isFinished()).isTrue();
        assertThat(router.table().groupOf(SHARD)).isEqualTo(2);
    }

    /** The destination must have every collection that existed when the shard was sealed. */
    @Test
    void whatIsSeenOfAGroupBesideAShardIsNeverOlderThanTheShard() {
        beginExport();
        proposeToSource(HandoffAction.SEAL);
        // Simulate the apply thread advancing between two reads.
        whenAsked = this::commit;
        SeenShard seen = new HandoffPeers(groups, cluster, HandoffPeers.NOBODY).see(migration(), 1);
        assertThat(applied[1]).isEqualTo(2);
        assertThat(seen.appliedIndex())
                .isGreaterThanOrEqualTo(seen.views().source().holding().sealedIndex());
    }

    /**
     * Capacity must be checked before the commit, after which every replica has to apply the rows, including on
     * replay.
     */
    @Test
    void aShardForWhichTheOtherGroupHasNoRoomStaysWhereItIs(@TempDir Path directory) {
        assertThat(ownerAfterMove(directory, 5_000, 2L << 20)).isEqualTo(1);
    }

    @Test
    void aShardWhoseCopyWouldFillTheHeapStaysWhereItIs(@TempDir Path directory) {
        long[] mostStaged = new long[1];
        whenAsked = () -> mostStaged[0] =
                Math.max(mostStaged[0], machines.get(2).commands().arrivingBytes());

        assertThat(ownerAfterMove(directory, 15_000, 64L << 20)).isEqualTo(1);
        assertThat(mostStaged[0]).isBetween(MAX_COPY_BYTES, MAX_COPY_BYTES * 11 / 10);
    }

    @Test
    void aShardJustBelowThatLimitMoves(@TempDir Path directory) {
        assertThat(ownerAfterMove(directory, 6_500, 64L << 20)).isEqualTo(2);
    }

    @Test
    void aShardMovesAlthoughEachCommitTakesThreeSeconds(@TempDir Path directory) {
        looksACommit = 300;

        assertThat(ownerAfterMove(directory, 2_000, 64L << 20)).isEqualTo(2);
    }

    @Test
    void aStepThatIsNotAppliedIsProposedEverMoreSeldom() {
        duty.request(SHARD, 2, ShardMoves.Told.NOBODY);
        duty.doWork(nowNs);
        commit();

        for (int look = 0; look < 1_000; look++) {
            duty.doWork(nowNs += TimeUnit.MILLISECONDS.toNanos(10));
        }

        assertThat(proposals.size()).as("proposals in ten seconds").isEqualTo(27);
    }

    @Test
    void aSealThatComesAgainReadsNoRow(@TempDir Path directory) {
        fill(directory, List.of(SHARD), 10, 64L << 20);
        beginExport();
        proposeToSource(HandoffAction.SEAL);
        commit();
        // Any read from a closed store throws.
        machines.get(1).catalog().all().getFirst().store().close();

        proposeToSource(HandoffAction.SEAL);

        assertThatCode(this::commit).doesNotThrowAnyException();
        machines.forEach(StateMachine::close);
    }

    private void beginExport() {
        HandoffProposals coordinator = new HandoffProposals(this::propose, HandoffPeers.NOBODY);
        coordinator.start(SHARD, 1, 1, 2);
        coordinator.flush();
        commit();
        proposeToSource(HandoffAction.EXPORT_BEGIN);
        commit();
    }

    private void proposeToSource(HandoffAction action) {
        HandoffProposals coordinator = new HandoffProposals(this::propose, HandoffPeers.NOBODY);
        coordinator.handoff(1, action, migration(), 1);
        coordinator.flush();
    }

    @Test
    void ofShardsThatWouldFillTheHeapTogetherSomeStayAndGoWhenAskedAgain(@TempDir Path directory) {
        List<Integer> shards = IntStream.range(0, router.table().shardCount())
                .filter(shard -> router.table().groupOf(shard) == 1)
                .limit(4)
                .boxed()
                .toList();
        fill(directory, shards, 24_000, 64L << 20);
        long[] mostStaged = new long[1];
        whenAsked = () -> mostStaged[0] =
                Math.max(mostStaged[0], machines.get(2).commands().arrivingBytes());

        for (int left : new int[] {4, 2}) {
            List<Integer> staying = shards.stream()
                    .filter(shard -> router.table().groupOf(shard) == 1)
                    .toList();
            assertThat(staying).hasSize(left);
            staying.forEach(shard -> duty.request(shard, 2, ShardMoves.Told.NOBODY));
            run();
        }

        assertThat(mostStaged[0]).isLessThan(CopyRoom.COPIES * MAX_COPY_BYTES * 12 / 10);
        assertThat(machines.get(2).catalog().all().getFirst().store().size()).isEqualTo(24_000);
        machines.forEach(StateMachine::close);
    }

    /** Inserts points into the given shards of group 1 and sets the store budget of group 2. */
    private void fill(Path directory, List<Integer> shards, int points, long budgetBytes) {
        long[] budgets = {0, 64L << 20, budgetBytes};
        stores = groupId -> (id, dimension, metric) -> new MappedStore(PointStore.open(PointStoreConfig.of(
                directory.resolve(groupId + "-" + id), new VectorShape(dimension, Metric.DOT), budgets[groupId])));
        CatalogEntry catalog = new CatalogEntry(
                7, 2, List.of(new CollectionShape(1, "points", DIMENSION, io.grape.codecs.sbe.Metric.DOT)));
        for (int groupId = 1; groupId <= 2; groupId++) {
            ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
            int length = catalog.encode(buffer);
            machines.get(groupId).apply(++applied[groupId], EntryType.COMMAND.value(), buffer, 0, length);
        }
        CollectionStore full = machines.get(1).catalog().all().getFirst().store();
        UnsafeBuffer vector = new UnsafeBuffer(new byte[DIMENSION * Float.BYTES]);
        for (long id = 0; full.size() < points; id++) {
            if (shards.contains(router.table().shardOf(1, 0, id))) {
                full.upsert(0, id, 1, vector, 0, vector, 0, 0);
            }
        }
    }

    /**
     * Requests the migration of a populated shard to group 2, checks that no point is lost and returns the final
     * owner.
     */
    private int ownerAfterMove(Path directory, int points, long budgetBytes) {
        fill(directory, List.of(SHARD), points, budgetBytes);
        assertThat(duty.request(SHARD, 2, ShardMoves.Told.NOBODY)).isEqualTo(ErrorCode.OK);
        run();
        assertThat(migration().isFinished()).isTrue();
        int owner = router.table().groupOf(SHARD);
        assertThat(machines.get(owner).catalog().all().getFirst().store().size())
                .isEqualTo(points);
        assertThat(machines.get(2).commands().arrivingBytes()).isZero();
        machines.forEach(StateMachine::close);
        return owner;
    }
}
