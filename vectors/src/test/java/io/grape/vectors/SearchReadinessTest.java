package io.grape.vectors;

import static io.grape.vectors.TestVectors.config;
import static io.grape.vectors.VectorCollectionTest.drain;
import static io.grape.vectors.VectorCollectionTest.indexConfig;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.vectors.collection.IndexBuilder;
import io.grape.vectors.collection.VectorCollection;
import io.grape.vectors.model.Metric;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests when the index builder reports that the node is ready to serve searches. Each duty cycle indexes one row. */
class SearchReadinessTest {
    /** Shorter vectors are scanned instead of their codes. */
    private static final int DIMENSION = 17;

    @TempDir
    Path directory;

    @Test
    void readyWhenBacklogIsSmall() {
        IndexBuilder builder = new IndexBuilder(TestStores.IMMEDIATE);
        assertThat(builder.isReadyForSearches())
                .as("before the first duty cycle")
                .isFalse();
        try (VectorCollection collection = open(100, 10_000)) {
            builder.add(collection);
            builder.doWork();
            assertThat(builder.isReadyForSearches()).isTrue();

            fill(collection, 0, 2_000);
            builder.doWork();
            assertThat(builder.isReadyForSearches()).as("2,000 unindexed rows").isFalse();
            drain(builder);
            assertThat(builder.isReadyForSearches()).isTrue();

            fill(collection, 2_000, 2_100);
            builder.doWork();
            assertThat(builder.isReadyForSearches()).as("100 unindexed rows").isTrue();
        }
    }

    /** A busy node may never clear its backlog. It must still become ready, or other nodes would serve all searches. */
    @Test
    void readyOnceLargeBacklogIsQuantized() {
        IndexBuilder builder = new IndexBuilder(TestStores.IMMEDIATE);
        try (VectorCollection collection = open(100, 100_000)) {
            builder.add(collection);
            fill(collection, 0, 8_000);
            runCycles(builder, 2_000);
            assertThat(builder.isReadyForSearches())
                    .as("quantization has not been requested")
                    .isFalse();

            builder.expectSearches();
            runCycles(builder, 100);
            assertThat(builder.isReadyForSearches()).isTrue();
            assertThat(collection.backlogRows()).isGreaterThan(5_000);
        }
    }

    @Test
    void notReadyUntilGraphSearchIsWarmedUp() {
        IndexBuilder builder = new IndexBuilder(TestStores.IMMEDIATE);
        builder.expectSearches();
        try (VectorCollection collection = open(100, 100_000)) {
            builder.add(collection);
            fill(collection, 0, 8_000);
            runCycles(builder, 500);
            assertThat(builder.isReadyForSearches()).isFalse();
            runCycles(builder, 1_000);
            assertThat(builder.isReadyForSearches()).isTrue();
        }
    }

    @Test
    void reopenedGraphIsReadyOnceItsPagesAreLoaded() {
        try (VectorCollection collection = open(100, 100_000)) {
            fill(collection, 0, 2_000);
            drain(collection);
            TestStores.checkpoint(collection.points(), 1);
        }
        IndexBuilder builder = new IndexBuilder(TestStores.IMMEDIATE);
        try (VectorCollection collection = open(100, 100_000)) {
            builder.add(collection);
            runCycles(builder, 20);
            assertThat(builder.isReadyForSearches())
                    .as("graph pages are still loading")
                    .isFalse();
            drain(builder);
            assertThat(builder.isReadyForSearches()).isTrue();
        }
    }

    private static void runCycles(IndexBuilder builder, int cycles) {
        for (int i = 0; i < cycles; i++) {
            builder.doWork();
        }
    }

    private VectorCollection open(int minRows, int maxUnindexedRows) {
        return VectorCollection.of(
                TestStores.open(config(directory, DIMENSION, Metric.EUCLIDEAN)),
                indexConfig(DIMENSION, minRows, maxUnindexedRows));
    }

    private static void fill(VectorCollection collection, int from, int to) {
        for (int id = from; id < to; id++) {
            TestVectors.put(collection.points(), id, 1, TestVectors.random(new Random(id), DIMENSION));
        }
    }
}
