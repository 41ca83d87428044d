package io.grape.engine.update;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the payload bytes that one entry reads and writes while changing points. Without it, thousands of operations
 * could each rewrite the same large payload, or one could copy a large value to millions of points.
 *
 * <p>Each point has an allowance, so an ordinary update may change any number of points. The total beyond the allowances
 * only grows, and counts nothing for a point that no operation selects. Whether it passes the maximum therefore depends
 * neither on the order of the rows nor on which rows an index excludes. The cost of filters does, and must not be counted.
 *
 * <p>The numbers decide the outcome of committed entries, so they may change only with a feature version. Not thread-safe.
 */
public final class RewriteBudget {
    private static final long MAX_EXCESS_BYTES = 128L << 20;
    private static final long ALLOWED_BYTES_PER_POINT = 32 << 10;

    /** An edit reads and writes the payload, so this allows for four. */
    private static final long ALLOWED_BYTES_PER_STORED_BYTE = 8;

    private long excessBytes;

    /** Creates the budget of one entry. Every selected point must be charged, even after another has failed. */
    public RewriteBudget() {}

    /** Returns the bytes that the steps so far have processed beyond the point's allowance. */
    public static long excessBytes(PointDraft point) {
        long allowed = ALLOWED_BYTES_PER_POINT + ALLOWED_BYTES_PER_STORED_BYTE * point.editedStoredBytes();
        return Math.max(0, point.rewrittenBytes() - allowed);
    }

    /** Adds the growth of a point's {@link #excessBytes}, and returns the entry's error or null. */
    public @Nullable GrapeException charge(long bytes) {
        excessBytes += bytes;
        if (excessBytes <= MAX_EXCESS_BYTES) {
            return null;
        }
        return new GrapeException(
                ErrorCode.WRITE_TOO_EXPENSIVE,
                "the update would rewrite at least " + excessBytes
                        + " bytes of payload beyond the allowance of its points, but the maximum is " + MAX_EXCESS_BYTES
                        + "; send fewer operations per point, or change fewer points at once");
    }
}
