package io.grape.benchmarks.vectors.data;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.vectors.model.Metric;
import java.nio.file.Path;

/**
 * Describes a prepared dataset: little-endian float32 base vectors and queries, and the ground-truth neighbours of
 * each query.
 *
 * @param name dataset name used on the command line
 * @param dimension vector dimension
 * @param metric distance metric; vectors are normalised for cosine
 * @param rows number of base vectors
 * @param queries number of held-out query vectors
 * @param directory directory containing base.f32, queries.f32 and truth.i32
 */
public record VectorSet(String name, int dimension, Metric metric, int rows, int queries, Path directory) {
    /** Number of ground-truth neighbours stored per query. */
    public static final int GROUND_TRUTH_K = 10;

    /** Ends the name of a dataset that shares the directory and the indexes of another, but has questions as queries. */
    static final String QUESTIONS = "-questions";

    /**
     * Returns true for cosine distance and false for Euclidean distance.
     *
     * @throws GrapeException with {@code INVALID_CONFIGURATION} for a dot-product dataset
     */
    public boolean isAngular() {
        if (metric == Metric.DOT) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "dataset " + name + " uses the dot metric, which only bench vectors supports");
        }
        return metric == Metric.COSINE;
    }

    /** Returns the file of base vectors. */
    public Path baseFile() {
        return directory.resolve("base.f32");
    }

    /** Returns the file of query vectors. */
    public Path queryFile() {
        return directory.resolve("queries" + querySuffix() + ".f32");
    }

    /** Returns the ground-truth file, which holds {@link #GROUND_TRUTH_K} row numbers per query, nearest first. */
    public Path groundTruthFile() {
        return directory.resolve("truth" + querySuffix() + ".i32");
    }

    private String querySuffix() {
        return name.endsWith(QUESTIONS) ? QUESTIONS : "";
    }

    /** Returns the size of the base vectors as float32, in bytes. */
    public long rawBytes() {
        return (long) rows * dimension * Float.BYTES;
    }
}
