package io.grape.vectors.model;

/**
 * The dimension and metric shared by all vectors in a store.
 *
 * @param dimension number of float32 values per vector, from 1 to {@value #MAX_DIMENSION}
 * @param metric similarity function
 */
public record VectorParams(int dimension, Metric metric) {
    /** Maximum supported dimension. */
    public static final int MAX_DIMENSION = 4096;

    public VectorParams {
        if (dimension < 1 || dimension > MAX_DIMENSION) {
            throw new VectorsException(
                    Reason.INVALID_SHAPE,
                    "dimension must be between 1 and " + MAX_DIMENSION + ", but was " + dimension);
        }
        if (metric == null) {
            throw new VectorsException(Reason.INVALID_SHAPE, "metric must not be null");
        }
    }

    /** Returns the encoded size of one vector: {@code dimension} little-endian float32 values. */
    public int vectorBytes() {
        return dimension * Float.BYTES;
    }
}
