package io.grape.cluster.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.GroupMigrationAction;
import io.grape.codecs.sbe.GroupMigrationCommandDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.model.PointId;
import io.grape.model.key.KeyedId;
import io.grape.model.key.ShardKey;
import io.grape.model.key.StoredIds;
import io.grape.model.schema.CollectionDefinition;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Sharding;
import io.grape.model.schema.VectorSpec;
import io.grape.shards.ShardHash;
import io.grape.shards.migration.DestinationView;
import io.grape.shards.migration.MigrationLimits;
import io.grape.store.admission.TestAdmission;
import io.grape.store.catalog.CatalogEntry;
import io.grape.store.ownership.OwnedShards;
import io.grape.store.request.Requests;
import io.grape.store.state.StateMachine;
import io.grape.store.storage.CollectionStore;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.StoreView;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InPlaceMigrationTest extends MigrationDriverTest {
    private static final Set<String> ROW_METHODS =
            Set.of("put", "setPayload", "delete", "read", "find", "isLive", "idLow");

    @TempDir
    Path directory;

    private long rowAccesses;
    private long unindexedRows;

    @BeforeEach
    void countRowAccesses() {
        storeDecorator = store -> counting(CollectionStore.class, store);
    }

    @AfterEach
    void close() {
        machines.forEach(StateMachine::close);
    }

    /** Counts the row accesses of a real store and its views, and lets the test set its indexing backlog. */
    private <T> T counting(Class<T> type, T target) {
        InvocationHandler handler = (proxy, method, arguments) -> {
            rowAccesses += ROW_METHODS.contains(method.getName()) ? 1 : 0;
            try {
                Object result = switch (method.getName()) {
                    case "equals" -> proxy == arguments[0];
                    case "unindexedRows" -> unindexedRows;
                    case "newReader" -> InvocationHandler.invokeDefault(proxy, method);
                    default -> method.invoke(target, arguments);
                };
                return result instanceof StoreView view ? counting(StoreView.class, view) : result;
            } catch (InvocationTargetException ex) {
                throw ex.getCause();
            }
        };
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private void start(int points) {
        fill(directory, List.of(SHARD), points, 256L << 20);
        moveTo(2);
    }

    private void moveTo(int groupId) {
        assertThat(driver.request(SHARD, groupId, _ -> {})).isEqualTo(ErrorCode.OK);
        poll();
        commit();
    }

    private LongStream ids(int count) {
        return LongStream.iterate(0, id -> id + 1)
                .filter(id -> router.table().shardOf(1, 0, id) == SHARD)
                .limit(count);
    }

    /** Overwrites the shard's first points as one entry would. */
    private void write(int groupId, int count, int payloadBytes) {
        long index = ++appliedIndexes[groupId];
        ids(count).forEach(id -> {
            store(groupId).put(new Row().reset(0, id, index).putPayload(new byte[payloadBytes]));
            shards(groupId).onPointChanged(1, 0, id, index);
        });
        store(groupId).publish();
    }

    /** Stops with the seal proposed but not applied. */
    private void runUntilSealIsProposed() {
        for (int i = 0; proposals.stream().noneMatch(InPlaceMigrationTest::isSeal); i++) {
            assertThat(i).as("commits").isLessThan(COMMITS);
            commit();
            poll();
        }
    }

    private static boolean isSeal(Proposal proposal) {
        var header = new MessageHeaderDecoder().wrap(proposal.command(), 0);
        return header.templateId() == GroupMigrationCommandDecoder.TEMPLATE_ID
                && new GroupMigrationCommandDecoder()
                                .wrapAndApplyHeader(proposal.command(), 0, header)
                                .action()
                        == GroupMigrationAction.SEAL;
    }

    private void assertFinishesIn(int owner, long hash) {
        runUntil(() -> migration().isFinished());
        assertThat(shards(owner).checkShard(SHARD)).isEqualTo(ErrorCode.OK);
        assertThat(store(owner).stateHash()).isEqualTo(hash);
        assertThat(store(3 - owner).size()).isZero();
        for (int groupId : List.of(1, 2)) {
            assertThat(shards(groupId).readableShards().hidden().isEmpty()).isTrue();
            assertThat(shards(groupId).throttled().isEmpty()).isTrue();
        }
    }

    @Test
    @Tag("extended")
    void rowsTouchedBetweenSealAndOpenDoNotDependOnShardSize() {
        start(500);
        long small = accessesOfCutover(1, 2);
        write(2, 20_000, 100);
        moveTo(1);
        runUntil(() -> migration().isFinished());
        Column column = store(1).writerView().columns().getFirst();
        ids(10).forEach(id -> store(1).put(new Row().reset(0, id, 1).putDense(column, new float[DIMENSION])));
        store(1).publish();
        moveTo(2);

        assertThat(accessesOfCutover(1, 2)).isEqualTo(small).isBetween(10L, 200L);
        assertThat(store(2).size()).isEqualTo(20_000);
    }

    private long accessesOfCutover(int source, int destination) {
        runUntilSealIsProposed();
        write(source, 10, 100);
        long hash = store(source).stateHash();
        rowAccesses = 0;
        runUntil(() -> shards(destination).checkShard(SHARD) == ErrorCode.OK);
        long accesses = rowAccesses;
        assertFinishesIn(destination, hash);
        return accesses;
    }

    @Test
    void everyCommitTouchesFewRowsAndRowsOfOtherOwnersAreHidden() {
        start(10_000);
        for (int i = 0; i < COMMITS; i++) {
            poll();
            rowAccesses = 0;
            commit();
            assertThat(rowAccesses).isLessThanOrEqualTo(512);
            for (int groupId : List.of(1, 2)) {
                if (store(groupId).size() > 0) {
                    assertThat(shards(groupId).readableShards().hidden().get(SHARD))
                            .isNotEqualTo(shards(groupId).owns(SHARD));
                }
            }
        }
        assertThat(List.of(store(1).size(), store(2).size())).containsExactly(0L, 10_000L);
    }

    @Test
    void sealIsIgnoredAfterALargeWriteThatItsProposerDidNotSee() {
        start(100);
        runUntilSealIsProposed();
        write(1, 5_000, 10);
        commit();

        assertThat(shards(1).checkShard(SHARD)).isEqualTo(ErrorCode.OK);
        assertFinishesIn(2, store(1).stateHash());
    }

    @Test
    void writeThatTheCopyMissedAbortsTheMigration() {
        start(100);
        runUntilSealIsProposed();
        store(1).put(new Row().reset(0, ids(1).sum(), 99));
        store(1).publish();

        assertFinishesIn(1, store(1).stateHash());
    }

    @Test
    void shardWrittenFasterThanItIsCopiedSlowsItsWriters() {
        start(1_000);
        var ids = ids(Integer.MAX_VALUE).iterator();
        var validator = new TestAdmission(0);
        Requests probe = new Requests().delete(1, 1, 1, ids(1).sum());
        RequestView request = new RequestView();
        int wait = 0;
        int longestWait = 0;
        for (int i = 0; shards(1).checkShard(SHARD) == ErrorCode.OK; i++) {
            assertThat(i).as("commits").isLessThan(5 * COMMITS);
            request.tryWrap(probe.buffer(), 0, probe.length());
            wait = validator.validate(request, machines.get(1)) == ErrorCode.BACK_PRESSURE ? wait + 1 : 0;
            if (wait > 0) {
                assertThat(request.rejectionMessage(ErrorCode.BACK_PRESSURE, ""))
                        .contains("shard migration");
            }
            longestWait = Math.max(longestWait, wait);
            if (wait == 0) {
                // The size of four chunks.
                Row row =
                        new Row().reset(0, ids.nextLong(), ++appliedIndexes[1]).putPayload(new byte[128 << 10]);
                store(1).put(row);
                store(1).publish();
                shards(1).onPointChanged(1, 0, row.idLow(), row.version());
            }
            poll();
            commit();
        }
        long bytesBeforeSeal = shards(2).stagedBytes(SHARD);

        assertFinishesIn(2, store(1).stateHash());
        assertThat(longestWait).as("commits that a write waited for").isBetween(1, 20);
        assertThat(shards(2).stagedBytes(SHARD) - bytesBeforeSeal)
                .isLessThan(2 * MigrationLimits.DEFAULT.maxSealCost());
    }

    @Test
    void holdOfABackupDelaysTheCutoverButNotTheCopy() {
        start(3_000);
        long hash = store(1).stateHash();
        runUntil(() -> store(2).size() > 0);
        long ownershipVersion = shards(2).ownershipVersion();
        machines.forEach(machine -> machine.writeHold().begin(1, 0));
        runUntil(() -> store(2).size() == 3_000);
        run();
        assertThat(shards(1).checkShard(SHARD)).isEqualTo(ErrorCode.OK);
        assertThat(shards(2).ownershipVersion()).isEqualTo(ownershipVersion);

        machines.forEach(machine -> machine.writeHold().release(1, 0));

        assertFinishesIn(2, hash);
    }

    @Test
    void sealWaitsWhileTheIndexCatchesUp() {
        unindexedRows = 100_000;
        start(100);
        runUntil(() -> (unindexedRows -= 100) <= IndexCatchUp.MAX_BACKLOG_ROWS);
        assertThat(shards(1).checkShard(SHARD)).isEqualTo(ErrorCode.OK);

        assertFinishesIn(2, store(1).stateHash());
    }

    @Test
    void stalledIndexDoesNotPreventTheMigration() {
        unindexedRows = 100_000;
        start(100);
        assertFinishesIn(2, store(1).stateHash());
    }

    @Test
    void newLeaderRestartsTheRoundAndResumesThePurgeFromSavedState() {
        start(3_000);
        write(1, 2, 200_000);
        runUntil(() -> store(2).size() >= 2_998);
        restart();
        change(500);
        long hash = store(1).stateHash();
        runUntil(() -> shards(2).views(SHARD).destination().verification() == DestinationView.Verification.EQUAL);
        restart();
        runUntil(() -> store(1).size() < 2_000);
        restart();

        assertFinishesIn(2, hash);
        assertThat(store(2).writerView().rowCount())
                .as("repeated rows are stored once")
                .isLessThan(3_200);
    }

    private void restart() {
        driver = newDriver();
        for (int groupId : List.of(1, 2)) {
            OwnedShards shards = shards(groupId);
            List<Object> before =
                    List.of(shards.hash(), shards.views(SHARD), shards.readableShards(), shards.incomingBytes());
            byte[] saved = shards.save();
            shards.load(saved);
            shards.onLoaded();
            assertThat(shards.save()).isEqualTo(saved);
            assertThat(before)
                    .containsExactly(
                            shards.hash(), shards.views(SHARD), shards.readableShards(), shards.incomingBytes());
        }
    }

    @Test
    void abortedImportIsPurgedBeforeTheShardMovesAgainAndDelayedPurgesAreIgnored() {
        start(3_000);
        long hash = store(1).stateHash();
        runUntil(() -> store(2).size() > 2_000);
        moveTo(PendingMigrationRequest.ABORT);
        runUntil(() -> store(2).size() < 2_000);
        assertThat(driver.request(SHARD, 2, _ -> {})).isEqualTo(ErrorCode.BACK_PRESSURE);
        poll();
        poll();
        List<Proposal> delayed = List.copyOf(proposals);
        assertThat(delayed).isNotEmpty();
        assertFinishesIn(1, hash);

        moveTo(2);
        runUntil(() -> proposals.addAll(delayed) && migration().isFinished());

        assertFinishesIn(2, hash);
    }

    @Test
    void keyMovesWithItsRecordAndTheIdsOfItsPoints() {
        fill(directory, List.of(SHARD), 0, 256L << 20);
        int id = 2 | ShardHash.BY_KEY_FLAG;
        CollectionSchema schema =
                machines.get(1).catalog().byIdIncludingDropped(1).schema().sharding(Sharding.BY_KEY);
        var catalog = new CatalogEntry(8, 3, List.of(new CollectionDefinition(id, "keyed", List.of(), schema, 8)));
        machines.subList(1, 3).forEach(machine -> machine.setCatalog(catalog));
        StoredIds ids = LongStream.range(0, 10_000)
                .mapToObj(n -> new StoredIds(ShardKey.of("key" + n)))
                .filter(key -> shards(1).shardOf(id, key.keyRecord().high(), 0) == SHARD)
                .findFirst()
                .orElseThrow();
        CollectionStore source =
                groups.get(1).data().catalog().byIdIncludingDropped(id).store();
        source.put(new Row()
                .reset(ids.keyRecord().high(), 0, 1)
                .putOpaque(Column.SHARD_KEY, ids.key().toBytes()));
        for (PointId point : List.of(PointId.of(7), new PointId(7, 7))) {
            source.put(new Row()
                    .reset(ids.of(point).high(), ids.of(point).low(), 1)
                    .putOpaque(Column.KEYED_ID, new KeyedId(ids.key(), point).toBytes()));
        }
        source.publish();
        long hash = source.stateHash();

        moveTo(2);
        runUntil(() -> migration().isFinished());

        assertThat(groups.get(2)
                        .data()
                        .catalog()
                        .byIdIncludingDropped(id)
                        .store()
                        .stateHash())
                .isEqualTo(hash);
        assertThat(source.size()).isZero();
    }

    @Test
    void columnDroppedAfterTheSealDoesNotAbortTheMigration() {
        start(100);
        CollectionSchema schema =
                machines.get(1).catalog().byIdIncludingDropped(1).schema();
        setSchema(8, schema.withVector("dropped", VectorSpec.multi(2, io.grape.model.schema.Metric.DOT)));
        runUntilSealIsProposed();
        // Only the final round can copy this change.
        StoreView view = store(1).writerView();
        Row changed = view.read(0, new Row()).putMulti(view.columns().getLast(), new float[1][2]);
        store(1).put(changed);
        shards(1).onPointChanged(1, 0, changed.idLow(), ++appliedIndexes[1]);
        store(1).publish();
        commit();
        assertThat(shards(1).checkShard(SHARD)).isNotEqualTo(ErrorCode.OK);

        setSchema(9, machines.get(1).catalog().byIdIncludingDropped(1).schema().withoutVector("dropped"));

        assertFinishesIn(2, store(1).stateHash());
    }

    @Test
    void chunksWaitUntilTheDestinationKnowsTheirColumns() {
        start(100);
        CollectionSchema schema = machines.get(1)
                .catalog()
                .byIdIncludingDropped(1)
                .schema()
                .withVector("added", VectorSpec.multi(2, io.grape.model.schema.Metric.DOT));
        machines.get(1)
                .setCatalog(
                        new CatalogEntry(8, 2, List.of(new CollectionDefinition(1, "points", List.of(), schema, 8))));
        StoreView view = store(1).writerView();
        store(1).put(view.read(0, new Row()).putMulti(view.columns().getLast(), new float[1][2]));
        store(1).publish();
        run();
        assertThat(store(2).size()).isZero();

        setSchema(8, schema);

        assertFinishesIn(2, store(1).stateHash());
    }
}
