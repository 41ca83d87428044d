package io.grape.store.digest;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.grape.codecs.sbe.EntryType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.engine.StorageColumns;
import io.grape.model.schema.CollectionDefinition;
import io.grape.model.schema.Metric;
import io.grape.shards.ShardHash;
import io.grape.shards.table.InitialShardTable;
import io.grape.store.apply.DataStateMachine;
import io.grape.store.catalog.CatalogEntry;
import io.grape.store.catalog.Collection;
import io.grape.store.ownership.OwnedShards;
import io.grape.store.request.Replies;
import io.grape.store.request.Requests;
import io.grape.store.state.StateLimits;
import io.grape.store.storage.MappedStore;
import io.grape.store.testing.TestPoints;
import io.grape.vectors.PointStore;
import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.model.Column;
import java.lang.management.ManagementFactory;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.time.Instant;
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
class ShardRowCounterTest {
    private static final int SHARD_BITS = 2;
    private static final int SHARDS = 1 << SHARD_BITS;
    private static final int POINTS = 120;

    @TempDir
    private Path directory;

    private final Requests requests = new Requests();
    private final long[] live = new long[SHARDS];
    private final long[] deleted = new long[SHARDS];
    private DataStateMachine machine;
    private ShardRowCounter counter;
    private long sequence;
    private long index;
    private long nowNs;

    private static final class NoOpReplies implements Replies {
        @Override
        public void written(long sessionId, long correlationId, long index, int changed, boolean duplicate) {}

        @Override
        public void rejected(long sessionId, long correlationId, ErrorCode code) {}
    }

    @BeforeEach
    void start() {
        machine = new DataStateMachine(
                (id, columns) -> new MappedStore(
                        PointStore.create(PointStoreConfig.of(directory.resolve("s" + id), columns, 1L << 30))),
                new NoOpReplies(),
                new StateLimits(100, 10),
                new OwnedShards(1, InitialShardTable.of(SHARDS, 1, List.of(0))));
        counter = new ShardRowCounter(SHARDS, machine::catalog, machine.quarantine());
        setCatalog(
                7,
                CollectionDefinition.of(1, "points", 2, Metric.DOT),
                CollectionDefinition.of(2, "others", 2, Metric.DOT));
    }

    @AfterEach
    void close() {
        counter.close();
        machine.close();
    }

    private void apply(DirectBuffer entry, int length) {
        machine.apply(++index, EntryType.COMMAND.value(), entry, 0, length);
    }

    private void setCatalog(long revision, CollectionDefinition... schemas) {
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        apply(buffer, new CatalogEntry(revision, 3, List.of(schemas)).encode(buffer));
    }

    private static int shard(int collection, long id) {
        return ShardHash.shardOf(ShardHash.hash(collection, 0, id), SHARD_BITS);
    }

    private void upsert(int collection, long id, boolean isNew) {
        requests.upsert(9, ++sequence, sequence - 1, collection, id, false, new float[] {id, sequence});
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
        nowNs += ShardRowCounter.POLL_INTERVAL_NS;
        for (int cycle = 0; cycle < POINTS; cycle++) {
            counter.doWork(7, nowNs);
        }
        return counter.counts();
    }

    private static long[] byShard(IntToLongFunction rows) {
        return IntStream.range(0, SHARDS).mapToLong(rows).toArray();
    }

    private void assertCounts(RowCounts counts) {
        assertThat(byShard(counts::live)).containsExactly(live);
        assertThat(byShard(counts::deleted)).containsExactly(deleted);
    }

    @Test
    void countsTheRowsOfADroppedCollectionUntilItIsBroughtBack() {
        upsert(1, 1, true);
        upsert(2, 1, true);
        assertThat(byShard(count()::dropped)).containsOnly(0);
        CollectionDefinition points = CollectionDefinition.of(1, "points", 2, Metric.DOT);
        CollectionDefinition others = CollectionDefinition.of(2, "others", 2, Metric.DOT);

        setCatalog(
                8,
                points,
                others.drop(new CollectionDefinition.Drop(Instant.EPOCH, Instant.EPOCH))
                        .revision(8));
        assertThat(byShard(count()::dropped)).containsExactly(byShard(shard -> shard == shard(2, 1) ? 1 : 0));
        assertCounts(counter.counts());

        setCatalog(9, points, others.revision(9));
        assertThat(byShard(count()::dropped)).containsOnly(0);
    }

