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
 * @param maxUnindexedMib maximum size of unindexed vectors, above which the leader applies backpressure to writes
 * @param builders number of indexing threads, at most {@value #MAX_BUILDERS}, or 0 for one per available processor
 * @param backlogLimits limits on deferred indexing during bulk loads
 * @param maxAutomatic maximum number of automatic payload indexes per collection and group; 0 turns them off
 */
public record IndexSettings(
        boolean enabled,
        int minRows,
        int maxUnindexedMib,
        int builders,
        BacklogLimits backlogLimits,
        int maxAutomatic) {
    /** A graph cannot be built from fewer rows than its quantizer is trained on. */
    private static final int MIN_ROWS = GraphConfig.of(1).trainingRows();

    private static final int MAX_BUILDERS = 64;
    private static final int DEFAULT_AUTOMATIC = 16;
    private static final int MAX_AUTOMATIC = 64;

    /**
     * Limits how much indexing is deferred during a bulk load, per collection and group.
     *
     * @param deferredMib size of vectors that may stay unindexed when there are no searches; 0 indexes immediately
     * @param duringSearchKib the same limit when there are searches; above twice this size, bulk writes are throttled
     *     below the indexing rate
     */
    public record BacklogLimits(int deferredMib, int duringSearchKib) {
        /** The defaults. The limit during searches is low because every search scans all unindexed rows. */
        public static final BacklogLimits DEFAULT = new BacklogLimits(128, 256);

        /** Validates the limits. */
        public BacklogLimits {
            if (deferredMib < 0 || duringSearchKib < 1) {
                throw new GrapeException(
                        ErrorCode.INVALID_CONFIGURATION,
                        "index.bulk-unindexed-mib must be at least 0 and index.search-unindexed-kib at least 1, "
                                + "but they are " + deferredMib + " and " + duringSearchKib);
            }
        }
    }

    /** Validates the settings. */
    public IndexSettings {
        if (minRows < MIN_ROWS || maxUnindexedMib < 1) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "index.min-rows must be at least " + MIN_ROWS
                            + " and index.max-unindexed-mib at least 1, but they are " + minRows + " and "
                            + maxUnindexedMib);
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
    public IndexSettings(boolean enabled, int minRows, int maxUnindexedMib, int builders, BacklogLimits backlogLimits) {
        this(enabled, minRows, maxUnindexedMib, builders, backlogLimits, DEFAULT_AUTOMATIC);
    }

    /** Returns the defaults: indexing starts at 2,000 rows, allows 256 MiB of unindexed vectors and uses every processor. */
    public static IndexSettings defaults() {
        return new IndexSettings(
                true,
                IndexConfig.DEFAULT_MIN_ROWS,
                (int) (IndexConfig.DEFAULT_MAX_UNINDEXED_BYTES >> 20),
                0,
                BacklogLimits.DEFAULT);
    }

    /** Returns the number of indexing threads on this machine. */
    public int effectiveBuilders() {
        return builders > 0 ? builders : Math.min(Runtime.getRuntime().availableProcessors(), MAX_BUILDERS);
    }

    /** Returns the index configuration of a store. */
    public IndexConfig toConfig() {
        return new IndexConfig(enabled, minRows, (long) maxUnindexedMib << 20, GraphConfig::of);
    }
}
