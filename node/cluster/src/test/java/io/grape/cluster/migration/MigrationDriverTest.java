package io.grape.cluster.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.grape.cluster.metadata.ClusterState;
import io.grape.cluster.metadata.MetadataStateMachine;
import io.grape.codecs.sbe.EntryType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.GroupMigrationAction;
import io.grape.model.schema.CollectionDefinition;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.VectorSpec;
import io.grape.raft.pipeline.GroupStatus;
import io.grape.raft.pipeline.Statuses;
import io.grape.shards.ShardRouter;
import io.grape.shards.migration.MigrationLimits;
import io.grape.shards.migration.MigrationTable;
import io.grape.shards.table.InitialShardTable;
import io.grape.store.apply.DataStateMachine;
import io.grape.store.catalog.CatalogEntry;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.store.ownership.OwnedShards;
import io.grape.store.request.Replies;
import io.grape.store.state.StateLimits;
import io.grape.store.state.StateMachine;
import io.grape.store.storage.CollectionStore;
import io.grape.store.storage.MappedStore;
import io.grape.store.storage.SpillStores;
import io.grape.store.storage.StoreFactory;
import io.grape.store.testing.EmptyStore;
import io.grape.vectors.PointStore;
import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.StoreView;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the metadata group and two data groups on one node without Raft logs. Tests apply proposals explicitly. This class
 * tests the driver's protocol, and its subclass how the rows are stored.
 */
abstract class MigrationDriverTest {
    static final int COMMITS = 1_000;
    /** Initially owned by group 1. */
    static final int SHARD = 2;

    static final int DIMENSION = 64;

    record Proposal(int groupId, UnsafeBuffer command) {}

    final ShardRouter router = new ShardRouter(InitialShardTable.of(16, 2, List.of(0)));
    final ClusterState cluster = new ClusterState(router);
    private final List<GroupStatus> statuses = List.of(new GroupStatus(), new GroupStatus(), new GroupStatus());
    final List<StateMachine> machines = List.of(machine(0), machine(1), machine(2));
    final long[] appliedIndexes = new long[3];
    final List<Proposal> proposals = new ArrayList<>();
    final HostedGroups groups = new HostedGroups(List.of(hosted(0), hosted(1), hosted(2)), router);
    MigrationDriver driver = newDriver();
    UnaryOperator<CollectionStore> storeDecorator = store -> store;
    Runnable onAppliedIndexRead = () -> {};
    private IntFunction<StoreFactory> stores = groupId -> (_, _) -> new EmptyStore();
    private long nowNs = 1;
    private int pollsPerCommit = 1;

    MigrationDriver newDriver() {
        return new MigrationDriver(
                groups,
                cluster,
                this::propose,
                MigrationLimits.DEFAULT,
                TestMigrations.unlimitedMeter(),
                TestMigrations.NO_PEERS);
    }

    OwnedShards shards(int groupId) {
        return groups.get(groupId).data().shards();
    }

    void poll() {
        driver.doWork(nowNs += TimeUnit.MILLISECONDS.toNanos(10));
    }

    void runUntil(BooleanSupplier condition) {
        for (int i = 0; !condition.getAsBoolean(); i++) {
            assertThat(i).as("commits").isLessThan(5 * COMMITS);
            poll();
            commit();
        }
    }

    private StateMachine machine(int groupId) {
        StoreFactory factory =
                (id, columns) -> storeDecorator.apply(stores.apply(groupId).create(id, columns));
        return groupId == 0
                ? new MetadataStateMachine(cluster, new NoOpReplies(), new StateLimits(10, 10))
                : new DataStateMachine(
                        factory, new NoOpReplies(), new StateLimits(10, 10), new OwnedShards(groupId, router.table()));
    }

    private static final class NoOpReplies implements Replies {
        @Override
        public void written(long sessionId, long correlationId, long index, int changed, boolean duplicate) {}

