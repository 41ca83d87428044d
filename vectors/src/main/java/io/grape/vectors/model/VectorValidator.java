package io.grape.vectors.model;

import io.grape.platform.HotPath;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;

/**
 * Validates stored and query vectors. Writes are validated before they are logged or applied.
 *
 * <p>The result depends only on the input, so all replicas agree. Allocation-free after construction. Not
 * thread-safe.
 */
public final class VectorValidator {
    /**
     * Maximum squared norm. It ensures that no inner product or squared distance of two valid vectors overflows a
     * float32 (by Cauchy-Schwarz and {@code |a-b|^2 <= 2|a|^2 + 2|b|^2}), so scores are always finite.
     */
    public static final double MAX_SQUARED_NORM = Float.MAX_VALUE / 8.0;

    /** Minimum squared norm for cosine. Smaller vectors cannot be normalized reliably in float32. */
    public static final double MIN_SQUARED_NORM = 1e-60;

    private static final VarHandle FLOATS =
            MethodHandles.byteArrayViewVarHandle(float[].class, ByteOrder.LITTLE_ENDIAN);

    /** Bytes per iteration of the unrolled loop: one float for each of the four accumulators. */
    private static final int STEP_BYTES = 4 * Float.BYTES;

    private static final int CHUNK_BYTES = 64 * STEP_BYTES;

    /** Scratch space. A bulk copy is faster than a bounds-checked buffer read for each value. */
    private final byte[] chunk = new byte[CHUNK_BYTES];

    /** The outcome of validation. */
    public enum Result {
        /** The vector is valid. */
        OK,
        /** A value is NaN or infinite, or the squared norm exceeds {@link #MAX_SQUARED_NORM}. */
        NOT_FINITE,
        /** The metric is cosine and the vector is zero or too small to normalize. */
        ZERO_VECTOR
    }

    /**
     * Validates a vector of {@code dimension} little-endian float32 values.
     *
     * @param buffer buffer that contains the vector
     * @param offset byte offset of the vector
     */
    @HotPath
    public Result validate(DirectBuffer buffer, int offset, int dimension, Metric metric) {
        return classify(squaredNorm(buffer, offset, dimension), metric);
    }

    /**
     * Returns the squared norm in float64, which is finite only if all values are. For instruction-level parallelism,
     * four independent accumulators each sum every fourth value in index order.
     */
    @HotPath
    public double squaredNorm(DirectBuffer buffer, int offset, int dimension) {
        double sum0 = 0;
        double sum1 = 0;
        double sum2 = 0;
        double sum3 = 0;
        int bytes = dimension * Float.BYTES;
        for (int chunkStart = 0; chunkStart < bytes; chunkStart += CHUNK_BYTES) {
            int length = Math.min(CHUNK_BYTES, bytes - chunkStart);
            buffer.getBytes(offset + chunkStart, chunk, 0, length);
            int unrolledBytes = length & -STEP_BYTES;
            for (int position = 0; position < unrolledBytes; position += STEP_BYTES) {
                sum0 += square(position);
                sum1 += square(position + Float.BYTES);
                sum2 += square(position + 2 * Float.BYTES);
                sum3 += square(position + 3 * Float.BYTES);
            }
            for (int position = unrolledBytes; position < length; position += Float.BYTES) {
                sum0 += square(position);
            }
        }
        return (sum0 + sum1) + (sum2 + sum3);
    }

    @HotPath
    private double square(int position) {
        double value = (float) FLOATS.get(chunk, position);
        return value * value;
    }

    /**
     * Validates a vector and returns the reciprocal of its norm for cosine, or 0 for other metrics.
     *
     * @throws VectorsException with INVALID_VECTOR if validation fails
     */
    public float inverseNorm(DirectBuffer buffer, int offset, VectorParams params) {
        double squaredNorm = squaredNorm(buffer, offset, params.dimension());
        Result result = classify(squaredNorm, params.metric());
        if (result != Result.OK) {
            throw new VectorsException(Reason.INVALID_VECTOR, "invalid vector: " + result);
        }
        return params.metric() == Metric.COSINE ? (float) (1.0 / Math.sqrt(squaredNorm)) : 0;
    }

    /** Returns the validation result for a vector with the given squared norm. */
    @HotPath
    public static Result classify(double squaredNorm, Metric metric) {
        if (!(squaredNorm <= MAX_SQUARED_NORM)) {
            return Result.NOT_FINITE;
        }
        if (metric == Metric.COSINE && squaredNorm < MIN_SQUARED_NORM) {
            return Result.ZERO_VECTOR;
        }
        return Result.OK;
    }
}
