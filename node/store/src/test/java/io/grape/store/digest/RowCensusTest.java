package io.grape.store.digest;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.grape.codecs.sbe.EntryType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.Metric;
import io.grape.shards.ShardHash;
import io.grape.shards.table.FirstTable;
import io.grape.store.group.OwnedShards;
import io.grape.store.request.Requests;
import io.grape.store.state.CatalogEntry;
import io.grape.store.state.Collection;
import io.grape.store.state.CollectionShape;
import io.grape.store.state.MappedStore;
import io.grape.store.state.Replies;
import io.grape.store.state.Shapes;
import io.grape.store.state.StateMachine;
import io.grape.vectors.PointStore;
import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.model.VectorShape;
import java.lang.management.ManagementFactory;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks per-shard row counts with writes before, during and after a scan. */
class RowCensusTest {
    private static final int SHARD_BITS = 2;
    private static final int SHARDS = 1 << SHARD_BITS;
    private static final int POINTS = 120;

    @TempDir
    private Path directory;

    private final Requests requests = new Requests();
    private final long[] live = new long[SHARDS];
    private final long[] deleted = new long[SHARDS];
    private StateMachine machine;
    private RowCensus census;
    private long sequence;
    private long index;
    private long nowNs;

    private static final class Silent implements Replies {
        @Override
        public void written(long sessionId, long correlationId, long index, int changed, boolean duplicate) {}

        @Override
        public void refused(long sessionId, long correlationId, ErrorCode code) {}
    }

    @BeforeEach
    void start() {
        machine = new StateMachine(
                (id, dimension, metric) -> new MappedStore(PointStore.open(PointStoreConfig.of(
                        directory.resolve("s" + id), new VectorShape(dimension, Shapes.metric(metric)), 1L << 30))),
                new Silent(),
                100,
                10,
                new OwnedShards(1, FirstTable.of(SHARDS, 1, List.of(0))));
        census = new RowCensus(SHARDS, machine::catalog);
        catalog(7, new CollectionShape(1, "points", 2, Metric.DOT), new CollectionShape(2, "others", 2, Metric.DOT));
    }

    @AfterEach
    void close() {
        census.close();
        machine.close();
    }

    private void apply(DirectBuffer entry, int length) {
        machine.apply(++index, EntryType.COMMAND.value(), entry, 0, length);
    }

    private void catalog(long revision, CollectionShape... shapes) {
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        apply(buffer, new CatalogEntry(revision, 3, List.of(shapes)).encode(buffer));
    }

    private static int shard(int collection, long id) {
        return ShardHash.shardOf(ShardHash.hash(collection, 0, id), SHARD_BITS);
    }

    private void upsert(int collection, long id, boolean isNew) {
        requests.upsert(9, ++sequence, sequence - 1, collection, id, false, new float[] {id, 1});
        apply(requests.buffer(), requests.length());
        live[shard(collection, id)] += isNew ? 1 : 0;
        deleted[shard(collection, id)] += isNew ? 0 : 1;
    }

    private void delete(int collection, long id) {
        requests.delete(9, ++sequence, collection, id);
        apply(requests.buffer(), requests.length());
        live[shard(collection, id)]--;
        deleted[shard(collection, id)]++;
    }

    /** Runs a complete scan, seven rows at a time. */
    private RowCounts count() {
        nowNs += RowCensus.PAUSE_NS;
        for (int turn = 0; turn < POINTS; turn++) {
            census.doWork(7, nowNs);
        }
        return census.counts();
    }

    private static long[] byShard(IntToLongFunction rows) {
        return IntStream.range(0, SHARDS).mapToLong(rows).toArray();
    }

    private void assertCounted(RowCounts counts) {
        assertThat(byShard(counts::live)).containsExactly(live);
        assertThat(byShard(counts::deleted)).containsExactly(deleted);
    }

    @Test
    void replacedAndDeletedRowsAreCountedBesideThoseThatLive() {
        assertThat(census.counts().isKnown()).isFalse();
        for (long id = 0; id < POINTS; id++) {
            upsert(1, id, true);
            upsert(2, id, true);
        }
        for (long id = 0; id < POINTS; id += 3) {
            upsert(1, id, false);
        }
        delete(1, 0);
        delete(2, 7);
        RowCounts counts = count();
        assertCounted(counts);
        assertThat(counts.deleted(shard(2, 7))).isPositive();

        assertThat(count()).as("nothing was written").isSameAs(counts);
        delete(2, 8);
        assertCounted(count());
    }

    @Test
    void aWalkAfterARestTakesNoRoomForShardsWithoutRows() {
        int shards = 4096;
        census = new RowCensus(shards, machine::catalog);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long leastBytes = Long.MAX_VALUE;
        for (int walk = 1; walk <= 5; walk++) {
            upsert(1, walk, true);
            long before = threads.getCurrentThreadAllocatedBytes();
            long counted = count().walk();
            leastBytes = Math.min(leastBytes, threads.getCurrentThreadAllocatedBytes() - before);
            assertThat(count().walk())
                    .as("no rescan without changes")
                    .isEqualTo(counted)
                    .isEqualTo(walk);
        }

        assertThat(leastBytes).isLessThan(shards);
    }

    @Test
    void aWalkCountsTheMomentAtWhichItBegan() {
        for (long id = 0; id < POINTS; id++) {
            upsert(1, id, true);
        }
        long[] before = live.clone();
        census.doWork(7, nowNs);
        for (long id = 0; id < POINTS; id++) {
            upsert(1, id, false);
        }
        for (int turn = 0; turn < POINTS; turn++) {
            census.doWork(7, nowNs);
        }
        assertThat(byShard(census.counts()::live)).containsExactly(before);
        assertThat(byShard(census.counts()::deleted)).containsOnly(0);
        assertCounted(count());
    }

    /** Compaction often finishes after the last write, so replacing the store must itself trigger a scan. */
    @Test
    void deadRowsAreNotCountedAnyMoreOnceAnotherStoreOfTheSamePointsHasComeInPlace() {
        upsert(1, 5, true);
        upsert(1, 5, false);
        assertCounted(count());
        MappedStore renewed = new MappedStore(PointStore.open(PointStoreConfig.of(
                directory.resolve("renewed"), new VectorShape(2, Shapes.metric(Metric.DOT)), 1L << 30)));
        UnsafeBuffer vector = new UnsafeBuffer(new byte[2 * Float.BYTES]);
        vector.putFloat(0, 5, ByteOrder.LITTLE_ENDIAN);
        vector.putFloat(Float.BYTES, 1, ByteOrder.LITTLE_ENDIAN);
        renewed.upsert(0, 5, index, vector, 0, vector, 0, 0);
        Collection points = Objects.requireNonNull(machine.catalog().byId(1));
        assertThat(renewed.stateHash()).isEqualTo(points.store().stateHash());
        machine.renew(points, renewed);
        Arrays.fill(deleted, 0);
        assertCounted(count());
    }

    @Test
    void aCollectionThatIsDroppedUnderTheWalkIsNotCounted() {
        for (long id = 0; id < POINTS; id++) {
            upsert(1, id, true);
        }
        assertThat(byShard(count()::live)).containsExactly(live);
        upsert(1, 0, false);
        nowNs += RowCensus.PAUSE_NS;
        census.doWork(7, nowNs);
        catalog(8);
        assertThat(byShard(count()::live)).containsOnly(0);
        assertThat(byShard(census.counts()::deleted)).containsOnly(0);
    }
}