        @Override
        public void rejected(long sessionId, long correlationId, ErrorCode code) {}
    }

    private HostedGroup hosted(int groupId) {
        return new HostedGroup(groupId, machines.get(groupId), () -> appliedIndex(groupId), statuses.get(groupId));
    }

    private long appliedIndex(int groupId) {
        long index = appliedIndexes[groupId];
        onAppliedIndexRead.run();
        return index;
    }

    boolean propose(int groupId, DirectBuffer command, int length) {
        UnsafeBuffer copy = new UnsafeBuffer(new byte[length]);
        copy.putBytes(0, command, 0, length);
        return proposals.add(new Proposal(groupId, copy));
    }

    void commit() {
        List<Proposal> committed = List.copyOf(proposals);
        proposals.clear();
        for (Proposal proposal : committed) {
            machines.get(proposal.groupId())
                    .apply(
                            ++appliedIndexes[proposal.groupId()],
                            EntryType.COMMAND.value(),
                            proposal.command(),
                            0,
                            proposal.command().capacity());
        }
    }

    /** Polls the driver and commits its proposals for long enough to finish any migration. */
    void run() {
        for (int i = 0; i < COMMITS; i++) {
            for (int poll = 0; poll < pollsPerCommit; poll++) {
                driver.doWork(nowNs += TimeUnit.MILLISECONDS.toNanos(10));
            }
            commit();
        }
    }

    MigrationTable.Entry migration() {
        return Objects.requireNonNull(cluster.migrations().getFirst());
    }

    @BeforeEach
    void leadAll() {
        statuses.forEach(status -> Statuses.lead(status, true, 1));
    }

