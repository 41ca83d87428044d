package io.grape.store.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.collection.IndexConfig;
import io.grape.vectors.collection.VectorCollection;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Metric;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IndexingBackpressureTest {
    private static final long MS = 1_000_000;
    private static final long MIB = 1 << 20;

    private final WorkloadMonitor workload = new WorkloadMonitor();
    private long writtenBytes;
    private long searches;
    private long nowNs = 5;

    private void advance(long millis, long bytes) {
        for (long ms = 0; ms < millis; ms++) {
            nowNs += MS;
            writtenBytes += bytes / millis;
            workload.sample(writtenBytes, searches, nowNs);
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

    private void advancePastSlowStart() {
        advance(30_000, 1_500_000_000L);
    }

    private static VectorCollection open(Path directory, int dimension) {
        return VectorCollection.open(
                PointStoreConfig.of(directory, List.of(Column.dense(0, dimension, Metric.EUCLIDEAN)), 1L << 30),
                IndexConfig.defaults());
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
            points.add(0, row, row + 1, vector, 0, vector, 0, 0);
        }
    }
}
