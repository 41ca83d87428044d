package io.grape.store.digest;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.EntryType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.schema.CollectionDefinition;
import io.grape.model.schema.Metric;
import io.grape.shards.ShardTable;
import io.grape.shards.table.InitialShardTable;
import io.grape.store.apply.DataStateMachine;
import io.grape.store.catalog.CatalogEntry;
import io.grape.store.ownership.OwnedShards;
import io.grape.store.request.Replies;
import io.grape.store.request.Requests;
import io.grape.store.state.StateLimits;
import io.grape.store.storage.CollectionStore;
import io.grape.store.storage.MappedStore;
import io.grape.store.storage.StoreFactory;
import io.grape.store.testing.TestPoints;
import io.grape.vectors.PointStore;
import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.model.Row;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs two replicas of a group on real files, and corrupts one by writing directly to its store. */
class GroupDigestsTest {
    private static final int GROUP = 1;
    private static final int POINTS = 200;
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);
    private static final ShardTable TABLE = InitialShardTable.of(16, 2, List.of(0));

    @TempDir
    private Path directory;

    private final List<byte[]> log = new ArrayList<>();
    private final List<Replica> replicas = new ArrayList<>();
    private final Requests requests = new Requests();
    private long sequence;

    /** A state machine with its digests and applied index. */
    private final class Replica implements AutoCloseable {
        final GroupDigests digests = new GroupDigests(GROUP, TABLE.shardCount());
        final OwnedShards owned = new OwnedShards(GROUP, TABLE);
        final DataStateMachine machine;
        private int applied;

        Replica(String name) {
            owned.setDigests(digests);
            StoreFactory stores = (id, columns) -> new MappedStore(
                    PointStore.create(PointStoreConfig.of(directory.resolve(name + id), columns, 1L << 30)));
            machine = new DataStateMachine(stores, new NoOpReplies(), new StateLimits(100, 10), owned);
        }

        void applyAll() {
            while (applied < log.size()) {
                byte[] entry = log.get(applied++);
                machine.apply(applied, EntryType.COMMAND.value(), new UnsafeBuffer(entry), 0, entry.length);
            }
        }

        /** Completes the scan, three rows at a time. */
        void finishScan() {
            while (digests.doWork(3) > 0) {}
        }

        @Override
        public void close() {
            digests.close();
            machine.close();
        }
    }

    private static final class NoOpReplies implements Replies {
        @Override
        public void written(long sessionId, long correlationId, long index, int changed, boolean duplicate) {}

        @Override
        public void rejected(long sessionId, long correlationId, ErrorCode code) {}
    }

    @AfterEach
    void close() {
        replicas.forEach(Replica::close);
    }

    private void start() {
        replicas.add(new Replica("a"));
        replicas.add(new Replica("b"));
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        append(
                buffer,
                new CatalogEntry(7, 2, List.of(CollectionDefinition.of(1, "points", 2, Metric.DOT))).encode(buffer));
        for (long id = 0; id < POINTS; id++) {
            if (isOwned(id)) {
                upsert(id, id);
            }
        }
    }

    private static boolean isOwned(long id) {
        return TABLE.groupOf(TABLE.shardOf(1, 0, id)) == GROUP;
    }

    private boolean append(DirectBuffer command, int length) {
        byte[] entry = new byte[length];
        command.getBytes(0, entry);
        return log.add(entry);
    }

    private void upsert(long id, float component) {
        requests.upsert(9, ++sequence, sequence - 1, 1, id, false, new float[] {component, 1});
        append(requests.buffer(), requests.length());
    }

    private void applyAndScan() {
        replicas.forEach(Replica::applyAll);
        replicas.forEach(Replica::finishScan);
    }

    private ConsistencyCheckTask leaderTask(Replica replica) {
        return new ConsistencyCheckTask(replica.digests, () -> true, () -> true, this::append, INTERVAL_NS);
    }

    @Test
    void corruptRowIsReportedOnlyForItsShard() {
        start();
        replicas.forEach(Replica::applyAll);
        ConsistencyCheckTask task = leaderTask(replicas.getFirst());
        task.doWork(0);
        assertThat(task.doWork(INTERVAL_NS)).isEqualTo(1);
        applyAndScan();
        assertThat(task.doWork(INTERVAL_NS + 1)).isEqualTo(1);
        assertThat(task.doWork(INTERVAL_NS + 2)).isZero();
        applyAndScan();
        for (Replica replica : replicas) {
            assertThat(replica.digests.comparisons()).isEqualTo(8);
            assertThat(replica.digests.mismatches()).isZero();
        }

        long corruptId = 0;
        while (!isOwned(corruptId)) {
            corruptId++;
        }

        UnsafeBuffer corruptVector = new UnsafeBuffer(new byte[8]);
        corruptVector.putFloat(0, -1f, ByteOrder.LITTLE_ENDIAN);
        Replica diverged = replicas.getLast();
        TestPoints.upsert(
                ((MappedStore) diverged.machine
                                .catalog()
                                .byIdIncludingDropped(1)
                                .store())
                        .points(),
                corruptId,
                corruptId + 2,
                corruptVector);
        runCheck(task, 3 * INTERVAL_NS);
        assertThat(replicas.getFirst().digests.mismatches()).isZero();
        assertThat(diverged.digests.mismatches()).isEqualTo(1);
        assertThat(diverged.digests.differsFromLeader()).isTrue();

        // Overwriting the row through the log makes the replicas agree again.
        upsert(corruptId, 5);
        runCheck(task, 5 * INTERVAL_NS);
        assertThat(diverged.digests.mismatches()).isEqualTo(1);
        assertThat(diverged.digests.differsFromLeader()).isFalse();
    }

    @Test
    void hiddenRowsAreInNoDigest() {
        start();
        Replica leader = replicas.getFirst();
        ConsistencyCheckTask task = leaderTask(leader);
        task.doWork(0);
        runCheck(task, INTERVAL_NS);
        ShardContents before = leader.digests.contents();

        CollectionStore store = leader.machine.catalog().byIdIncludingDropped(1).store();
        LongStream.range(0, POINTS).filter(id -> !isOwned(id)).forEach(id -> store.put(new Row().reset(0, id, 1)));
        store.publish();
        runCheck(task, 3 * INTERVAL_NS);

        ShardContents after = leader.digests.contents();
        assertThat(after.index()).isGreaterThan(before.index());
        assertThat(after.digests()).isEqualTo(before.digests());
        assertThat(after.bytes()).isEqualTo(before.bytes());
        assertThat(replicas.getLast().digests.mismatches()).isZero();
    }

    private void runCheck(ConsistencyCheckTask task, long nowNs) {
        assertThat(task.doWork(nowNs)).isEqualTo(1);
        applyAndScan();
        assertThat(task.doWork(nowNs + 1)).isEqualTo(1);
        applyAndScan();
    }

    @Test
    void digestExcludesWritesAppliedDuringScan() {
        start();
        leaderTask(replicas.getFirst()).doWork(0);
        ConsistencyCheckTask task = leaderTask(replicas.getFirst());
        task.doWork(0);
        task.doWork(INTERVAL_NS);
        replicas.forEach(Replica::applyAll);
        // One replica scans immediately. The other pauses halfway while every point is overwritten.
        replicas.getFirst().finishScan();
        for (int cycle = 0; cycle < 10; cycle++) {
            replicas.getLast().digests.doWork(5);
        }
        for (long id = 0; id < POINTS; id++) {
            if (isOwned(id)) {
                upsert(id, -id);
            }
        }
        applyAndScan();
        task.doWork(INTERVAL_NS + 1);
        applyAndScan();
        ShardContents contents = replicas.getLast().digests.contents();
        assertThat(contents).isEqualTo(replicas.getFirst().digests.contents());
        assertThat(replicas.getLast().digests.comparisons()).isEqualTo(8);
        assertThat(replicas.getLast().digests.mismatches()).isZero();
        assertThat(contents.digests().values().stream()
                        .mapToLong(digest -> digest.rows())
                        .sum())
                .isEqualTo(LongStream.range(0, POINTS)
                        .filter(GroupDigestsTest::isOwned)
                        .count());
        int shard = TABLE.shardOf(1, 0, firstOwnedId());
        assertThat(contents.bytes(shard)).isEqualTo(contents.digest(shard).rows() * 8);
        assertThat(contents.bytes(99)).isZero();
    }

    private static long firstOwnedId() {
        long id = 0;
        while (!isOwned(id)) {
            id++;
        }
        return id;
    }

    @Test
    void droppingVectorDuringScanIsNotReportedAsDivergence() {
        start();
        ConsistencyCheckTask task = leaderTask(replicas.getFirst());
        task.doWork(0);
        task.doWork(INTERVAL_NS);
        replicas.forEach(Replica::applyAll);
        replicas.getFirst().finishScan();
        GroupDigests slow = replicas.getLast().digests;
        slow.doWork(3);
        CollectionDefinition old = CollectionDefinition.of(1, "points", 2, Metric.DOT);
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        append(buffer, new CatalogEntry(8, 2, List.of(old.schema(old.schema().withoutVector("")))).encode(buffer));
        task.doWork(INTERVAL_NS + 1);
        applyAndScan();
        assertThat(slow.mismatches()).isZero();

        runCheck(task, 3 * INTERVAL_NS);
        assertThat(slow.comparisons()).isEqualTo(8);
        assertThat(slow.mismatches()).isZero();
    }

    @Test
    void droppingCollectionAbandonsScan() {
        start();
        ConsistencyCheckTask task = leaderTask(replicas.getFirst());
        task.doWork(0);
        task.doWork(INTERVAL_NS);
        Replica replica = replicas.getFirst();
        replica.applyAll();
        replica.digests.doWork(3);
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        append(buffer, new CatalogEntry(8, 3, List.of()).encode(buffer));
        replica.applyAll();
        replica.finishScan();
        assertThat(replica.digests.contents()).isEqualTo(ShardContents.NONE);
        assertThat(replica.digests.contents().digests()).isEqualTo(Map.of());
        task.doWork(3 * INTERVAL_NS);
        replica.applyAll();
        // A superseded mark is not scanned.
        task.doWork(5 * INTERVAL_NS);
        replica.applyAll();
        replica.finishScan();
        assertThat(replica.digests.contents().index()).isEqualTo(log.size());
    }

    /** The follower starts scanning slightly later, as it would after a restart. */
    @ParameterizedTest(name = "(rows per cycle: leader {0}, follower {1})")
    @CsvSource({"5, 5", "5, 2", "2, 5"})
    void mismatchIsDetectedWhenScanOutlastsCheckInterval(int leaderRows, int followerRows) {
        start();
        Replica leader = replicas.getFirst();
        Replica diverged = replicas.getLast();
        replicas.forEach(Replica::applyAll);
        UnsafeBuffer corruptVector = new UnsafeBuffer(new byte[8]);
        TestPoints.upsert(
                ((MappedStore) diverged.machine
                                .catalog()
                                .byIdIncludingDropped(1)
                                .store())
                        .points(),
                firstOwnedId(),
                1000,
                corruptVector);
        ConsistencyCheckTask task = leaderTask(leader);
        for (int cycle = 0; cycle < 500; cycle++) {
            task.doWork(cycle * INTERVAL_NS);
            replicas.forEach(Replica::applyAll);
            leader.digests.doWork(leaderRows);
            if (cycle > 3) {
                diverged.digests.doWork(followerRows);
            }
        }
        assertThat(diverged.digests.mismatches()).isPositive();
    }

    @Test
    void followerProposesNothing() {
        start();
        int before = log.size();
        ConsistencyCheckTask task = new ConsistencyCheckTask(
                replicas.getFirst().digests, () -> false, () -> true, this::append, INTERVAL_NS);
        task.doWork(0);
        assertThat(task.doWork(9 * INTERVAL_NS)).isZero();
        assertThat(log).hasSize(before);
    }

    @Test
    void groupIsCheckedOnlyWhileItHasAPeer() {
        var task = new ConsistencyCheckTask(
                new GroupDigests(GROUP, 1), () -> true, () -> replicas.size() > 1, this::append, INTERVAL_NS);
        task.doWork(0);
        task.doWork(INTERVAL_NS);
        assertThat(log).isEmpty();
        start();
        assertThat(task.doWork(2 * INTERVAL_NS)).isOne();
    }
}
