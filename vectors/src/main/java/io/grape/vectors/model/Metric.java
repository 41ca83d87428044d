package io.grape.vectors.model;

/**
 * The similarity function used to compare vectors, which defines the score of a search result.
 *
 * <p>The numeric codes are part of the file format and must never be reused or renumbered.
 */
public enum Metric {
    /** Inner product; a larger score is nearer. */
    DOT(1, true),
    /** Cosine similarity, in [-1, 1] up to rounding; a larger score is nearer. A zero vector scores 0. */
    COSINE(2, true),
    /** Euclidean distance, not squared; a smaller score is nearer. */
    EUCLIDEAN(3, false),
    /** Sum of the absolute differences; a smaller score is nearer. */
    MANHATTAN(4, false);

    private final int code;
    private final boolean largerIsNearer;

    Metric(int code, boolean largerIsNearer) {
        this.code = code;
        this.largerIsNearer = largerIsNearer;
    }

    /** Returns the code that identifies this metric on disk. */
    public int code() {
        return code;
    }

    /** Returns whether a larger score means a nearer point. */
    public boolean largerIsNearer() {
        return largerIsNearer;
    }

    /** Returns the metric with a code, or throws a {@link VectorsException} with INVALID_SHAPE. */
    public static Metric ofCode(int code) {
        for (Metric metric : values()) {
            if (metric.code == code) {
                return metric;
            }
        }
        throw new VectorsException(Reason.INVALID_SHAPE, "unknown metric code " + code);
    }
}
