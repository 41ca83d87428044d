package io.grape.vectors.unindexed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.BitSet;
import java.util.Random;
import org.junit.jupiter.api.Test;

class CentroidQueueTest {
    private final Centroids centroids = new Centroids(CentroidQueueTest::randomRow, 5_000, 2);
    private final CentroidQueue queue = new CentroidQueue();

    @Test
    void returnsEachCentroidOnceNearestFirst() {
        queue.reset(centroids, new float[] {0.3f, -0.4f});
        BitSet seen = new BitSet();
        double previousDistance = 0;
        for (int i = 0; i < Centroids.COUNT; i++) {
            int centroid = queue.next();
            double distance = Math.pow(centroids.coordinate(centroid, 0) - 0.3, 2)
                    + Math.pow(centroids.coordinate(centroid, 1) + 0.4, 2);
            assertThat(distance)
                    .isCloseTo(queue.distance(centroid), within(1e-4))
                    .isGreaterThan(previousDistance - 1e-3);
            seen.set(centroid);
            previousDistance = distance;
        }
        assertThat(seen.cardinality()).isEqualTo(Centroids.COUNT);
        assertThat(queue.next()).isEqualTo(CentroidQueue.NONE);
    }

    @Test
    void returnsAllCentroidsWhenDistancesOverflow() {
        queue.reset(centroids, new float[] {Float.MAX_VALUE, Float.MAX_VALUE});
        BitSet seen = new BitSet();
        for (int centroid = queue.next(); centroid != CentroidQueue.NONE; centroid = queue.next()) {
            seen.set(centroid);
        }
        assertThat(seen.cardinality()).isEqualTo(Centroids.COUNT);
    }

    private static void randomRow(int row, float[] dest) {
        Random random = new Random(row * 7_919L);
        for (int i = 0; i < dest.length; i++) {
            dest[i] = (float) random.nextGaussian();
        }
    }
}
