package io.grape.store.config;

import io.grape.common.config.Setting;
import io.grape.common.config.Settings;
import io.grape.vectors.collection.IndexConfig;
import io.grape.vectors.graph.GraphConfig;

/** Graph and payload index settings. They may differ between the nodes of a cluster. */
public record IndexSettings(
        @Setting(
                key = "index.enabled",
                defaultValue = "true",
                description = "Build graph indexes; if false, every search is exact")
        boolean enabled,

        @Setting(
                key = "index.min-rows",
                defaultValue = "" + IndexConfig.DEFAULT_MIN_ROWS,
                min = GraphConfig.DEFAULT_TRAINING_ROWS,
                description = "Minimum number of points before a collection is indexed")
        int minRows,

        @Setting(
                key = "index.builders",
                defaultValue = "0",
                min = 0,
                max = IndexSettings.MAX_BUILDERS,
                description = "Number of indexing threads, or 0 for one per available processor")
        int builders,

        @Setting(
                key = "payload-index.max-automatic",
                defaultValue = "16",
                min = 0,
                max = 64,
                description = "Maximum number of automatic payload indexes per collection and group; 0 turns them off "
                        + "and deletes them")
        int maxAutomatic) {
    /** Size of the vectors, per collection and group, that a bulk load may leave unindexed while there are no searches. */
    public static final long DEFERRED_BACKLOG_BYTES = 128 << 20;

    /** The same limit during searches, which is low because every search scans all unindexed rows. */
    public static final long SEARCH_BACKLOG_BYTES = 256 << 10;

    static final int MAX_BUILDERS = 64;

    /** Returns the defaults. */
    public static IndexSettings defaults() {
        return Settings.defaults(IndexSettings.class);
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
