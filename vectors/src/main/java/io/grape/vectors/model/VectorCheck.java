package io.grape.vectors.model;

import io.grape.platform.HotPath;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;

/**
 * Decides, before anything is logged or applied, whether a vector can be stored or searched for.
 *
 * <p>Allocates nothing after construction; one thread an instance. Replicas reach the same verdict, because it depends on the bytes alone.
 */
public final class VectorCheck {
    /**
     * Largest squared norm: with it no inner product and no squared distance of two accepted vectors can overflow a
     * float32 (Cauchy-Schwarz, and {@code |a-b|^2 <= 2|a|^2 + 2|b|^2}), so no score is ever NaN or infinite.
     */
    public static final double MAX_SQUARED_NORM = Float.MAX_VALUE / 8.0;

    /** Smallest squared norm under cosine: shorter vectors have no usable direction in float32. */
    public static final double MIN_SQUARED_NORM = 1e-60;

    private static final VarHandle FLOATS =
            MethodHandles.byteArrayViewVarHandle(float[].class, ByteOrder.LITTLE_ENDIAN);

    /** Of one component for each of the four sums. */
    private static final int STEP_BYTES = 4 * Float.BYTES;

    private static final int PIECE_BYTES = 64 * STEP_BYTES;

    /** A buffer checks its bounds for each component, which takes longer than to copy them all and sum them up here. */
    private final byte[] piece = new byte[PIECE_BYTES];

    /** What a check found. */
    public enum Verdict {
        /** The vector can be used. */
        OK,
        /** A component is NaN or infinite, or the squared norm is above {@link #MAX_SQUARED_NORM}. */
        NOT_FINITE,
        /** Under cosine: the vector is zero, or so short that it has no direction. */
        ZERO_VECTOR
    }

    /**
     * Checks {@code dimension} little-endian float32 values.
     *
     * @param buffer where the vector lies
     * @param offset first byte of the vector
     */
    @HotPath
    public Verdict check(DirectBuffer buffer, int offset, int dimension, Metric metric) {
        return verdict(squaredNorm(buffer, offset, dimension), metric);
    }

    /**
     * Squared norm in float64: the sum of four sums, each of every fourth component in index order, which need not wait for each other.
     * Not finite when a component is not.
     */
    @HotPath
    public double squaredNorm(DirectBuffer buffer, int offset, int dimension) {
        double sum0 = 0;
        double sum1 = 0;
        double sum2 = 0;
        double sum3 = 0;
        int bytes = dimension * Float.BYTES;
        for (int done = 0; done < bytes; done += PIECE_BYTES) {
            int length = Math.min(PIECE_BYTES, bytes - done);
            buffer.getBytes(offset + done, piece, 0, length);
            int whole = length & -STEP_BYTES;
            for (int at = 0; at < whole; at += STEP_BYTES) {
                sum0 += square(at);
                sum1 += square(at + Float.BYTES);
                sum2 += square(at + 2 * Float.BYTES);
                sum3 += square(at + 3 * Float.BYTES);
            }
            for (int at = whole; at < length; at += Float.BYTES) {
                sum0 += square(at);
            }
        }
        return (sum0 + sum1) + (sum2 + sum3);
    }

    @HotPath
    private double square(int at) {
        double component = (float) FLOATS.get(piece, at);
        return component * component;
    }

    /**
     * Checks a vector of a shape and returns the reciprocal of its norm under cosine, else 0.
     *
     * @throws VectorsException INVALID_VECTOR
     */
    public float inverseNorm(DirectBuffer buffer, int offset, VectorShape shape) {
        double squaredNorm = squaredNorm(buffer, offset, shape.dimension());
        Verdict verdict = verdict(squaredNorm, shape.metric());
        if (verdict != Verdict.OK) {
            throw new VectorsException(Reason.INVALID_VECTOR, "the vector is not usable: " + verdict);
        }
        return shape.metric() == Metric.COSINE ? (float) (1.0 / Math.sqrt(squaredNorm)) : 0;
    }

    /** The verdict on a vector of this squared norm. */
    @HotPath
    public static Verdict verdict(double squaredNorm, Metric metric) {
        if (!(squaredNorm <= MAX_SQUARED_NORM)) {
            return Verdict.NOT_FINITE;
        }
        if (metric == Metric.COSINE && squaredNorm < MIN_SQUARED_NORM) {
            return Verdict.ZERO_VECTOR;
        }
        return Verdict.OK;
    }
}
