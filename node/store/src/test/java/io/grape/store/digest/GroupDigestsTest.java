package io.grape.store.digest;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.EntryType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.Metric;
import io.grape.shards.ShardTable;
import io.grape.shards.table.FirstTable;
import io.grape.store.group.OwnedShards;
import io.grape.store.request.Requests;
import io.grape.store.state.CatalogEntry;
import io.grape.store.state.CollectionShape;
import io.grape.store.state.MappedStore;
import io.grape.store.state.Replies;
import io.grape.store.state.Shapes;
import io.grape.store.state.StateMachine;
import io.grape.store.state.StoreFactory;
import io.grape.vectors.PointStore;
import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.model.VectorShape;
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
    private static final ShardTable TABLE = FirstTable.of(16, 2, List.of(0));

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
        final StateMachine machine;
        private int applied;

        Replica(String name) {
            owned.checks(digests);
            StoreFactory stores = (id, dimension, metric) -> new MappedStore(PointStore.open(PointStoreConfig.of(
                    directory.resolve(name + id), new VectorShape(dimension, Shapes.metric(metric)), 1L << 30)));
            machine = new StateMachine(stores, new Silent(), 100, 10, owned);
        }

        void applyAll() {
            while (applied < log.size()) {
                byte[] entry = log.get(applied++);
                machine.apply(applied, EntryType.COMMAND.value(), new UnsafeBuffer(entry), 0, entry.length);
            }
        }

        /** Completes the scan, three rows at a time. */
        void walk() {
            while (digests.doWork(3) > 0) {}
        }

        @Override
        public void close() {
            digests.close();
            machine.close();
        }
    }

    private static final class Silent implements Replies {
        @Override
        public void written(long sessionId, long correlationId, long index, int changed, boolean duplicate) {}

        @Override
        public void refused(long sessionId, long correlationId, ErrorCode code) {}
    }

    @AfterEach
    void close() {
        replicas.forEach(Replica::close);
    }

    private void start() {
        replicas.add(new Replica("a"));
        replicas.add(new Replica("b"));
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        append(buffer, new CatalogEntry(7, 2, List.of(new CollectionShape(1, "points", 2, Metric.DOT))).encode(buffer));
        for (long id = 0; id < POINTS; id++) {
            if (isMine(id)) {
                upsert(id, id);
            }
        }
    }

    private static boolean isMine(long id) {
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

    private void applyAndWalk() {
        replicas.forEach(Replica::applyAll);
        replicas.forEach(Replica::walk);
    }

    private DigestDuty leader(Replica of) {
        return new DigestDuty(of.digests, () -> true, this::append, INTERVAL_NS);
    }

    @Test
    void aRowThatIsDamagedInOneReplicaIsFoundInItsShardAndNowhereElse() {
        start();
        replicas.forEach(Replica::applyAll);
        DigestDuty duty = leader(replicas.getFirst());
        duty.doWork(0);
        assertThat(duty.doWork(INTERVAL_NS)).isEqualTo(1);
        applyAndWalk();
        assertThat(duty.doWork(INTERVAL_NS + 1)).isEqualTo(1);
        assertThat(duty.doWork(INTERVAL_NS + 2)).isZero();
        applyAndWalk();
        for (Replica replica : replicas) {
            assertThat(replica.digests.compared()).isEqualTo(8);
            assertThat(replica.digests.mismatches()).isZero();
        }

        long damaged = 0;
        while (!isMine(damaged)) {
            damaged++;
        }
        int shard = TABLE.shardOf(1, 0, damaged);
        UnsafeBuffer other = new UnsafeBuffer(new byte[8]);
        other.putFloat(0, -1f, ByteOrder.LITTLE_ENDIAN);
        Replica wrong = replicas.getLast();
        wrong.machine.catalog().byId(1).store().upsert(0, damaged, damaged + 2, other, 0, other, 0, 0);
        check(duty, 3 * INTERVAL_NS);
        assertThat(replicas.getFirst().digests.mismatches()).isZero();
        assertThat(wrong.digests.mismatches()).isEqualTo(1);
        for (int each = 0; each < TABLE.shardCount(); each++) {
            assertThat(wrong.digests.isDamaged(each)).isEqualTo(each == shard);
        }

        // Overwriting the row through the log makes the replicas agree again.
        upsert(damaged, 5);
        check(duty, 5 * INTERVAL_NS);
        assertThat(wrong.digests.mismatches()).isEqualTo(1);
        assertThat(wrong.digests.isDamaged(shard)).isFalse();
    }

    private void check(DigestDuty duty, long nowNs) {
        assertThat(duty.doWork(nowNs)).isEqualTo(1);
        applyAndWalk();
        assertThat(duty.doWork(nowNs + 1)).isEqualTo(1);
        applyAndWalk();
    }

    @Test
    void whatIsWrittenWhileRowsAreWalkedIsNotInTheDigest() {
        start();
        leader(replicas.getFirst()).doWork(0);
        DigestDuty duty = leader(replicas.getFirst());
        duty.doWork(0);
        duty.doWork(INTERVAL_NS);
        replicas.forEach(Replica::applyAll);
        // One replica scans immediately. The other pauses halfway while every point is overwritten.
        replicas.getFirst().walk();
        for (int turn = 0; turn < 10; turn++) {
            replicas.getLast().digests.doWork(5);
        }
        for (long id = 0; id < POINTS; id++) {
            if (isMine(id)) {
                upsert(id, -id);
            }
        }
        applyAndWalk();
        duty.doWork(INTERVAL_NS + 1);
        applyAndWalk();
        ShardContents contents = replicas.getLast().digests.contents();
        assertThat(contents).isEqualTo(replicas.getFirst().digests.contents());
        assertThat(replicas.getLast().digests.compared()).isEqualTo(8);
        assertThat(replicas.getLast().digests.mismatches()).isZero();
        assertThat(contents.digests().values().stream()
                        .mapToLong(digest -> digest.rows())
                        .sum())
                .isEqualTo(LongStream.range(0, POINTS)
                        .filter(GroupDigestsTest::isMine)
                        .count());
        int shard = TABLE.shardOf(1, 0, firstOfMine());
        assertThat(contents.bytes(shard)).isEqualTo(contents.digest(shard).rows() * 8);
        assertThat(contents.bytes(99)).isZero();
    }

    private static long firstOfMine() {
        long id = 0;
        while (!isMine(id)) {
            id++;
        }
        return id;
    }

    @Test
    void aCollectionThatIsDroppedUnderTheWalkEndsItWithoutAResult() {
        start();
        DigestDuty duty = leader(replicas.getFirst());
        duty.doWork(0);
        duty.doWork(INTERVAL_NS);
        Replica replica = replicas.getFirst();
        replica.applyAll();
        replica.digests.doWork(3);
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        append(buffer, new CatalogEntry(8, 3, List.of()).encode(buffer));
        replica.applyAll();
        replica.walk();
        assertThat(replica.digests.contents()).isEqualTo(ShardContents.NONE);
        assertThat(replica.digests.contents().digests()).isEqualTo(Map.of());
        duty.doWork(3 * INTERVAL_NS);
        replica.applyAll();
        // A superseded mark is not scanned.
        duty.doWork(5 * INTERVAL_NS);
        replica.applyAll();
        replica.walk();
        assertThat(replica.digests.contents().index()).isEqualTo(log.size());
    }

    /** The follower starts scanning slightly later, as it would after a restart. */
    @ParameterizedTest(name = "(rows per cycle: leader {0}, follower {1})")
    @CsvSource({"5, 5", "5, 2", "2, 5"})
    void aDifferenceIsFoundThoughAWalkTakesLongerThanTheTimeBetweenTwoMarks(int leaderRows, int otherRows) {
        start();
        Replica leading = replicas.getFirst();
        Replica wrong = replicas.getLast();
        replicas.forEach(Replica::applyAll);
        UnsafeBuffer other = new UnsafeBuffer(new byte[8]);
        wrong.machine.catalog().byId(1).store().upsert(0, firstOfMine(), 1000, other, 0, other, 0, 0);
        DigestDuty duty = leader(leading);
        for (int turn = 0; turn < 500; turn++) {
            duty.doWork(turn * INTERVAL_NS);
            replicas.forEach(Replica::applyAll);
            leading.digests.doWork(leaderRows);
            if (turn > 3) {
                wrong.digests.doWork(otherRows);
            }
        }
        assertThat(wrong.digests.mismatches()).isPositive();
    }

    @Test
    void aNodeThatDoesNotLeadProposesNothing() {
        start();
        int before = log.size();
        DigestDuty duty = new DigestDuty(replicas.getFirst().digests, () -> false, this::append, INTERVAL_NS);
        duty.doWork(0);
        assertThat(duty.doWork(9 * INTERVAL_NS)).isZero();
        assertThat(log).hasSize(before);
    }
}
