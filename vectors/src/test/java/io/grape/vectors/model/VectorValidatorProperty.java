package io.grape.vectors.model;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.platform.testing.Range;
import io.grape.platform.testing.SeededTest;
import java.nio.ByteBuffer;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;

/** Tests the norm computation, reusing one validator for vectors of different dimensions. */
class VectorValidatorProperty {
    private final VectorValidator validator = new VectorValidator();

    /** Replicas persist normalized vectors, so the summation order is part of the file format. */
    @SeededTest(cases = 300)
    void squaredNormIsBitIdenticalToFourAccumulatorSum(
            @Range(min = 1, max = 1_100) int dimension, @Range(max = 9) int offset, boolean isDirect, long seed) {
        int bytes = offset + dimension * Float.BYTES;
        UnsafeBuffer vector =
                new UnsafeBuffer(isDirect ? ByteBuffer.allocateDirect(bytes) : ByteBuffer.allocate(bytes));
        Random random = new Random(seed);
        double[] sums = new double[4];
        for (int i = 0; i < dimension; i++) {
            float value = (float) random.nextGaussian();
            vector.putFloat(offset + i * Float.BYTES, value, LITTLE_ENDIAN);
            sums[i < dimension / 4 * 4 ? i % 4 : 0] += (double) value * value;
        }

        assertThat(validator.squaredNorm(vector, offset, dimension))
                .isEqualTo((sums[0] + sums[1]) + (sums[2] + sums[3]));
    }

    @SeededTest(cases = 300)
    void nanIsDetectedAtAnyIndexAndDoesNotAffectNextVector(@Range(min = 2, max = 1_100) int dimension, long seed) {
        UnsafeBuffer vector = new UnsafeBuffer(new byte[dimension * Float.BYTES]);
        int nanIndex = new Random(seed).nextInt(1, dimension);
        vector.putFloat(nanIndex * Float.BYTES, Float.NaN, LITTLE_ENDIAN);

        assertThat(validator.isValid(vector, 0, dimension)).isFalse();
        assertThat(validator.isValid(vector, 0, nanIndex)).isTrue();
    }
}
