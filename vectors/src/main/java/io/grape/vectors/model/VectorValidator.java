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

    private static final double UNIT_TOLERANCE = 1e-6;

    /** Scratch space. A bulk copy is faster than a bounds-checked buffer read for each value. */
    private byte[] scratch = {};

    /** Returns whether {@code dimension} little-endian float32 values are finite and cannot overflow a score. */
    @HotPath
    public boolean isValid(DirectBuffer buffer, int offset, int dimension) {
        return squaredNorm(buffer, offset, dimension) <= MAX_SQUARED_NORM;
    }

    /** Returns the squared norm in float64, which is finite only if all values are. */
    @HotPath
    public double squaredNorm(DirectBuffer buffer, int offset, int dimension) {
        if (scratch.length < dimension * Float.BYTES) {
            grow(dimension);
        }
        buffer.getBytes(offset, scratch, 0, dimension * Float.BYTES);
        return squaredNorm(scratch, 0, dimension);
    }

    /** Sums in four independent accumulators, for instruction-level parallelism. */
    @HotPath
    static double squaredNorm(byte[] bytes, int offset, int dimension) {
        double sum0 = 0;
        double sum1 = 0;
        double sum2 = 0;
        double sum3 = 0;
        int length = dimension * Float.BYTES;
        int unrolledEnd = offset + (length & -STEP_BYTES);
        for (int position = offset; position < unrolledEnd; position += STEP_BYTES) {
            sum0 += square(bytes, position);
            sum1 += square(bytes, position + Float.BYTES);
            sum2 += square(bytes, position + 2 * Float.BYTES);
            sum3 += square(bytes, position + 3 * Float.BYTES);
        }
        for (int position = unrolledEnd; position < offset + length; position += Float.BYTES) {
            sum0 += square(bytes, position);
        }
        return (sum0 + sum1) + (sum2 + sum3);
    }

    private void grow(int dimension) {
        scratch = new byte[dimension * Float.BYTES];
    }

    /**
     * Returns the factor that scales a vector to unit length. It is 1 for a zero vector, and for a vector that is already
     * normalized, so that writing back a vector that was read does not change it.
     */
    @HotPath
    public static float unitScale(double squaredNorm) {
        return squaredNorm < MIN_SQUARED_NORM || Math.abs(squaredNorm - 1) <= UNIT_TOLERANCE
                ? 1
                : (float) (1 / Math.sqrt(squaredNorm));
    }

    /** Throws a {@link VectorsException} with INVALID_VECTOR unless the squared norm is within the maximum. */
    public static void requireFinite(double squaredNorm) {
        if (!(squaredNorm <= MAX_SQUARED_NORM)) {
            throw new VectorsException(
                    Reason.INVALID_VECTOR,
                    "vector has squared length " + squaredNorm + ", but the maximum is " + MAX_SQUARED_NORM
                            + "; remove NaN and infinite values, or scale it down");
        }
    }

    /** Throws a {@link VectorsException} with INVALID_VECTOR unless the vector has the column's dimension. */
    public static void requireDimension(Column column, float[] vector) {
        if (vector.length != column.dimension()) {
            throw new VectorsException(
                    Reason.INVALID_VECTOR,
                    "vector has " + vector.length + " dimensions, but column " + column.id() + " expects "
                            + column.dimension());
        }
    }

    @HotPath
    private static double square(byte[] bytes, int position) {
        double value = (float) FLOATS.get(bytes, position);
        return value * value;
    }
}
