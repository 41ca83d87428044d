package io.grape.vectors.collection;

import io.grape.vectors.graph.GraphConfig;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import java.util.function.IntFunction;

/**
 * Indexing settings of a collection.
 *
 * @param enabled whether to build a graph; without one, every search is exact
 * @param minRows minimum number of rows for building a graph; smaller collections are faster to scan
 * @param maxUnindexedBytes maximum size of the unindexed vectors, which every search scans; above it,
 *     {@link VectorCollection#isBacklogFull} signals backpressure to the writer
 * @param graph gives the graph construction parameters for a dimension
 */
public record IndexConfig(boolean enabled, int minRows, long maxUnindexedBytes, IntFunction<GraphConfig> graph) {
    /** Default minimum number of rows for building a graph. */
    public static final int DEFAULT_MIN_ROWS = 2_000;

    /** Default backlog limit. Scanning this much takes about 25 ms at 10 GB/s. */
    public static final long DEFAULT_MAX_UNINDEXED_BYTES = 256L << 20;

    public IndexConfig {
        if (minRows < 1 || maxUnindexedBytes < 1) {
            throw new VectorsException(
                    Reason.INVALID_CONFIG,
                    "minRows and maxUnindexedBytes must be at least 1, but are " + minRows + " and "
                            + maxUnindexedBytes);
        }
    }

    /** Returns settings that disable the graph index. */
    public static IndexConfig disabled() {
        return new IndexConfig(false, 1, 1, GraphConfig::of);
    }
}