    @Test
    void countsLiveAndDeletedRowsSeparately() {
        assertThat(counter.counts().isAvailable()).isFalse();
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
        assertCounts(counts);
        assertThat(counts.deleted(shard(2, 7))).isPositive();

        long scanNumber = counts.scanNumber();
        assertThat(count().scanNumber()).as("nothing was written").isEqualTo(scanNumber);
        delete(2, 8);
        assertCounts(count());
    }

    @Test
    void repeatedScanDoesNotAllocateForEmptyShards() {
        int shards = 4096;
        counter = new ShardRowCounter(shards, machine::catalog, machine.quarantine());
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long minAllocatedBytes = Long.MAX_VALUE;
        for (int scan = 1; scan <= 5; scan++) {
            upsert(1, scan, true);
            long before = threads.getCurrentThreadAllocatedBytes();
            long scanNumber = count().scanNumber();
            minAllocatedBytes = Math.min(minAllocatedBytes, threads.getCurrentThreadAllocatedBytes() - before);
            assertThat(count().scanNumber())
                    .as("no rescan without changes")
                    .isEqualTo(scanNumber)
                    .isEqualTo(scan);
        }

        assertThat(minAllocatedBytes).isLessThan(shards);
    }

    @Test
    void laterScansVisitOnlyTheChangedRows() {
        for (long id = 0; id < POINTS; id++) {
            upsert(1, id, true);
        }
        count();
        upsert(1, 0, false);
        delete(1, 1);

        assertThat(counter.doWork(7, nowNs + ShardRowCounter.POLL_INTERVAL_NS))
                .as("still scanning")
                .isFalse();
        assertCounts(counter.counts());
    }

    @Test
    void countsReflectSnapshotAtScanStart() {
        for (long id = 0; id < POINTS; id++) {
            upsert(1, id, true);
        }
        long[] before = live.clone();
        counter.doWork(7, nowNs);
        for (long id = 0; id < POINTS; id++) {
            upsert(1, id, false);
        }
        for (int cycle = 0; cycle < POINTS; cycle++) {
            counter.doWork(7, nowNs);
        }
        assertThat(byShard(counter.counts()::live)).containsExactly(before);
        assertThat(byShard(counter.counts()::deleted)).containsOnly(0);
        assertCounts(count());
    }

    /** Compaction often finishes after the last write, so replacing the store must itself trigger a scan. */
    @Test
    void deletedRowCountResetsAfterCompaction() {
        upsert(1, 5, true);
        upsert(1, 5, false);
        assertCounts(count());
        MappedStore compacted = new MappedStore(PointStore.create(PointStoreConfig.of(
                directory.resolve("renewed"),
                List.of(Column.dense(0, 2, StorageColumns.metric(Metric.DOT))),
                1L << 30)));
        UnsafeBuffer vector = new UnsafeBuffer(new byte[2 * Float.BYTES]);
        vector.putFloat(0, 5, ByteOrder.LITTLE_ENDIAN);
        vector.putFloat(Float.BYTES, sequence, ByteOrder.LITTLE_ENDIAN);
        TestPoints.upsert(compacted.points(), 5, index, vector);
        Collection points = Objects.requireNonNull(machine.catalog().byIdIncludingDropped(1));
        assertThat(compacted.stateHash()).isEqualTo(points.store().stateHash());
        machine.stores().replace(points, compacted);
        Arrays.fill(deleted, 0);
        assertCounts(count());
    }

    @Test
    void collectionDroppedDuringScanIsNotCounted() {
        for (long id = 0; id < POINTS; id++) {
            upsert(1, id, true);
        }
        assertThat(byShard(count()::live)).containsExactly(live);
        upsert(1, 0, false);
        nowNs += ShardRowCounter.POLL_INTERVAL_NS;
        counter.doWork(7, nowNs);
        setCatalog(8);
        assertThat(byShard(count()::live)).containsOnly(0);
        assertThat(byShard(counter.counts()::deleted)).containsOnly(0);
    }
}
