package io.grape.store.capacity;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.EntryType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.UpsertEncoder;
import io.grape.store.admission.TestAdmission;
import io.grape.store.apply.DataStateMachine;
import io.grape.store.config.IndexSettings;
import io.grape.store.request.Requests;
import io.grape.store.storage.MappedStore;
import io.grape.store.testing.IgnoredReplies;
import io.grape.store.testing.TestMachines;
import io.grape.store.testing.TestPoints;
import io.grape.vectors.PointStore;
import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.collection.IndexBuilder;
import io.grape.vectors.collection.IndexConfig;
import io.grape.vectors.collection.IndexWorker;
import io.grape.vectors.collection.VectorCollection;
import io.grape.vectors.graph.GraphConfig;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.Row;
import io.grape.vectors.segment.StoreManifest;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IndexingBackpressureTest {
    private static final long MS = 1_000_000;
    private static final long MIB = 1 << 20;

    private final WorkloadMonitor workload = new WorkloadMonitor();
    private long writtenBytes;
    private long searches;
    private boolean isSearchRunning;
    private long nowNs = 5;

    private void advance(long millis, long bytes) {
        for (long ms = 0; ms < millis; ms++) {
            nowNs += MS;
            writtenBytes += bytes / millis;
            workload.sample(writtenBytes, searches, isSearchRunning, nowNs);
        }
    }

    @Test
    void idleTrafficIsNotBulkLoad() {
        advance(100, 50_000);
        assertThat(workload.isBulkLoading()).isFalse();
        assertThat(workload.hasRecentSearches()).isFalse();
    }

    @Test
    void bulkLoadIsDetectedByRateAndEndsAfterTimeout() {
        advance(20, 100_000);
        assertThat(workload.isBulkLoading()).isTrue();
        advance(400, 0);
        assertThat(workload.isBulkLoading()).isTrue();
        advance(150, 0);
        assertThat(workload.isBulkLoading()).isFalse();
    }

    @Test
    void searchActivityExpiresAfterOneSecond() {
        advance(1, 0);
        searches++;
        advance(900, 0);
        assertThat(workload.hasRecentSearches()).isTrue();
        advance(200, 0);
        assertThat(workload.hasRecentSearches()).isFalse();
    }

    @Test
    void slowSearchKeepsWritesThrottledAndBuildersPaused() {
        advance(1, 0);
        searches++;
        isSearchRunning = true;
        advance(3_000, 0);
        assertThat(workload.hasRecentSearches()).isTrue();
        assertThat(workload.isSearching()).isTrue();
    }

    @Test
    void indexingYieldsToLateReadsWithoutStarving() {
        IndexingBackpressure backpressure = new IndexingBackpressure(workload, 32 * MIB, 4 * MIB);
        int turns = 0;
        for (int late = 1; late <= 1_000; late++) {
            advance(1, 0);
            workload.pressure().recordLateReads(late, nowNs);
            turns += backpressure.mayIndex(MIB, 256 * MIB) ? 1 : 0;
            assertThat(backpressure.mayIndex(4 * MIB, 256 * MIB)).isTrue();
        }
        assertThat(turns).isBetween(240, 260);
        assertThat(workload.pressure().slowdown()).isEqualTo(4);

        advance(501, 0);
        workload.pressure().recordLateReads(1_000, nowNs);
        assertThat(workload.pressure().slowdown()).isOne();
        assertThat(backpressure.mayIndex(MIB, 256 * MIB)).isTrue();
    }

    @Test
    void bulkLoadDefersIndexingWithLowerLimitDuringSearches() {
        IndexingBackpressure backpressure = new IndexingBackpressure(workload, 32 * MIB, 4 * MIB);
        assertThat(backpressure.mayIndex(1, 256 * MIB)).isTrue();
        advance(20, 1_000_000);
        assertThat(backpressure.mayIndex(31 * MIB, 256 * MIB)).isFalse();
        assertThat(backpressure.mayIndex(32 * MIB, 256 * MIB)).isTrue();
        assertThat(backpressure.mayIndex(8 * MIB, 16 * MIB)).isTrue();
        searches++;
        advance(1, 50_000);
        assertThat(backpressure.mayIndex(3 * MIB, 256 * MIB)).isFalse();
        assertThat(backpressure.mayIndex(4 * MIB, 256 * MIB)).isTrue();
    }

    @Test
    @Tag("extended")
    void backlogDuringSearchesLimitsWritesToHalfIndexingRate(@TempDir Path directory) {
        int dimension = 16;
        int rows = 3_000;
        try (VectorCollection points = open(directory, dimension)) {
            fill(points, dimension, 0, rows);
            // With these limits, throttling starts at about 500 unindexed rows.
            IndexingBackpressure.Gate gate = new IndexingBackpressure(workload, 32 * MIB, 16 * 1024).newGate();
            assertThat(points.buildWork(4)).isPositive();
            assertThat(gate.shouldThrottle(points, 10)).isFalse();
            searches++;
            advance(1, 0);
            searches++;
            advance(1, 0);
            for (int write = 0; write < 50; write++) {
                assertThat(gate.shouldThrottle(points, 10)).as("no bulk load").isFalse();
            }
            advance(20, 1_000_000);
            assertThat(gate.shouldThrottle(points, 10)).isFalse();
            assertThat(gate.shouldThrottle(points, 10)).isTrue();
            indexRows(points, 12);
            assertThat(gate.shouldThrottle(points, 10)).isTrue();
            indexRows(points, 8);
            assertThat(gate.shouldThrottle(points, 10)).isFalse();
            assertThat(gate.shouldThrottle(points, 10)).isTrue();
            advance(19, 1_000_000);
            assertThat(gate.shouldThrottle(points, 10)).isTrue();
            advance(1, 50_000);
            assertThat(gate.shouldThrottle(points, 10))
                    .as("500 points per second are always admitted")
                    .isFalse();
            indexRows(points, rows);
            assertThat(gate.shouldThrottle(points, 10)).isFalse();
            assertThat(gate.shouldThrottle(points, 10)).isFalse();
        }
    }

    @Test
    void singleWriteDoesNotCancelTheWaitAfterABatch(@TempDir Path directory) {
        try (VectorCollection points = open(directory, 16)) {
            fill(points, 16, 0, 3_000);
            points.buildWork(4);
            IndexingBackpressure.Gate gate = new IndexingBackpressure(workload, 32 * MIB, 16 * 1024).newGate();
            advance(1, 0);
            searches++;
            advance(20, 1_000_000);
            assertThat(gate.shouldThrottle(points, 100)).isFalse();
            advance(5, 250_000);
            assertThat(gate.shouldThrottle(points, 1)).isFalse();

            indexRows(points, 196);
            assertThat(gate.shouldThrottle(points, 100)).isTrue();
            indexRows(points, 4);
            assertThat(gate.shouldThrottle(points, 100)).isFalse();
        }
    }

    private static VectorCollection openWithThreeFullBacklogs(Path directory) {
        List<Column> columns = IntStream.range(0, 3)
                .mapToObj(id -> Column.dense(id, 2, Metric.EUCLIDEAN))
                .toList();
        VectorCollection points = VectorCollection.of(
                PointStore.create(PointStoreConfig.of(directory, columns, 1L << 30)),
                new IndexConfig(true, 1, 1, GraphConfig::of));
        for (int id = 0; id < 300; id++) {
            Row row = new Row().reset(0, id, 1);
            for (Column column : columns) {
                row.putDense(column, new float[] {id, column.id()});
            }
            points.points().put(row);
        }
        points.points().publish();
        return points;
    }

    @Test
    void droppingAVectorDoesNotLengthenTheWait(@TempDir Path directory) {
        try (VectorCollection points = openWithThreeFullBacklogs(directory)) {
            IndexingBackpressure.Gate gate = IndexingBackpressure.NONE.newGate();
            points.buildWork(100);
            assertThat(gate.shouldThrottle(points, 10)).isFalse();

            points.setColumns(points.points().columns().subList(0, 1));
            indexRows(points, 60);

            assertThat(points.isBacklogFull()).isTrue();
            assertThat(gate.shouldThrottle(points, 10)).isFalse();
            assertThat(gate.shouldThrottle(points, 10)).isTrue();
        }
    }

    @Test
    void fullBacklogShrinksWithSeveralVectorsPerPoint(@TempDir Path directory) {
        try (VectorCollection points = openWithThreeFullBacklogs(directory)) {
            IndexingBackpressure.Gate gate = IndexingBackpressure.NONE.newGate();
            int admitted = 0;
            for (int row = 0; row < 100; row++) {
                points.buildWork(1);
                admitted += gate.shouldThrottle(points, 10) ? 0 : 10;
            }
            assertThat(admitted).isEqualTo(50);
        }
    }

    @Test
    void batchesAreAdmittedSequentiallyDuringSearches(@TempDir Path directory) {
        int dimension = 16;
        try (VectorCollection points = open(directory, dimension)) {
            fill(points, dimension, 0, 2_500);
            assertThat(points.buildWork(4)).isPositive();
            IndexingBackpressure.Gate gate = new IndexingBackpressure(workload, 32 * MIB, 4 * MIB).newGate();
            advancePastSlowStart();
            assertThat(gate.shouldThrottle(points, 100)).isFalse();
            assertThat(gate.shouldThrottle(points, 100)).as("no searches").isFalse();
            searches++;
            advance(1, 50_000);
            assertThat(gate.shouldThrottle(points, 100)).isFalse();
            assertThat(gate.shouldThrottle(points, 100))
                    .as("the previous batch is pending")
                    .isTrue();
            assertThat(gate.shouldThrottle(points, 1))
                    .as("a single write does not wait")
                    .isFalse();
            fill(points, dimension, 2_500, 1);
            assertThat(gate.shouldThrottle(points, 100))
                    .as("a single write does not unblock the batch")
                    .isTrue();
            fill(points, dimension, 2_501, 100);
            assertThat(gate.shouldThrottle(points, 100)).isFalse();
            assertThat(gate.shouldThrottle(points, 100)).isTrue();
            advance(50, 1_000_000);
            assertThat(gate.shouldThrottle(points, 100))
                    .as("the previous batch timed out")
                    .isFalse();
        }
    }

    @Test
    void unindexedCollectionAdmitsNextBatchOncePreviousIsStored(@TempDir Path directory) {
        int dimension = 16;
        try (VectorCollection points = open(directory, dimension)) {
            IndexingBackpressure.Gate gate = new IndexingBackpressure(workload, 32 * MIB, 4 * MIB).newGate();
            advancePastSlowStart();
            searches++;
            advance(1, 50_000);
            for (int first = 0; first < 500; first += 100) {
                assertThat(gate.shouldThrottle(points, 100)).isFalse();
                assertThat(gate.shouldThrottle(points, 100)).isTrue();
                fill(points, dimension, first, 100);
            }
        }
    }

    @Test
    void slowStartBeginsAtThousandPointsPerSecondAndDoubles(@TempDir Path directory) {
        int dimension = 16;
        try (VectorCollection points = open(directory, dimension)) {
            IndexingBackpressure.Gate gate = new IndexingBackpressure(workload, 32 * MIB, 4 * MIB).newGate();
            advance(2_000, 0);
            searches++;
            advance(1, 0);
            int rows = 0;
            while (rows < 4_000 && !gate.shouldThrottle(points, 100)) {
                rows += 100;
            }
            assertThat(rows).as("rows admitted before any reach the journal").isEqualTo(100);
            fill(points, dimension, 0, rows);
            for (long pointsPerSecond : new long[] {1_000, 2_000, 4_000}) {
                int before = rows;
                for (int ms = 0; ms < 1_000; ms++) {
                    searches++;
                    advance(1, 50_000);
                    if (!gate.shouldThrottle(points, 100)) {
                        fill(points, dimension, rows, 100);
                        rows += 100;
                    }
                }
                assertThat(rows - before).isEqualTo(pointsPerSecond);
            }
        }
    }

    @Test
    void fullBacklogSlowsWritesWithoutStoppingThem(@TempDir Path directory) {
        try (VectorCollection points = openWithFullBacklog(directory)) {
            IndexingBackpressure.Gate gate = IndexingBackpressure.NONE.newGate();
            assertThat(gate.shouldThrottle(points, 10)).isFalse();
            indexRows(points, 16);
            assertThat(gate.shouldThrottle(points, 10)).isTrue();
            indexRows(points, 4);
            assertThat(gate.shouldThrottle(points, 10)).isFalse();
        }
    }

    @Test
    void fullBacklogAdmitsWritesDuringVerification(@TempDir Path directory) {
        StoreManifest saved;
        try (VectorCollection points = openWithFullBacklog(directory)) {
            indexRows(points, Integer.MAX_VALUE);
            saved = points.points().captureManifest(1);
            points.checkpointIndex();
        }
        try (VectorCollection points = withFullBacklog(PointStore.open(storeConfig(directory), saved, Runnable::run))) {
            assertThat(writesAdmittedWithoutInsertions(points)).isBetween(5, 15);
        }
    }

    @Test
    void fullBacklogAdmitsWritesDuringConsolidation(@TempDir Path directory) {
        try (VectorCollection points = openWithFullBacklog(directory)) {
            indexRows(points, Integer.MAX_VALUE);
            for (int id = 0; id < 200; id++) {
                points.points().delete(0, id);
                points.points().publish();
            }
            fill(points, 16, 300, 100);
            IndexingBackpressure.Gate gate = IndexingBackpressure.NONE.newGate();

            for (int write = 0; write < 40; write++) {
                assertThat(points.isBacklogFull()).isTrue();
                assertThat(gate.shouldThrottle(points, 1)).isFalse();
                points.buildWork(2);
            }
            assertThat(points.indexingProgress()).isGreaterThan(points.indexedRows());
        }
    }

    private static int writesAdmittedWithoutInsertions(VectorCollection points) {
        IndexingBackpressure.Gate gate = IndexingBackpressure.NONE.newGate();
        assertThat(points.isBacklogFull()).isTrue();
        long indexedRows = points.indexedRows();
        int admitted = 0;
        while (points.indexedRows() == indexedRows) {
            admitted += gate.shouldThrottle(points, 1) ? 0 : 1;
            assertThat(points.buildWork(1)).isPositive();
        }
        return admitted;
    }

    @Test
    void bulkUpsertsIgnoreFullBacklog(@TempDir Path directory) {
        VectorCollection points = openWithFullBacklog(directory);
        try (DataStateMachine machine =
                TestMachines.data((_, _) -> new MappedStore(points), new IgnoredReplies(), 4, 4)) {
            Requests create = new Requests().create(1, 1, "points", 16, io.grape.model.schema.Metric.EUCLIDEAN);
            machine.apply(1, EntryType.COMMAND.value(), create.buffer(), 0, create.length());
            Requests upsert = new Requests().upsert(1, 2, 1, 1, 0, false, new float[16]);
            RequestView request = new RequestView();
            request.tryWrap(upsert.buffer(), 0, upsert.length());
            TestAdmission validator = new TestAdmission(0);
            assertThat(validator.validate(request, machine)).isEqualTo(ErrorCode.OK);
            assertThat(validator.validate(request, machine)).isEqualTo(ErrorCode.BACK_PRESSURE);
            assertThat(request.rejectionMessage(ErrorCode.BACK_PRESSURE, "")).contains("indexing backlog");
            new UpsertEncoder()
                    .wrap(upsert.buffer(), MessageHeaderEncoder.ENCODED_LENGTH)
                    .isBulk(BooleanType.TRUE);
            assertThat(validator.validate(request, machine)).isEqualTo(ErrorCode.OK);
        }
    }

    private static PointStoreConfig storeConfig(Path directory) {
        return PointStoreConfig.of(directory, List.of(Column.dense(0, 16, Metric.EUCLIDEAN)), 1L << 30);
    }

    private static VectorCollection openWithFullBacklog(Path directory) {
        return withFullBacklog(PointStore.create(storeConfig(directory)));
    }

    private static VectorCollection withFullBacklog(PointStore store) {
        VectorCollection points = VectorCollection.of(store, new IndexConfig(true, 1, 1, GraphConfig::of));
        fill(points, 16, (int) points.points().rowCount(), 300);
        points.buildWork(4);
        return points;
    }

    @Test
    void halfOfTheBuildersPauseWhileSearchesArrive(@TempDir Path directory) {
        IndexBuilder builder = new IndexBuilder(new IndexingBackpressure(workload, 0, 1));
        List<IndexWorker> workers = List.of(builder.newWorker(2), builder.newWorker(3), builder.newWorker(4));
        try (VectorCollection points = open(directory, 16)) {
            builder.add(points);
            fill(points, 16, 0, 2_000);
            advance(1, 0);
            searches++;
            advance(40, 0);
            assertThat(builder.doWork()).isPositive();
            assertThat(workers).extracting(IndexWorker::doWork).containsExactly(0, 1, 0);
            advance(20, 0);
            assertThat(workers).extracting(IndexWorker::doWork).containsExactly(1, 1, 1);
            workers.forEach(IndexWorker::onClose);
        }
    }

    private void advancePastSlowStart() {
        advance(30_000, 1_500_000_000L);
    }

    private static VectorCollection open(Path directory, int dimension) {
        return VectorCollection.of(
                PointStore.create(PointStoreConfig.of(
                        directory, List.of(Column.dense(0, dimension, Metric.EUCLIDEAN)), 1L << 30)),
                IndexSettings.defaults().toConfig());
    }

    private static void indexRows(VectorCollection points, int rows) {
        for (int indexed = 0; indexed < rows && points.backlogRows() > 0; ) {
            indexed += points.buildWork(4);
        }
    }

    private static void fill(VectorCollection points, int dimension, int first, int rows) {
        UnsafeBuffer vector = new UnsafeBuffer(new byte[dimension * Float.BYTES]);
        for (int row = first; row < first + rows; row++) {
            for (int i = 0; i < dimension; i++) {
                vector.putFloat(i * Float.BYTES, (float) Math.sin(row * 31 + i), ByteOrder.LITTLE_ENDIAN);
            }
            TestPoints.upsert(points.points(), row, row + 1, vector);
        }
    }
}