    @Test
    void earlierAbortDoesNotBlockMigrationStartedByAnotherLeader() {
        assertThat(driver.request(SHARD, 2, _ -> {})).isEqualTo(ErrorCode.OK);
        driver.doWork(nowNs += TimeUnit.MILLISECONDS.toNanos(10));
        commit();
        assertThat(driver.request(SHARD, PendingMigrationRequest.ABORT, _ -> {}))
                .isEqualTo(ErrorCode.OK);
        run();
        assertThat(migration().isFinished()).isTrue();
        assertThat(router.table().groupOf(SHARD)).isEqualTo(1);

        Statuses.lead(statuses.get(0), false, 2);
        MigrationProposer otherLeader = new MigrationProposer(this::propose, TestMigrations.NO_PEERS, _ -> false);
        otherLeader.proposeStart(SHARD, 2, 1, 2);
        otherLeader.flush();
        run();
        assertThat(groups.get(2).data().shards())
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
    void observedGroupStateIsAtLeastAsRecentAsShardView() {
        beginExport();
        proposeToSource(GroupMigrationAction.SEAL);
        // Simulate the apply thread advancing between two reads.
        onAppliedIndexRead = this::commit;
        ShardObservation observation =
                new MigrationPeers(groups, cluster, TestMigrations.NO_PEERS).observe(migration(), 1);
        assertThat(appliedIndexes[1]).isEqualTo(2);
        assertThat(observation.appliedIndex())
                .isGreaterThanOrEqualTo(observation.views().source().ownership().sealedIndex());
    }

    /**
     * Capacity must be checked before the commit, after which every replica has to apply the rows, including on
     * replay.
     */
    @Test
    void abortsWhenDestinationLacksCapacity(@TempDir Path directory) {
        assertThat(ownerAfterMigration(directory, 5_000, 2L << 20)).isEqualTo(1);
    }

    /** The column is dropped either during the copy, or just before the destination stores the rows. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void migratesRowLargerThanLogEntryWhileColumnIsDropped(boolean isAfterCommit, @TempDir Path directory) {
        fill(directory, List.of(SHARD), 200, 64L << 20);
        CollectionSchema schema = machines.get(1)
                .stores()
                .collections()
                .byIdIncludingDropped(1)
                .schema()
                .withVector("tokens", VectorSpec.multi(1024, io.grape.model.schema.Metric.DOT));
        setSchema(8, schema);
        Column tokens = store(1).writerView().columns().getLast();
        Row large = store(1).writerView()
                .read(0, new Row())
                .putMulti(tokens, new float[1024][1024])
                .putPayload(new byte[5 << 20]);
        store(1).put(large);
        store(1).publish();
        driver.request(SHARD, 2, _ -> {});
        for (int i = 0;
                i < COMMITS
                        && (isAfterCommit
                                ? router.table().groupOf(SHARD) == 1
                                : shards(2).stagedBytes(SHARD) == 0);
                i++) {
            driver.doWork(nowNs += TimeUnit.MILLISECONDS.toNanos(10));
            commit();
        }
        assertThat(shards(2).owns(SHARD)).isFalse();
        setSchema(9, schema.withoutVector(""));
        run();

        assertThat(migration().isFinished()).isTrue();
        assertThat(store(2).size()).isEqualTo(200);
        StoreView view = store(2).writerView();
        assertThat(view.read(view.find(0, large.idLow()), new Row()).digest())
                .isEqualTo(large.remove(schema.column("").id()).digest());
        machines.forEach(StateMachine::close);
    }

    @Test
    @Tag("slow")
    void hundredsOfThousandsOfPointsChangeDuringMigration(@TempDir Path directory) {
        fill(directory, List.of(SHARD), 2_000, 64L << 20);
        driver.request(SHARD, 2, _ -> {});
        for (int points : List.of(270_000, 20_000, 9_000)) {
            awaitCopyRound();
            change(points);
            assertThat(groups.get(1).data().shards().save())
                    .as("state on the heap")
                    .hasSizeLessThan(128 << 10);
        }
        long hash = store(1).stateHash();
        run();

        assertThat(router.table().groupOf(SHARD)).isEqualTo(2);
        assertThat(store(2).stateHash()).isEqualTo(hash);
        assertThat(machines.get(1).stores().byId()).containsOnlyKeys(1);
        machines.forEach(StateMachine::close);
    }

    void awaitCopyRound() {
        OwnedShards destination = groups.get(2).data().shards();
        long before = destination.views(SHARD).cursor().stagedIndex();
        for (int i = 0; destination.views(SHARD).cursor().stagedIndex() == before; i++) {
            assertThat(i).as("commits in one round").isLessThan(COMMITS);
            driver.doWork(nowNs += TimeUnit.MILLISECONDS.toNanos(10));
            commit();
        }
    }

    /** Upserts a random tenth of the shard's first ids in the source, and deletes the others. */
    void change(int points) {
        Random random = new Random(points);
        LongStream.iterate(0, id -> id + 1)
                .filter(id -> router.table().shardOf(1, 0, id) == SHARD)
                .limit(points)
                .forEach(id -> {
                    long index = ++appliedIndexes[1];
                    if (random.nextInt(10) == 0) {
                        store(1).put(new Row().reset(0, id, index));
                    } else {
                        store(1).delete(0, id);
                    }
                    groups.get(1).data().shards().onPointChanged(1, 0, id, index);
                });
        store(1).publish();
    }

    void setSchema(long revision, CollectionSchema schema) {
        var definition = new CollectionDefinition(1, "points", List.of(), schema, revision);
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        int length = new CatalogEntry(revision, 2, List.of(definition)).encode(buffer);
        propose(1, buffer, length);
        propose(2, buffer, length);
        commit();
    }

    CollectionStore store(int groupId) {
        return machines.get(groupId)
                .stores()
                .collections()
                .byIdIncludingDropped(1)
                .store();
    }

    @Test
    void migratesShardWhenEachCommitTakesThreeSeconds(@TempDir Path directory) {
        pollsPerCommit = 300;

        assertThat(ownerAfterMigration(directory, 2_000, 64L << 20)).isEqualTo(2);
    }

    @Test
    void retriesUnappliedStepWithBackoff() {
        driver.request(SHARD, 2, _ -> {});
        driver.doWork(nowNs);
        commit();

        for (int poll = 0; poll < 1_000; poll++) {
            driver.doWork(nowNs += TimeUnit.MILLISECONDS.toNanos(10));
        }

        assertThat(proposals.size()).as("proposals in ten seconds").isEqualTo(27);
    }

    @Test
    void duplicateSealReadsNoRows(@TempDir Path directory) {
        fill(directory, List.of(SHARD), 10, 64L << 20);
        beginExport();
        proposeToSource(GroupMigrationAction.SEAL);
        commit();
        // Any read from a closed store throws.
        machines.get(1)
                .stores()
                .collections()
                .allIncludingDropped()
                .getFirst()
                .store()
                .close();

        proposeToSource(GroupMigrationAction.SEAL);

        assertThatCode(this::commit).doesNotThrowAnyException();
        machines.forEach(StateMachine::close);
    }

    private void beginExport() {
        MigrationProposer proposer = new MigrationProposer(this::propose, TestMigrations.NO_PEERS, _ -> false);
        proposer.proposeStart(SHARD, 1, 1, 2);
        proposer.flush();
        commit();
        proposeToSource(GroupMigrationAction.EXPORT_BEGIN);
        commit();
    }

    private void proposeToSource(GroupMigrationAction action) {
        MigrationProposer proposer = new MigrationProposer(this::propose, TestMigrations.NO_PEERS, _ -> false);
        proposer.proposeToGroup(1, action, migration(), 1);
        proposer.flush();
    }

    /** Inserts points into the given shards of group 1 and sets the store budget of group 2. */
    void fill(Path directory, List<Integer> shards, int points, long budgetBytes) {
        long[] budgets = {0, 64L << 20, budgetBytes};
        stores = groupId -> (id, columns) -> new MappedStore(PointStore.create(PointStoreConfig.of(
                directory.resolve(groupId + "-" + id),
                columns,
                SpillStores.isSpill(id) ? 1L << 28 : budgets[groupId])));
        CatalogEntry catalog = new CatalogEntry(
                7, 2, List.of(CollectionDefinition.of(1, "points", DIMENSION, io.grape.model.schema.Metric.DOT)));
        for (int groupId = 1; groupId <= 2; groupId++) {
            ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
            int length = catalog.encode(buffer);
            machines.get(groupId).apply(++appliedIndexes[groupId], EntryType.COMMAND.value(), buffer, 0, length);
        }
        CollectionStore sourceStore = machines.get(1)
                .stores()
                .collections()
                .allIncludingDropped()
                .getFirst()
                .store();
        Column column = sourceStore.writerView().columns().getFirst();
        LongStream.iterate(0, id -> id + 1)
                .filter(id -> shards.contains(router.table().shardOf(1, 0, id)))
                .limit(points)
                .forEach(id -> sourceStore.put(new Row().reset(0, id, 1).putDense(column, new float[DIMENSION])));
        sourceStore.publish();
    }

    /**
     * Requests the migration of a populated shard to group 2, checks that no point is lost and returns the final
     * owner.
     */
    int ownerAfterMigration(Path directory, int points, long budgetBytes) {
        fill(directory, List.of(SHARD), points, budgetBytes);
        assertThat(driver.request(SHARD, 2, _ -> {})).isEqualTo(ErrorCode.OK);
        run();
        assertThat(migration().isFinished()).isTrue();
        int owner = router.table().groupOf(SHARD);
        assertThat(machines.get(owner)
                        .stores()
                        .collections()
                        .allIncludingDropped()
                        .getFirst()
                        .store()
                        .size())
                .isEqualTo(points);
        assertThat(groups.get(2).data().shards().incomingBytes()).isZero();
        assertThat(store(3 - owner).size()).isZero();
        machines.forEach(StateMachine::close);
        return owner;
    }
}
