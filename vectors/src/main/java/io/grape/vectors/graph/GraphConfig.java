package io.grape.vectors.graph;

import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;

/**
 * Graph construction parameters.
 *
 * @param dimension number of vector dimensions
 * @param nodesPerFile maximum number of nodes per file, a power of two
 * @param efConstruction size of the candidate list when searching for a new node's neighbors
 * @param trainingRows number of rows required before indexing starts; their mean is the quantization centroid
 * @param seed seed of the random rotation; persisted, because the codes depend on it
 */
public record GraphConfig(int dimension, int nodesPerFile, int efConstruction, int trainingRows, long seed) {
    /** The rows on which the quantizer is trained by default. A graph cannot be built from fewer. */
    public static final int DEFAULT_TRAINING_ROWS = 256;

    private static final long TARGET_FILE_BYTES = 256L << 20;
    private static final int DEFAULT_EF_CONSTRUCTION = 128;
    private static final long DEFAULT_SEED = 0x6772617065L;

    public GraphConfig {
        require(dimension >= 1 && dimension <= 1 << 16, "dimension", dimension);
        require(nodesPerFile >= 16 && Integer.bitCount(nodesPerFile) == 1, "nodesPerFile", nodesPerFile);
        require(efConstruction >= NodeLayout.MAX_DEGREE && efConstruction <= 4096, "efConstruction", efConstruction);
        require(trainingRows >= 1 && trainingRows <= 1 << 16, "trainingRows", trainingRows);
    }

    /** Returns the default parameters, with files of up to 256 MiB. */
    public static GraphConfig of(int dimension) {
        long nodes = TARGET_FILE_BYTES / new NodeLayout(dimension, 1).nodeBytes();
        int nodesPerFile = (int) Long.highestOneBit(Math.max(16, nodes));
        return new GraphConfig(dimension, nodesPerFile, DEFAULT_EF_CONSTRUCTION, DEFAULT_TRAINING_ROWS, DEFAULT_SEED);
    }

    private static void require(boolean condition, String name, long value) {
        if (!condition) {
            throw new VectorsException(Reason.INVALID_CONFIG, name + " " + value + " is out of range");
        }
    }
}
