package io.grape.store.config;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.vectors.collection.IndexConfig;
import io.grape.vectors.graph.GraphConfig;

/**
 * Graph and payload index settings. They may differ between the nodes of a cluster.
 *
 * @param enabled whether to build graph indexes; if false, every search is exact
 * @param minRows minimum number of rows before a collection is indexed
 * @param builders number of indexing threads, at most {@value #MAX_BUILDERS}, or 0 for one per available processor
 * @param maxAutomatic maximum number of automatic payload indexes per collection and group; 0 turns them off
 */
public record IndexSettings(boolean enabled, int minRows, int builders, int maxAutomatic) {
    /** Size of the vectors, per collection and group, that a bulk load may leave unindexed while there are no searches. */
    public static final long DEFERRED_BACKLOG_BYTES = 128 << 20;

    /** The same limit during searches, which is low because every search scans all unindexed rows. */
    public static final long SEARCH_BACKLOG_BYTES = 256 << 10;

    /** A graph cannot be built from fewer rows than its quantizer is trained on. */
    private static final int MIN_ROWS = GraphConfig.of(1).trainingRows();

    private static final int MAX_BUILDERS = 64;
    private static final int DEFAULT_AUTOMATIC = 16;
    private static final int MAX_AUTOMATIC = 64;

    /** Validates the settings. */
    public IndexSettings {
        if (minRows < MIN_ROWS) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "index.min-rows must be at least " + MIN_ROWS + ", but is " + minRows);
        }
        if (builders < 0 || builders > MAX_BUILDERS) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "index.builders must be within 0.." + MAX_BUILDERS + ", but is " + builders);
        }
        if (maxAutomatic < 0 || maxAutomatic > MAX_AUTOMATIC) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "payload-index.max-automatic must be within 0.." + MAX_AUTOMATIC + ", but is " + maxAutomatic);
        }
    }

    /** Creates settings with the default number of automatic payload indexes. */
    public IndexSettings(boolean enabled, int minRows, int builders) {
        this(enabled, minRows, builders, DEFAULT_AUTOMATIC);
    }

    /** Returns the defaults: indexing starts at 2,000 rows and uses every processor. */
    public static IndexSettings defaults() {
        return new IndexSettings(true, IndexConfig.DEFAULT_MIN_ROWS, 0);
    }

    /** Returns the number of indexing threads on this machine. */
    public int effectiveBuilders() {
        return builders > 0 ? builders : Math.min(Runtime.getRuntime().availableProcessors(), MAX_BUILDERS);
    }

    /** Returns the index configuration of a store. */
    public IndexConfig toConfig() {
        return new IndexConfig(enabled, minRows, IndexConfig.DEFAULT_MAX_UNINDEXED_BYTES, GraphConfig::of);
    }
}
