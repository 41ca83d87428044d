package io.grape.vectors;

import static io.grape.vectors.TestVectors.NO_PAYLOAD;
import static io.grape.vectors.TestVectors.buffer;
import static io.grape.vectors.TestVectors.config;
import static io.grape.vectors.TestVectors.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.vectors.model.Metric;
import io.grape.vectors.model.VectorsException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PrewrittenVectorsTest {
    private static final int COUNT = 4 * TestVectors.SEGMENT_ROWS + 5;

    @TempDir
    Path directory;

    @ParameterizedTest(name = "{0} dimensions")
    @ValueSource(ints = {1, 15, 16, 100, 101, 2000})
    void batchedWritesMatchIndividualWrites(int dimension) {
        float[] values = TestVectors.random(new Random(dimension), COUNT * dimension);
        UnsafeBuffer vectors = buffer(values);
        try (PointStore batched = PointStore.open(config(directory.resolve("batched"), dimension, Metric.COSINE));
                PointStore unbatched =
                        PointStore.open(config(directory.resolve("unbatched"), dimension, Metric.COSINE));
                PointReader reader = batched.newReader()) {
            put(batched, COUNT, 1, Arrays.copyOf(values, dimension));
            put(unbatched, COUNT, 1, Arrays.copyOf(values, dimension));
            batched.prewriteVectors(COUNT, vectors, 0);
            for (int i = 0; i < COUNT; i++) {
                int offset = i * dimension * Float.BYTES;
                batched.upsert(0, i, 2, vectors, offset, NO_PAYLOAD, 0, 0);
                unbatched.upsert(0, i, 2, vectors, offset, NO_PAYLOAD, 0, 0);
                assertThat(reader.get(0, i)).isTrue();
                assertThat(reader.vector().compareTo(new UnsafeBuffer(vectors, offset, dimension * Float.BYTES)))
                        .isZero();
            }
            assertThat(batched.stateHash()).isEqualTo(unbatched.stateHash());
            for (int i = 0; i <= COUNT; i++) {
                batched.delete(0, i, 3);
            }
            // Deletion subtracts the hash of the stored bytes, so zero shows that they match the input.
            assertThat(batched.stateHash()).isZero();
        }
    }

    @Test
    void failedUpsertDoesNotShiftLaterVectors() {
        int dimension = 512;
        float[] values = TestVectors.random(new Random(1), 20 * dimension);
        values[3 * dimension] = Float.NaN;
        UnsafeBuffer vectors = buffer(values);
        try (PointStore store = PointStore.open(config(directory, dimension, Metric.EUCLIDEAN));
                PointReader reader = store.newReader()) {
            store.prewriteVectors(20, vectors, 0);
            for (int i = 0; i < 20; i++) {
                int offset = i * dimension * Float.BYTES;
                int id = i;
                if (i == 3) {
                    assertThatThrownBy(() -> store.upsert(0, id, 1, vectors, offset, NO_PAYLOAD, 0, 0))
                            .isInstanceOf(VectorsException.class);
                    continue;
                }
                store.upsert(0, id, 1, vectors, offset, NO_PAYLOAD, 0, 0);
                assertThat(reader.get(0, id)).isTrue();
                assertThat(reader.vector().compareTo(new UnsafeBuffer(vectors, offset, dimension * Float.BYTES)))
                        .isZero();
            }
            assertThat(store.size()).isEqualTo(19);
        }
    }

    @Test
    @Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void paddedBatchSizeMayExceedIntRange() {
        UnsafeBuffer vectors = buffer(TestVectors.random(new Random(1), 3 * TestVectors.SEGMENT_ROWS));
        try (PointStore store = PointStore.open(config(directory, 3, Metric.EUCLIDEAN));
                PointReader reader = store.newReader()) {
            // At most one segment's worth of vectors is read from the buffer.
            store.prewriteVectors(1 << 25, vectors, 0);
            store.upsert(0, 1, 1, vectors, 0, NO_PAYLOAD, 0, 0);
            assertThat(reader.get(0, 1)).isTrue();
            assertThat(reader.vector().getFloat(0)).isEqualTo(vectors.getFloat(0));
        }
    }
}
