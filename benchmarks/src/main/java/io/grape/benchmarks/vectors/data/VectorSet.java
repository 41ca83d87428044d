package io.grape.benchmarks.vectors.data;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.vectors.model.Metric;
import java.nio.file.Path;

/**
 * A prepared set: raw little-endian float32 rows and queries, and for each query the numbers of its nearest rows.
 *
 * @param name       as the command knows it
 * @param dimension  components of a vector
 * @param metric     under cosine the vectors have length 1
 * @param rows       vectors to be found
 * @param queries    held-out vectors
 * @param directory  holds base.f32, queries.f32 and truth.i32
 */
public record VectorSet(String name, int dimension, Metric metric, int rows, int queries, Path directory) {
    /** True neighbours kept of each query. */
    public static final int TRUTH = 10;

    /**
     * Whether vectors have length 1 and inner products count; else Euclidean distances do.
     *
     * @throws GrapeException INVALID_CONFIGURATION for a set of inner products, which is neither
     */
    public boolean angular() {
        if (metric == Metric.DOT) {
            throw new GrapeException(ErrorCode.INVALID_CONFIGURATION, name + " is a set for bench vectors alone");
        }
        return metric == Metric.COSINE;
    }

    /** The rows. */
    public Path baseFile() {
        return directory.resolve("base.f32");
    }

    /** The queries. */
    public Path queryFile() {
        return directory.resolve("queries.f32");
    }

    /** {@link #TRUTH} row numbers a query, nearest first. */
    public Path truthFile() {
        return directory.resolve("truth.i32");
    }

    /** Bytes of the rows as float32. */
    public long rawBytes() {
        return (long) rows * dimension * Float.BYTES;
    }
}
