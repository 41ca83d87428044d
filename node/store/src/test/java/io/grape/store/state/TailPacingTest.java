package io.grape.store.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.collection.IndexConfig;
import io.grape.vectors.collection.VectorCollection;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.VectorShape;
import java.nio.ByteOrder;
import java.nio.file.Path;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TailPacingTest {
    private static final long MS = 1_000_000;
    private static final long MIB = 1 << 20;

    private final Activity activity = new Activity();
    private long written;
    private long searches;
    private long nowNs = 5;

    private void pass(long millis, long bytes) {
        for (long ms = 0; ms < millis; ms++) {
            nowNs += MS;
            written += bytes / millis;
            activity.look(written, searches, nowNs);
        }
    }

    @Test
    void anIdleNodeAndItsHeartbeatsAreNotBulkWrites() {
        pass(100, 50_000);
        assertThat(activity.isBulk()).isFalse();
        assertThat(activity.isSearched()).isFalse();
    }

    @Test
    void aMegabyteASecondIsBulkAndIsOverSomeTimeAfterItsEnd() {
        pass(20, 100_000);
        assertThat(activity.isBulk()).isTrue();
        pass(400, 0);
        assertThat(activity.isBulk()).isTrue();
        pass(150, 0);
        assertThat(activity.isBulk()).isFalse();
    }

    @Test
    void aSearchCountsForASecond() {
        pass(1, 0);
        searches++;
        pass(900, 0);
        assertThat(activity.isSearched()).isTrue();
        pass(200, 0);
        assertThat(activity.isSearched()).isFalse();
    }

    @Test
    void linkingWaitsForBulkWritesUntilTheTailIsLongAndLessLongWhileThereAreSearches() {
        TailPacing pacing = new TailPacing(activity, 32 * MIB, 4 * MIB);
        assertThat(pacing.mayLink(1, 256 * MIB)).isTrue();
        pass(20, 1_000_000);
        assertThat(pacing.mayLink(31 * MIB, 256 * MIB)).isFalse();
        assertThat(pacing.mayLink(32 * MIB, 256 * MIB)).isTrue();
        assertThat(pacing.mayLink(8 * MIB, 16 * MIB)).isTrue();
        searches++;
        pass(1, 50_000);
        assertThat(pacing.mayLink(3 * MIB, 256 * MIB)).isFalse();
        assertThat(pacing.mayLink(4 * MIB, 256 * MIB)).isTrue();
    }

    @Test
    void aLongTailThatIsSearchedLetsHalfAsManyPointsInAsAreLinked(@TempDir Path directory) {
        int dimension = 16;
        int rows = 3_000;
        try (VectorCollection points = open(directory, dimension)) {
            fill(points, dimension, 0, rows);
            // With these limits, throttling starts at about 500 unindexed rows.
            TailPacing.Gate gate = new TailPacing(activity, 32 * MIB, 16 * 1024).newGate();
            assertThat(points.buildWork(4)).isPositive();
            assertThat(gate.mustWait(points, 10)).isFalse();
            searches++;
            pass(1, 0);
            searches++;
            pass(1, 0);
            for (int single = 0; single < 50; single++) {
                assertThat(gate.mustWait(points, 10))
                        .as("no bulk load")
                        .isFalse();
            }
            pass(20, 1_000_000);
            assertThat(gate.mustWait(points, 10)).isFalse();
            assertThat(gate.mustWait(points, 10)).isTrue();
            link(points, 12);
            assertThat(gate.mustWait(points, 10)).isTrue();
            link(points, 8);
            assertThat(gate.mustWait(points, 10)).isFalse();
            assertThat(gate.mustWait(points, 10)).isTrue();
            pass(19, 1_000_000);
            assertThat(gate.mustWait(points, 10)).isTrue();
            pass(1, 50_000);
            assertThat(gate.mustWait(points, 10))
                    .as("500 points per second are always admitted")
                    .isFalse();
            link(points, rows);
            assertThat(gate.mustWait(points, 10)).isFalse();
            assertThat(gate.mustWait(points, 10)).isFalse();
        }
    }

    @Test
    void besideSearchesBatchesAreLetInOneAfterTheOther(@TempDir Path directory) {
        int dimension = 16;
        try (VectorCollection points = open(directory, dimension)) {
            fill(points, dimension, 0, 2_500);
            assertThat(points.buildWork(4)).isPositive();
            TailPacing.Gate gate = new TailPacing(activity, 32 * MIB, 4 * MIB).newGate();
            passTheBeginningOfBulkWrites();
            assertThat(gate.mustWait(points, 100)).isFalse();
            assertThat(gate.mustWait(points, 100)).as("no searches").isFalse();
            searches++;
            pass(1, 50_000);
            assertThat(gate.mustWait(points, 100)).isFalse();
            assertThat(gate.mustWait(points, 100))
                    .as("the previous batch is pending")
                    .isTrue();
            assertThat(gate.mustWait(points, 1))
                    .as("a single write does not wait")
                    .isFalse();
            fill(points, dimension, 2_500, 1);
            assertThat(gate.mustWait(points, 100)).as("a single write does not unblock the batch").isTrue();
            fill(points, dimension, 2_501, 100);
            assertThat(gate.mustWait(points, 100)).isFalse();
            assertThat(gate.mustWait(points, 100)).isTrue();
            pass(50, 1_000_000);
            assertThat(gate.mustWait(points, 100))
                    .as("the previous batch timed out")
                    .isFalse();
        }
    }

    @Test
    void aCollectionWithoutAGraphTakesTheNextBatchAsSoonAsItHasTheOneBefore(@TempDir Path directory) {
        int dimension = 16;
        try (VectorCollection points = open(directory, dimension)) {
            TailPacing.Gate gate = new TailPacing(activity, 32 * MIB, 4 * MIB).newGate();
            passTheBeginningOfBulkWrites();
            searches++;
            pass(1, 50_000);
            for (int first = 0; first < 500; first += 100) {
                assertThat(gate.mustWait(points, 100)).isFalse();
                assertThat(gate.mustWait(points, 100)).isTrue();
                fill(points, dimension, first, 100);
            }
        }
    }

    @Test
    void besideSearchesBulkWritesBeginWithAThousandPointsASecondAndDouble(@TempDir Path directory) {
        int dimension = 16;
        try (VectorCollection points = open(directory, dimension)) {
            TailPacing.Gate gate = new TailPacing(activity, 32 * MIB, 4 * MIB).newGate();
            pass(2_000, 0);
            searches++;
            pass(1, 0);
            int rows = 0;
            while (rows < 4_000 && !gate.mustWait(points, 100)) {
                rows += 100;
            }
            assertThat(rows).as("rows admitted before any reach the journal").isEqualTo(100);
            fill(points, dimension, 0, rows);
            for (long pointsPerSecond : new long[] {1_000, 2_000, 4_000}) {
                int before = rows;
                for (int ms = 0; ms < 1_000; ms++) {
                    searches++;
                    pass(1, 50_000);
                    if (!gate.mustWait(points, 100)) {
                        fill(points, dimension, rows, 100);
                        rows += 100;
                    }
                }
                assertThat(rows - before).isEqualTo(pointsPerSecond);
            }
        }
    }

    private void passTheBeginningOfBulkWrites() {
        pass(30_000, 1_500_000_000L);
    }

    private static VectorCollection open(Path directory, int dimension) {
        return VectorCollection.open(
                PointStoreConfig.of(directory, new VectorShape(dimension, Metric.EUCLIDEAN), 1L << 30),
                IndexConfig.of(dimension));
    }

    private static void link(VectorCollection points, int rows) {
        for (int linked = 0; linked < rows && points.tailRows() > 0; ) {
            linked += points.buildWork(4);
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
