package io.grape.vectors;

import static io.grape.vectors.TestVectors.buffer;
import static io.grape.vectors.TestVectors.config;
import static io.grape.vectors.TestVectors.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.vectors.kernel.ForcedKernels;
import io.grape.vectors.model.Metric;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that replicas return identical approximate results once they have applied and indexed the same operations. That
 * ends with the first consolidation, which insertions do not wait for.
 */
@Tag("extended")
class GraphReplicasTest {
    private static final int DIMENSION = 10;
    private static final int POINTS = 1_600;

    @TempDir
    Path directory;

    @Test
    void resultsAfterInsertsDoNotDependOnIndexingSchedule() {
        long expectedHash = resultHash("a", new Random(1), 1, false);
        assertThat(resultHash("b", new Random(2), 40, false)).isEqualTo(expectedHash);
        assertThat(resultHash("c", new Random(3), POINTS, false)).isEqualTo(expectedHash);
    }

    @Test
    void resultsAfterFewOverwritesAndDeletesDoNotDependOnIndexingSchedule() {
        long expectedHash = resultHash("a", new Random(4), 1, true);
        assertThat(resultHash("b", new Random(5), 25, true)).isEqualTo(expectedHash);
        assertThat(resultHash("c", new Random(6), 200, true)).isEqualTo(expectedHash);
        assertThat(resultHash("d", new Random(7), 10 * POINTS, true)).isEqualTo(expectedHash);
    }

    /**
     * Points on a coarse grid have many distances that differ only by rounding, which exposes any difference between
     * SIMD and scalar arithmetic.
     */
    @Test
    void simdAndScalarKernelsBuildIdenticalGraphs() throws IOException {
        byte[] simdGraph = ForcedKernels.simd(() -> buildGraphOnGrid("a"));
        byte[] scalarGraph = ForcedKernels.scalar(() -> buildGraphOnGrid("b"));
        assertThat(Arrays.mismatch(scalarGraph, simdGraph))
                .as("first byte that differs")
                .isEqualTo(-1);
    }

    /**
     * Indexes points whose coordinates are multiples of 0.1, and returns the codes and edges in the first node file.
     */
    private byte[] buildGraphOnGrid(String name) throws IOException {
        Random data = new Random(19);
        float[] vector = new float[DIMENSION];
        try (PointStore store = TestStores.open(config(directory.resolve(name), DIMENSION, Metric.EUCLIDEAN));
                GraphIndexer indexer = store.newIndexer(0, GraphSearchTest.graphConfig(DIMENSION))) {
            for (int id = 0; id < POINTS; id++) {
                for (int i = 0; i < DIMENSION; i++) {
                    vector[i] = data.nextInt(8) / 10f;
                }
                put(store, id, 1, vector);
            }
            GraphSearchTest.drain(indexer);
            return Files.readAllBytes(directory.resolve(name).resolve("graph-0"));
        }
    }

    private long resultHash(String name, Random schedule, int meanIndexInterval, boolean withUpdates) {
        Random data = new Random(17);
        try (PointStore store = TestStores.open(config(directory.resolve(name), DIMENSION, Metric.EUCLIDEAN));
                GraphIndexer indexer = store.newIndexer(0, GraphSearchTest.graphConfig(DIMENSION));
                TestSearcher searcher = new TestSearcher(store)) {
            for (int i = 0; i < POINTS; i++) {
                put(store, withUpdates ? i % 1_500 : i, i, TestVectors.random(data, DIMENSION));
                if (withUpdates && i % 17 == 0) {
                    TestStores.remove(store, 0, i * 37L % 1_200);
                }
                if (schedule.nextInt(meanIndexInterval) == 0) {
                    indexer.buildWork(1 + schedule.nextInt(30));
                }
            }
            GraphSearchTest.drain(indexer);
            long hash = 0;
            for (int query = 0; query < 50; query++) {
                searcher.search(buffer(TestVectors.random(data, DIMENSION)), 0, 10, 32);
                assertThat(searcher.isExact()).isFalse();
                for (int i = 0; i < searcher.count(); i++) {
                    hash = 31 * hash
                            + searcher.idLow(i) * 7
                            + searcher.version(i)
                            + Float.floatToIntBits(searcher.score(i));
                }
            }
            return hash;
        }
    }
}
